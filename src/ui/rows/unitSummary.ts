import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { healthOf, isRunning, type UnitHealth } from '../../core/model/cluster/units';

export type Instance = ClusterSnapshot['units'][number];

/** A group shows the first of these states that occurs in it. */
const WORST_FIRST: readonly UnitHealth[] = [
  'failed',
  'missing',
  'starting',
  'stale',
  'stopped',
  'unavailable',
  'running',
];

export const worstHealth = (healths: readonly UnitHealth[]): UnitHealth | undefined =>
  WORST_FIRST.find((health) => healths.includes(health));

/** `running` for `active running`, `stopping`, otherwise the states as systemd reports them. */
export function describeUnitState(instance: Instance): string {
  const health = healthOf(instance);
  if (health === 'unavailable') {
    return 'unavailable';
  }
  if (health === 'starting' && instance.active === 'active') {
    return 'restarted';
  }
  if (!instance.isStale && instance.restartingSince !== undefined) {
    return `restarting repeatedly since ${clockTime(instance.restartingSince)}`;
  }
  if (!instance.isStale && instance.active === 'deactivating') {
    return 'stopping';
  }
  // A unit such as swapon.service has done its work when its process exits.
  const sub = instance.sub === 'exited' && isRunning(instance) ? 'active' : instance.sub;
  const state = instance.active === 'active' ? sub : `${instance.active} ${instance.sub}`;
  return instance.isStale ? `last seen ${state}` : state;
}

const clockTime = (at: number): string =>
  new Date(at).toLocaleTimeString(undefined, { hour: '2-digit', minute: '2-digit' });

/** The summary for a row. If it is too long for a sidebar of the default width, only `38 of 41 running` remains. */
export function summarizeBriefly(healths: readonly UnitHealth[]): string {
  const summary = summarizeUnits(healths);
  if (summary.length <= 27) return summary;
  const running = countOf(healths, 'running');
  const stale = countOf(healths, 'stale');
  if (stale === 0) return `${countRunning(healths)} running`;
  // Those that are not confirmed may be running too.
  return running === 0 ? `${stale} of ${healths.length} not confirmed` : `${running} running, ${stale} not confirmed`;
}

const countOf = (healths: readonly UnitHealth[], health: UnitHealth): number =>
  healths.filter((each) => each === health).length;

export const countRunning = (healths: readonly UnitHealth[]): string =>
  `${countOf(healths, 'running')} of ${healths.length}`;

/** `38 of 41 running, 2 starting, 1 failed`. */
export function summarizeUnits(healths: readonly UnitHealth[]): string {
  const number = (health: UnitHealth): number => countOf(healths, health);
  const others = WORST_FIRST.filter((health) => health !== 'running' && number(health) > 0);
  const head = number('running') === 0 && number('stale') > 0 ? [] : [`${countRunning(healths)} running`];
  return [
    ...head,
    ...others.map((health) => `${number(health)} ${health === 'stale' ? 'not confirmed' : health}`),
  ].join(', ');
}
