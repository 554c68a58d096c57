import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { restart, scale, setConfig } from '../../../../src/agent/apps/appStreams';
import { rollBack } from '../../../../src/agent/apps/rollBack';
import { updateApp } from '../../../../src/agent/cluster/appRecord';
import { createRecord } from '../../../../src/agent/cluster/recordStore';
import { updateTurn } from '../../../../src/agent/cluster/turnRecord';
import { Reconciler } from '../../../../src/agent/daemon/reconcile';
import { warnOfTrouble } from '../../../../src/agent/database/server/appTroubles';
import { IdleTimeoutError, transport } from '../../../../src/agent/system/http';
import { repeat } from '../../../../src/agent/system/timing';
import { diagnoseRequest } from '../../../../src/core/deploy/diagnosis/failedRequest';
import { logTime } from '../../../../src/core/parse/appLog';
import type { AgentEvent } from '../../../../src/protocol';
import { FakeCluster, UNREAD_STREAM } from '../../../unit/agent/fakes/fakeCluster';
import { FakeUpdater, SHARE, type Behaviour } from './fakes/fakeUpdater';

/** It starts with one connection, and then fills its pool. */
const SPRING: Behaviour = { needs: 1, pool: 10 };
/** It ends unless it gets all ten, so the database never counts the app at its limit. */
const GREEDY: Behaviour = { needs: 10, pool: 10 };
const SMALL: Behaviour = { needs: 1, pool: 1 };

/** Version 1 of `shop` runs, with a database. */
async function withShop(t: TestContext, behaviour: Behaviour, counts: Record<string, number> = { web: 3 }) {
  const cluster = new FakeCluster(t);
  const swarm = new FakeUpdater(cluster);
  swarm.behaviourOf = () => behaviour;
  const { send } = transport;
  // The fake cluster puts the real function back.
  transport.send = async (target, path, options) => {
    if (!path.startsWith('/logs')) return await send(target, path, options);
    const text = swarm.processes.find(({ ID }) => path.includes(`id=${ID}&`))?.output ?? '';
    const line = JSON.stringify({ time: logTime(Date.now()), process: 'web.1', version: 1, text });
    return Object.assign(Readable.from([Buffer.from(`${line}\n`)]), { statusCode: 200, headers: {} }) as never;
  };
  await cluster.run(() => createRecord('deis.cluster', { kind: 'cluster', secret: 'one' }));
  await cluster.start();
  await cluster.release('shop', { commands: { web: null, worker: 'work' } });
  await cluster.run(() => updateApp('shop', (app) => ({ ...app, scale: { web: 0, worker: 0 } })));
  await cluster.run(() => updateApp('shop', (app) => ({ ...app, database: { url: 'postgres://app_shop:b@c:1/d' } })));
  const warnings: string[] = [];
  const stream = {
    ...UNREAD_STREAM,
    send: (event: AgentEvent) => event.event === 'warning' && warnings.push(event.text),
  };
  const scaleTo = (wanted: Record<string, number>) =>
    cluster.run((agent) => scale(agent, stream, { app: 'shop', counts: wanted }));
  await scaleTo(counts);
  await cluster.pass(5);
  swarm.fewestServing = Infinity;
  return {
    cluster,
    swarm,
    stream,
    scaleTo,
    warnings: () => warnings.join(' '),
    set: (A = '1') => cluster.run((agent) => setConfig(agent, stream, { app: 'shop', values: { A } })),
    restart: (type?: string) => cluster.run((agent) => restart(agent, stream, { app: 'shop', type })),
    startLeader: () =>
      cluster.on(cluster.nodes[0], (agent) => {
        const reconciler = new Reconciler(agent);
        repeat('reconcile', 2_000, () => reconciler.run());
      }),
    /** One process takes every connection that is or becomes free. */
    async leak(type: string, index = 0) {
      Object.assign(swarm.serving(type)[index] ?? assert.fail(), { behaviour: { needs: 1, pool: SHARE } });
      await cluster.pass(5);
    },
  };
}

