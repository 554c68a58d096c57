/** A release whose home page fails. The health check's own script runs only on real nodes, in `cluster/apps/steps/homePage`. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { restart, scale, setConfig } from '../../../../src/agent/apps/appStreams';
import { changeApp } from '../../../../src/agent/apps/changes/change';
import { releasePrepared } from '../../../../src/agent/apps/deploys/jointDeploy';
import { withRelease } from '../../../../src/agent/apps/releases/releases';
import { rollBack } from '../../../../src/agent/apps/rollBack';
import { readApp, updateApp, withSettings } from '../../../../src/agent/cluster/appRecord';
import { claimDomain } from '../../../../src/agent/cluster/domainRecord';
import { createRecord, newId } from '../../../../src/agent/cluster/recordStore';
import { readRelease, storeRelease } from '../../../../src/agent/cluster/releaseRecord';
import { LABEL } from '../../../../src/agent/docker/containers';
import { HomePageHolds } from '../../../../src/agent/apps/changes/homePageHolds';
import { HOLD_PATH } from '../../../../src/protocol/router';
import { IdleTimeoutError, transport } from '../../../../src/agent/system/http';
import { sleep } from '../../../../src/agent/system/timing';
import { NO_CONSENT } from '../../../../src/core/model/gate';
import { logTime } from '../../../../src/core/parse/appLog';
import type { AgentEvent } from '../../../../src/protocol';
import { FakeCluster, UNREAD_STREAM } from '../../../unit/agent/fakes/fakeCluster';
import { FakeUpdater, labelOf, replyOf, type Process } from './fakes/fakeUpdater';

/** A status, the target of a redirect, or no answer. `seconds`: since the process began to start. */
type Page = (
  version: number,
  request: { path: string; seconds: number; headers?: object | undefined },
) => number | string | undefined;
const BROKEN: Page = (version) => (version === 2 ? 500 : 200);

const versionOf = (process: Process): number => Number(labelOf(process, LABEL.version));

/** Version 1 of `shop` runs. As in Docker, a process starts until one check has passed, and no two of its checks overlap. */
async function withShop(t: TestContext, page: Page) {
  const cluster = new FakeCluster(t);
  const swarm = new FakeUpdater(cluster);
  const [node, ...others] = cluster.nodes;
  const shop = { page, log: 'TypeError: cart is undefined', warnings: '', requests: 0 };
  swarm.behaviourOf = () => ({ needs: 1, pool: 1 });
  for (const other of others) other.report = { agentVersion: 11 };
  Object.defineProperty(node.agent, 'containers', { get: () => ({ list: swarm.containers }) });
  cluster.intercept(/^GET \/containers\/json/, () =>
    swarm.processes.map((each) => ({
      Id: each.ID,
      Created: 0,
      State: 'running',
      Status: '',
      Ports: [{ PublicPort: swarm.portOf(each) }],
    })),
  );
  const holds = new HomePageHolds(node.agent);
  const checks = new Map<string, { isRunning?: boolean; output?: string | undefined }>();
  swarm.passes = (process) => {
    process.NodeID = node.address;
    if (!JSON.stringify(process.Spec).includes(HOLD_PATH)) return true;
    const last = checks.get(process.ID);
    if (last?.isRunning === true) return false;
    if (last !== undefined && last.output === undefined) return true;
    checks.set(process.ID, { ...last, isRunning: true });
    void cluster
      .on(node, () => holds.answer(`${HOLD_PATH}${process.ID}/shop.test`))
      .then((output) => checks.set(process.ID, { output }));
    return false;
  };
  const { send } = transport;
  transport.send = async (target, path, options) => {
    const process = swarm.processes.find((each) => 'port' in target && swarm.portOf(each) === target.port);
    if (process !== undefined) {
      shop.requests++;
      const seconds = (Date.now() - process.startsAt) / 1000;
      const answer = shop.page(versionOf(process), { path, seconds, headers: options.headers });
      if (typeof answer === 'string') return replyOf('', 302, { location: answer });
      if (answer !== undefined) return replyOf('', answer);
      await sleep(options.idleMs ?? 0);
      throw new IdleTimeoutError();
    }
    if (!path.startsWith('/logs')) return await send(target, path, options);
    const query = new URL(path, 'http://node').searchParams;
    const text = query.has('only') ? checks.get(query.get('id') ?? '')?.output : shop.log;
    const line = JSON.stringify({ time: logTime(Date.now()), process: 'web.1', version: 1, text });
    return replyOf(text !== undefined && 'host' in target && target.host === node.address ? `${line}\n` : '');
  };
  await cluster.run(() => createRecord('deis.cluster', { kind: 'cluster', secret: 'one' }));
  await cluster.start();
  await cluster.release('shop', { commands: { web: null, worker: 'work' } });
  const database = { url: 'postgres://app_shop:b@c:1/d' };
  await cluster.run(() => updateApp('shop', (app) => ({ ...app, database, scale: { web: 0, worker: 0 } })));
  const stream = {
    ...UNREAD_STREAM,
    send: (event: AgentEvent) => event.event === 'warning' && (shop.warnings += event.text),
  };
  const scaleTo = (counts: Record<string, number>) =>
    cluster.run((agent) => scale(agent, stream, { app: 'shop', counts }));
  await scaleTo({ web: 3, worker: 1 });
  await cluster.pass(5);
  swarm.fewestServing = Infinity;
  return Object.assign(shop, {
    cluster,
    swarm,
    stream,
    scaleTo,
    set: (A = '1') => cluster.run((agent) => setConfig(agent, stream, { app: 'shop', values: { A } })),
    serving: () => swarm.serving('web').map(versionOf).join(),
  });
}

