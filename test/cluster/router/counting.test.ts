import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { createInterface } from 'node:readline';
import { describe, it, type TestContext } from 'node:test';
import { FAILURE_LINES, parseRouterLine, ROUTER_LOG, type RequestCounts } from '../../../src/agent/router/counting';
import { Router } from '../../../src/agent/router/router';
import { PROBE_AGENT } from '../../../src/core/model/apps/traffic';
import { repeatedly, routeOf, soon, startProcesses, startRouter, tlsFor } from './lab';
import { DAY, SECOND } from '../../../src/core/model/measures';
import { buildFastClock, skipTo } from './fastClock';

const LISTEN = `require('dgram').createSocket({ type: 'udp4', recvBufferSize: 2 ** 20 }, (line) => process.stderr.write(line))
  .bind(${ROUTER_LOG.port}, '127.0.0.1', () => console.error('ready'))`;

/** The app answers with the status in the path. */
async function startCounting(t: TestContext, launcher?: readonly string[]) {
  const lab = await startRouter(t, launcher);
  const total = { requests: 0, failed: 0, totalMs: 0 };
  const add = (_app: string, counts: RequestCounts) => {
    for (const key of ['requests', 'failed', 'totalMs'] as const) total[key] += counts[key];
  };
  lab.router.onCounts = add;
  const raw: string[] = [];
  const failures: string[] = [];
  const slow: string[] = [];
  const versions: unknown[] = [];
  createInterface(lab.start('node', '-e', LISTEN).stderr).on('line', (line) => {
    raw.push(line);
    const { counts, failure, processId, slow: late } = parseRouterLine(line) ?? {};
    if (late) slow.push(late.request);
    if (counts) add('', counts);
    if (failure) failures.push(failure.replace(/\d+ ms/, 'N ms'));
    if (failure) versions.push(lab.router.versionOf(processId));
  });
  await soon(() => assert.equal(raw.shift(), 'ready'));
  const held: ServerResponse[] = [];
  const processes = await startProcesses(t, 2, ({ url = '', socket }, reply) => {
    if (url === '/crash') socket.destroy();
    else if (url.startsWith('/hang')) held.push(reply);
    else if (url === '/later') reply.writeHead(503, { 'retry-after': '60' }).end();
    else reply.writeHead(parseInt(url.slice(1))).end();
  });
  const routes = [routeOf('shop', processes), routeOf('empty', [])];
  await lab.serve(routes);
  const hasCounted = (requests: number, failed: number, router = lab.router) =>
    soon(async () => {
      router.onCounts = add;
      await router.readCounters();
      assert.deepEqual([total.requests, total.failed, total.requests === requests || raw], [requests, failed, true]);
    });
  return { ...lab, routes, held, raw, failures, slow, versions, total, hasCounted };
}

