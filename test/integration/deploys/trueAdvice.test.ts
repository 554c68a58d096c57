/** What is said after a change fits that change. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { readState } from '../../../src/agent/cluster/state';
import { adviseOnRelease } from '../../../src/agent/git/pushAdvice';
import { transport } from '../../../src/agent/system/http';
import { adviseOnAnswer, type FailedDeploy } from '../../../src/core/deploy/release/adviseDeploy';
import { swarmDeployer } from '../../../src/platforms/swarm/deploy/deployer';
import type { Target } from '../../../src/ui/target';
import { openEditor } from './codingAgent';
import { CLUSTER, CONTEXT, textOf, type Files } from './computer';
import { printInLogs } from './printInLogs';
import { openTerminal } from './terminal';

const Dockerfile = 'FROM base\nEXPOSE 80\nCMD ["serve"]';
const NO_MODULE = "Error: Cannot find module 'tracer'";
const NO_DATABASE = 'Error: connect ECONNREFUSED 127.0.0.1:5432';

async function shop(t: TestContext, files: Files = {}) {
  const editor = await openEditor(t, { Dockerfile, ...files });
  const { cluster, computer } = editor;
  await computer.deployAsApiCaller('shop');
  await cluster.onAgent(({ view }) => view.refresh());
  const { deis } = await openTerminal(cluster);
  const crashWith = (line: string): void => {
    printInLogs(cluster, [line]);
    cluster.nodes.swarm.onTask = (task) => {
      task.Status = { State: 'failed', ContainerStatus: { ContainerID: 'abc', ExitCode: 1 } };
    };
  };
  const inTerminal = async (line: string, input?: string) => JSON.stringify(await deis(line, input));
  return { ...editor, crashWith, inTerminal };
}

describe('A change without new code is not blamed on the code or the setup:', () => {
  for (const line of [NO_MODULE, NO_DATABASE])
    it(`a variable, after ${line}`, async (t) => {
      const { computer, crashWith, inTerminal } = await shop(t);
      crashWith(line);
      const inEditor = await computer.setConfig('shop', { A: 'b' }).catch(String);
      for (const said of [String(inEditor), await inTerminal('config:set', 'A=b')]) {
        assert.match(said, /(?:tracer|ECONNREFUSED).* keeps the image, so check the variables/);
        assert.doesNotMatch(said, /package\.json|Add Database|must have one|deploy again/);
      }
      assert.match(textOf(await computer.deployAsApiCaller('shop')), /package\.json|Add Database/);
    });

  it('a removed variable, which the app still has', async (t) => {
    const { computer, crashWith, inTerminal } = await shop(t);
    await computer.setConfig('shop', { PAY_URL: 'somewhere' });
    crashWith('Error: PAY_URL must be set');
    assert.match(await inTerminal('config:unset PAY_URL'), /shop needs PAY_URL, which is not set\. This change keeps/);
  });

  it('a restart', async (t) => {
    const { crashWith, inTerminal } = await shop(t);
    crashWith('Error: the warehouse is closed');
    assert.match(
      await inTerminal('ps:restart'),
      /warehouse.* keeps the image and the variables, so check the services/,
    );
  });

  it('a rollback, whose release command misses a table', async (t) => {
    const { cluster, computer, inTerminal } = await shop(t, { Procfile: 'release: check' });
    await computer.setConfig('shop', { A: 'b' });
    cluster.nodes.nodes[0].program = { output: 'error: relation "carts" does not exist', code: 1 };
    const said = await inTerminal('rollback v1');
    assert.match(said, /carts.* This image has run before/);
    assert.doesNotMatch(said, /"init/);
  });

  it('but the first process of a type may fail for its code', async (t) => {
    const { crashWith, inTerminal } = await shop(t, { Procfile: 'web: serve\nworker: work' });
    await inTerminal('ps:scale worker=0');
    crashWith(NO_MODULE);
    assert.match(await inTerminal('ps:scale worker=1'), /package\.json/);
  });
});

it('A failed change of the settings does not ask for the Redis that the app has', async (t) => {
  const { cluster, computer, crashWith } = await shop(t);
  const redis = { url: 'redis://:password@192.0.2.56:5050' };
  await cluster.onAgent(() => updateApp('shop', (old) => ({ ...old, redis })));
  crashWith('Error: connect ECONNREFUSED 127.0.0.1:6379');
  await assert.rejects(
    computer.core.apps.setSettings(CLUSTER, 'shop', { healthCheck: '/up' }, CONTEXT),
    /shop has a Redis, but does not use it/,
  );
});

describe('The lines of a failed attempt, which had the number of the running release,', () => {
  const earlier = (): number => Date.now() - 600_000;

  it('say so in every log', async (t) => {
    const { cluster, computer, useTool, inTerminal } = await shop(t);
    printInLogs(cluster, ['crashed'], 1, earlier());
    const logs = [
      await computer.core.apps.readLogs(CLUSTER, 'shop', 10, CONTEXT.signal),
      (await useTool('deis_logs')).text,
      await inTerminal('logs'),
    ];
    for (const log of logs) assert.match(log, /Z web\.1 v1: \(failed attempt\) crashed/);
    printInLogs(cluster, ['ready'], 1);
    assert.match(await inTerminal('logs'), /Z web\.1 v1: ready/);
  });

  it('say so in a search', async (t) => {
    const { computer } = await shop(t);
    const { send } = transport;
    const found = Buffer.from(`${new Date(earlier()).toISOString()} web.1 v1: crashed\n`);
    transport.send = async (target, path, options) =>
      path.startsWith('/search')
        ? (Object.assign(Readable.from([found]), { statusCode: 200, headers: {} }) as never)
        : await send(target, path, options);
    const filter = { since: earlier() - 1, until: Date.now(), text: 'crashed', lines: 5 };
    const { lines } = await computer.core.apps.searchLogs(CLUSTER, 'shop', filter, CONTEXT);
    assert.equal(lines[0]?.isOfFailedAttempt, true);
  });

  it('keep a short value hidden', async (t) => {
    const { cluster, computer, inTerminal } = await shop(t);
    await computer.setConfig('shop', { PIN: '471' });
    await cluster.onAgent(({ view }) => view.refresh());
    printInLogs(cluster, ['471'], 2, earlier());
    assert.match(await inTerminal('logs'), /\(failed attempt\) \[hidden\]/);
  });

  it('are not taken for the cause of an error of that release', async (t) => {
    const { cluster, computer } = await shop(t);
    printInLogs(cluster, [NO_DATABASE], 1, earlier());
    const afterPush = await cluster.onAgent(async (agent) =>
      adviseOnRelease(agent, await readState(), cluster.record('shop'), { status: 500, version: 1 }),
    );
    assert.deepEqual(afterPush, []);
    const { runner, snapshot } = computer.core;
    const run = await runner.open(CLUSTER, CONTEXT.signal);
    const deploy = { run, readCluster: snapshot, app: 'shop', source: { kind: 'image' } } as unknown as FailedDeploy;
    assert.equal(await adviseOnAnswer(deploy, { release: 1 }, { status: 500 }), undefined);
    printInLogs(cluster, [NO_DATABASE], 1);
    assert.match(JSON.stringify(await adviseOnAnswer(deploy, { release: 1 }, { status: 500 })), /Add Database/);
  });
});

it('An app that answers only at its health path gets no warning, and a link to that path', async (t) => {
  const { cluster, computer, useTool } = await shop(t);
  const visit = { status: 404, answersAt: '/up' };
  t.mock.method(swarmDeployer as Required<typeof swarmDeployer>, 'visit', async () => visit);
  assert.match((await useTool('deis_deploy')).text, /is running at http:\S+\/up$/);

  const opened = new Promise<Target>((resolve) => {
    t.mock.method(vscode.commands, 'executeCommand', async (id: string, target: Target) => {
      if (id === 'deis.app.open' && 'isTarget' in target) resolve(target);
    });
  });
  const shown = await computer.deployFromRow('shop', ({ choices }) =>
    choices.find((each) => ['Deploy', 'Open in Browser'].includes(each)),
  );
  assert.match(textOf(shown, 'notification'), /is running at \S+\/up\)$/m);
  assert.equal((await opened).app?.path, '/up');

  const afterPush = await cluster.onAgent(async (agent) =>
    adviseOnRelease(agent, await readState(), cluster.record('shop'), { ...visit, version: 1 }),
  );
  assert.deepEqual(afterPush, ['It has no page at /, but answers at /up.']);
});