describe('A change that breaks the home page', () => {
  const pages: Record<string, Page> = {
    'with status 500': BROKEN,
    'with status 502': (version) => (version === 2 ? 502 : 200),
    'with status 504, where the old one has 404': (version) => (version === 2 ? 504 : 404),
    'behind a redirect': (version, { path }) => (path === '/' ? '/login' : BROKEN(version, { path, seconds: 0 })),
  };
  for (const [name, page] of Object.entries(pages))
    it(`fails ${name}, before it serves a visitor or starts a worker`, async (t) => {
      const shop = await withShop(t, page);
      const before = shop.swarm.processes.length;
      await assert.rejects(shop.set(), {
        code: 'unhealthy',
        message: /still answered \/ with status 50\d after 60 s.* v1 remains the current release\.$/,
        lines: [shop.log],
      });
      await shop.cluster.pass(20);
      const added = shop.swarm.processes.slice(before).map((each) => `${labelOf(each, LABEL.type)} ${versionOf(each)}`);
      assert.deepEqual([added, shop.serving(), shop.swarm.fewestServing], [['web 2', 'web 2'], '1,1,1', 3]);
      assert.ok(shop.requests < 150, `${shop.requests} requests would fill the log.`);
    });

  it('fails although one old process fails too', async (t) => {
    let asked = 0;
    const shop = await withShop(t, (version) => (version === 2 || asked++ % 3 === 0 ? 500 : 200));
    await assert.rejects(shop.set(), /still answered/);
  });

  it('fails although the running release answers badly once', async (t) => {
    let asked = 0;
    const shop = await withShop(t, (version) => (version === 2 ? 500 : asked++ === 0 ? 503 : 200));
    await shop.scaleTo({ web: 1 });
    await shop.cluster.pass(20);
    await assert.rejects(shop.set(), /still answered/);
  });

  it('fails at once if all old processes are lost meanwhile, and the running release returns', async (t) => {
    const shop = await withShop(t, BROKEN);
    const start = Date.now();
    let askedAt = start;
    shop.page = (version) => {
      if (version === 1) return 200;
      if (askedAt === start) for (const each of shop.swarm.serving('web')) each.DesiredState = 'shutdown';
      askedAt = Date.now();
      return 500;
    };
    await assert.rejects(shop.set(), /lost its last web process.* v1 remains the current release\.$/);
    await shop.cluster.pass(30);
    assert.equal(shop.serving(), '1,1,1');
    assert.ok(askedAt - start < 45_000);
  });

  it('leaves the whole folder as it was if it needs an app that is released later, and names that app', async (t) => {
    const shop = await withShop(t, BROKEN);
    const { cluster, stream } = shop;
    await cluster.release('api');
    const deploying = cluster.run(async (agent) => {
      const apps = [];
      for (const app of ['shop', 'api']) {
        const id = newId();
        const data = await readRelease((await readApp(app)).releases[0]);
        await storeRelease(app, id, data);
        await updateApp(app, (old) => ({ ...old, prepared: { id, tag: data.build?.tag ?? '', at: Date.now() } }));
        apps.push({ app, id, changes: { values: {}, replaces: {}, settings: {} } });
      }
      await releasePrepared(agent, stream, { apps });
    });
    const failure = await deploying.then(() => '', String);
    await cluster.pass(20);
    const { releases } = await cluster.run(() => readApp('api'));
    assert.deepEqual([shop.serving(), shop.swarm.fewestServing, releases.length], ['1,1,1', 3, 1]);
    assert.match(failure, /still answered.* needs the new code of api, which is released later/);
  });

  it('says that the workers were held, and how to skip the check', async (t) => {
    const shop = await withShop(t, BROKEN);
    await assert.rejects(shop.set(), /workers were not replaced.*-o force.*"force": true/);
  });
});

