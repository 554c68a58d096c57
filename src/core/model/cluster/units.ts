import type { ClusterSnapshot, ObservedUnit, UnitInstance } from './snapshot';
import type { Process, ProcessState } from '../apps/processes';

/** `deis-router@1` for `deis-router@1.service`. */
export const withoutSuffix = (unit: string): string => unit.replace(/\.service$/, '');

/** Whether the unit runs one of this product's own programs. An app may be called deis-shop, but its units have an underscore. */
export const isDeisUnit = (name: string): boolean => name.startsWith('deis-') && !name.includes('_');

/** A stopped platform counts as installed. During a setup, the answer is derived from the units. */
export const isPlatformInstalled = ({ platform, units }: Pick<ClusterSnapshot, 'platform' | 'units'>): boolean =>
  platform === undefined ? units.some(({ name }) => isDeisUnit(name)) : platform.state !== 'notInstalled';

/** What moves between nodes, in the user's words. */
export const unitWords = ({ software }: Pick<ClusterSnapshot, 'software'>): { one: string; many: string } =>
  software.work === 'processes' ? { one: 'process', many: 'processes' } : { one: 'unit', many: 'units' };

type SystemdState = Pick<UnitInstance, 'name' | 'load' | 'active' | 'sub'>;

/** The condition of a unit, derived from its three systemd states. The tree and all steps use this function. */
export type UnitCondition = 'running' | 'starting' | 'failed' | 'stopped';

export function conditionOf(unit: SystemdState): UnitCondition {
  if (unit.active === 'active') {
    return unit.load === 'loaded' && !hasLostContainer(unit) ? 'running' : 'failed';
  }
  if (unit.active === 'failed' || isRestarting(unit)) {
    return 'failed';
  }
  return unit.active === 'activating' || unit.active === 'reloading' ? 'starting' : 'stopped';
}

/** The unit has crashed and waits for its restart. With Restart=on-failure systemd never reports it as `failed`. */
export const isRestarting = ({ sub }: Pick<UnitInstance, 'sub'>): boolean => sub.startsWith('auto-restart');

/** `active exited` is normal for a oneshot unit such as swapon.service, but Deis units must keep a process running. */
const hasLostContainer = ({ name, sub }: SystemdState): boolean => sub === 'exited' && isDeisUnit(name);

export const isRunning = (unit: SystemdState): boolean => conditionOf(unit) === 'running';

/** systemd neither runs the unit nor restarts it. A unit that is still stopping does not count. */
export const hasStopped = ({ active }: Pick<UnitInstance, 'active'>): boolean =>
  active === 'inactive' || active === 'failed';

export const hasFailed = (unit: SystemdState): boolean => conditionOf(unit) === 'failed';

/**
 * The health of a unit as shown. `stale`: the last state is old. `missing`: launched but without an instance. `unavailable`:
 * the platform runs without it.
 */
export type UnitHealth = UnitCondition | 'unavailable' | 'missing' | 'stale';

export function healthOf(
  unit: SystemdState & Pick<ObservedUnit, 'isStale' | 'unavailable' | 'restartingSince' | 'isRecovering' | 'isMoving'>,
): UnitHealth {
  if (unit.isStale) {
    return 'stale';
  }
  if (unit.unavailable !== undefined) {
    return 'unavailable';
  }
  if (unit.restartingSince !== undefined) {
    return 'failed';
  }
  const condition = unit.isMoving === true ? 'starting' : conditionOf(unit);
  return condition === 'running' && unit.isRecovering === true ? 'starting' : condition;
}

const PROCESS_HEALTHS: Readonly<Record<ProcessState, UnitHealth>> = {
  starting: 'starting',
  running: 'running',
  stopping: 'stopped',
  stopped: 'stopped',
  failing: 'failed',
  pending: 'missing',
  restarting: 'missing',
};

export const healthOfProcess = ({ state, isStale }: Process): UnitHealth =>
  isStale ? 'stale' : PROCESS_HEALTHS[state];
