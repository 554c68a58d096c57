/** Compares the router with a plain HAProxy on the same node, in front of the same processes. */
import assert from 'node:assert/strict';
import { run } from '../../base/program';
import { APP, inNode, type BenchNode } from './contender';

const PLAIN_PORT = 8081;
const START = 'echo "$1" > /run/plain.cfg && haproxy -D -p /run/plain.pid -f /run/plain.cfg';

export const plainConfig = (processes: readonly string[]): string => `global
  maxconn 2000
listen apps
  bind :${PLAIN_PORT}
  mode http
  timeout connect 500ms
  timeout client 1m
  timeout server 1m
${processes.map((address, index) => `  server web${index} ${address} check`).join('\n')}`;

async function requestsPerSecond({ address }: BenchNode, port: number, seconds: number): Promise<number> {
  const options = ['--threads=1', '--connections=30', `--duration=${seconds}s`, `--header=Host: ${APP}.localhost`];
  const output = await run('wrk', ...options, `http://${address}:${port}/`);
  assert.doesNotMatch(output, /Non-2xx|Socket errors/);
  return Number(/Requests\/sec:\s*([\d.]+)/.exec(output)?.[1]);
}

export async function measureRates(nodes: readonly BenchNode[]): Promise<{ ours: number; plain: number }> {
  const ports = await Promise.all(nodes.map((node) => inNode(node, 'docker', 'ps', '--format={{.Ports}}')));
  const processes = ports.join().match(/[\d.]+:\d+(?=->)/g) ?? [];
  const [node] = nodes;
  assert.ok(node !== undefined && processes.length === 3, ports.join());
  await inNode(node, 'sh', '-c', START, 'sh', plainConfig(processes));
  try {
    // Node.js compiles the app during its first requests.
    for (const port of [80, PLAIN_PORT]) await requestsPerSecond(node, port, 2);
    // In this order, a computer that gets faster or slower favours neither.
    const rates = { ours: 0, plain: 0 };
    for (const side of ['ours', 'plain', 'plain', 'ours'] as const)
      rates[side] += (await requestsPerSecond(node, side === 'ours' ? 80 : PLAIN_PORT, 2)) / 2;
    return rates;
  } finally {
    await inNode(node, 'sh', '-c', 'kill "$(cat /run/plain.pid)"');
  }
}
