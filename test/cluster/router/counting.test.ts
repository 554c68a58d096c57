import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { createInterface } from 'node:readline';
import { describe, it, type TestContext } from 'node:test';
import { FAILURE_LINES, parseRouterLine, ROUTER_LOG, type RequestCounts } from '../../../src/agent/router/counting';
import { Router } from '../../../src/agent/router/router';
import { PROBE_AGENT } from '../../../src/core/model/traffic';
import { repeatedly, routeOf, soon, startProcesses, startRouter, tlsFor } from './lab';

const LISTEN = `require('dgram').createSocket({ type: 'udp4', recvBufferSize: 2 ** 20 }, (line) => process.stderr.write(line))
  .bind(${ROUTER_LOG.port}, '127.0.0.1', () => console.error('ready'))`;

/** The app answers with the status in the path. */
async function startCounting(t: TestContext) {
  const lab = await startRouter(t);
  const total = { requests: 0, failed: 0, totalMs: 0 };
  const add = (_app: string, counts: RequestCounts) => {
    for (const key of ['requests', 'failed', 'totalMs'] as const) total[key] += counts[key];
  };
  lab.router.onCounts = add;
  const raw: string[] = [];
  const failures: string[] = [];
  createInterface(lab.start('node', '-e', LISTEN).stderr).on('line', (line) => {
    raw.push(line);
    const { counts, failure } = parseRouterLine(line) ?? {};
    if (counts) add('', counts);
    if (failure) failures.push(failure.replace(/\d+ ms/, 'N ms'));
  });
  await soon(() => assert.equal(raw.shift(), 'ready'));
  const held: ServerResponse[] = [];
  const processes = await startProcesses(t, 2, ({ url = '', socket }, reply) => {
    if (url === '/crash') socket.destroy();
    else if (url === '/hang') held.push(reply);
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
  return { ...lab, routes, held, raw, failures, total, hasCounted };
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
  });
});
