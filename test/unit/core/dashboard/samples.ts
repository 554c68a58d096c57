import { mkdir, writeFile } from 'node:fs/promises';
import { HistoryFiles } from '../../../../src/core/dashboard/historyFile';
import { thin } from '../../../../src/core/dashboard/thin';
import { toLine, type NodeSample, type Sample } from '../../../../src/core/dashboard/sample';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const STEP = 5 * MINUTE;
const NODES = ['deis-1', 'deis-2', 'deis-3', 'deis-4', 'deis-5'];
const TARGETS = [...NODES.map((_, i) => `router/${i + 1}`), 'app/shop', 'app/blog'];

/** A repeatable sequence of numbers from 0 to 1 (mulberry32). */
export function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

interface Options {
  readonly now: number;
  readonly seed?: number;
  /** VS Code is closed from 20:00 to 08:00. */
  readonly hasNights?: boolean;
}

/** Thirty days of five nodes and two apps: disks fill up, and now and then a node fails for a while. */
export function thirtyDays({ now, seed = 1, hasNights = false }: Options): Sample[] {
  const random = createRandom(seed);
  const samples: Sample[] = [];
  const failing = new Map<string, number>();
  const end = Math.floor(now / MINUTE) * MINUTE;
  for (let at = end - 30 * DAY + STEP; at <= end; at += STEP) {
    const hour = new Date(at).getUTCHours();
    if (hasNights && (hour < 8 || hour >= 20)) continue;
    const age = 1 - (end - at) / (30 * DAY);
    for (const name of NODES) if (random() < 0.0005) failing.set(name, at + random() * 3 * HOUR);
    const isUp = (name: string): boolean => (failing.get(name) ?? 0) < at;
    const nodes = NODES.filter(isUp).map((name): [string, NodeSample] => {
      const i = NODES.indexOf(name);
      const day = Math.sin((hour / 24) * 2 * Math.PI + i) * 0.1;
      return [
        name,
        {
          memoryUsedMb: Math.round(496 * (0.75 + day + random() * 0.1)),
          memoryTotalMb: 496,
          swapUsedMb: Math.round(4095 * (0.2 + i * 0.06 + day + random() * 0.02)),
          swapTotalMb: 4095,
          diskUsedMb: Math.round(17028 * (0.45 + i * 0.02 + age * (i === 2 ? 0.42 : 0.15))),
          diskTotalMb: 17028,
          load: Math.round((0.4 + random() * random() * 3) * 100) / 100,
        },
      ];
    });
    const isAnswering = (target: string): boolean => {
      const [kind, name] = target.split('/');
      return kind === 'router' ? isUp(`deis-${name ?? ''}`) : NODES.filter(isUp).length > 3;
    };
    const last = samples.at(-1);
    samples.push({
      at,
      coversMs: last !== undefined && at - last.at === STEP ? STEP : 0,
      nodes: Object.fromEntries(nodes),
      up: TARGETS.filter(isAnswering),
      down: TARGETS.filter((target) => !isAnswering(target)),
    });
  }
  return samples;
}

/** Writes them as the extension does. */
export async function writeThirtyDays(folder: string, clusterId: string, options: Options): Promise<void> {
  const lines = thin(thirtyDays(options), options.now).map((sample) => `\n${toLine(sample)}`);
  await mkdir(folder, { recursive: true });
  await writeFile(new HistoryFiles(folder).fileOf(clusterId), lines.join(''));
}
