import { conditionOf, isDeisUnit, isRestarting, isRunning } from '../../../core/model/cluster/units';
import type { CrashSeen } from './fleetSeen';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';

/**
 * Crashes by unit and machine. A unit that crashes a second after each start is `active running` in one of six checks, so
 * this state alone does not prove a recovery.
 */
export type Crashes = Readonly<Record<string, CrashSeen>>;

type UnitOnMachine = Pick<UnitInstance, 'name' | 'machineId'>;
export const keyOf = ({ name, machineId }: UnitOnMachine): string => `${name} ${machineId}`;

/** Longer than one restart of a Deis unit takes: a later crash is a new one. */
const MAX_RESTART_MS = 6_000;
/**
 * Most units that can't run crash within half a minute: components of Deis sleep for 21 s before they do anything that can fail.
 * After a boot or a failover some units crash once, because another one is not there yet, and users wait for their cluster to be
 * healthy. So the trial after a crash lasts for a minute only.
 */
const CRASH_TRIAL_MS = 60_000;
/**
 * A component of Deis was running and is starting again: the user has restarted it, or its crash was missed. It is not ready earlier
 * anyway, and Restart Unit takes a little longer.
 */
const RESTART_TRIAL_MS = 25_000;
/** A unit that has run this long has recovered. If it crashes earlier, it keeps crashing. */
const RECOVERED_MS = 2 * 60_000;

/** Updates the crashes. Units that have disappeared or were stopped are removed. `before`: what fleet last reported. */
export function rememberCrashes(
  before: { readonly instances: readonly UnitInstance[]; readonly crashes?: Crashes } | undefined,
  rows: readonly UnitInstance[],
  now: { readonly at: number; readonly on: number },
): Crashes {
  const wereRunning = new Set(before?.instances.filter(isRunning).map(keyOf));
  return Object.fromEntries(
    rows.flatMap((row): [string, CrashSeen][] => {
      const key = keyOf(row);
      const known = before?.crashes?.[key];
      const { sinceAt = now.at, firstOn = now.on } = known ?? {};
      const seen = { sinceAt, firstOn, lastOn: now.on };
      if (isRestarting(row)) {
        return [[key, { ...seen, trialMs: CRASH_TRIAL_MS }]];
      }
      if (known !== undefined) {
        return row.active === 'inactive' ? [] : [[key, known]];
      }
      const startsAgain = isDeisUnit(row.name) && conditionOf(row) === 'starting' && wereRunning.has(key);
      return startsAgain ? [[key, { ...seen, trialMs: RESTART_TRIAL_MS }]] : [];
    }),
  );
}

/** Since when the unit keeps crashing. Undefined if it crashed once or never. */
export function restartingSince(crashes: Crashes, row: UnitOnMachine): number | undefined {
  const seen = crashes[keyOf(row)];
  return seen !== undefined && seen.lastOn - seen.firstOn > MAX_RESTART_MS ? seen.sinceAt : undefined;
}

/** Whether the unit has restarted and may crash again. */
export function isRecovering(crashes: Crashes, row: UnitOnMachine): boolean {
  const seen = crashes[keyOf(row)];
  return seen?.trialMs !== undefined && restartingSince(crashes, row) === undefined;
}

/** Names of units on a machine that have crashed and may have recovered. */
export const crashedOn = (crashes: Crashes, machineId: string): string[] =>
  Object.keys(crashes)
    .filter((key) => key.endsWith(` ${machineId}`))
    .map((key) => key.slice(0, -machineId.length - 1));

/** Removes units that have recovered. `upMs`: how long units of the machine have been active, by name. */
export const withUpTimes = (crashes: Crashes, machineId: string, upMs: ReadonlyMap<string, number>): Crashes =>
  Object.fromEntries(
    Object.entries(crashes).flatMap(([key, seen]): [string, CrashSeen][] => {
      const upFor = key.endsWith(` ${machineId}`) ? (upMs.get(key.slice(0, -machineId.length - 1)) ?? 0) : 0;
      const { trialMs = 0, ...rest } = seen;
      if (upFor >= (trialMs === RESTART_TRIAL_MS ? trialMs : RECOVERED_MS)) return [];
      return [[key, upFor >= trialMs ? rest : seen]];
    }),
  );
