import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { changeApp } from '../../../../../src/agent/apps/changes/change';
import { FailureWatch } from '../../../../../src/agent/checks/failureWatch';
import { warningsOf } from '../../../../../src/agent/checks/warnings';
import { readApp, updateApp } from '../../../../../src/agent/cluster/appRecord';
import { readState } from '../../../../../src/agent/cluster/state';
import { describeLiveApps } from '../../../../../src/agent/daemon/status';
import type { GoodAnswers } from '../../../../../src/agent/router/goodAnswers';
import { transport } from '../../../../../src/agent/system/http';
import { repeat, SECOND, sleep } from '../../../../../src/agent/system/timing';
import { FailedRequests, type FailedRequest } from '../../../../../src/agent/traffic/failedRequests';
import { logTime } from '../../../../../src/core/parse/appLog';
import { VERSION } from '../../../../../src/protocol';
import { FakeCluster, UNREAD_STREAM } from '../../../../unit/agent/fakes/fakeCluster';

const NO_TABLE = 'error: relation "users" does not exist';
const PRIMARY = { primary: { timeline: 1, standbys: [], awaited: 0, connections: 0, sizes: {}, isReadOnly: false } };

/** The requests to the app `shop` go to the routers in turn. The second node has the database's primary. */
async function withShop(test: TestContext, agentVersion = VERSION) {
  const cluster = new FakeCluster(test);
  const routers = cluster.nodes.map((node) => {
    const counts = { app: 'shop', requests: 0, failed: 0 };
    node.report = { agentVersion, requests: [counts] };
    return { node, counts, failed: new FailedRequests(), answers: [] as GoodAnswers[], log: [] as object[] };
  });
  cluster.nodes[1].report.database = PRIMARY;
  const asked: string[] = [];
  const { send } = transport;
  // FakeCluster restores the real one.
  transport.send = async (target, path, options) => {
    const router = routers.find(({ node }) => 'host' in target && target.host === node.address);
    const replies = router && {
      '/failures': [router.failed.list],
      '/goodAnswers': [router.answers],
      '/logs': router.log,
    };
    const [, values] = Object.entries(replies ?? {}).find(([start]) => path.startsWith(start)) ?? [];
    if (values === undefined) return send(target, path, options);
    asked.push(path);
    const lines = values.map((value) => Buffer.from(`${JSON.stringify(value)}\n`));
    return Object.assign(Readable.from(lines), { statusCode: 200 }) as never;
  };
  await cluster.start((agent) => {
    const watch = new FailureWatch(agent);
    repeat('failing paths', 5 * SECOND, () => watch.run());
  });
  await cluster.release('shop');
  await cluster.run(() => updateApp('shop', (app) => ({ ...app, database: { url: 'postgres://a:opensesame@db/a' } })));
  await cluster.pass(10);

  const sent: string[] = [];
  async function visit(request: string, outcome: FailedRequest['outcome'], ...printed: string[]): Promise<void> {
    const { counts, failed, answers, log } = routers[sent.push(request) % routers.length] ?? assert.fail();
    const [method = '', path = ''] = request.split(' ');
    const key = sent.indexOf(request);
    const at = Date.now();
    counts.requests += 1;
    log.push(...printed.map((text) => ({ time: logTime(at), process: 'web.1', version: 1, text })));
    if (outcome === 200) answers.push({ key, count: 1, lastAt: at });
    else {
      counts.failed += 1;
      failed.add({ key, method, path, outcome, startedAt: at, endedAt: at, processId: 'a', version: 1 });
    }
    await cluster.pass(0.5);
  }
  async function visitOften(count: number, ...given: Parameters<typeof visit>): Promise<void> {
    for (let done = 0; done < count; done++) await visit(...given);
  }
  async function warnings(): Promise<string> {
    await cluster.pass(15);
    return warningsOf(await cluster.run(() => readApp('shop')))
      .map(({ text }) => text)
      .join('\n');
  }
  return { cluster, asked, visit, visitOften, warnings };
}