describe('An app whose pools leave no room for new processes', () => {
  for (const [name, behaviour] of Object.entries({ SPRING, GREEDY }))
    it(`is changed, restarted and rolled back while two processes serve (${name})`, async (t) => {
      const shop = await withShop(t, behaviour);
      const { cluster, swarm, stream } = shop;
      assert.deepEqual(await shop.set(), { version: 2 });
      await shop.restart();
      await cluster.run((agent) => rollBack(agent, stream, { app: 'shop', version: 1 }));
      await cluster.pass(20);
      assert.deepEqual([swarm.versions, swarm.fewestServing], ['3,3,3', 2]);
      assert.match(shop.warnings(), /one at a time/);
      assert.doesNotMatch(shop.warnings(), /pauses/);
    });

  it('is changed if its processes print nothing, because the database has logged its refusal', async (t) => {
    const shop = await withShop(t, { ...SPRING, refusal: '' });
    assert.deepEqual(await shop.set(), { version: 2 });
  });

  it('is restarted if the connections of all apps are taken', async (t) => {
    const shop = await withShop(t, { ...GREEDY, refusal: 'FATAL: remaining connection slots are reserved' });
    await shop.restart();
    assert.equal(shop.swarm.fewestServing, 2);
  });

  it('gets new workers too', async (t) => {
    const shop = await withShop(t, { needs: 7, pool: 7 }, { web: 3, worker: 2 });
    await shop.set();
    await shop.cluster.pass(20);
    assert.deepEqual([shop.swarm.versions, shop.swarm.fewestServing >= 2], ['2,2,2,2,2', true]);
  });

  it('says that the site pauses, if it has only one process', async (t) => {
    const shop = await withShop(t, { needs: 20, pool: 20 }, { web: 1 });
    assert.deepEqual(await shop.set(), { version: 2 });
    assert.match(shop.warnings(), /site pauses/);
  });

  for (const web of [1, 3])
    it(`gets its old process back if the new one still fails, with ${web} of them`, async (t) => {
      const shop = await withShop(t, { needs: 1, pool: (SHARE - 1) / web }, { web });
      const { swarm } = shop;
      swarm.behaviourOf = (version) => ({ ...GREEDY, laterError: version === 2 ? 'Error: no license' : undefined });
      await assert.rejects(shop.set(), /v1 remains the current release\.$/);
      assert.equal(swarm.serving('web').length, web);
      shop.startLeader();
      await shop.cluster.pass(60);
      const wanted = swarm.processes.filter(({ DesiredState }) => DesiredState === 'running');
      assert.deepEqual([wanted.length, swarm.serving('web').length, swarm.fewestServing], [web, web, web - 1]);
    });

  it('says that an old process has not returned, if it needs many connections and the others have taken them', async (t) => {
    const shop = await withShop(t, SMALL);
    await shop.leak('web', 0);
    await shop.leak('web', 1);
    // The new processes are refused until an old one makes room, and then fail without a cause.
    const hasRoom = () => shop.warnings().includes('one at a time');
    shop.swarm.behaviourOf = (version) => ({ ...GREEDY, error: version === 2 && hasRoom() ? '' : undefined });
    await assert.rejects(shop.set(), /But only 2 of 3 web processes run/);
  });

  it('keeps all its processes if a new one fails while connections are free', async (t) => {
    const shop = await withShop(t, SPRING);
    shop.swarm.behaviourOf = () => ({ ...SPRING, error: 'Error: no license' });
    await assert.rejects(shop.set(), /exited with code 1/);
    assert.equal(shop.swarm.fewestServing, 3);
  });

  it('keeps its only process if the new one fails for a known other cause, although a connection was refused', async (t) => {
    const shop = await withShop(t, SMALL, { web: 1 });
    const error = "Error: Cannot find module 'express'";
    shop.swarm.behaviourOf = (version) => ({ ...SMALL, error: version === 2 ? error : undefined });
    shop.swarm.refusals.push({ role: 'app_shop', at: Date.now() + 3_000 });
    await assert.rejects(shop.set(), /exited with code 1/);
    assert.equal(shop.swarm.fewestServing, 1);
  });

  it('keeps its processes while Swarm restarts new ones that crash without a cause', async (t) => {
    const shop = await withShop(t, SMALL, { web: 2 });
    shop.swarm.behaviourOf = (version) => ({ ...SMALL, error: version === 2 ? '' : undefined });
    await assert.rejects(shop.set(), /exited with code 1/);
    assert.equal(shop.swarm.fewestServing, 2);
  });

  it('stops nothing for one more process', async (t) => {
    const shop = await withShop(t, GREEDY);
    await assert.rejects(shop.scaleTo({ web: 4 }), /exited with code 1/);
    assert.equal(shop.swarm.fewestServing, 3);
  });
});

