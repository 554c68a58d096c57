import { hasAbility } from '../../core/model/cluster/abilities';
import { isRouter } from '../../core/model/cluster/router';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import { healthOf, withoutSuffix, type UnitHealth } from '../../core/model/cluster/units';
import { UNIT_ICONS } from '../rows/icons';
import { Row } from '../rows/row';
import { machinesOf, type UnitGroup } from '../rows/subsystems';
import { tooltip } from '../rows/tooltip';
import {
  describeUnitState,
  worstHealth,
  summarizeUnits,
  countRunning,
  summarizeBriefly,
  type Instance,
} from '../rows/unitSummary';
import { nodeTarget, Target } from '../target';
import { NODE_STATES, age } from '../words';

type Seen = Pick<ClusterSnapshot, 'unitsSeenAt'>;

/** The states of the units. Without quorum, fleet reports no states, so these are the last known ones. */
export function knownHealths({ unitsSeenAt }: Seen, groups: readonly UnitGroup[]): UnitHealth[] {
  return groups.flatMap(({ instances, healths }) =>
    unitsSeenAt === undefined
      ? healths
      : [...instances.map((instance) => healthOf({ ...instance, isStale: false })), ...healths.slice(instances.length)],
  );
}

/** ` when last seen, 3 min ago`. Empty if the states are current. */
const whenSeen = ({ unitsSeenAt }: Seen, now = Date.now()): string =>
  unitsSeenAt === undefined ? '' : ` when last seen, ${age(now - unitsSeenAt)} ago`;

/** `41 of 41 running`, or `41 of 41 running when last seen, 3 min ago`. */
export const summarizeKnownUnits = (cluster: Seen, groups: readonly UnitGroup[]): string =>
  `${summarizeUnits(knownHealths(cluster, groups))}${whenSeen(cluster)}`;

/** The same for a row, which has less room than its tooltip. */
export const describeKnownUnits = (cluster: Seen, groups: readonly UnitGroup[]): string =>
  cluster.unitsSeenAt === undefined
    ? summarizeBriefly(knownHealths(cluster, groups))
    : `last known ${countRunning(knownHealths(cluster, groups))}`;

const GLOBAL = 'Global unit: fleet runs it on every node.';
const SINGLE = 'Runs on one node. If the node fails, fleet starts it on another.';
const NOT_INSTALLED = 'This unit of the platform is not installed. Run Start Platform to install and start it.';
const LOST = 'This unit is missing from fleet. Run Repair Cluster to restore it.';
const LOST_ROUTER = 'This router is missing from fleet. While the platform runs, Repair Cluster restores it.';
const MISSING = 'fleet has not scheduled this unit: no machine is suitable, or scheduling is in progress.';

function explainUnit(cluster: ClusterSnapshot, { name, instances, isGlobal }: UnitGroup): string {
  if (cluster.lostUnits?.includes(name) === true) return LOST;
  // Start Platform does not install the last routers, because they may have been scaled down.
  if (cluster.platform?.missing.includes(name) === true) return isRouter(cluster, name) ? LOST_ROUTER : NOT_INSTALLED;
  return cluster.software.nodeParts?.[name] ?? (instances.length === 0 ? MISSING : isGlobal ? GLOBAL : SINGLE);
}

