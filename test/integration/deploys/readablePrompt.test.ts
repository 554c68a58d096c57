/** What a coding agent is told must be readable and true. askAgent.test.ts shows that it has no secrets. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as vscode from 'vscode';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { DATABASE_PROXY } from '../../../src/protocol/database/server';
import { AgentError } from '../../../src/agent/errors';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { askCodingAgent } from '../../../src/ui/tools/askAgent';
import { openEditor } from './codingAgent';
import { answering, CLUSTER, CONTEXT } from './computer';
import { printInLogs } from './printInLogs';

const ASK = 'Ask Coding Agent';
const Dockerfile = 'FROM base\nEXPOSE 80\nCMD ["serve"]';
const fileWith = (site: object) => ({ 'deis.jsonc': JSON.stringify({ apps: { site } }) });

describe('Our own sentences stay readable although values have their words, but not what they quote,', () => {
  const VALUES = 'A=needs\nB=cluster\nC=process\nD=exited\nE=secrethost\nF=SECRET_NAME';
  const CAUSES = [
    [
      'could not translate host name "secrethost"',
      /shop needs a database, but has none in the cluster\. It connects to the host \[hidden\], which/,
    ],
    ['Error: Environment variable not found: SECRET_NAME', /shop needs \[hidden\], which is not set\./],
    ['Error: secrethost needs more', /The output reports "Error: \[hidden\] \[hidden\] more"/],
  ] as const;
  for (const [line, cause] of CAUSES)
    it(`after ${line}`, async (t) => {
      const files = { Dockerfile, ...fileWith({}), '.gitignore': '.env', '.env': VALUES };
      const { cluster, computer, promptAfter, useTool } = await openEditor(t, files);
      printInLogs(cluster, [line], 1);
      cluster.nodes.swarm.onTask = (task) => {
        task.Status = { State: 'failed', ContainerStatus: { ContainerID: 'abc', ExitCode: 1 } };
      };
      const { text } = await useTool('deis_deploy');
      const { prompt } = await promptAfter(deployApp, vscode.Uri.file(computer.folder), ({ choices }) =>
        choices.find((each) => [ASK, 'Deploy'].includes(each) || each.startsWith('shop')),
      );
      for (const said of [text, prompt]) {
        assert.match(said, cause);
        assert.match(said, /A new web process exited with code 1\./);
        assert.doesNotMatch(said, /secrethost|SECRET_NAME/);
      }
    });
});

describe('The prompt', () => {
  it('hides neither our advice nor a reference, and has no log that says nothing', async (t) => {
    const env = { DB_HOST: '${{database.host}}', DSN: 'hunter2hunter2@${{database.host}}', STYLE: 'driver' };
    const { cluster, computer, promptAfter } = await openEditor(t, {
      Dockerfile,
      ...fileWith({ database: true, env }),
    });
    printInLogs(cluster, ['driver hunter2hunter2', 'Error: connect ECONNREFUSED 127.0.0.1:5432'], 1);
    cluster.nodes.swarm.onTask = (task) => {
      task.Status = { State: 'failed', ContainerStatus: { ContainerID: 'abc', ExitCode: 1 } };
    };
    t.mock.method(computer.core.apps, 'readLogs', async () => '2026-01-02T03:04:05Z web.1 v7: unknown\n');
    const { prompt } = await promptAfter(deployApp, vscode.Uri.file(computer.folder), answering('Deploy', ASK));
    assert.match(prompt, /if its driver takes a postgresql:\/\/ URL.* such as \$\{\{database\.host\}\}/);
    assert.match(prompt, /Set DB_HOST to "\$\{\{database\.host\}\}"/);
    assert.doesNotMatch(prompt, /hunter2|withheld|end of the log/);
  });

  it('has only the failed step of a build', async (t) => {
    const { cluster, computer, promptAfter } = await openEditor(t, { Dockerfile });
    const lines = [
      '#4 0.1 fine',
      '#5 [2/2] RUN make',
      '#5 0.2 no rule',
      '#6 CANCELED',
      '#5 ERROR: process "make" failed',
    ];
    cluster.before('prepareArchive', () => Promise.reject(new AgentError('buildFailed', 'The build failed.', lines)));
    const { prompt } = await promptAfter(deployApp, vscode.Uri.file(computer.folder), answering('Deploy', ASK));
    assert.deepEqual(prompt.match(/^#\d /gm), ['#5 ', '#5 ', '#5 ']);
  });

  it('names the Dockerfile whose build has failed', async (t) => {
    const files = { 'Dockerfile.deis': Dockerfile, ...fileWith({ dockerfile: 'Dockerfile.deis' }) };
    const { cluster, computer, promptAfter } = await openEditor(t, files);
    const failure = new AgentError('buildFailed', 'The build failed.', ['Dockerfile:2']);
    cluster.before('prepareArchive', () => Promise.reject(failure));
    const { prompt } = await promptAfter(deployApp, vscode.Uri.file(computer.folder), answering('Deploy', ASK));
    assert.match(prompt, /at line 2 of Dockerfile\.deis/);
  });

  it("shows ordinary words and the app's name, unless a secret is that word", async (t) => {
    const { computer, promptAfter } = await openEditor(t, { Dockerfile, '.gitignore': '.env' });
    await computer.deploy('', answering('Deploy'));
    t.mock.method(
      computer.core.apps,
      'readLogs',
      async () => '2026-01-02T03:04:05Z web.1 v1: /shop/add/ is_admin=True\n',
    );
    const promptWith = async (env: string) => {
      computer.write({ '.env': env });
      return (await promptAfter(askCodingAgent, undefined)).prompt;
    };
    assert.match(await promptWith('DEBUG=True\nDB_NAME=shop\nSTART=/shop'), /v1: \/shop\/add\/ is_admin=True/);
    assert.match(await promptWith('DB_PASSWORD=shop\nKEY=True'), /v1: \/\[hidden\]\/add\/ is_admin=\[hidden\]/);
  });

  it('says in a sentence what a plan leaves out', async (t) => {
    const { promptAfter } = await openEditor(t, {
      ...fileWith({}),
      'package.json': JSON.stringify({ scripts: { start: 'node server.js' }, dependencies: { pg: '8' } }),
      'server.js': 'new Pool({ connectionString: process.env.DATABASE_URL })',
    });
    assert.match((await promptAfter(askCodingAgent, undefined)).prompt, /A plan leaves this out: Migrations, because/);
  });
});

describe('The tools', () => {
  it("begin an app's status with its address", async (t) => {
    const { computer, useTool } = await openEditor(t, { Dockerfile });
    await computer.deploy('', answering('Deploy'));
    assert.match((await useTool('deis_status')).text, />\nAddress: http:\/\/shop\./);
  });

  for (const relations of ['0', '3'])
    it(`ask for an earlier secret only if the database has tables: it has ${relations}`, async (t) => {
      const site = { database: true, env: { SECRET_KEY: { generate: true } } };
      const { cluster, computer, useTool } = await openEditor(t, { Dockerfile, ...fileWith(site) });
      await computer.core.apps.create(CLUSTER, 'shop', CONTEXT);
      const url = `postgres://own:password@${DATABASE_PROXY.host}:5432/own`;
      await cluster.onAgent(() => updateApp('shop', (old) => ({ ...old, database: { url } })));
      computer.core.measured = { isEmpty: true }; // A restore may have come since.
      for (const node of cluster.nodes.nodes) node.program = { output: relations, code: 0 };
      const { text } = await useTool('deis_deploy', {}, answering());
      assert.match(text, relations === '0' ? /is running/ : /no value for SECRET_KEY.*An empty answer generates/);
    });
});