describe('A failed change whose processes have taken the connections', () => {
  /** All processes of version 2 start, and then its record can't be written. */
  async function withRejected(t: TestContext, old: Behaviour) {
    const shop = await withShop(t, SMALL, { web: 3, worker: 1 });
    shop.swarm.behaviourOf = (version, type) =>
      version === 1 && type === 'web' ? old : version === 2 && type === 'web' ? GREEDY : SMALL;
    shop.cluster.interceptOnce(/^POST \/services/, (send) => {
      shop.cluster.interceptOnce(/^POST \/configs\/.*\/update/, () => assert.fail('The record cannot be written.'));
      return send();
    });
    return shop;
  }

  it('is reported only when they are gone', async (t) => {
    const shop = await withRejected(t, GREEDY);
    await assert.rejects(shop.set(), /cannot be written\.$/);
    assert.doesNotMatch(shop.swarm.versions, /2/);
    assert.equal(shop.swarm.fewestServing, 2);
  });

  it('says that they still serve if the old ones do not start', async (t) => {
    const shop = await withRejected(t, { ...GREEDY, error: 'Error: no such column' });
    await assert.rejects(shop.set(), /3 processes of the failed change still serve/);
    assert.equal(shop.swarm.fewestServing, 3);
  });

  it('is undone for the web processes, although an old one crashes once and the old worker does not return', async (t) => {
    const shop = await withRejected(t, SMALL);
    let webStarts = 0;
    shop.swarm.behaviourOf = (version, type) => ({
      ...SMALL,
      error: version === 1 && (type === 'worker' || webStarts++ === 0) ? 'Error: no queue' : undefined,
    });
    await assert.rejects(shop.set(), /But one process of the failed change still serves/);
  });

  it('is undone by the leader if it was cancelled', async (t) => {
    const shop = await withShop(t, SMALL);
    const { cluster, swarm } = shop;
    swarm.behaviourOf = () => GREEDY;
    const cancel = new AbortController();
    const stream = { ...UNREAD_STREAM, signal: cancel.signal };
    const change = cluster.on(cluster.nodes[0], (agent) =>
      setConfig(agent, stream, { app: 'shop', values: { A: '1' } }),
    );
    const cancelled = assert.rejects(change, { name: 'AbortError' });
    await cluster.until(() => swarm.held >= 30);
    cancel.abort();
    await cluster.run(() => cancelled);
    shop.startLeader();
    await cluster.until(() => swarm.versions === '1,1,1' && swarm.serving('web').length === 3);
    assert.ok(swarm.fewestServing >= 2);
  });
});

describe('An app whose processes take every connection that becomes free', () => {
  async function withLeaks(t: TestContext, counts: Record<string, number>) {
    const shop = await withShop(t, SMALL, counts);
    for (const [type, count] of Object.entries(counts))
      for (let index = 0; index < count; index++) await shop.leak(type, index);
    return shop;
  }

  for (const counts of [{ web: 1 }, { web: 2, worker: 1 }])
    it(`is changed while all web processes serve, with ${JSON.stringify(counts)}`, async (t) => {
      const { cluster, swarm, set } = await withLeaks(t, counts);
      assert.deepEqual(await set(), { version: 2 });
      await cluster.pass(20);
      assert.deepEqual([swarm.fewestServing, swarm.hasSpareLogins], [counts.web, false]);
    });

  for (const change of ['set', 'restart'] as const)
    it(`loses no process if the new ones fail after they have connected (${change})`, async (t) => {
      const shop = await withLeaks(t, { web: 2 });
      shop.swarm.behaviourOf = () => ({ ...SMALL, laterError: 'Error: The license key has expired' });
      await assert.rejects(shop[change](), /exited with code 1\. v1 remains the current release\.$/);
      await shop.cluster.pass(20);
      assert.deepEqual([shop.swarm.fewestServing, shop.swarm.versions], [2, '1,1']);
    });

  for (const error of ['laterError', 'error'])
    it(`loses no process if the new ones print an unknown ${error}, and the spare login was not refused`, async (t) => {
      const shop = await withLeaks(t, { web: 3 });
      shop.swarm.behaviourOf = () => ({ ...SMALL, [error]: 'PAY_URL must be set' });
      await assert.rejects(shop.set(), /exited with code 1\. v1 remains the current release\.$/);
      await shop.cluster.pass(20);
      assert.deepEqual([shop.swarm.fewestServing, shop.swarm.versions], [3, '1,1,1']);
    });

  it('keeps its web processes if only the new worker fails', async (t) => {
    const shop = await withShop(t, SMALL, { web: 2, worker: 1 });
    await shop.leak('worker');
    shop.swarm.behaviourOf = (_, type) => ({ ...SMALL, laterError: type === 'web' ? undefined : 'Error: no queue' });
    await assert.rejects(shop.set(), /worker process exited/);
    assert.equal(shop.swarm.fewestServing, 2);
  });

  for (const phase of [undefined, 0, 1, 2])
    it(`gets its worker back if only the new web process fails${phase === undefined ? '' : `, during elections (${phase})`}`, async (t) => {
      const shop = await withShop(t, SMALL, { web: 2, worker: 1 });
      await shop.leak('web');
      const { send } = transport;
      let requests = 0;
      // Every third request for the tasks meets an election.
      transport.send = async (target, path, options) => {
        if (path.includes('/tasks') && ++requests % 3 === phase) throw new IdleTimeoutError();
        return await send(target, path, options);
      };
      shop.swarm.behaviourOf = (version, type) => ({
        ...SMALL,
        laterError: version === 2 && type === 'web' ? 'Error: no license' : undefined,
      });
      await assert.rejects(shop.set(), /web process exited.*v1 remains the current release\.$/);
      transport.send = send;
      shop.startLeader();
      await shop.cluster.pass(60);
      const { versions, fewestServing, hasSpareLogins } = shop.swarm;
      assert.deepEqual([versions, fewestServing, hasSpareLogins], ['1,1,1', 2, false]);
    });

  it('keeps the processes that it has if the new worker fails before any was replaced', async (t) => {
    const shop = await withShop(t, SMALL, { web: 2, worker: 1 });
    await shop.leak('web');
    const serving = () => ['web', 'worker'].flatMap((type) => shop.swarm.serving(type).map(({ ID }) => ID));
    const before = serving();
    shop.swarm.behaviourOf = (version, type) => ({
      ...SMALL,
      laterError: version === 2 && type === 'worker' ? 'Error: no license' : undefined,
    });
    await assert.rejects(shop.set(), /worker process exited/);
    assert.deepEqual(serving(), before);
  });

  it('says that the site may pause if the first pool takes the spare connections', async (t) => {
    const shop = await withShop(t, SPRING, { web: 1, worker: 1 });
    await shop.leak('web');
    await shop.restart();
    assert.match(shop.warnings(), /site may pause/);
  });

  it('is still changed, with a pause, if a process needs more connections than the spare login has', async (t) => {
    const shop = await withLeaks(t, { web: 2 });
    shop.swarm.behaviourOf = () => GREEDY;
    assert.deepEqual(await shop.set(), { version: 2 });
    assert.match(shop.warnings(), /site pauses/);
  });
});

