import { ClusterError } from '../model/errors';
import type { ClusterSnapshot, NodeSnapshot } from '../model/snapshot';
import { parseProcessUnit } from '../model/apps';
import { isRouter } from '../../platforms/deis/model/platformUnits';
import { isRunning } from '../model/unitHealth';
import { findApps, type DrillApp } from './apps';

export const MAX_DRILL_NODES = 2;

/** The nodes to power off, and why in one line. */
export interface Choice {
  readonly nodes: readonly string[];
  readonly reason: string;
}

type Cluster = Pick<ClusterSnapshot, 'name' | 'nodes' | 'units'>;

/** Units whose loss interrupts the most, with their weight. */
const WEIGHTS: Readonly<Record<string, number>> = {
  'deis-database.service': 8,
  'deis-store-gateway@1.service': 5,
  'deis-controller.service': 4,
  'deis-registry@1.service': 2,
};

/** More than all units of a node weigh together. */
const LEADER = 1_000;
const ALL_STOPS = 1_000_000;

/**
 * Chooses the nodes whose loss interrupts the most. Nodes that run all web processes or all routers come first, then a pair with the leader of
 * etcd, then those with the database, the controller or most processes.
 */
export function chooseWorstNodes(cluster: Cluster, count: number, app?: DrillApp): Choice {
  const ready = cluster.nodes.filter(({ state }) => state === 'ready');
  const [worst = []] = groupsOf(ready, count)
    .map((nodes) => ({ nodes, loss: lossOfAll(cluster, nodes, app) }))
    .sort((a, b) => b.loss - a.loss)
    .map(({ nodes }) => nodes);
  return { nodes: worst.map(({ name }) => name), reason: describeNodes(cluster, worst, app) };
}

/** Each node alone, or all pairs. */
const groupsOf = (nodes: readonly NodeSnapshot[], count: number): (readonly NodeSnapshot[])[] =>
  count < 2 || nodes.length < 2
    ? nodes.map((node) => [node])
    : nodes.flatMap((node, i) => nodes.slice(i + 1).map((other) => [node, other]));

function lossOfAll(cluster: Cluster, nodes: readonly NodeSnapshot[], app: DrillApp | undefined): number {
  const units = cluster.units.filter(isRunning);
  const runOnlyHere = (group: Cluster['units']): boolean =>
    group.length > 0 && group.every((unit) => nodes.some(({ name }) => name === unit.node));
  const stopsAll =
    runOnlyHere(units.filter(({ name }) => app !== undefined && findApps([name])[0]?.name === app.name)) ||
    runOnlyHere(units.filter(({ name }) => isRouter(name)));
  const hasLeader = nodes.length > 1 && nodes.some(({ etcd }) => etcd === 'leader');
  const loss = nodes.reduce((sum, node) => sum + lossOf(cluster, node, app), 0);
  return loss + (hasLeader ? LEADER : 0) + (stopsAll ? ALL_STOPS : 0);
}

function lossOf(cluster: Cluster, node: NodeSnapshot, app: DrillApp | undefined): number {
  const units = cluster.units.filter((unit) => unit.node === node.name && !unit.isGlobal).map(({ name }) => name);
  const processes = units.filter((name) => app !== undefined && parseProcessUnit(name)?.app === app.name).length;
  const platform = units.reduce((sum, name) => sum + (WEIGHTS[name] ?? 0), 0);
  return platform + 3 * processes + (node.etcd === 'leader' ? 1 : 0);
}

/** Checks the nodes that the caller named. @throws ClusterError invalidInput, notFound */
export function checkChosenNodes(cluster: Cluster, names: readonly string[], app?: DrillApp): Choice {
  const distinct = [...new Set(names)];
  if (distinct.length === 0 || distinct.length > MAX_DRILL_NODES) {
    throw new ClusterError(`A fault drill powers off one or two nodes, not ${distinct.length}.`, {
      code: 'invalidInput',
    });
  }
  const nodes = distinct.map((name) => {
    const node = cluster.nodes.find((each) => each.name === name);
    if (node === undefined) {
      const known = cluster.nodes.map((each) => each.name).join(', ');
      throw new ClusterError(`Cluster ${cluster.name} has no node "${name}". Its nodes: ${known}.`, {
        code: 'notFound',
        remedy: 'refresh',
      });
    }
    if (node.state !== 'ready') {
      throw new ClusterError(`${name} is not ready, so a fault drill can't power it off. Choose another node.`, {
        code: 'invalidInput',
        remedy: 'refresh',
      });
    }
    return node;
  });
  return { nodes: distinct, reason: describeNodes(cluster, nodes, app) };
}

/** `deis-2 (etcd leader, database) and deis-4 (controller, 2 processes of shop)`. */
const describeNodes = (cluster: Cluster, nodes: readonly NodeSnapshot[], app: DrillApp | undefined): string =>
  nodes.map((node) => `${node.name} (${describeRoles(cluster, node, app)})`).join(' and ');

const ROLES: readonly string[] = ['database', 'controller', 'registry', 'store-gateway', 'builder', 'logger', 'router'];

/** `deis-store-gateway@1.service` runs the store gateway. */
const roleOf = (unit: string): string[] =>
  ROLES.filter((role) => unit.startsWith(`deis-${role}.`) || unit.startsWith(`deis-${role}@`)).map((role) =>
    role.replace('-', ' '),
  );

function describeRoles(cluster: Cluster, node: NodeSnapshot, app: DrillApp | undefined): string {
  const units = cluster.units.filter((unit) => unit.node === node.name && !unit.isGlobal);
  const processes = units.filter(({ name }) => app !== undefined && parseProcessUnit(name)?.app === app.name).length;
  const roles = [
    ...(node.etcd === 'leader' ? ['etcd leader'] : []),
    ...units.flatMap(({ name }) => roleOf(name)),
    ...(processes === 0 ? [] : [`${processes} ${processes === 1 ? 'process' : 'processes'} of ${app?.name ?? ''}`]),
  ];
  return roles.length === 0 ? 'no unit of its own' : roles.join(', ');
}
