import { MINUTE, HOUR, DAY } from '../model/measures';
import { mapValues, type Sample, type NodeSample } from './sample';

const MAX_AGE_MS = 30 * DAY;
/** Samples of at least this age are merged to one in each interval. */
const LEVELS = [
  { ageMs: 2 * DAY, intervalMs: 30 * MINUTE },
  { ageMs: 3 * HOUR, intervalMs: 5 * MINUTE },
] as const;

/**
 * Drops samples older than 30 days and merges old ones. A merged sample has the highest values. Samples with different `up` or
 * `down` are never merged, so that every outage keeps its beginning and its end.
 */
export function thin(samples: readonly Sample[], now: number): Sample[] {
  const kept: Sample[] = [];
  for (const sample of samples) {
    if (now - sample.at > MAX_AGE_MS) continue;
    const last = kept.at(-1);
    if (last !== undefined && isSameInterval(last, sample, now) && isContinuation(last, sample)) {
      kept[kept.length - 1] = merge(last, sample);
    } else {
      kept.push(sample);
    }
  }
  return kept;
}

function isSameInterval(a: Sample, b: Sample, now: number): boolean {
  const level = LEVELS.find(({ ageMs }) => now - b.at >= ageMs);
  return level !== undefined && Math.floor(a.at / level.intervalMs) === Math.floor(b.at / level.intervalMs);
}

/** Whether nothing is missing between two samples and the same routers and apps answered. */
const isContinuation = (a: Sample, b: Sample): boolean =>
  follows(a, b) && isSameList(a.up, b.up) && isSameList(a.down, b.down);

/** Whether `b` covers the time since `a`. */
const follows = (a: Sample, b: Sample): boolean => b.coversMs > 0 && b.at - b.coversMs <= a.at;

const isSameList = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((name, i) => name === b[i]);

function merge(a: Sample, b: Sample): Sample {
  const nodes = { ...a.nodes, ...mapValues(b.nodes, (node, name) => highest(a.nodes[name], node)) };
  return { ...b, coversMs: b.at - a.at + a.coversMs, nodes };
}

function highest(a: NodeSample | undefined, b: NodeSample): NodeSample {
  if (a === undefined) return b;
  const loads = [a.load, b.load].filter((load) => load !== undefined);
  return {
    ...b,
    memoryUsedMb: Math.max(a.memoryUsedMb, b.memoryUsedMb),
    swapUsedMb: Math.max(a.swapUsedMb, b.swapUsedMb),
    diskUsedMb: Math.max(a.diskUsedMb, b.diskUsedMb),
    ...(loads.length === 0 ? {} : { load: Math.max(...loads) }),
  };
}
