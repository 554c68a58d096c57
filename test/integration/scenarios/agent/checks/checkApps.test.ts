import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { changeApp } from '../../../../../src/agent/apps/changes/change';
import { AppChecks, checkApp } from '../../../../../src/agent/checks/checkApps';
import { copyData } from '../../../../../src/agent/checks/copyData';
import { findUnusedVariable } from '../../../../../src/agent/checks/checkRunningApp';
import { dismissWarning, warningsOf } from '../../../../../src/agent/checks/warnings';
import type { WrittenData } from '../../../../../src/agent/checks/writtenData';
import { readApp, updateApp } from '../../../../../src/agent/cluster/appRecord';
import { databaseRecordName } from '../../../../../src/agent/cluster/databaseRecord';
import { createRecord } from '../../../../../src/agent/cluster/recordStore';
import { asOwnSession, noteFirstConnections } from '../../../../../src/agent/database/apps/firstConnection';
import type { Routing } from '../../../../../src/agent/router/routes';
import { transport } from '../../../../../src/agent/system/http';
import { repeat, SECOND, sleep } from '../../../../../src/agent/system/timing';
import { VERSION, type AgentEvent } from '../../../../../src/protocol';
import { FakeCluster, UNREAD_STREAM } from '../../../../unit/agent/fakes/fakeCluster';

const DATABASE: WrittenData = { kind: 'sqlite', path: '/app/shop.db', holdsCode: false };
const UPLOADS: WrittenData = { kind: 'uploads', path: '/app/media', holdsCode: false };

/** The app `shop` has one process on the second node. `seen` is what that node finds and what the process answers. */
async function withShop(test: TestContext) {
  const cluster = new FakeCluster(test);
  const seen = {
    data: [] as (WrittenData | { unchecked: string })[] | undefined,
    server: '',
    headers: {},
    pageRequests: 0,
    takesMs: 0,
  };
  const router: { served?: Routing } = {};
  const { send } = transport;
  const reply = (body: string) =>
    Promise.resolve(
      Object.assign(Readable.from([Buffer.from(body)]), {
        statusCode: 200,
        headers: { server: seen.server, ...seen.headers },
      }),
    );
  // FakeCluster restores the real one.
  transport.send = async (target, path, options) => {
    if (path.startsWith('/data?') && seen.takesMs > 0) await sleep(seen.takesMs);
    if (path.startsWith('/data?'))
      return seen.data ? (reply(JSON.stringify(seen.data)) as never) : Promise.reject(new Error('down'));
    if (!('port' in target) || target.port !== 32_768) return send(target, path, options);
    seen.pageRequests += 1;
    return reply('') as never;
  };
  const runs = (version: number): void => {
    const process = { id: 'a', app: 'shop', type: 'web', number: 1, version, state: 'up', port: 32_768 } as const;
    cluster.nodes[1].report = { agentVersion: VERSION, containers: [process] };
  };
  for (const node of cluster.nodes) node.report = { agentVersion: VERSION };
  await cluster.start((agent) => {
    const checks = new AppChecks(Object.assign(agent, { router }));
    repeat('checks', 5 * SECOND, () => checks.run());
  });
  await cluster.release('shop');
  runs(1);
  const read = async () => warningsOf(await cluster.run(() => readApp('shop')));
  const names = async () =>
    (await read()).map(({ subject, isDismissed }) => `${subject}${isDismissed ? ' dismissed' : ''}`);
  const dismiss = (what: { kind: string; subject?: string }, isDismissed = true) =>
    cluster.run(() => dismissWarning({ app: 'shop', ...what, isDismissed }));
  const lookNow = async (app = 'shop') =>
    (await cluster.run((agent) => checkApp(agent, { app, moment: 'beforeDeploy' }))).map(({ subject }) => subject);
  return { cluster, seen, router, runs, read, names, dismiss, lookNow };
}

