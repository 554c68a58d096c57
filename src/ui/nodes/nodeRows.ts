import type * as vscode from 'vscode';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import { healthOf, withoutSuffix, type UnitHealth } from '../../core/model/cluster/units';
import { menuSuffix } from '../needs';
import { nodeTarget, Target } from '../target';
import { unknownState, CLUSTER_STATES, count, lastSeen, NO_MEMBER, NODE_STATES, ROLES, isStale } from '../words';
import { FACT_ICON, groupIcon, NODE_ICONS, PROBLEM_ICON, UNIT_ICONS, withoutGreen } from '../rows/icons';
import { Row, fitParts } from '../rows/row';
import { nodeContext } from '../rows/rowContext';
import { tooltip } from '../rows/tooltip';
import { instanceRow } from '../units/unitRows';
import type { Instance } from '../rows/unitSummary';
import { summarizeUpkeep, upkeepRows, upkeepWords } from '../upkeep/upkeepRows';
import { processesWithoutUnit, processName } from '../../core/model/apps/processes';
import { machineWord, hasAccount } from '../../core/model/machines/providers';
import { capitalize, formatMb } from '../../core/model/format';
import { showProcess, type ShownProcess } from '../apps/appProcesses';

/** A third would be cut off in a sidebar of the default width. */
const MAX_PARTS = 2;
const ROOM = 28;
const WITHOUT_QUORUM = 'no quorum';
const explainVotes = ({ software }: ClusterSnapshot): string =>
  `${software.consensus} stores the cluster's configuration. Each change needs the votes of more than half of its members.`;

export function nodesRow(cluster: ClusterSnapshot): Row | undefined {
  const { nodes } = cluster;
  if (nodes.length === 0) {
    return undefined;
  }
  const withoutQuorum = nodes.filter((node) => node.lacksQuorum === true).length;
  const ready = nodes.filter((node) => describeCondition(cluster, node) === undefined).length;
  const counted = `${ready} of ${nodes.length} ready`;
  // Nodes that this computer can't reach may well be ready.
  const isUnknown = nodes.every((node) => node.state === 'unreachable' || isUnchecked(cluster, node));
  const summary = isUnknown
    ? unknownState(cluster)
    : isStale(cluster)
      ? `last known ${counted}`
      : `${counted}${withoutQuorum === 0 ? '' : `, ${withoutQuorum} ${withoutQuorum === 1 ? 'lacks' : 'lack'} quorum`}`;
  return new Row({
    id: `${cluster.id}/nodes`,
    label: 'Nodes',
    description: fitParts([summary, ...summarizeUpkeep(cluster)], ROOM + 2),
    icon: groupIcon('server', ready === nodes.length || cluster.state === 'creating' ? 'running' : 'starting'),
    context: `nodes${menuSuffix(cluster)}`,
    target: new Target(cluster.id),
    tooltip: tooltip('Nodes', [['State', [summary, ...summarizeUpkeep(cluster)].join(', ')]], cluster.summary),
    isExpanded: true,
    children: () => nodes.map((node) => nodeRow(cluster, node)),
  });
}

/** Two nodes have one name after another computer has replaced a node. */
const rowId = ({ id }: ClusterSnapshot, { name, instanceId }: NodeSnapshot): string =>
  `${id}/node/${instanceId === 0 ? name : instanceId}`;

/** Leaves out the middle of a long name, so that the node's number and state fit the sidebar. */
const shortenName = (name: string): string => (name.length <= 14 ? name : `${name.slice(0, 6)}…${name.slice(-5)}`);

