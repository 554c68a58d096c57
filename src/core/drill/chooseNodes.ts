import { MAX_DRILL_NODES } from '../defaults/drill';
import { invalidInput, notFound } from '../model/errors';
import { chooseRedis } from './redisWriter';
import type { ClusterSnapshot, NodeSnapshot } from '../model/cluster/snapshot';
import { unitWords } from '../model/cluster/units';
import type { DrillSupport } from '../ports/platform';
import type { DrillApp, DrillUnit } from './drillUnit';

/** The nodes to power off, and why in one line. */
export interface Choice {
  readonly nodes: readonly string[];
  readonly reason: string;
}

interface Cluster extends Pick<ClusterSnapshot, 'name' | 'nodes' | 'software' | 'reservedIp' | 'database' | 'redis'> {
  readonly units: readonly DrillUnit[];
  readonly drill: DrillSupport;
}

/** This outweighs all the units of a node together. */
const LEADER = 1_000;
const RESERVED_IP = 10_000;
const ALL_STOPS = 1_000_000;
const PRIMARY = 10_000_000;
const REDIS_PRIMARY = PRIMARY / 2;

/**
 * Chooses the nodes whose loss interrupts the most. The database's primary comes first, then that of a Redis.
 * Then come nodes that run all web processes or all routers, then that with the
 * reserved IP, then a pair with the leader, then those with the platform's most important parts or most processes.
 */
export function chooseWorstNodes(cluster: Cluster, count: number, app?: DrillApp): Choice {
  const ready = cluster.nodes.filter(({ state }) => state === 'ready');
  const [worst = []] = groupsOf(ready, count)
    .map((nodes) => ({ nodes, loss: lossOfAll(cluster, nodes, app) }))
    .sort((a, b) => b.loss - a.loss)
    .map(({ nodes }) => nodes);
  return { nodes: worst.map(({ name }) => name), reason: describeNodes(cluster, worst, app) };
}

const isLeader = (node: NodeSnapshot): boolean => node.vote === 'leader';

const isRedisPrimary = ({ redis }: Cluster, { name }: NodeSnapshot, app: DrillApp | undefined): boolean =>
  name === (chooseRedis(redis, app?.name) ?? redis?.[0])?.primary;

/** Each node alone, or all pairs. */
const groupsOf = (nodes: readonly NodeSnapshot[], count: number): (readonly NodeSnapshot[])[] =>
  count < 2 || nodes.length < 2
    ? nodes.map((node) => [node])
    : nodes.flatMap((node, i) => nodes.slice(i + 1).map((other) => [node, other]));

function lossOfAll(cluster: Cluster, nodes: readonly NodeSnapshot[], app: DrillApp | undefined): number {
  const units = cluster.units.filter(({ isRunning }) => isRunning);
  const runOnlyHere = (group: Cluster['units']): boolean =>
    group.length > 0 && group.every((unit) => nodes.some(({ name }) => name === unit.node));
  const stopsAll =
    runOnlyHere(units.filter((unit) => unit.isWeb && unit.app === app?.name)) ||
    runOnlyHere(units.filter(({ isRouter }) => isRouter));
  const hasLeader = nodes.length > 1 && nodes.some(isLeader);
  const loss = nodes.reduce((sum, node) => sum + lossOf(cluster, node, app), 0);
  const hasAddress = nodes.some(({ name }) => name === cluster.reservedIp?.node);
  const hasPrimary = nodes.some(({ name }) => name === cluster.database?.primary);
  return (
    loss +
    (hasPrimary ? PRIMARY : 0) +
    (nodes.some((node) => isRedisPrimary(cluster, node, app)) ? REDIS_PRIMARY : 0) +
    (hasAddress ? RESERVED_IP : 0) +
    (hasLeader ? LEADER : 0) +
    (stopsAll ? ALL_STOPS : 0)
  );
}

const unitsOn = ({ units }: Cluster, { name }: NodeSnapshot): DrillUnit[] =>
  units.filter(({ node, isGlobal }) => node === name && !isGlobal);

const countProcesses = (units: readonly DrillUnit[], app: DrillApp | undefined): number =>
  units.filter((unit) => app !== undefined && unit.app === app.name).length;

function lossOf(cluster: Cluster, node: NodeSnapshot, app: DrillApp | undefined): number {
  const units = unitsOn(cluster, node);
  const platform = units.reduce((sum, { name }) => sum + (cluster.drill.describeUnit?.(name)?.weight ?? 0), 0);
  return platform + 3 * countProcesses(units, app) + (isLeader(node) ? 1 : 0);
}

/** Checks the nodes that the caller named. @throws ClusterError invalidInput, notFound */
export function checkChosenNodes(cluster: Cluster, names: readonly string[], app?: DrillApp): Choice {
  const distinct = [...new Set(names)];
  if (distinct.length === 0 || distinct.length > MAX_DRILL_NODES) {
    throw invalidInput(`A fault drill powers off one or two nodes, not ${distinct.length}.`);
  }
  const nodes = distinct.map((name) => {
    const node = cluster.nodes.find((each) => each.name === name);
    if (node === undefined) {
      const known = cluster.nodes.map((each) => each.name).join(', ');
      throw notFound(`Cluster ${cluster.name} has no node "${name}". Its nodes: ${known}.`, 'refresh');
    }
    if (node.state !== 'ready') {
      throw invalidInput(`${name} is not ready, so a fault drill can't power it off. Choose another node.`, 'refresh');
    }
    return node;
  });
  return { nodes: distinct, reason: describeNodes(cluster, nodes, app) };
}

/** `deis-2 (… leader, database) and deis-4 (2 processes of shop)`. */
const describeNodes = (cluster: Cluster, nodes: readonly NodeSnapshot[], app: DrillApp | undefined): string =>
  nodes.map((node) => `${node.name} (${describeRoles(cluster, node, app)})`).join(' and ');

function describeRoles(cluster: Cluster, node: NodeSnapshot, app: DrillApp | undefined): string {
  const { software, drill } = cluster;
  const units = unitsOn(cluster, node);
  const processes = countProcesses(units, app);
  const roles = [
    ...(node.name === cluster.database?.primary ? ['database primary'] : []),
    ...(isRedisPrimary(cluster, node, app) ? ['Redis primary'] : []),
    ...(isLeader(node) ? [`${software.consensus} leader`] : []),
    ...(node.name === cluster.reservedIp?.node ? ['reserved IP'] : []),
    ...units.flatMap(({ name }) => drill.describeUnit?.(name)?.role ?? []),
    ...(processes === 0 ? [] : [`${processes} ${processes === 1 ? 'process' : 'processes'} of ${app?.name ?? ''}`]),
  ];
  return roles.length === 0 ? `no ${unitWords(cluster).one} of its own` : roles.join(', ');
}
