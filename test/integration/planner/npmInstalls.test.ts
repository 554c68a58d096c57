import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { draftPlanOf, planOf, type Files } from './plans';

describe('A package-lock.json', () => {
  const chokidar = { version: '3.6.0', optionalDependencies: { fsevents: '~2.3.2' } };
  const project = (packages: object, more: Files = {}): Files => ({
    'package.json': JSON.stringify({ scripts: { start: 'node a.js' }, dependencies: { chokidar: '3' } }),
    'package-lock.json': JSON.stringify({ packages: { 'node_modules/chokidar': chokidar, ...packages } }, null, 2),
    'a.js': '',
    ...more,
  });

  for (const [what, files, command] of [
    [
      'without an optional package is checked by npm 10',
      project({}),
      /^RUN npx --yes npm@10 ci --dry-run .*&& npm install/m,
    ],
    ['without it needs only npm ci before Node 24', project({}, { '.nvmrc': '22' }), /^RUN npm ci/m],
    [
      'that is complete needs only npm ci',
      project({ 'node_modules/chokidar/node_modules/fsevents': {} }),
      /^RUN npm ci/m,
    ],
  ] as const)
    it(what, async (t) => assert.match((await draftPlanOf(t, files)).dockerfile, command));
});

describe('A last stage that installs prisma by its name', () => {
  const project = (lastStage: string): Files => ({
    'package.json': JSON.stringify({ dependencies: { '@prisma/client': '6' }, devDependencies: { prisma: '6' } }),
    'prisma/schema.prisma': 'datasource db {\n  provider = "postgresql"\n  url = env("DATABASE_URL")\n}\n',
    'prisma/migrations/1_a/migration.sql': 'CREATE TABLE a ();',
    Dockerfile: `FROM node:24\nWORKDIR /app\nENV NODE_ENV=production\nCOPY prisma prisma\n${lastStage}\nEXPOSE 80\nCMD ["serve"]\n`,
  });

  for (const lastStage of [
    'RUN npm install prisma@6',
    'COPY package.json .\nRUN npm install --save-prod prisma',
    'COPY package.json .\nRUN npm ci && npm install -g prisma',
  ])
    it(`is only offered the migration: ${lastStage.replace('\n', '; ')}`, async (t) => {
      const { chosen, offered } = await planOf(t, project(lastStage));
      assert.doesNotMatch(chosen, /"release"/);
      assert.match(offered, /prisma migrate deploy.*installs prisma by its name/);
    });

  it('is told why npm leaves it out', async (t) =>
    assert.match(
      (await planOf(t, project('COPY package.json .\nRUN npm install prisma'))).offered,
      /among the devDependencies/,
    ));
});
