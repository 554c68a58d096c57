/** Compares the router with copies of it that lack some rules, in front of the same Node server. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { COUNTING_RULES } from '../../../src/agent/router/counting';
import { HAPROXY_CONFIG, MASTER_SOCKET } from '../../../src/agent/router/haproxyConfig';
import { run } from '../../base/program';
import { routeOf, startProcesses, startRouter } from '../../cluster/router/lab';

const ROUNDS = 15;
const PAGE = 'x'.repeat(1024);

export async function measureRouterRules() {
  const cleanUps: (() => unknown)[] = [];
  const t = { after: (work: () => unknown) => void cleanUps.push(work) } as TestContext;
  const processes = await startProcesses(t, 3, (_, reply, { requests }) => requests.pop() && reply.end(PAGE));
  const sides = [];
  for (const rules of ['', COUNTING_RULES, 'option http-no-delay']) {
    const { serve, root, address } = await startRouter(t);
    await serve([routeOf('shop', processes)]);
    const config = readFileSync(root + HAPROXY_CONFIG, 'utf8');
    assert.ok(config.includes(rules));
    writeFileSync(root + HAPROXY_CONFIG, config.replace(rules, ''));
    assert.match(await text(connect(root + MASTER_SOCKET).end('reload\n')), /^Success=1/);
    sides.push({ address, rates: [] as number[] });
  }
  for (let round = 0; round < ROUNDS; round++)
    for (const { address, rates } of round % 2 === 0 ? sides : sides.toReversed()) {
      const output = await run(
        'wrk',
        '--threads=1',
        '--connections=30',
        '--duration=1s',
        '--header=Host: shop.test',
        `http://${address}/`,
      );
      assert.doesNotMatch(output, /Non-2xx|Socket errors/);
      rates.push(Number(/Requests\/sec:\s*([\d.]+)/.exec(output)?.[1]));
    }
  for (const work of cleanUps) await work();

  const [ours = [], uncounted = [], delayed = []] = sides.map(({ rates }) => rates);
  function compare(others: number[]) {
    const costs = others.map((rate, round) => 100 * (1 - (ours[round] ?? NaN) / rate)).sort((a, b) => a - b);
    const [low, value, high] = [0.25, 0.5, 0.75].map((share) => costs[Math.floor(share * ROUNDS)]);
    return { value, unit: '% of the rate', note: `quartiles: ${low?.toFixed(0)} and ${high?.toFixed(0)}` };
  }
  return [
    { name: 'router: cost of counting', ...compare(uncounted), limit: 5 },
    { name: 'router: cost of passing on events at once', ...compare(delayed) },
  ];
}
