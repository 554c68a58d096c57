/** Measures what the nodes hold after equal rounds of work, and scales its growth to a year. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { OpenCluster } from '../../../cluster/rig/window';

/** Six hours of a busy cluster. The checks go to one process of each node, and are only a sample of that time's. */
export const ROUND = { deploys: 1, backups: 6, jobs: 12, checks: 200 } as const;
const ROUNDS_A_YEAR = 4 * 365;
/** Two weeks with a health path. The shim has a known leak, which docs/health.md states for that time. */
const CHECKS_OF_PROCESS = 300_000;
/** Garbage collection and the agent's own calls make a figure swing, so the lowest of these counts. */
const SAMPLES = 4;
const KB_IN_MB = 1_024;

interface Figure {
  readonly title: string;
  /** How much it may differ between two rounds without any leak. A slower leak goes unnoticed. */
  readonly noise: number;
  /** For a year. */
  readonly budget: number;
  readonly isSize?: boolean;
  readonly rounds?: number;
}

const memory = (title: string, noise: number): Figure => ({
  title: `Memory of ${title}`,
  noise,
  budget: 50,
  isSize: true,
});

/** By the names that measure.sh prints. Sizes are in MB. */
const FIGURES: Readonly<Record<string, Figure>> = {
  disk: { title: 'Disk', noise: 0, budget: 2_000, isSize: true },
  inodes: { title: 'Inodes', noise: 0, budget: 300_000 },
  swarm: { title: "Swarm's records and tasks", noise: 0, budget: 0 },
  objects: { title: 'Containers, images and volumes', noise: 0, budget: 0 },
  mounts: { title: 'Mounts', noise: 0, budget: 0 },
  descriptors: { title: 'Open files of the services', noise: 3, budget: 0 },
  'deis-agent': memory('the agent', 4),
  docker: memory('Docker', 4),
  containerd: memory('containerd', 2),
  'docker-registry': memory('the registry', 2),
  haproxy: memory('the router', 1),
  'deis-patroni': memory('Patroni', 1),
  'deis-etcd': memory('etcd', 2),
  shim: { ...memory("a process's shim, for 300,000 checks", 0.5), rounds: CHECKS_OF_PROCESS / ROUND.checks },
};

type Sample = ReadonlyMap<string, number>;

async function measureNode(cluster: OpenCluster, node: string, app: string): Promise<Sample> {
  const script = readFileSync('test/bench/cluster/ageing/measure.sh', 'utf8');
  const lowest = new Map<string, number>();
  for (let sample = 0; sample < SAMPLES; sample++)
    for (const line of (await cluster.onNode(node, 'sudo', 'sh', '-c', script, 'sh', app)).split('\n')) {
      const [name = '', number] = line.split(' ');
      const value = Number(number) / (FIGURES[name]?.isSize === true ? KB_IN_MB : 1);
      assert.ok(value > 0, `${node} has not measured "${line}".`);
      lowest.set(name, Math.min(value, lowest.get(name) ?? Infinity));
    }
  return lowest;
}

/** One sample for each node. It has a shim if `app` runs there. */
export const measure = (cluster: OpenCluster, nodes: readonly string[], app: string): Promise<Sample[]> =>
  Promise.all(nodes.map((node) => measureNode(cluster, node, app)));

/**
 * Takes the measurements before, between and after two rounds. A leak grows in both, so the smaller growth counts. Each row is for the
 * node where that is largest.
 */
export function extrapolate(before: Sample[], between: Sample[], after: Sample[]) {
  return Object.entries(FIGURES).map(([name, { title, noise, budget, isSize, rounds = ROUNDS_A_YEAR }]) => {
    const ofNodes = before.map((_, node) => {
      const [start = NaN, middle = NaN, end = NaN] = [before, between, after].map((each) => each[node]?.get(name));
      return { start, first: middle - start, second: end - middle, steady: Math.min(middle - start, end - middle) };
    });
    const [{ start, first, second, steady } = assert.fail()] = ofNodes
      .filter((each) => !Number.isNaN(each.steady))
      .sort((a, b) => b.steady - a.steady);
    const scaled = Math.max(0, steady - noise) * rounds;
    const note = `at first ${start.toFixed(1)}; the rounds add ${first.toFixed(1)} and ${second.toFixed(1)}; noise ${noise}`;
    return {
      name: `growth in a year: ${title}`,
      value: scaled,
      outOf: start,
      unit: isSize === true ? 'MB' : '',
      limit: budget,
      note,
    };
  });
}
