/** Runs in the rig: `redis MINUTES SEED`. Like main.ts, but with only a queue, and every round hits the primary of its Redis. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../src/core/model/errors';
import type { Container } from '../../../src/providers/local/containers';
import { deployQueue, observeQueue, QUEUE } from '../../cluster/observers/queue';
import { eventually } from '../../cluster/rig/eventually';
import { readJournals } from '../../cluster/rig/journals';
import { nodesOf } from '../../cluster/rig/nodes';
import { waitForRedis } from '../../cluster/rig/redis';
import { context, openCluster, openOperator, swarmSpec } from '../../cluster/rig/window';
import { createRandom, seedOf } from '../random.mjs';
import { begin, giveSmallDisks } from './breakage';
import { disturbFailover, FAILOVER_FAULTS } from './failovers';
import { checkHealth } from './health';

/** The short form ends after the split. */
const ROUNDS = [...FAILOVER_FAULTS, 'split', 'kill', 'full disk', 'reboot'] as const;
const SHORT_ROUNDS = ROUNDS.indexOf('split') + 1;
const JOB_EVERY_MS = 200;

const [minutes = 0, seed = 1] = process.argv.slice(2).map(Number);
const random = createRandom(seedOf(`${seed} redis`));
const say = (text: string): void => void process.stderr.write(`${new Date().toISOString()} ${text}\n`);

/** The ordinary faults also hit Swarm's leader, or another node if the leader has the primary. */
async function cause(kind: (typeof ROUNDS)[number], primary: Container, leader: Container): Promise<void> {
  if (kind === 'stall' || kind === 'split during a promotion') return disturbFailover(kind, { nodes, primary, random });
  const others = nodes.filter((node) => node !== primary);
  const other = others[Math.floor(random() * others.length)] ?? assert.fail();
  const end = await begin(
    [primary, leader === primary ? other : leader].map((node) => ({ kind, node })),
    nodes,
  );
  // The others must take jobs again while the fault lasts.
  await sleep(8_000 + random() * 5_000);
  await queue.waitForJob(Date.now()).finally(end);
}

async function waitUntilWhole(): Promise<{ primary: Container; leader: Container }> {
  const leader = await eventually(() => checkHealth(cluster, nodes), 300_000, 1_000);
  const { primary } = await waitForRedis(cluster, QUEUE);
  return { leader, primary: nodes.find(({ name }) => name === primary) ?? assert.fail() };
}

const operator = await openOperator(`faults-${process.pid}`);
const cluster = openCluster(operator, (await operator.clusters.create(swarmSpec('faults'), context)).id);
const nodes = await nodesOf(cluster.id);
say('The cluster is created.');
if (minutes > 0) await giveSmallDisks(nodes);
await eventually(() => checkHealth(cluster, nodes), 300_000, 1_000);
await deployQueue(cluster);
const queue = await observeQueue(cluster, JOB_EVERY_MS);
await queue.waitForJob(Date.now());

const rounds: { name: string; since: number; pause?: number; problem?: string }[] = [];
let { primary, leader } = await waitUntilWhole();
// The minutes include the set-up.
while (rounds.length < SHORT_ROUNDS || performance.now() < minutes * 60_000) {
  const kind = ROUNDS[rounds.length % ROUNDS.length] ?? assert.fail();
  const name = `${kind} (primary ${primary.name}, leader ${leader.name})`;
  say(name);
  const since = Date.now();
  try {
    await cause(kind, primary, leader);
    ({ primary, leader } = await waitUntilWhole());
    const pause = await queue.waitForJob(since);
    rounds.push({ name, since, pause });
    say(`whole again, after ${pause} s without jobs`);
  } catch (error) {
    rounds.push({ name, since, problem: messageOf(error) });
    say(`FAILED: ${messageOf(error)}`);
    break;
  }
}
queue.stop();
const { lost, of } = await queue.findLost().finally(async () => say(await readJournals(nodes, 400)));
const counted = rounds.map((round, index) => ({
  ...round,
  // The first round also gets the jobs from before it.
  lost: lost.filter(({ at }) => (index === 0 || at >= round.since) && at < (rounds[index + 1]?.since ?? Infinity))
    .length,
}));
process.stdout.write(JSON.stringify({ rounds: counted, of }), () => process.exit());