describe('A router counts', { timeout: 300_000 }, () => {
  it('each request once, without our probes, and writes only a few lines', async (t) => {
    const { visit, hasCounted, raw, address, root } = await startCounting(t);
    await visit('shop.test/500', { headers: { 'user-agent': PROBE_AGENT } });
    await visit('unknown.test');
    for (const status of [200, 400, 404]) await repeatedly(100, () => visit(`shop.test/${status}`));
    await hasCounted(300, 0);
    assert.deepEqual(raw, []);

    await repeatedly(400, () => visit('shop.test/500'));
    await hasCounted(700, 400, new Router(address, { root, restart: assert.fail }));
    await soon(() => assert.ok(raw.length >= FAILURE_LINES.max && raw.length < 200, `${raw.length} lines`));
  });

  it('the good answers of each method and path, under the key that its failures have', async (t) => {
    const { visit, raw, failures, router, serve } = await startCounting(t);
    const processes = await startProcesses(t, 1, ({ url = '' }, reply) => reply.writeHead(Number(url.slice(-3))).end());
    await serve([routeOf('shop', processes), routeOf('blog', processes)]);
    const start = Date.now();
    for (const status of [200, 302, 404, 500]) await visit(`shop.test/signup?${status}`);
    for (const status of [400, 500]) await visit(`shop.test/signup?${status}`, { method: 'POST' });
    await visit('blog.test/signup?500');
    await soon(() => assert.equal(failures.length, 3));

    const keys = raw.flatMap((line) => parseRouterLine(line)?.failed?.key ?? []);
    const answers = await router.readGoodAnswers(keys);
    assert.deepEqual(
      answers.map(({ key, count }) => [key, count]),
      [[keys[0], 3]],
    );
    assert.ok(answers.every(({ lastAt }) => lastAt >= start && lastAt <= Date.now()));
  });

  it('through reloads, also a request that an old process ends', async (t) => {
    const { visit, hasCounted, serve, routes, held, worker, total } = await startCounting(t);
    const slow = visit('shop.test/hang');
    await soon(() => assert.equal(held.length, 1));
    const start = performance.now();
    const first = worker();
    let isReloading = true;
    let sent = 0;
    const visitor = (async () => {
      for (; isReloading && sent < 20_000; sent++) await visit('shop.test/200');
    })();
    for (const name of ['a', 'b', 'c']) await serve([...routes, routeOf(name, [])]);
    isReloading = false;
    await visitor;
    const heldMs = performance.now() - start;
    held[0]?.writeHead(500).end();
    await slow;

    assert.notEqual(worker(), first);
    await hasCounted(sent + 1, 1);
    assert.ok(total.totalMs >= heldMs);
  });

  it('failures, and names their causes without any query', async (t) => {
    const { visit, hasCounted, failures, serve, routes, connectHttp2, raw } = await startCounting(t);
    await serve(routes, { tls: tlsFor('www.shop.test') });
    const expected = ['GET /500/two 500 after N ms'];
    connectHttp2('www.shop.test').request({ ':authority': 'www.shop.test', ':path': '/500/two?token=secret' }).resume();
    for (const method of ['GET', 'POST']) {
      for (const url of ['shop.test/503?token=secret', 'shop.test/crash', 'empty.test'])
        assert.doesNotMatch(Object.keys((await visit(url, { method })).headers).join(), /deis/);
      await assert.rejects(visit('shop.test/hang', { method, signal: AbortSignal.timeout(3_000) }));
      expected.push(
        `${method} /503 503 after N ms`,
        `${method} /crash 502 after N ms: the process closed the connection, or its answer was not valid`,
        `${method} / 503 after N ms: no process accepted the request`,
        `${method} /hang no answer after N ms: the visitor gave up waiting`,
      );
    }

    await soon(() => assert.deepEqual(failures.toSorted(), expected.toSorted(), raw.join('\n')));
    await hasCounted(9, 9);
    const posts = raw.flatMap((line) => parseRouterLine(line)?.failed ?? []).filter(({ method }) => method === 'POST');
    assert.deepEqual(
      posts.map(({ outcome }) => outcome),
      [503, 'closed', 'unanswered'],
      raw.join('\n'),
    );
  });

  it('no failure for a visitor who leaves a long poll, but one for requests that only resemble it', async (t) => {
    const { visit, hasCounted } = await startCounting(t);
    const leave = (request: string, headers = {}) => {
      const [method = '', path] = request.split(' ');
      return assert.rejects(visit(`shop.test/hang${path}`, { method, headers, signal: AbortSignal.timeout(3_000) }));
    };
    await Promise.all([
      leave('GET /socket.io/?EIO=4&transport=polling&sid=a'),
      leave('GET /api/poll?since=7'),
      leave('GET /_changes?feed=longpoll'),
      leave('GET /sync?since=7&timeout=30000'),
      leave('POST /message-bus/a1/poll'),
      leave('POST /123/abc/xhr?t=1'),
      leave('GET /updates', { prefer: 'wait=30' }),
      leave('GET /events', { accept: 'text/event-stream' }),
    ]);
    await hasCounted(8, 0);
    await Promise.all([
      leave('GET /socket.io/?EIO=4&transport=polling'),
      leave('POST /socket.io/?EIO=4&transport=polling&sid=a'),
      leave('GET /polls/7'),
      leave('GET /orders?wait=false'),
      leave('GET /poll', { accept: 'text/html,*/*' }),
    ]);
    await hasCounted(13, 5);
  });

  it('slow answers, but no stream or long poll, and leaves failures their own lines', async (t) => {
    const { visit, send, held, slow, failures, raw, hasCounted, root } = await startCounting(t, await buildFastClock());
    const download = once(send('shop.test/hang/download').end(), 'response');
    await soon(() => assert.equal(held.length, 1));
    held[0]?.writeHead(200).write('The first part');
    (await download)[0].resume();
    const pages = [
      visit('shop.test/hang/report?token=secret'),
      visit('shop.test/hang/order', { method: 'POST' }),
      visit('shop.test/hang/search?timeout=5', { headers: { accept: 'text/html' } }),
      visit('shop.test/hang/chat', { method: 'POST' }),
      visit('shop.test/hang/poll'),
      visit('shop.test/hang/socket.io/?transport=polling&sid=a'),
      visit('shop.test/hang/updates', { headers: { prefer: 'wait=30' } }),
    ];
    const answerLate = async (count: number, seconds: number) => {
      await soon(() => assert.equal(held.length, count));
      await skipTo(root, seconds * SECOND);
      for (const reply of held.splice(0)) {
        if (reply.req.url === '/hang/chat') reply.setHeader('content-type', 'text/event-stream');
        reply.end();
      }
    };
    await Promise.all([...pages, answerLate(1 + pages.length, 3)]);
    await visit('shop.test/500');
    await soon(() => assert.equal(failures.length, 1));
    assert.deepEqual(slow.toSorted(), ['GET /hang/report', 'GET /hang/search', 'POST /hang/order']);

    await Promise.all([repeatedly(400, () => visit('shop.test/hang')), answerLate(400, 6)]);
    await visit('shop.test/500');
    await soon(() => assert.equal(failures.length, 2));
    assert.ok(slow.length > 100 && raw.length < 300, `${raw.length} lines`);
    await hasCounted(410, 2);
  });

  it('no failure for a 503 with Retry-After, also after a reload', async (t) => {
    const { visit, hasCounted, failures, held, serve, routes } = await startCounting(t);
    for (const method of ['GET', 'POST']) assert.equal((await visit('shop.test/later', { method })).status, 503);
    const slow = visit('shop.test/hang');
    await soon(() => assert.equal(held.length, 1));
    await serve([...routes, routeOf('a', [])]);
    held[0]?.writeHead(503, { 'retry-after': '60' }).end();
    await slow;
    await hasCounted(3, 0);
    assert.deepEqual(failures, []);
  });

  it('a failure for the release whose process has answered, while two releases run', async (t) => {
    const { visit, versions, serve } = await startCounting(t);
    const older = await startProcesses(t, 1, ({ url }, reply) => reply.writeHead(url === '/new' ? 404 : 500).end(), 7);
    const newer = await startProcesses(t, 1, (_, reply) => reply.writeHead(500).end(), 8);
    await serve([{ ...routeOf('shop', older), spares: routeOf('shop', newer).servers }]);
    for (const path of ['/', '/old', '/new'])
      assert.doesNotMatch(Object.keys((await visit(`shop.test${path}`)).headers).join(), /deis/);
    await serve([routeOf('shop', newer)]);
    for (const method of ['GET', 'POST']) await visit('shop.test/', { method });
    await soon(() => assert.deepEqual(versions, [7, 7, 8, 8, 8]));
  });

  it('and logs failures after 26 days without one', async (t) => {
    const { visit, failures, serve, root } = await startCounting(t, await buildFastClock());
    // Without processes there are no health checks, which would wake the router every second.
    await serve([routeOf('empty', [])]);
    // Only a rate that has counted in two periods in a row goes wrong.
    for (const [round, ms] of [0, 10 * SECOND, 26 * DAY].entries()) {
      await skipTo(root, ms);
      await repeatedly(5, () => visit('empty.test'));
      await soon(() => assert.equal(failures.length, 5 * (round + 1)));
    }
  });
});