function nodeRow(cluster: ClusterSnapshot, node: NodeSnapshot): Row {
  const units = cluster.units.filter((unit) => unit.machineId === node.machineId);
  const stale = lastSeen(node);
  const { isNoMember = false } = node;
  const { consensus } = cluster.software;
  const role = isNoMember || node.vote === 'unknown' || node.state === 'off' ? undefined : ROLES[node.vote];
  const failed = units.filter((unit) => healthOf(unit) === 'failed').length;
  const isOverloaded = cluster.overload?.failing.includes(node.name) === true;
  // Most important first. The icon shows that a node is ready, and the tooltip has everything.
  const parts = [
    describeCondition(cluster, node),
    isOverloaded ? 'overloaded' : undefined,
    ...upkeepWords(node),
    stale === undefined ? undefined : `seen ${stale}`,
    failed === 0 ? undefined : `${count(failed, cluster.software.nodeParts === undefined ? 'unit' : 'part')} failed`,
    node.vote === 'down' ? undefined : role,
    publicAddressOf(node),
    units.length === 0 ? undefined : describeWork(cluster, node, units),
  ];
  return new Row({
    id: rowId(cluster, node),
    label: shortenName(node.name),
    description: fitParts(parts.filter((part) => part !== undefined).slice(0, MAX_PARTS), ROOM),
    icon: iconOf(cluster, node, failed > 0 || isOverloaded || node.upkeep?.isDiskFull === true),
    context: nodeContext(cluster, node),
    target: nodeTarget(cluster, node),
    tooltip: nodeTooltip(cluster, node, units, stale),
    screenReaderText: [
      `Node ${describeCondition(cluster, node) ?? NODE_STATES.ready}`,
      role === undefined ? undefined : `${consensus} ${role}`,
    ]
      .filter(Boolean)
      .join(', '),
    children: () => [
      ...problemRows(cluster, node),
      ...upkeepRows(cluster, node, rowId(cluster, node)),
      ...unitsOf(cluster, node, units),
      ...processRows(cluster, node),
      ...factRows(cluster, node),
    ],
  });
}

/** A node on this computer has only one address, which is private. */
const publicAddressOf = ({ publicAddress, privateAddress }: NodeSnapshot): string | undefined =>
  publicAddress === privateAddress ? undefined : publicAddress;

/** Parts that are the same on every node are not counted. */
const describeWork = (cluster: ClusterSnapshot, node: NodeSnapshot, units: readonly Instance[]): string =>
  cluster.software.nodeParts === undefined
    ? count(units.length, 'unit')
    : count(processesOn(cluster, node).length, 'process', 'processes');

const processesOn = (cluster: ClusterSnapshot, node: NodeSnapshot): ShownProcess[] =>
  processesWithoutUnit(cluster)
    .filter(({ machineId }) => machineId === node.machineId)
    .map((process) => showProcess(cluster, process));

/** Before the first check, a node that has a machine looks like one that has none yet. */
const isUnchecked = ({ state }: ClusterSnapshot, node: NodeSnapshot): boolean =>
  state === 'unknown' && node.state === 'missing' && node.instanceId !== 0;

/** Why the node is not ready. The count, the icon and the text of a node all follow from this. */
function describeCondition(cluster: ClusterSnapshot, node: NodeSnapshot): string | undefined {
  if (node.isNoMember === true) return NO_MEMBER;
  if (isUnchecked(cluster, node)) return CLUSTER_STATES.unknown;
  if (node.state !== 'ready') return NODE_STATES[node.state];
  if (node.vote === 'down')
    return `${cluster.software.consensus} ${cluster.state === 'creating' ? 'starting' : 'down'}`;
  if (node.lacksQuorum === true || cluster.state === 'noQuorum') return WITHOUT_QUORUM;
  return node.notIn === undefined ? undefined : `not in ${node.notIn}`;
}

function iconOf(cluster: ClusterSnapshot, node: NodeSnapshot, hasFailures: boolean): vscode.ThemeIcon | undefined {
  if (node.state !== 'ready' && node.isNoMember !== true) return NODE_ICONS[node.state];
  if (hasFailures || describeCondition(cluster, node) !== undefined)
    return cluster.state === 'creating' ? NODE_ICONS.booting : PROBLEM_ICON;
  return lastSeen(node) === undefined ? NODE_ICONS.ready : withoutGreen(NODE_ICONS.ready);
}

/** Replace Node finds a node by its name. */
export const replaceCommand = ({ id }: ClusterSnapshot, { name }: NodeSnapshot): vscode.Command => ({
  command: 'deis.node.replace',
  title: 'Replace Node',
  arguments: [new Target(id, name)],
});

