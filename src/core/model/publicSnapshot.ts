import { isPlaced, processesWithoutUnit, publicProcessName, type Process, type ProcessState } from './processes';
import type { ClusterSnapshot, NodeSnapshot, ObservedUnit, Vote } from './snapshot';

/** A cluster in the automation API (apiVersion 1). On every platform, a vote is called `etcd` and a process is a systemd unit. */
export interface PublicSnapshot extends Omit<ClusterSnapshot, 'nodes' | 'processes' | 'overload'> {
  readonly nodes: readonly PublicNode[];
}

interface PublicNode extends Omit<NodeSnapshot, 'vote' | 'notIn'> {
  readonly etcd: Vote;
}

export function toPublicSnapshot({ processes = [], ...cluster }: ClusterSnapshot): PublicSnapshot {
  delete cluster.overload; // The summary names it.
  const unplaced = processes.filter((process) => process.unit === undefined && !isPlaced(process));
  const units = [...cluster.units, ...processesWithoutUnit({ processes }).map(toUnit)];
  return {
    ...cluster,
    nodes: cluster.nodes.map(toPublicNode),
    units: units.sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name))),
    missingUnits: [...cluster.missingUnits, ...unplaced.map(publicProcessName)],
  };
}

/** Converts the result of a command if it is a cluster, or has one in the field `cluster`. */
export function toPublicResult(result: unknown): unknown {
  if (isCluster(result)) return toPublicSnapshot(result);
  if (typeof result !== 'object' || result === null || !('cluster' in result)) return result;
  return { ...result, cluster: toPublicResult(result.cluster) };
}

const isCluster = (value: unknown): value is ClusterSnapshot =>
  typeof value === 'object' &&
  value !== null &&
  ['software', 'nodes', 'units', 'missingUnits'].every((key) => key in value);

function toPublicNode({ vote, ...node }: NodeSnapshot): PublicNode {
  delete node.notIn;
  return { ...node, etcd: vote };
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
