export interface ProcessId {
  readonly app: string;
  /** `v3`. */
  readonly release: string;
  readonly type: string;
  readonly number: number;
}

/**
 * `failing`: it runs but fails its health check, or it has failed. `pending`: it is not on any node yet. `restarting`: it has
 * crashed, and is on no node until the platform restarts it.
 */
export type ProcessState = 'starting' | 'running' | 'stopping' | 'stopped' | 'failing' | 'pending' | 'restarting';

/** A process of an app, on any platform. */
export interface Process extends ProcessId {
  readonly state: ProcessState;
  /** True if the state is only the last known one. */
  readonly isStale: boolean;
  readonly node?: string;
  readonly machineId?: string;
  /** The systemd unit that runs it, if the platform uses one. That unit is then among the cluster's units too. */
  readonly unit?: string;
}

export const isPlaced = ({ state }: Process): boolean => state !== 'pending' && state !== 'restarting';

/** `shop_v2.web.1`. */
export const processName = ({ app, release, type, number }: ProcessId): string => `${app}_${release}.${type}.${number}`;

/** The name of a process in `snapshot()`, in the results of drills and in stored files, on every platform. */
export const publicProcessName = (process: ProcessId): string => `${processName(process)}.service`;

/** The processes that are on a node, and that the cluster's units do not already include. */
export const processesWithoutUnit = ({ processes = [] }: { readonly processes?: readonly Process[] }): Process[] =>
  processes.filter((process) => process.unit === undefined && isPlaced(process));
