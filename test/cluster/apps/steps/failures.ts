/** Real programs print these errors. Unit tests show that a deploy and a push draw the same cause from them. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { createRepository } from '../../git/userGit';
import { context } from '../../rig/window';
import { deploy, folderOf } from '../apps';
import { withOneProcess, type AppsCluster } from '../cluster';

const NODE = 'FROM node:20-slim\nWORKDIR /app\nCOPY server.js .\nEXPOSE 8080\nCMD ["node", "server.js"]\n';
const PYTHON = 'FROM python:3.13-slim\nWORKDIR /app\nCOPY shop.py .\nEXPOSE 8000\n';
/** Prints many lines after the cause, as compilers and package managers do. */
const AND_MORE = '|| { seq 300; exit 1; }';

/** Its first page redirects to one that fails. */
const FAILING = String.raw`read -r _ page _; while read -r _ value && [ -n "$value" ]; do :; done
[ "$page" = / ] && exec printf 'HTTP/1.0 302 Found\r\nLocation: /login\r\n\r\n'
printf 'HTTP/1.0 500 Error\r\n\r\n'`;

export async function testFailures(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  const app = 'broken';
  const { folder, git, commitFiles, addRemote } = await createRepository(cluster, app);
  await addRemote();
  const deployFiles = (files: Record<string, string>) => deploy(cluster, app, withOneProcess(folderOf(files)));

  await t.test('a build, in a deploy and in a push', async () => {
    const message = /The build failed.* The module express, which server\.js imports, was not found\. Add its package/;
    await commitFiles({ Dockerfile: `${NODE}RUN node server.js ${AND_MORE}`, 'server.js': "require('express');" });
    await assert.rejects(deploy(cluster, app, { kind: 'docker', folder }), { message });
    assert.match(await git('push', 'deis', 'main'), message);
  });

  await t.test('a release command', async () => {
    await commitFiles({ Dockerfile: NODE, Procfile: 'release: pnpm migrate' });
    assert.match(
      await git('push', 'deis', 'main'),
      /The release command exited with code 127\. .* The command pnpm was not found\. Add its package/,
    );
  });

  await t.test('a copy', async () => {
    await assert.rejects(
      deployFiles({ Dockerfile: `${NODE}COPY settings.json .`, 'server.js': '' }),
      /The build failed.* It copies from "\/settings\.json", which was not found\. Check its path/,
    );
  });

  await t.test('a start with gunicorn', async () => {
    await assert.rejects(
      deployFiles({ Dockerfile: `${PYTHON}CMD gunicorn shop:app ${AND_MORE}`, 'shop.py': 'import os\nimport stripe' }),
      /A new web process exited .* Nothing was released\. The Python module stripe, which is needed at shop\.py:2, was not found\. Add/,
    );
  });

  await t.test('a process that prints no error and opens no port may be a worker', async () => {
    await apps.setConfig(id, app, { START_SECONDS: '10' }, context);
    await assert.rejects(
      deployFiles({ Dockerfile: `${PYTHON}CMD echo logged in; sleep 600`, 'shop.py': '' }),
      /run it as a worker/,
    );
  });

  await t.test('an app that fails behind redirects is not reported as running', async () => {
    await apps.create(id, 'failing', context);
    await apps.addDomain(id, 'failing', 'failing.test', context);
    await apps.setSettings(id, 'failing', { primaryDomain: 'failing.test' }, context);
    const Dockerfile = 'FROM busybox\nCOPY server /\nCMD ["nc", "-ll", "-p", "80", "-e", "/bin/sh", "/server"]\n';
    const { isAnswering, errorStatus } = await deploy(
      cluster,
      'failing',
      withOneProcess(folderOf({ Dockerfile, server: FAILING })),
    );
    assert.deepEqual([isAnswering, errorStatus], [false, 500]);
  });

  await t.test('a newer syntax is fetched from Docker Hub, whose stand-in lacks it', async () => {
    const Dockerfile = '# syntax=docker/dockerfile:1\nFROM busybox\nCOPY --exclude=*.md . /www\n';
    await assert.rejects(deploy(cluster, 'failing', folderOf({ Dockerfile })), /docker\/dockerfile:1/);
  });
}