describe('A change goes on', () => {
  it('if its home page needs a header that every request of a visitor has', async (t) => {
    const needed = ['accept-language', 'x-forwarded-for', 'x-forwarded-host', 'x-forwarded-port', 'x-forwarded-proto'];
    const shop = await withShop(t, (version, { headers = {} }) =>
      version === 1 || needed.every((name) => name in headers) ? 200 : 500,
    );
    await shop.set();
    assert.deepEqual([shop.serving(), shop.warnings], ['2,2,2', '']);
  });

  const pages: Record<string, Page> = {
    'if the app needs 30 seconds to get ready': (version, { seconds }) => (version === 2 && seconds < 38 ? 500 : 200),
    'after status 503': (version) => (version === 2 ? 503 : 200),
    'without an answer': (version) => (version === 2 ? undefined : 200),
    'after a redirect to another site': (_, { path }) => (path === '/' ? 'https://other.test/login' : 500),
    'if the running release fails too': () => 500,
  };
  for (const [name, page] of Object.entries(pages))
    it(name, async (t) => {
      const shop = await withShop(t, page);
      assert.deepEqual(await shop.set(), { version: 2 });
      await shop.cluster.pass(20);
      assert.deepEqual([shop.swarm.versions, shop.swarm.fewestServing], ['2,2,2,2', 3]);
    });

  it('if its domain is one that no URL can have', async (t) => {
    const shop = await withShop(t, () => 200);
    await shop.cluster.run(() => claimDomain('shop.203.0.113.5', 'shop'));
    await shop.cluster.pass(5);
    assert.deepEqual(await shop.set(), { version: 2 });
  });

  it('with a warning, and soon, if the running release fails from the start', async (t) => {
    const shop = await withShop(t, () => 500);
    const start = Date.now();
    await shop.set();
    assert.match(shop.warnings, /running release fails too/);
    assert.ok(Date.now() - start < 60_000);
  });

  it('if its home page needs a type of worker that the running release lacks', async (t) => {
    const shop = await withShop(t, BROKEN);
    const { cluster, swarm, stream } = shop;
    await shop.scaleTo({ worker: 0 });
    await cluster.pass(20);
    shop.page = (version) => (version === 2 && swarm.serving('worker').length === 0 ? 500 : 200);
    const released = await cluster.run((agent) =>
      changeApp(agent, stream, { app: 'shop', what: 'config' }, ({ id, old, data }) => ({
        app: { ...withRelease(old, id, '', data), scale: { web: 3, worker: 1 } },
        data,
      })),
    );
    assert.deepEqual(released, { version: 2 });
  });

  it('if the running release begins to fail meanwhile', async (t) => {
    const shop = await withShop(t, BROKEN);
    const failsAt = Date.now() + 30_000;
    shop.page = (version) => (version === 2 || Date.now() > failsAt ? 500 : 200);
    assert.deepEqual(await shop.set(), { version: 2 });
    assert.match(shop.warnings, /running release fails too/);
  });

  for (const witness of ['app', 'database'])
    it(`if the ${witness} has logged a refused connection`, async (t) => {
      const shop = await withShop(t, BROKEN);
      if (witness === 'app') shop.log = 'FATAL: too many connections for role "app_shop"';
      else shop.swarm.refusals.push({ role: 'app_shop', at: Date.now() + 5_000 });
      assert.deepEqual(await shop.set(), { version: 2 });
      assert.match(shop.warnings, /database has refused/);
    });

  type Shop = Awaited<ReturnType<typeof withShop>>;
  const exceptions: Record<string, (shop: Shop) => unknown> = {
    'if the health check is off': ({ cluster }) =>
      cluster.run(() => updateApp('shop', (app) => withSettings(app, { healthCheck: 'off' }))),
    'beside an old agent': ({ cluster }) => {
      cluster.nodes[2].report = { agentVersion: 10 };
      return cluster.pass(5);
    },
    'if it is forced': ({ stream }) => Object.assign(stream, { consent: { ...NO_CONSENT, isForced: true } }),
    'if no web process runs': ({ scaleTo }) => scaleTo({ web: 0 }),
  };
  for (const [name, prepare] of Object.entries(exceptions))
    it(`unasked ${name}`, async (t) => {
      const shop = await withShop(t, BROKEN);
      await prepare(shop);
      assert.deepEqual([await shop.set(), shop.requests], [{ version: 2 }, 0]);
    });
});

describe('After a release, while every page fails,', () => {
  async function withOutage(t: TestContext) {
    const shop = await withShop(t, () => 200);
    await shop.set();
    await shop.cluster.pass(2);
    return Object.assign(shop, { page: () => 500, requests: 0 });
  }

  it('a further process starts unasked, and no other is replaced', async (t) => {
    const shop = await withOutage(t);
    const before = shop.swarm.processes.length;
    await shop.scaleTo({ web: 4 });
    assert.deepEqual([shop.serving(), shop.requests, shop.swarm.processes.length], ['2,2,2,2', 0, before + 1]);
  });

  it('a restart and a rollback are not judged', async (t) => {
    const shop = await withOutage(t);
    const { cluster, stream } = shop;
    await cluster.run((agent) => restart(agent, stream, { app: 'shop' }));
    await cluster.run((agent) => rollBack(agent, stream, { app: 'shop', version: 1 }));
    assert.deepEqual([shop.serving(), shop.requests], ['3,3,3', 0]);
    assert.equal((await cluster.run(() => readApp('shop'))).checkAsks, undefined);
  });
});
