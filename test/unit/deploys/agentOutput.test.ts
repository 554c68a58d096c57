/** What the prompt and the tools tell a coding agent about a build. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { AgentError } from '../../../src/agent/errors';
import { readEnvValues } from '../../../src/core/deploy/guess/plan/read/envValues';
import type { FolderReader } from '../../../src/core/ports/programs';
import { destroyApp } from '../../../src/ui/apps/commands';
import { stuckFolders } from '../../../src/ui/calls/stuck';
import { askCodingAgent } from '../../../src/ui/tools/askAgent';
import { MAX_DATA } from '../../../src/ui/tools/toolCall';
import { openEditor } from './codingAgent';
import { answering, CLUSTER } from './computer';
import type { MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM base\nEXPOSE 80\nCMD ["serve"]';

const failBuild = (cluster: MemoryCluster, line: string): void =>
  cluster.before('prepareArchive', () =>
    Promise.reject(new AgentError('buildFailed', 'The build has failed.', [line])),
  );

it('An output in a prompt attaches no file, also by a path with a digit or where its start is cut off', async (t) => {
  const { computer, promptAfter } = await openEditor(t, { Dockerfile });
  for (const failure of ['#8 got @1/../.env and @#/../.env', `ann${'@.env '.padEnd(MAX_DATA, 'x')}`]) {
    stuckFolders.set(computer.folder, { folder: computer.folder, failure });
    const { prompt } = await promptAfter(askCodingAgent, undefined);
    assert.deepEqual(prompt.match(/\s@\S*\.env|\\#8/g), null);
    assert.match(prompt, /\\@\S*\.env/);
  }
});

it('A prompt hides the values that the app had at its failure, after they are replaced and after it is destroyed', async (t) => {
  const { cluster, computer, promptAfter } = await openEditor(t, { Dockerfile });
  failBuild(cluster, 'PAY_KEY is missing');
  await computer.deploy('', answering('Deploy'));
  await computer.setConfig('shop', { PAY_KEY: 'earlier-secret' });
  failBuild(cluster, 'got earlier-secret');
  await computer.deploy('', answering('Deploy'));
  const ask = async () => (await promptAfter(askCodingAgent, undefined)).prompt.match(/got .*/)?.[0];
  const atFirst = await ask();
  await computer.setConfig('shop', { PAY_KEY: 'other' });
  const afterChange = await ask();
  await computer.call(destroyApp, { cluster: CLUSTER, app: 'shop', confirmed: true });
  assert.deepEqual([atFirst, afterChange, await ask()], Array(3).fill('got [hidden]'));
});

it('The values of a .env file are found behind a folder with thousands of files', async () => {
  const entries: Record<string, string[]> = {
    '.': ['data', 'services', 'shop.api'],
    '': ['data', 'services', 'shop.api'],
    'data/': Array.from({ length: 6_000 }, (_, index) => `${index}.json`),
    'services/': ['api'],
    'services/api/': ['.env'],
    'shop.api/': ['.env'],
  };
  const folders: Pick<FolderReader, 'list' | 'readText'> = {
    list: async (_folder, name = '.') => entries[name] ?? [],
    readText: async (_folder, name) => `KEY=${name}`,
  };
  const { values } = await readEnvValues(folders as FolderReader, 'shop');
  assert.deepEqual(new Set(values.map(([, value]) => value)), new Set(['services/api/.env', 'shop.api/.env']));
});

it('deis_deploy says that it has rewritten the Dockerfile for a compiler', async (t) => {
  const manifest = { scripts: { start: 'node server.js' }, dependencies: { express: '5' } };
  const { cluster, useTool } = await openEditor(t, { 'package.json': JSON.stringify(manifest), 'server.js': '' });
  failBuild(cluster, 'gyp ERR! not ok');
  assert.match((await useTool('deis_deploy')).text, /^shop v1 is running[^]*The build needs a compiler/);
});