function nodeTooltip(
  cluster: ClusterSnapshot,
  node: NodeSnapshot,
  units: readonly Instance[],
  stale: string | undefined,
): vscode.MarkdownString {
  return tooltip(
    node.name,
    [
      ['State', describeCondition(cluster, node) ?? NODE_STATES.ready],
      ['Public address', publicAddressOf(node)],
      ['Private address', node.privateAddress],
      [cluster.software.consensus, ROLES[node.vote]],
      ['Machine ID', node.machineId],
      ...vitals(node),
      ['Units', countWithFailed(units.map(healthOf))],
      [
        capitalize(machineWord(cluster)),
        node.instanceId === 0 || !hasAccount(cluster) ? undefined : String(node.instanceId),
      ],
      ['Last seen', stale],
    ],
    node.problem,
    explainVotes(cluster),
  );
}

function vitals(node: NodeSnapshot): (readonly [string, string])[] {
  const { vitals: v } = node;
  if (v === undefined) {
    return [];
  }
  return [
    ['Memory', `${formatMb(v.memoryAvailableMb)} of ${formatMb(v.memoryTotalMb)} free`],
    ['Swap', v.swapTotalMb === 0 ? 'none' : `${formatMb(v.swapUsedMb)} of ${formatMb(v.swapTotalMb)} used`],
    ['Disk', `${formatMb(v.diskFreeMb)} of ${formatMb(v.diskTotalMb)} free`],
  ];
}

function problemRows(cluster: ClusterSnapshot, node: NodeSnapshot): Row[] {
  if (node.problem === undefined) {
    return [];
  }
  const id = `${rowId(cluster, node)}/problem`;
  const command = node.isNoMember === true ? replaceCommand(cluster, node) : undefined;
  return [new Row({ id, label: node.problem, icon: PROBLEM_ICON, tooltip: node.problem, context: 'problem', command })];
}

function factRows(cluster: ClusterSnapshot, node: NodeSnapshot): Row[] {
  const facts: (readonly [string, string | undefined])[] = [
    ...vitals(node),
    ['Public IP', publicAddressOf(node)],
    ['Private IP', node.privateAddress],
    [cluster.software.consensus, ROLES[node.vote]],
    ['Machine', node.machineId?.slice(0, 8)],
  ];
  return facts.flatMap(([label, value]) =>
    value === undefined
      ? []
      : [
          new Row({
            id: `${rowId(cluster, node)}/${label}`,
            label,
            description: value,
            icon: FACT_ICON,
            tooltip: label === cluster.software.consensus ? explainVotes(cluster) : `${label}: ${value}`,
            context: 'fact',
          }),
        ],
  );
}

function unitsOf(cluster: ClusterSnapshot, node: NodeSnapshot, units: readonly Instance[]): Row[] {
  const label = cluster.software.nodeParts === undefined ? 'Units' : 'Platform';
  return groupRows(rowId(cluster, node), label, units.map(healthOf), () =>
    units.map((unit) => instanceRow(cluster, unit, withoutSuffix(unit.name))),
  );
}

function processRows(cluster: ClusterSnapshot, node: NodeSnapshot): Row[] {
  const parentId = rowId(cluster, node);
  const processes = processesOn(cluster, node);
  const rowOf = (process: ShownProcess): Row =>
    new Row({
      id: `${parentId}/process/${processName(process)}`,
      label: processName(process),
      description: process.state,
      icon: UNIT_ICONS[process.health],
      context: 'part',
      target: nodeTarget(cluster, node),
      tooltip: tooltip(processName(process), [['State', process.state]]),
    });
  return groupRows(
    parentId,
    'Processes',
    processes.map(({ health }) => health),
    () => processes.map(rowOf),
  );
}

function groupRows(parentId: string, label: string, healths: readonly UnitHealth[], children: () => Row[]): Row[] {
  if (healths.length === 0) return [];
  const id = `${parentId}/${label.toLowerCase()}`;
  return [
    new Row({ id, label, description: countWithFailed(healths), icon: FACT_ICON, context: 'nodeUnits', children }),
  ];
}

/** `9, 2 failed`. */
function countWithFailed(healths: readonly UnitHealth[]): string {
  const failed = healths.filter((health) => health === 'failed').length;
  return `${healths.length}${failed === 0 ? '' : `, ${failed} failed`}`;
}
