import type * as vscode from 'vscode';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/snapshot';
import { healthOf, withoutSuffix, type UnitHealth } from '../../core/model/units';
import { menuSuffix } from '../needs';
import { nodeTarget, Target } from '../target';
import { count, lastSeen, NO_MEMBER, NODE_STATES, ROLES } from '../words';
import { FACT_ICON, groupIcon, NODE_ICONS, PROBLEM_ICON, UNIT_ICONS } from './icons';
import { Row } from './row';
import { nodeContext } from './rowContext';
import { tooltip } from './tooltip';
import { instanceRow } from './unitRows';
import type { Instance } from './unitSummary';
import { summarizeUpkeep, upkeepRows, upkeepWords } from './upkeepRows';
import { processesWithoutUnit, processName } from '../../core/model/processes';
import { machineWord, hasAccount } from '../../core/model/providers';
import { capitalize } from '../../core/model/format';
import { showProcess, type ShownProcess } from './appProcesses';

/** A third would be cut off in a sidebar of the default width. */
const MAX_PARTS = 2;
const WITHOUT_QUORUM = 'no quorum';
const explainVotes = ({ software }: ClusterSnapshot): string =>
  `${software.consensus} stores the cluster's configuration. Each change needs the votes of more than half of its members.`;

export function nodesRow(cluster: ClusterSnapshot): Row | undefined {
  const { nodes } = cluster;
  if (nodes.length === 0) {
    return undefined;
  }
  const withoutQuorum = nodes.filter((node) => node.lacksQuorum === true).length;
  const ready = nodes.filter(
    (node) => node.state === 'ready' && node.lacksQuorum !== true && node.isNoMember !== true,
  ).length;
  const summary = `${ready} of ${nodes.length} ready${withoutQuorum === 0 ? '' : `, ${withoutQuorum} without quorum`}`;
  return new Row({
    id: `${cluster.id}/nodes`,
    label: 'Nodes',
    description: [summary, ...summarizeUpkeep(cluster)].join(' · '),
    icon: groupIcon('server', ready === nodes.length || cluster.state === 'creating' ? 'running' : 'starting'),
    context: `nodes${menuSuffix(cluster)}`,
    target: new Target(cluster.id),
    tooltip: tooltip('Nodes', [['State', summary]], cluster.summary),
    isExpanded: true,
    children: () => nodes.map((node) => nodeRow(cluster, node)),
  });
}

/** Two nodes have one name after another computer has replaced a node. */
const rowId = ({ id }: ClusterSnapshot, { name, dropletId }: NodeSnapshot): string =>
  `${id}/node/${dropletId === 0 ? name : dropletId}`;

function nodeRow(cluster: ClusterSnapshot, node: NodeSnapshot): Row {
  const units = cluster.units.filter((unit) => unit.machineId === node.machineId);
  const stale = lastSeen(node);
  const { isNoMember = false } = node;
  const { consensus } = cluster.software;
  const role = isNoMember || node.vote === 'unknown' || node.state === 'off' ? undefined : ROLES[node.vote];
  const failed = units.filter((unit) => healthOf(unit) === 'failed').length;
  // Most important first. The icon shows that a node is ready, and the tooltip has everything.
  const parts = [
    describeCondition(node),
    ...upkeepWords(node),
    stale === undefined ? undefined : `seen ${stale}`,
    failed === 0 ? undefined : `${count(failed, cluster.software.nodeParts === undefined ? 'unit' : 'part')} failed`,
    node.vote === 'down' && role !== undefined ? `${consensus} ${role}` : role,
    publicAddressOf(node),
    units.length === 0 ? undefined : describeWork(cluster, node, units),
  ];
  return new Row({
    id: rowId(cluster, node),
    label: node.name,
    description: parts
      .filter((part) => part !== undefined)
      .slice(0, MAX_PARTS)
      .join(' · '),
    icon: node.lacksQuorum === true || isNoMember ? PROBLEM_ICON : NODE_ICONS[node.state],
    context: nodeContext(cluster, node),
    target: nodeTarget(cluster, node),
    tooltip: nodeTooltip(cluster, node, units, stale),
    screenReaderText: [`Node ${NODE_STATES[node.state]}`, role === undefined ? undefined : `${consensus} ${role}`]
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

function describeCondition({ state, isNoMember, lacksQuorum }: NodeSnapshot): string | undefined {
  if (isNoMember === true) return NO_MEMBER;
  if (lacksQuorum === true) return WITHOUT_QUORUM;
  return state === 'ready' ? undefined : NODE_STATES[state];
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
      ['State', NODE_STATES[node.state]],
      ['Public address', publicAddressOf(node)],
      ['Private address', node.privateAddress],
      [cluster.software.consensus, ROLES[node.vote]],
      ['Machine ID', node.machineId],
      ...vitals(node),
      ['Units', countWithFailed(units.map(healthOf))],
      [
        capitalize(machineWord(cluster)),
        node.dropletId === 0 || !hasAccount(cluster) ? undefined : String(node.dropletId),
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
    ['Memory', `${v.memoryAvailableMb} of ${v.memoryTotalMb} MB free`],
    ['Swap', v.swapTotalMb === 0 ? 'none' : `${v.swapUsedMb} of ${v.swapTotalMb} MB used`],
    ['Disk', `${gigabytes(v.diskFreeMb)} of ${gigabytes(v.diskTotalMb)} GB free`],
  ];
}

const gigabytes = (megabytes: number): string => (megabytes / 1024).toFixed(1);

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
  const [parentId, processes] = [rowId(cluster, node), processesOn(cluster, node)];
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
