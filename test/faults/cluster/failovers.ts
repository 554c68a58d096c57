/** Faults that aim at the worst moments of a failover of Redis. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Container } from '../../../src/providers/local/containers';
import { docker } from '../../cluster/rig/nodes';
import { begin } from './breakage';

export const FAILOVER_FAULTS = ['stall', 'split during a promotion'] as const;

interface Scene {
  readonly nodes: readonly Container[];
  /** The node with the primary of the cluster's only Redis. */
  readonly primary: Container;
  readonly random: () => number;
  /** Is called with the nodes that are cut off. */
  readonly onSplit?: (apart: readonly Container[]) => void;
}

const WATCH = 'fault-watch';
const PROMOTED = `grep -q 'PRIMARY MODE enabled' <(timeout 90 journalctl -f -n 0 -u 'deis-redis-server-*')`;

const inside = ({ container }: Container, ...command: string[]) => docker(['exec', container, ...command]);

/** The node runs `then` by itself, because a command from outside would come too late. */
async function waitForPromotion(node: Container, then: string): Promise<Container> {
  const script = `${PROMOTED} && { ${then}; echo promoted; }`;
  const lines = await inside(node, 'systemd-run', '--pipe', '--collect', `--unit=${WATCH}`, 'bash', '-c', script);
  assert.ok(lines.includes('promoted'));
  return node;
}

/** Stops the primary until `moment` has come. It gets a promise of the node that is promoted meanwhile. */
async function stall<T>(
  { nodes, primary, random }: Scene,
  onPromotion: (node: Container) => string,
  moment: (promoted: Promise<Container>) => Promise<T>,
): Promise<T> {
  // Either the server alone hangs, or also the programs around it.
  const units = random() < 0.5 ? 'deis-redis-server-*' : 'deis-redis-*';
  const others = nodes.filter((node) => node !== primary);
  const promoted = Promise.any(others.map((node) => waitForPromotion(node, onPromotion(node)))).catch(() =>
    assert.fail('No replica was promoted.'),
  );
  promoted.catch(() => undefined);
  await inside(primary, 'systemctl', 'kill', '--signal=STOP', units);
  try {
    return await moment(promoted);
  } finally {
    await Promise.all([
      inside(primary, 'systemctl', 'kill', '--signal=CONT', units),
      ...others.map((node) => inside(node, 'systemctl', 'stop', `${WATCH}*`)),
    ]);
  }
}

/** The primary returns when its successor is promoted, or while that is being chosen. */
async function stallPrimary(scene: Scene): Promise<void> {
  const longestMs = 5_000 + scene.random() * 10_000;
  await stall(
    scene,
    () => 'true',
    (promoted) => Promise.race([promoted, sleep(longestMs)]),
  );
}

/** The successor is cut off within a second of its promotion, together with one other node, and the old primary returns. */
async function splitPromoted(scene: Scene): Promise<void> {
  const { nodes, random, onSplit } = scene;
  const delay = (random() ** 2).toFixed(2);
  const offset = 1 + Math.floor(random() * (nodes.length - 1));
  // Long enough for the others to elect a primary, also if they have lost Swarm's leader.
  const holdMs = 30_000 + random() * 10_000;
  const sideOf = (node: Container): Container[] => [
    node,
    nodes[(nodes.indexOf(node) + offset) % nodes.length] ?? assert.fail(),
  ];
  const cutOff = (node: Container): string =>
    nodes
      .filter((other) => !sideOf(node).includes(other))
      .map(({ address }) => `ip neighbour replace ${address} lladdr 02:00:00:00:00:00 nud permanent dev eth0`)
      .join('; ');
  const apart = await stall(
    scene,
    (node) => `sleep ${delay}; ${cutOff(node)}`,
    (promoted) => promoted.then(sideOf),
  );
  onSplit?.(apart);
  const end = await begin(
    apart.map((node) => ({ kind: 'split', node })),
    nodes,
  );
  await sleep(holdMs);
  await end();
}

/** Resolves when the fault is over. */
export const disturbFailover = (kind: (typeof FAILOVER_FAULTS)[number], scene: Scene): Promise<void> =>
  kind === 'stall' ? stallPrimary(scene) : splitPromoted(scene);
