import { runningScale } from '../../core/model/apps/modes';
import type { App, AppProcess } from '../../core/model/cluster/apps';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { healthOf, type UnitHealth, healthOfProcess } from '../../core/model/cluster/units';
import { countRunning, describeUnitState, summarizeBriefly } from '../rows/unitSummary';
import type { Process, ProcessId, ProcessState } from '../../core/model/apps/processes';

/** A process as the tree shows it. */
export interface ShownProcess extends ProcessId, Pick<Process, 'unit' | 'node' | 'machineId'> {
  readonly health: UnitHealth;
  /** The same as `health`, unless that is `stale`. */
  readonly lastHealth: UnitHealth;
  /** `running`, `activating start-pre`. */
  readonly state: string;
  readonly isStopping?: boolean;
}

const STATES: Readonly<Record<ProcessState, string>> = {
  starting: 'starting',
  running: 'running',
  stopping: 'stopping',
  stopped: 'stopped',
  failing: 'failing its health check',
  pending: 'waiting for a node',
  restarting: 'waiting to restart',
};

/** The controller's states. Others, such as `created`, come before `up`. */
const HEALTHS: Readonly<Record<string, UnitHealth>> = {
  up: 'running',
  down: 'stopped',
  crashed: 'failed',
  error: 'failed',
};

type Running = Pick<ClusterSnapshot, 'units' | 'processes' | 'unitsSeenAt'>;

/** `known` are the processes in the app's details. They are shown if no node reports them. */
export function processesOf(cluster: Running, app: string, known: readonly AppProcess[] = []): ShownProcess[] {
  const observed = (cluster.processes ?? [])
    .filter((each) => each.app === app)
    .map((each) => showProcess(cluster, each));
  const others = known
    .filter(({ state }) => state !== 'destroyed')
    .filter(({ type, number }) => !observed.some((process) => process.type === type && process.number === number))
    .map((process): ShownProcess => {
      const lastHealth = HEALTHS[process.state] ?? 'starting';
      return cluster.unitsSeenAt === undefined
        ? { ...process, app, lastHealth, health: lastHealth }
        : { ...process, app, lastHealth, health: 'stale', state: `last seen ${process.state}` };
    });
  return [...observed, ...others].sort(
    (a, b) => compare(a.type, b.type) || a.number - b.number || compare(a.release, b.release),
  );
}

/** If a unit runs the process, its state is shown, because it has more detail. */
export function showProcess({ units, unitsSeenAt }: Running, process: Process): ShownProcess {
  const { state } = process;
  // One that had no node may have got one since.
  const isStale = process.isStale || unitsSeenAt !== undefined;
  const unit = units.find(({ name, machineId }) => name === process.unit && machineId === process.machineId);
  const lastHealth =
    unit === undefined ? healthOfProcess({ ...process, isStale: false }) : healthOf({ ...unit, isStale: false });
  return {
    ...process,
    lastHealth,
    health: isStale ? 'stale' : lastHealth,
    state: unit === undefined ? `${isStale ? 'last seen ' : ''}${STATES[state]}` : describeUnitState(unit),
    isStopping: state === 'stopping' && !isStale,
  };
}

/** One for each process that there should be. One that is stopping has been replaced, or scaled away. */
export function healthsOf(app: App, processes: readonly ShownProcess[], only?: string): UnitHealth[] {
  const structure = runningScale(app.structure, app.modes);
  const types = new Set([...Object.keys(structure), ...processes.map(({ type }) => type)]);
  return [...types]
    .filter((type) => only === undefined || type === only)
    .flatMap((type) => {
      const healths = processes
        .filter((process) => process.type === type && process.isStopping !== true)
        .map(({ health }) => health);
      const missing = Math.max(0, (structure[type] ?? 0) - healths.length);
      return [...healths, ...Array<UnitHealth>(missing).fill('missing')];
    });
}

/** `3 of 4 running`. While no process can be confirmed, they may all be running, so it is `last known 4 of 4`. */
export function summarizeProcesses(
  cluster: Running,
  app: App,
  processes: readonly ShownProcess[],
  only?: string,
): string {
  if (cluster.unitsSeenAt === undefined) return summarizeBriefly(healthsOf(app, processes, only));
  const known = processes.map((process) => ({ ...process, health: process.lastHealth }));
  return `last known ${countRunning(healthsOf(app, known, only))}`;
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