describe('A path that fails', () => {
  it('gets a warning after one click on a new site, until it works', async (test) => {
    const { visit, visitOften, warnings } = await withShop(test);
    await visitOften(40, 'GET /signup', 200);
    await visit('POST /signup', 500, NO_TABLE);
    await visit('GET /signup', 200);
    assert.match(await warnings(), /^POST \/signup fails with error 500\. A table that shop needs does not exist\./);
    await visit('POST /signup', 200);
    assert.equal(await warnings(), '');
  });

  it('names the apps that have held the connections, to those who may see them', async (test) => {
    const { cluster, visit, warnings } = await withShop(test);
    await cluster.release('staging');
    const holders = [
      { app: 'staging', count: 48 },
      { app: 'shop', count: 2 },
    ];
    const appTroubles = [{ app: '', kind: 'connections', count: 50, most: 50, holders }];
    cluster.nodes[1].report.database = { ...PRIMARY, appTroubles };
    await visit('GET /', 500, 'error: remaining connection slots are reserved for roles with the SUPERUSER attribute');
    await warnings();
    cluster.nodes[1].report.database = PRIMARY;
    await cluster.pass(5);

    const state = await cluster.run(() => readState());
    const seenWith = (...names: string[]) => {
      const apps = state.apps.filter(({ name }) => names.includes(name));
      return describeLiveApps(cluster.nodes[0].agent, { ...state, apps }).find(({ name }) => name === 'shop')?.warnings;
    };
    const [{ text } = assert.fail()] = seenWith('shop', 'staging') ?? [];
    assert.match(text, /held by staging \(48\), shop \(2\)\.$/);
    assert.doesNotMatch(text, /its pools|Restart App/);
    assert.match(JSON.stringify(seenWith('shop')), /^(?!.*staging).*held by other apps \(48\), shop \(2\)/);
  });

  it('keeps its warning without further requests or writes, until the next release', async (test) => {
    const { cluster, visit, warnings } = await withShop(test);
    await visit('GET /notes', 500);
    await warnings();
    const writes = cluster.writes.length;
    await cluster.pass(400);
    assert.match(await warnings(), /^GET \/notes fails with error 500\. The log shows no error/);
    assert.equal(cluster.writes.length, writes);
    await cluster.release('shop');
    await visit('GET /notes', 500);
    assert.equal(await warnings(), '');
  });

  it('needs three failures in a row after many good answers, at whichever routers', async (test) => {
    const { visit, visitOften, warnings } = await withShop(test);
    await visitOften(10, 'POST /orders', 200);
    await visitOften(2, 'POST /orders', 500);
    assert.equal(await warnings(), '');
    await visit('POST /orders', 500);
    assert.match(await warnings(), /^POST \/orders/);
  });

  it('gets no warning for one error on a busy site, or one that a good answer follows', async (test) => {
    const { visit, visitOften, warnings } = await withShop(test);
    await visitOften(40, 'GET /', 200);
    for (const request of ['GET /rare', 'PUT /items/7', 'POST /cart']) await visit(request, 500, 'Error: odd');
    await visit('POST /cart', 200);
    assert.equal(await warnings(), '');
  });

  it('gets no warning for what scanners try', async (test) => {
    const { visit, visitOften, warnings } = await withShop(test);
    for (const request of ['GET /.env', 'POST /xmlrpc.php', 'GET /%c0', 'PROPFIND /'])
      await visitOften(3, request, 500);
    for (const letter of 'abcdefghijkl') await visit(`GET /${letter}`, 500);
    assert.equal(await warnings(), '');
  });

  it('gets a warning for a .php page that the image has, and for no other', async (test) => {
    const { cluster, visit, visitOften, warnings } = await withShop(test);
    const [leader] = cluster.nodes;
    leader.program = { output: '/var/www/html/signup.php\n', code: 0 };
    await visitOften(3, 'POST /xmlrpc.php', 500);
    await visit('POST /signup.php', 500);
    assert.match(await warnings(), /^POST \/signup\.php fails with error 500[^\n]*$/);
    assert.equal(leader.commands.length, 1);
  });

  it('is quoted without tokens, queries and values, once for its route', async (test) => {
    const { visit, warnings } = await withShop(test);
    for (const path of ['/reset/a1b2c3d4e5', '/reset/f6g7h8i9j0'])
      await visit(`GET ${path}`, 500, `Error: ${path}?code=77 with opensesame`);
    assert.match(await warnings(), /^GET \/reset\/(\S+) fails .* reports "Error: \/reset\/\1 with \1"\. [^\n]*$/);
  });

  it("does not get another path's cause", async (test) => {
    const { visit, warnings } = await withShop(test);
    await visit('POST /signup', 500, NO_TABLE);
    await visit('POST /contact', 500);
    assert.match(await warnings(), /POST \/contact fails with error 500\. The log shows no error/);
  });

  for (const outcome of ['closed', 'unanswered'] as const)
    it(`needs a cause in the log if its request is ${outcome}`, async (test) => {
      const { visit, warnings } = await withShop(test);
      await visit('POST /signup', outcome);
      assert.equal(await warnings(), '');
      await visit('POST /signup', outcome, NO_TABLE);
      assert.match(await warnings(), /A table/);
    });

  it('gets no warning while a node dies, but does while it stays down', async (test) => {
    const { cluster, visitOften, warnings } = await withShop(test);
    cluster.nodes[2].isOn = false;
    await visitOften(6, 'POST /orders', 500);
    await cluster.pass(60);
    assert.equal(await warnings(), '');
    await visitOften(3, 'POST /orders', 500);
    assert.match(await warnings(), /^POST \/orders/);
  });

  it('gets no warning during a long failover, or for the connections that it has closed', async (test) => {
    const { cluster, visitOften, warnings } = await withShop(test);
    cluster.nodes[1].report.database = {};
    await cluster.pass(90);
    await visitOften(3, 'POST /orders', 500);
    assert.equal(await warnings(), '');
    cluster.nodes[2].report.database = PRIMARY;
    await cluster.pass(90);
    await visitOften(3, 'POST /orders', 500, 'OperationalError: server closed the connection unexpectedly');
    assert.equal(await warnings(), '');
  });

  it('gets no warning during a rollout', async (test) => {
    const { cluster, visitOften, warnings } = await withShop(test);
    void cluster.on(cluster.nodes[0], (agent) =>
      changeApp(agent, UNREAD_STREAM, { app: 'shop', what: 'scale' }, ({ old, data }) =>
        sleep(12 * SECOND).then(() => ({ app: old, data })),
      ),
    );
    await visitOften(3, 'POST /orders', 500);
    await cluster.pass(20);
    assert.equal(await warnings(), '');
  });

  it('is the only reason to ask the routers', async (test) => {
    const { asked, visitOften, warnings } = await withShop(test);
    await visitOften(3, 'GET /', 200);
    await warnings();
    assert.deepEqual(asked, []);
  });

  it("gets no warning while an older agent can't tell its good answers", async (test) => {
    const { visitOften, warnings } = await withShop(test, 6);
    await visitOften(3, 'POST /orders', 500);
    assert.equal(await warnings(), '');
  });
});