describe('An app that has leaked its connections', () => {
  for (const [leaker, index] of [
    ['web', 0],
    ['web', 2],
    ['worker', 0],
  ] as const)
    it(`is restarted, if ${leaker}.${index + 1} has them`, async (t) => {
      const shop = await withShop(t, SMALL, { web: 3, worker: 1 });
      await shop.leak(leaker, index);
      await shop.restart('web');
      await shop.cluster.pass(20);
      assert.equal(shop.swarm.held, 4);
    });

  it('gets a release that mends the leak', async (t) => {
    const shop = await withShop(t, SMALL);
    await shop.leak('web');
    assert.deepEqual(await shop.set(), { version: 2 });
  });

  it('is scaled to 0 and back at once, without a crash and without a stop of its worker', async (t) => {
    const shop = await withShop(t, SMALL, { web: 1, worker: 1 });
    await shop.leak('web');
    await shop.scaleTo({ web: 0 });
    await shop.scaleTo({ web: 1 });
    assert.equal(shop.swarm.processes.length, 3);
  });

  it('gets its web process back, although its worker has them and no error is printed', async (t) => {
    const shop = await withShop(t, { ...SMALL, refusal: '' }, { web: 1, worker: 1 });
    await shop.leak('worker');
    await shop.scaleTo({ web: 0 });
    await shop.scaleTo({ web: 1 });
    assert.equal(shop.swarm.serving('web').length, 1);
  });

  for (const error of ['Error: The license key has expired', 'Error: Redis connection to cache:6379 failed', ''])
    it(`stays up if its restart fails with "${error}"`, async (t) => {
      const shop = await withShop(t, SMALL);
      await shop.leak('web');
      shop.swarm.behaviourOf = () => ({ ...SMALL, error });
      await assert.rejects(shop.restart(), /exited with code 1/);
      assert.equal(shop.swarm.fewestServing, 3);
    });

  it('keeps its only process if its restart fails without a cause', async (t) => {
    const shop = await withShop(t, SMALL, { web: 1 });
    await shop.leak('web');
    shop.swarm.behaviourOf = () => ({ ...SMALL, error: '' });
    await assert.rejects(shop.restart(), /scale all its process types to 0 and back/);
    assert.equal(shop.swarm.fewestServing, 1);
  });

  it('has the limit and the cure named for a failed request', () => {
    const app = { name: 'shop', hosts: [], configNames: [], hasDatabase: true, hasRedis: false, commands: new Map() };
    const adviceFor = (line: string): string => diagnoseRequest([line], app)?.advice ?? '';
    assert.match(adviceFor('too many connections for role "app_shop"'), /connections.*deis ps:restart -a shop/);
    for (const line of [
      'psycopg.OperationalError: connection to server at "10.0.0.1", port 5432 failed: FATAL:  sorry, too many clients already',
      "  code: '53300',",
    ])
      assert.match(adviceFor(line), /^(?!.*shop)All connections.*the apps that hold the most/, line);
    assert.equal(diagnoseRequest(['order 53300 is paid'], app), undefined);
  });
});

