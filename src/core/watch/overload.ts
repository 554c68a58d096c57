import { joinNames } from '../model/format';
import type { NodeSnapshot, Overload } from '../model/cluster/snapshot';
import type { CpuCounters } from '../parse/proc';
import type { Observation } from './observation';

/** High, so that the ordinary load of a build or a boot is not blamed for a failure. */
const MAX_LOAD_PER_PROCESSOR = 8;
const MAX_THROTTLED_SHARE = 0.5;
/** An overloaded node may be unable to report again, so its last measurement counts for this long. */
const MAX_AGE_MS = 10 * 60_000;

const ADVICE = {
  computer: 'Close other programs, run fewer nodes, or give Docker more processors.',
  quota: 'The CPU quota is used up. Raise the quota, or run fewer processes.',
  load: 'Run fewer processes, or use larger nodes.',
};
type Cause = keyof typeof ADVICE;

/** Whether a node was mostly held back by its CPU quota between two readings. The load average does not show that. */
export function isThrottled(before: CpuCounters | undefined, { quota }: CpuCounters): boolean {
  if (before?.quota === undefined || quota === undefined) return false;
  const periods = quota.periods - before.quota.periods;
  return periods > 0 && (quota.throttled - before.quota.throttled) / periods >= MAX_THROTTLED_SHARE;
}

function causeOf({ nodes, computerLoad, cloudSeenAt = 0 }: Observation, node: NodeSnapshot): Cause | undefined {
  const seen = nodes[node.instanceId];
  // A node that has never answered counts as booting for some minutes.
  if (seen === undefined || !['ready', 'unreachable', 'booting'].includes(node.state)) return undefined;
  const { cpu, vitals, vitalsAt = 0 } = seen;
  const isRecent = cpu !== undefined && node.state !== 'booting' && cloudSeenAt - vitalsAt <= MAX_AGE_MS;
  if (isRecent && cpu.isThrottled === true) return 'quota';
  if ((computerLoad ?? 0) >= MAX_LOAD_PER_PROCESSOR) return 'computer';
  if (!isRecent) return undefined;
  if ((vitals?.load ?? 0) / (cpu.processors ?? Infinity) < MAX_LOAD_PER_PROCESSOR) return undefined;
  // Nodes on this computer share a kernel, so each reports the load of all.
  return computerLoad === undefined ? 'load' : 'computer';
}

/** `isLeaderless`: enough members are up, but they have no leader. */
export function findOverload(
  seen: Observation,
  nodes: readonly NodeSnapshot[],
  isLeaderless: boolean,
): Overload | undefined {
  const overloaded = seen.isRemembered ? [] : nodes.filter((node) => causeOf(seen, node) !== undefined);
  const cause = overloaded[0] && causeOf(seen, overloaded[0]);
  if (cause === undefined) return undefined;
  const names = overloaded.map(({ name }) => name);
  const subject =
    cause === 'computer' ? 'this computer is' : `${joinNames(names)} ${names.length === 1 ? 'is' : 'are'}`;
  const failing = overloaded.filter(({ state, vote }) => isLeaderless || state !== 'ready' || vote === 'down');
  return {
    fact: `${subject} overloaded`,
    problem: `${cause === 'computer' ? 'This computer is' : subject} overloaded. ${ADVICE[cause]}`,
    failing: failing.map(({ name }) => name),
  };
}
