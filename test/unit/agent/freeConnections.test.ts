import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { restart, scale } from '../../../src/agent/apps/appStreams';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { warnOfTrouble } from '../../../src/agent/database/server/appTroubles';
import { LABEL } from '../../../src/agent/docker/containers';
import { transport } from '../../../src/agent/system/http';
import { diagnoseRequest } from '../../../src/core/deploy/diagnosis/failedRequest';
import { logTime } from '../../../src/core/parse/appLog';
import type { AgentEvent } from '../../../src/protocol';
import { BUILD, FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';
import type { Task } from './fakes/fakeDocker';

const DRAIN_MS = 12_000;
const REFUSAL = 'error: too many connections for role "app_shop"';
const isWeb = ({ Spec }: Task): boolean => Spec.ContainerSpec.Labels[LABEL.type] === 'web';

/**
 * The first process of `leaker` has `count` of 37 connections until it has ended. No other process can start before that,
 * and each prints `error`. With `isBroken`, none can start afterwards either.
 */
async function leaking(t: TestContext, leaker: string, { count = 37, error = REFUSAL, isBroken = false } = {}) {
  const cluster = new FakeCluster(t);
  const { swarm } = cluster;
  const [node] = cluster.nodes;
  const routed = () => ({ hosts: [], ids: swarm.tasks.filter(isWeb).map(() => '') });
  for (const each of cluster.nodes) each.progress = () => ({ tags: [], routed: routed() });
  await cluster.start();
  await cluster.release('shop', { ...BUILD, commands: { web: null, worker: 'work' } });
  await cluster.run(() => updateApp('shop', (app) => ({ ...app, database: { url: 'postgres://a:b@c:1/d' } })));
  const events: AgentEvent[] = [];
  const stream = { ...UNREAD_STREAM, send: (event: AgentEvent) => void events.push(event) };
  const scaleTo = (counts: Record<string, number>) =>
    cluster.run((agent) => scale(agent, stream, { app: 'shop', counts }));
  await scaleTo({ web: 1, worker: 1 });

  let endsAt = Infinity;
  const holds = () => Date.now() < endsAt;
  cluster.intercept(new RegExp(`^DELETE /services/${swarm.services.find(`shop_${leaker}`).ID}`), (send) => {
    endsAt = Date.now() + DRAIN_MS;
    return send();
  });
  const process = { id: 'c', app: 'shop', type: leaker, number: 1, version: 1 };
  const appTroubles = [{ app: 'shop', kind: 'connections', count, most: 37 }];
  const lingering: object[] = [];
  Object.defineProperty(node, 'report', {
    get: () =>
      holds()
        ? { containers: [{ ...process, state: endsAt === Infinity ? 'up' : 'stopping' }], database: { appTroubles } }
        : { containers: lingering },
  });
  let crashes = 0;
  swarm.onTask = (task) => {
    if (!holds() && !isBroken) return;
    crashes++;
    task.Status = { State: 'failed', ContainerStatus: { ContainerID: error === '' ? '' : 'new', ExitCode: 1 } };
  };
  const { send } = transport;
  const line = JSON.stringify({ time: logTime(Date.now()), process: 'web.1', version: 1, text: error });
  // The fake cluster puts the real function back.
  transport.send = async (target, path, options) =>
    path.startsWith('/logs')
      ? (Object.assign(Readable.from([Buffer.from(`${line}\n`)]), { statusCode: 200, headers: {} }) as never)
      : await send(target, path, options);
  await cluster.pass(5);
  return {
    scaleTo,
    restart: (type?: string) => cluster.run((agent) => restart(agent, stream, { app: 'shop', type })),
    running: () => swarm.tasks.filter(({ Status }) => Status.State === 'running').length,
    keepWorker: () => lingering.push({ ...process, type: 'worker', state: 'stopping' }),
    crashes: () => crashes,
    hasStoppedAll: () => events.some((each) => each.event === 'warning' && each.text.includes('stopped first')),
  };
}

describe('An app that has leaked its connections', () => {
  for (const [leaker, type] of [['web'], ['worker', 'web']] as const)
    it(`is restarted, if its ${leaker} process has them`, async (t) => {
      const app = await leaking(t, leaker);
      await app.restart(type);
      assert.deepEqual([app.running(), app.hasStoppedAll()], [2, true]);
    });

  it('does not wait for a slow worker once the connections are free', async (t) => {
    const app = await leaking(t, 'web');
    app.keepWorker();
    const start = Date.now();
    await app.restart();
    assert.ok(Date.now() - start < 2 * DRAIN_MS, `It took ${Date.now() - start} ms.`);
  });

  it('is scaled to 0 and back at once, without a crash and without a stop of its worker', async (t) => {
    const app = await leaking(t, 'web');
    await app.scaleTo({ web: 0 });
    await app.scaleTo({ web: 1 });
    assert.deepEqual([app.running(), app.crashes(), app.hasStoppedAll()], [2, 0, false]);
  });

  it('gets its web process back, although its worker has them and no error is printed', async (t) => {
    const app = await leaking(t, 'worker', { error: '' });
    await app.scaleTo({ web: 0 });
    await app.scaleTo({ web: 1 });
    assert.equal(app.running(), 2);
  });

  it('is not stopped for one more process', async (t) => {
    const app = await leaking(t, 'web');
    await assert.rejects(app.scaleTo({ web: 2 }), /exited with code 1/);
    assert.equal(app.hasStoppedAll(), false);
  });

  it('is not stopped if a restart fails while some are free', async (t) => {
    const app = await leaking(t, 'web', { count: 34, error: '' });
    await assert.rejects(app.restart(), /exited with code 1/);
    assert.equal(app.hasStoppedAll(), false);
  });

  for (const error of ['Error: The license key has expired', 'Error: Redis connection to cache:6379 failed', ''])
    it(`is not stopped if its new process fails with "${error}"`, async (t) => {
      const app = await leaking(t, 'web', { error, isBroken: true });
      await assert.rejects(app.restart(), /exited with code 1.* scale all its process types to 0 and back/);
      assert.equal(app.hasStoppedAll(), false);
    });

  it('is said to be down if it does not start after the stop', async (t) => {
    const app = await leaking(t, 'web', { isBroken: true });
    await assert.rejects(app.restart(), /exited with code 1.* shop is down until a process can start/);
  });

  it('has the limit and the cure named for a failed request', () => {
    const app = { name: 'shop', hosts: [], configNames: [], hasDatabase: true, hasRedis: false, commands: new Map() };
    for (const line of [
      'too many connections for role "app_shop"',
      'psycopg.OperationalError: connection to server at "10.0.0.1", port 5432 failed: FATAL:  sorry, too many clients already',
      "  code: '53300',",
    ])
      assert.match(diagnoseRequest([line], app)?.advice ?? '', /connections.*deis ps:restart -a shop/, line);
    assert.equal(diagnoseRequest(['order 53300 is paid'], app), undefined);
  });
});

it('A forgotten transaction is not described as a lack of connections', () =>
  assert.match(
    warnOfTrouble({ app: 'shop', kind: 'idleTransactions', count: 1 }),
    /^App shop has left a transaction open and idle for more than an hour/,
  ));