describe("An app whose last release can't start again after a failed change", () => {
  async function withRejectedProcesses(t: TestContext) {
    const shop = await withShop(t, SMALL, { web: 2, worker: 1 });
    const errors: Record<string, string> = { 'web 1': 'Error: no such column', 'worker 2': 'Error: no queue' };
    shop.swarm.behaviourOf = (version, type) => ({ ...SMALL, error: errors[`${type} ${version}`] });
    shop.swarm.delayOf = (version, type) => (version === 2 && type === 'worker' ? 15_000 : 0);
    await assert.rejects(shop.set(), /2 processes of the failed change still serve/);
    shop.startLeader();
    return shop;
  }

  it('is still served by the new processes after a month', async (t) => {
    const shop = await withRejectedProcesses(t);
    shop.swarm.ageUpdates(30 * 86_400_000);
    await shop.cluster.pass(30);
    assert.equal(shop.swarm.fewestServing, 2);
  });

  it('is still served by them after an election', async (t) => {
    const shop = await withRejectedProcesses(t);
    shop.swarm.elect();
    await shop.cluster.pass(30);
    assert.equal(shop.swarm.fewestServing, 2);
  });

  it('is not scaled, unless to 0, because that would stop them', async (t) => {
    const shop = await withRejectedProcesses(t);
    for (const web of [1, 3]) await assert.rejects(shop.scaleTo({ web }), /Scaling would stop the ones that still run/);
    await shop.cluster.pass(30);
    assert.equal(shop.swarm.fewestServing, 2);
    await shop.scaleTo({ web: 0 });
  });

  it('is still served by them when the next change fails too', async (t) => {
    const shop = await withRejectedProcesses(t);
    // A process of the last release is still starting when the undo begins.
    shop.swarm.delayOf = (version) => (version === 1 ? 20_000 : 0);
    await shop.cluster.pass(10);
    shop.swarm.behaviourOf = (_, type) => ({ ...SMALL, error: type === 'web' ? 'Error: no such column' : undefined });
    await assert.rejects(shop.set('2'), /2 processes of the failed change still serve/);
    await shop.cluster.pass(30);
    assert.equal(shop.swarm.fewestServing, 2);
  });

  it('returns to that release if it starts at last, while the next change fails', async (t) => {
    const shop = await withRejectedProcesses(t);
    shop.swarm.delayOf = (version) => (version === 1 ? 20_000 : 0);
    await shop.cluster.pass(10);
    shop.swarm.behaviourOf = (version) => ({ ...SMALL, error: version === 2 ? 'Error: no license' : undefined });
    await assert.rejects(shop.set('2'), /v1 remains the current release\.$/);
    assert.deepEqual([shop.swarm.versions, shop.swarm.fewestServing], ['1,1,1', 2]);
  });

  it('is still served by them while one of their nodes waits for its reboot', async (t) => {
    const shop = await withRejectedProcesses(t);
    await shop.cluster.run(() =>
      updateTurn((turn) => ({ ...turn, address: 'node-3', purposes: ['reboot'], drains: true })),
    );
    await shop.cluster.pass(30);
    assert.equal(shop.cluster.swarm.nodes.find('node-3').Spec['Availability'], 'pause');
    assert.equal(shop.swarm.fewestServing, 2);
  });

  it('is still served by them when its worker is scaled', async (t) => {
    const shop = await withRejectedProcesses(t);
    await shop.scaleTo({ worker: 2 });
    await shop.cluster.pass(30);
    assert.deepEqual([shop.swarm.fewestServing, shop.swarm.serving('worker').length], [2, 2]);
  });
});

it('A forgotten transaction is not described as a lack of connections', () =>
  assert.match(
    warnOfTrouble({ app: 'shop', kind: 'idleTransactions', count: 1 }),
    /^App shop has left a transaction open and idle for more than an hour/,
  ));
