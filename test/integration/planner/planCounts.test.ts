import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { compose, dependencies, planOf, type Files } from './plans';

const countOf = async (t: TestContext, files: Files): Promise<number> =>
  (await planOf(t, files)).app.processes?.['web']?.count ?? 3;

describe('The number of web processes', () => {
  const inCompose = compose('web: { build: ., ports: [80], deploy: { replicas: 1 } }');
  const projects: Files[] = [
    inCompose,
    { 'app.json': '{ "formation": { "web": { "quantity": 1 } } }' },
    { 'render.yaml': 'services: [{ type: worker, numInstances: 5 }, { type: web, numInstances: 1 }]' },
    { 'railway.json': '{ "deploy": { "numReplicas": 1 } }' },
  ];
  for (const files of projects)
    it(`follows ${Object.keys(files).join()}`, async (t) => assert.equal(await countOf(t, files), 1));

  it('is three otherwise', async (t) => assert.equal(await countOf(t, {}), 3));

  for (const [command, count] of Object.entries({ 'vite --host': 1, 'next dev': 1, 'vite preview': 3 }))
    it(`is ${count} for ${command}`, async (t) => {
      assert.equal(await countOf(t, { Dockerfile: `FROM node\nEXPOSE 80\nCMD npx ${command}` }), count);
    });

  const withScheduler: Files[] = [
    dependencies('express', 'node-cron'),
    dependencies('@nestjs/core', '@nestjs/schedule'),
    { 'requirements.txt': 'Flask\nAPScheduler==3.11' },
    { 'pyproject.toml': '[project]\ndependencies = ["fastapi", "Flask_APScheduler>=1"]' },
    { 'go.mod': 'module shop\nrequire github.com/robfig/cron/v3 v3.0.1\n' },
    { 'go.mod': 'module shop\nrequire github.com/go-co-op/gocron/v2 v2.16.0\n' },
    { ...dependencies('cron'), Procfile: 'web: node a.js\nworker: node b.js' },
  ];
  for (const files of withScheduler)
    it(`is one, and the file says why, for the scheduler in ${Object.values(files).join(' ')}`, async (t) => {
      assert.match((await planOf(t, files)).chosen, /"web": \{ "count": 1 \}.*whose tasks would run once in each/);
    });

  const withoutTimersInWeb: Record<string, Files> = {
    'a process of its own': { 'requirements.txt': 'apscheduler', Procfile: 'web: serve\nclock: python clock.py' },
    'a package for development': { 'package.json': '{ "devDependencies": { "node-cron": "4" } }' },
    'a queue that locks its jobs': dependencies('agenda', 'pg-boss'),
    'static pages': { ...dependencies('croner'), Dockerfile: 'FROM nginx\nCOPY . /usr/share/nginx/html' },
    'a number that the project names': {
      ...dependencies('cron'),
      ...compose('web: { build: ., deploy: { replicas: 3 } }'),
    },
  };
  for (const [title, files] of Object.entries(withoutTimersInWeb))
    it(`stays three with a scheduler and ${title}`, async (t) => assert.equal(await countOf(t, files), 3));
});
