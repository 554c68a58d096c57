/** What the prompt and the tools tell a coding agent about a build. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { AgentError } from '../../../src/agent/errors';
import { readEnvValues } from '../../../src/core/deploy/env/envValues';
import type { FolderReader } from '../../../src/core/ports/programs';
import { destroyApp } from '../../../src/ui/apps/commands';
import { stuckFolders } from '../../../src/ui/calls/stuck';
import { askCodingAgent } from '../../../src/ui/tools/askAgent';
import { MAX_DATA } from '../../../src/ui/tools/toolCall';
import { folderOf } from '../planner/plans';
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

it('The values of a .env file are found behind a folder with thousands of files', async (t) => {
  const files = Array.from({ length: 3_000 }, (_, index) => [`data/${index}`, `data/${index}.json`]).flat();
  const envFiles = ['services/api/.env', 'services/shop.api/.env'];
  const folder = await folderOf(t, Object.fromEntries([...files, ...envFiles].map((name) => [name, `KEY=${name}`])));
  const { values, isComplete } = await readEnvValues(folderReader, folder);
  assert.deepEqual(new Set(values.map(([, value]) => value)), new Set(envFiles));
  assert.equal(isComplete, true);
});

it('The values to hide count as incomplete in a project with more than 20,000 folders', async () => {
  const names = Array.from({ length: 20_001 }, (_, index) => `${index}`);
  const folders: Pick<FolderReader, 'list' | 'listFolders'> = {
    list: async () => [],
    listFolders: async (_folder, name) => (name === '' ? names : []),
  };
  assert.equal((await readEnvValues(folders as FolderReader, 'shop')).isComplete, false);
});

it('deis_deploy says that it has rewritten the Dockerfile for a compiler', async (t) => {
  const manifest = { scripts: { start: 'node server.js' }, dependencies: { express: '5' } };
  const { cluster, useTool } = await openEditor(t, { 'package.json': JSON.stringify(manifest), 'server.js': '' });
  failBuild(cluster, 'gyp ERR! not ok');
  assert.match((await useTool('deis_deploy')).text, /^shop v1 is running[^]*The build needs a compiler/);
});