/** A unit with its instances as child rows. If it can have only one, the row itself shows node and state. */
export function unitRow(cluster: ClusterSnapshot, group: UnitGroup): Row {
  const label = withoutSuffix(group.name);
  const only = group.isGlobal ? undefined : group.instances.length === 1 ? group.instances[0] : undefined;
  const isLost = cluster.lostUnits?.includes(group.name) === true;
  const isInstalled = !isLost && cluster.platform?.missing.includes(group.name) !== true;
  const health = worstHealth(group.healths) ?? 'missing';
  const description =
    group.instances.length === 0
      ? isInstalled
        ? 'not scheduled'
        : 'not installed'
      : only === undefined
        ? describeKnownUnits(cluster, [group])
        : describeInstance(only);
  return new Row({
    id: `${cluster.id}/unit/${group.name}`,
    label,
    description,
    icon: UNIT_ICONS[health],
    context: contextOf(cluster, group.healths),
    target: new Target(cluster.id, only?.node, group.name),
    tooltip: tooltip(
      group.name,
      [
        ['State', only === undefined ? summarizeKnownUnits(cluster, [group]) : systemdState(only)],
        ['Node', only?.node],
      ],
      only?.unavailable ?? explainUnit(cluster, group),
    ),
    ...(only === undefined && group.instances.length > 0 ? { children: () => instanceRows(cluster, group) } : {}),
  });
}

/** Adds a row for each missing instance of a global unit. */
function instanceRows(cluster: ClusterSnapshot, group: UnitGroup): Row[] {
  const rows = group.instances.map((instance) => instanceRow(cluster, instance, nodeName(instance)));
  const absent = group.isGlobal
    ? machinesOf(cluster).filter((node) => !group.instances.some((instance) => instance.node === node.name))
    : [];
  return [...rows, ...absent.map((node) => absentRow(cluster, group.name, node))].sort((a, b) =>
    a.facts.label.localeCompare(b.facts.label, 'en', { numeric: true }),
  );
}

function absentRow(cluster: ClusterSnapshot, unitName: string, node: NodeSnapshot): Row {
  return new Row({
    id: `${cluster.id}/absent/${unitName}/${node.instanceId}`,
    label: node.name,
    description: node.state === 'ready' ? 'missing' : `missing · node ${NODE_STATES[node.state]}`,
    icon: UNIT_ICONS.missing,
    context: 'instance',
    target: nodeTarget(cluster, node),
    tooltip: tooltip(
      unitName,
      [['Node', node.name]],
      cluster.software.nodeParts === undefined
        ? 'This global unit should run on every node, but fleet reports no instance here.'
        : 'This node has not answered yet.',
    ),
  });
}

/** One instance of a unit. The label is the node below a unit, and the unit below a node. */
export function instanceRow(cluster: ClusterSnapshot, instance: Instance, label: string): Row {
  return new Row({
    id: `${cluster.id}/instance/${label}/${instance.name}/${instance.machineId}`,
    label,
    description: describeUnitState(instance),
    icon: UNIT_ICONS[healthOf(instance)],
    context: contextOf(cluster, [healthOf(instance)]),
    target: new Target(cluster.id, instance.node, instance.name),
    tooltip: tooltip(
      instance.name,
      [
        ['State', systemdState(instance)],
        ['Node', instance.node],
        ['Machine', instance.machineId],
      ],
      instance.unavailable ??
        (instance.isStale
          ? `This is the last known state. ${cluster.software.nodeParts === undefined ? 'fleet' : 'Its node'} has not confirmed it recently.`
          : undefined),
    ),
  });
}

/** Menus offer Stop Unit for `up` and Start Unit for `down`. */
function contextOf({ software }: ClusterSnapshot, healths: readonly UnitHealth[]): string {
  if (!hasAbility({ software }, 'units')) return 'part';
  return healths.every((health) => health === 'stopped' || health === 'missing') ? 'unit.down' : 'unit.up';
}

const nodeName = (instance: Instance): string => instance.node ?? `machine ${instance.machineId.slice(0, 8)}`;

/** Node and state. A problem comes first, because a narrow sidebar cuts off the end. */
function describeInstance(instance: Instance): string {
  if (healthOf(instance) === 'unavailable') {
    return `unavailable: ${instance.unavailable ?? ''}`;
  }
  const parts = [nodeName(instance), describeUnitState(instance)];
  return (healthOf(instance) === 'running' ? parts : parts.reverse()).join(' · ');
}

const systemdState = (instance: Instance): string => `${instance.load} ${instance.active} ${instance.sub}`;
