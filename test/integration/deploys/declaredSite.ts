/** Pages and their API with a deis.jsonc, for the tests of that file. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { type TestContext } from 'node:test';
import { settingsOf } from '../../../src/agent/cluster/appRecord';
import { answering, Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

export const Dockerfile = 'FROM busybox\nEXPOSE 80\nCMD ["serve"]\n';
export const CODE = {
  'client/Dockerfile': Dockerfile,
  'client/code': '1',
  'server/Dockerfile': Dockerfile,
  'server/code': '1',
};
export const PAGES = { folder: 'client', paths: { '/api': 'api' } };
export const API = {
  folder: 'server',
  public: false,
  database: true,
  health: '/up',
  processes: { web: { count: 2 }, worker: { command: 'work' } },
  env: { ORIGIN: '${{pages.url}}', PGHOST: '${{database.host}}', MODE: 'one', JWT_SECRET: { generate: true } },
};

export const fileOf = (api: object = {}, pages: object = {}): Files => ({
  'deis.jsonc': JSON.stringify({ apps: { pages: { ...PAGES, ...pages }, api: { ...API, ...api } } }, null, 2),
});
export const withEnv = (env: object): object => ({ env: { ...API.env, ...env } });

export async function open(t: TestContext, files: Files) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, files);
  computer.writesAppFile = true;
  const read = (): string => readFileSync(path.join(computer.folder, 'deis.jsonc'), 'utf8');
  return { cluster, computer, read, settings: (app: string) => settingsOf(cluster.record(app)) };
}

export async function deployed(t: TestContext) {
  const opened = await open(t, { ...CODE, ...fileOf() });
  const shown = await opened.computer.deploy('', answering('Deploy'));
  assert.equal(textOf(shown, 'error'), '');
  return { ...opened, shown };
}

export const APPLY = (): ReturnType<typeof answering> => answering('Apply and Deploy');
