import { isPlaced, processesWithoutUnit, publicProcessName, type Process, type ProcessState } from '../apps/processes';
import type { ClusterSnapshot, NodeSnapshot, ObservedUnit, Vote } from './snapshot';

/** A cluster in the automation API (apiVersion 1). On every platform, a vote is called `etcd` and a process is a systemd unit. */
export interface PublicSnapshot extends Omit<
  ClusterSnapshot,
  'nodes' | 'processes' | 'overload' | 'guideSteps' | 'stoppedUnit' | 'partlyDeleted' | 'recoveredApps'
> {
  readonly nodes: readonly PublicNode[];
}

interface PublicNode extends Omit<NodeSnapshot, 'instanceId' | 'vote' | 'notIn'> {
  readonly dropletId: number;
  readonly etcd: Vote;
}

export function toPublicSnapshot({ processes = [], ...cluster }: ClusterSnapshot): PublicSnapshot {
  delete cluster.overload; // API callers learn of an overload from `summary`.
  delete cluster.guideSteps;
  delete cluster.stoppedUnit;
  delete cluster.partlyDeleted;
  delete cluster.recoveredApps;
  const unplaced = processes.filter((process) => process.unit === undefined && !isPlaced(process));
  const units = [...cluster.units, ...processesWithoutUnit({ processes }).map(toUnit)];
  return {
    ...cluster,
    nodes: cluster.nodes.map(toPublicNode),
    units: units.sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name))),
    missingUnits: [...cluster.missingUnits, ...unplaced.map(publicProcessName)],
  };
}

/** Converts every cluster and node in the result of a command, at any depth. */
export function toPublicResult(result: unknown): unknown {
  if (Array.isArray(result)) return result.map(toPublicResult);
  if (!isPlainObject(result)) return result;
  if (isCluster(result)) return toPublicSnapshot(result);
  if (isNode(result)) return toPublicNode(result);
  return Object.fromEntries(Object.entries(result).map(([key, value]) => [key, toPublicResult(value)]));
}

const isPlainObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

// These check the values too, because users choose the keys of some results, such as the config of an app.
const isNode = (value: Partial<NodeSnapshot>): value is NodeSnapshot =>
  typeof value.instanceId === 'number' && value.vote !== undefined;

const isCluster = (value: Partial<ClusterSnapshot>): value is ClusterSnapshot =>
  [value.nodes, value.units, value.missingUnits].every(Array.isArray) && value.nodes?.every(isNode) === true;

function toPublicNode({ name, instanceId, vote, ...node }: NodeSnapshot): PublicNode {
  delete node.notIn;
  return { name, dropletId: instanceId, ...node, etcd: vote };
}

const SYSTEMD_STATES: Partial<Record<ProcessState, readonly [active: string, sub: string]>> = {
  starting: ['activating', 'start'],
  running: ['active', 'running'],
  stopping: ['deactivating', 'stop'],
  failing: ['failed', 'health-check'],
};

function toUnit(process: Process): ObservedUnit {
  const { node, machineId = '', isStale } = process;
  const [active, sub] = SYSTEMD_STATES[process.state] ?? ['inactive', 'dead'];
  const place = { ...(node !== undefined && { node }), machineId, isGlobal: false };
  return { name: publicProcessName(process), load: 'loaded', active, sub, hash: '', ...place, isStale };
}