describe('The checks of running apps', () => {
  it('A faultless app is asked for its page once, and then causes no write', async (test) => {
    const { cluster, seen } = await withShop(test);
    await cluster.pass(30);
    const writes = cluster.writes.length;
    await cluster.pass(600);
    assert.deepEqual([seen.pageRequests, cluster.writes.length], [3, writes]);
    assert.match(cluster.nodes[0].keptLines.join('\n'), /^shop: \[deis\] The cluster itself .*\/deis-check[^\n]*$/);
  });

  // This cluster has no domain, so each app has only its local name.
  const withCertificate = (host: string): Routing => ({
    domain: 'example.com',
    routes: [],
    tls: { thumbprint: '', certificates: [{ host, id: '', file: '', redirectFrom: 0, expiresAt: Infinity }] },
  });
  const uncertified = withCertificate('blog.localhost');
  for (const [until, served] of Object.entries({
    'it has a certificate': withCertificate('shop.localhost'),
    'a proxy may have one': { ...uncertified, trustedProxies: ['10.0.0.0/8'] },
  }))
    it(`An app that needs HTTPS has a warning until ${until}`, async (test) => {
      const { cluster, seen, router, read } = await withShop(test);
      const kinds = async () => (await read()).map(({ kind }) => kind);
      seen.headers = { 'set-cookie': ['id=1; HttpOnly; Secure'] };

      router.served = uncertified;
      await cluster.pass(30);
      assert.deepEqual(await kinds(), ['needsCertificate']);

      router.served = served;
      await cluster.pass(15);
      assert.deepEqual(await kinds(), []);
    });

  it("An app is not told to wait for a certificate while HTTPS is off, and another has its owner's", async (test) => {
    const { cluster, seen, router, read } = await withShop(test);
    seen.headers = { 'set-cookie': ['id=1; HttpOnly; Secure'] };
    router.served = { ...uncertified, tls: { certificates: uncertified.tls?.certificates ?? [] } };
    await cluster.pass(30);
    assert.match((await read())[0]?.text ?? '', /Run Enable HTTPS/);
  });

  it('Later data is found within minutes, stays while its node fails to answer, and ends with its cause', async (test) => {
    const { cluster, seen, names } = await withShop(test);
    await cluster.pass(600);
    for (const [data, expected] of [
      [[DATABASE], ['/app/shop.db']],
      [undefined, ['/app/shop.db']],
      [[], []],
    ] as const) {
      seen.data = data && [...data];
      await cluster.pass(310);
      assert.deepEqual(await names(), expected);
    }
  });

  it("A new release starts without warnings, and is not judged by the last one's processes", async (test) => {
    const { cluster, seen, names, runs } = await withShop(test);
    Object.assign(seen, { data: [DATABASE], server: 'Werkzeug/3' });
    await cluster.pass(30);
    assert.deepEqual(await names(), ['Flask', '/app/shop.db']);
    await cluster.release('shop');
    await cluster.pass(30);
    assert.deepEqual(await names(), []);
    runs(2);
    await cluster.pass(2);
    const warnings = await cluster.run((agent) => checkApp(agent, { app: 'shop', moment: 'afterDeploy' }));
    assert.equal(warnings.length, 2);
  });

  it('A path or a kind is dismissed, also during a change and for later releases, and can be brought back', async (test) => {
    const { cluster, seen, names, runs, dismiss } = await withShop(test);
    seen.data = [DATABASE, { ...DATABASE, path: '/app/z.db' }, UPLOADS];
    await cluster.run((agent) =>
      changeApp(agent, UNREAD_STREAM, { app: 'shop', what: 'scale' }, async ({ old, data }) => {
        await dismissWarning({ app: 'shop', kind: 'sqlite', subject: '/app/shop.db', isDismissed: true });
        return { app: old, data };
      }),
    );
    await dismiss({ kind: 'uploads' });
    await cluster.release('shop');
    runs(2);
    await cluster.pass(30);
    assert.deepEqual(await names(), ['/app/shop.db dismissed', '/app/z.db', '/app/media dismissed']);
    await dismiss({ kind: 'uploads', subject: '/app/media' }, false);
    assert.equal((await names()).at(-1), '/app/media');
  });

  it('A shared folder is offered only at a path that it can take, and names stay text', async (test) => {
    const { cluster, seen, read } = await withShop(test);
    const at = (path: string, holdsCode = false): WrittenData => ({ ...UPLOADS, path, holdsCode });
    seen.data = [UPLOADS, at('/app', true), at('/data'), { ...DATABASE, path: '/data/a.db' }, at('/srv/a\n\x1b[2J')];
    await cluster.pass(30);
    assert.deepEqual(
      (await read()).map(({ subject, folder }) => folder ?? `not ${subject}`),
      ['not /data/a.db', 'not /app', '/app/media', 'not /data', 'not /srv/a??[2J'],
    );
  });

  it('An unknown app has no warnings', async (test) => {
    const { lookNow } = await withShop(test);
    assert.deepEqual(await lookNow('other'), []);
  });

  it('A silent agent hides no known data, and makes a copy incomplete', async (test) => {
    const { cluster, seen, lookNow } = await withShop(test);
    seen.data = [DATABASE];
    await cluster.pass(30);
    seen.data = undefined;
    cluster.nodes[1].isStalled = true;
    await cluster.pass(8);
    assert.deepEqual(await lookNow(), ['/app/shop.db', 'node-2 did not answer in time']);

    const events: AgentEvent[] = [];
    const stream = { ...UNREAD_STREAM, send: (event: AgentEvent) => void events.push(event) };
    await cluster.run((agent) => copyData(agent, stream, { app: 'shop' }));
    assert.deepEqual(events, [
      { event: 'warning', text: 'The files on node-2 may be missing, because it did not answer.' },
    ]);
  });

  it('Without quorum, a node still sends the data of its processes', async (test) => {
    const { cluster } = await withShop(test);
    await cluster.pass(10);
    cluster.cutOff = [cluster.nodes[1]];
    await cluster.pass(30);
    const file: AgentEvent = { event: 'output', text: ':web.1/app/shop.db' };
    const { send } = transport;
    transport.send = async (target, path, options) =>
      path.startsWith('/copyData?') && 'host' in target && target.host === cluster.nodes[1].address
        ? (Object.assign(Readable.from([Buffer.from(`${JSON.stringify(file)}\n`)]), { statusCode: 200 }) as never)
        : await send(target, path, options);
    const events: AgentEvent[] = [];
    const stream = { ...UNREAD_STREAM, send: (event: AgentEvent) => void events.push(event) };
    await cluster.run((agent) => copyData(agent, stream, { app: 'shop' }), cluster.nodes[1]);
    assert.deepEqual(
      events.filter(({ event }) => event === 'output'),
      [file],
    );
  });

  it('A look that takes too long is not taken for one without data', async (test) => {
    const { cluster, seen, lookNow } = await withShop(test);
    seen.takesMs = 20 * SECOND;
    await cluster.pass(2);
    assert.deepEqual(await lookNow(), ['node-2 did not answer in time']);
  });

  it('A node that sees only some files says so, and known data stays until it sees all', async (test) => {
    const { cluster, seen, lookNow } = await withShop(test);
    seen.data = [DATABASE];
    await cluster.pass(30);
    seen.data = [{ unchecked: 'there are too many' }];
    assert.deepEqual(await lookNow(), ['/app/shop.db', 'there are too many']);
    seen.data = [];
    assert.deepEqual(await lookNow(), []);
  });

  it("A database counts as unused through backups, until there is one session more than the cluster's own", async (test) => {
    const { cluster } = await withShop(test);
    const record = { kind: 'database', app: 'shop', password: 'ab', ownSessions: 1 };
    await cluster.run(() => createRecord(databaseRecordName('shop'), record));
    const app = await cluster.run(() => updateApp('shop', (old) => ({ ...old, database: { url: 'postgres://a' } })));
    const [primary] = cluster.nodes;
    Object.assign(primary.agent.database, { primary: {} });
    const count = (sessions: number) =>
      noteFirstConnections(primary.agent, () => Promise.resolve([{ name: 'app_shop', sessions }]));
    const unusedAfter = async (work: () => Promise<void>) => {
      await cluster.run(work);
      await cluster.pass(5);
      return findUnusedVariable(primary.agent, app);
    };
    await cluster.pass(5);

    assert.equal(await unusedAfter(() => count(1)), 'DATABASE_URL');
    assert.equal(await unusedAfter(() => asOwnSession('shop', () => count(2))), 'DATABASE_URL');
    assert.equal(await unusedAfter(() => count(2)), 'DATABASE_URL');
    assert.equal(await unusedAfter(() => count(3)), undefined);
    assert.equal(await unusedAfter(() => count(2)), undefined);
  });
});
