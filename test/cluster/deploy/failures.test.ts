import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { deploy, destroyApps } from '../apps/apps';
import { folder, git, run } from '../git/userGit';
import { context, sharedCluster } from '../rig/window';

const NODE = 'FROM node:20-slim\nWORKDIR /app\nCOPY server.js .\nEXPOSE 8080\nCMD ["node", "server.js"]\n';
const PYTHON = 'FROM python:3.13-slim\nWORKDIR /app\nCOPY shop.py .\nEXPOSE 8000\n';
/** Prints many lines after the cause, as compilers and package managers do. */
const AND_MORE = '|| { seq 300; exit 1; }';

const FAILURES = {
  'a build': {
    files: { Dockerfile: `${NODE}RUN node server.js ${AND_MORE}`, 'server.js': "require('express');" },
    message: /The build failed.* The module express, which server\.js imports, was not found\. Add its package/,
  },
  'a copy': {
    files: { Dockerfile: `${NODE}COPY settings.json .` },
    message: /The build failed.* It copies from "\/settings\.json", which was not found\. Check its path/,
  },
  'a release command': {
    files: { Dockerfile: NODE, Procfile: 'release: pnpm migrate' },
    message: /The release command exited with code 127\. .* The command pnpm was not found\. Add its package/,
  },
  'a start with gunicorn': {
    files: {
      Dockerfile: `${PYTHON}CMD gunicorn shop:app ${AND_MORE}`,
      Procfile: '',
      'shop.py': 'import os\nimport stripe',
    },
    message: /A new web process exited .* The Python module stripe, which shop\.py:2 imports, was not found\. Add/,
  },
  'a start without a known cause': {
    files: { Dockerfile: `${PYTHON}CMD echo closed today; exit 3` },
    message: /exited with code 3\. Nothing was released\. The output shows no known error\./,
  },
};

it('A failed deploy names its cause', async (story) => {
  const cluster = await sharedCluster();
  const { id, operator } = cluster;
  const app = 'broken';
  story.after(() => destroyApps(cluster, app));
  await run(['git', 'init', '--initial-branch=main', folder]);
  const key = await operator.git.ownKeys.createKey();
  const plan = await operator.git.planRemote(id, { app, folder, name: 'deis' }, context.signal);
  await operator.git.addRemote(id, plan, key, context);

  for (const [name, { files, message }] of Object.entries(FAILURES))
    await story.test(`${name}, in a deploy and in a push`, async () => {
      for (const [file, text] of Object.entries(files)) writeFileSync(path.join(folder, file), text);
      await git('add', '--all');
      await git('commit', '--message', name);

      await assert.rejects(deploy(cluster, app, { kind: 'docker', folder }), { message });
      assert.match(await git('push', 'deis', 'main'), message);
    });

  await story.test('a process that prints no error and opens no port may be a worker', async () => {
    await operator.apps.setConfig(id, app, { START_SECONDS: '10' }, context);
    writeFileSync(path.join(folder, 'Dockerfile'), `${PYTHON}CMD echo logged in; sleep 600`);

    await assert.rejects(deploy(cluster, app, { kind: 'docker', folder }), /run it as a worker/);
  });
});
