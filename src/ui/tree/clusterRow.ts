import { formatCostSoFar, formatMoney, formatPrice, formatHourly } from '../../core/model/machines/cost';
import { capitalize } from '../../core/model/format';
import { describeSlowdown, describeSpeed } from '../practice/speedWords';
import { redisSection } from '../redis/redisRows';
import { GUIDE_STEPS, nextStepOf } from '../../core/model/cluster/guideSteps';
import type { StepProgress } from '../../core/model/cluster/requests';
import { type ClusterSnapshot, harmfulOverload } from '../../core/model/cluster/snapshot';
import {
  isBilled,
  isSimulated,
  providerTitle,
  billingOf,
  machineWord,
  vendorWord,
} from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { Target } from '../target';
import {
  describeCost,
  lastSeen,
  nameState,
  shownState,
  shortHourly,
  isStale,
  lastKnownState,
  stateParts,
} from '../words';
import { appsRow } from '../apps/appRows';
import { CLUSTER_ICONS, COST_ICON, PROBLEM_ICON, SLOWED_ICON, withoutGreen } from '../rows/icons';
import { nodesRow, replaceCommand } from '../nodes/nodeRows';
import { otherUnitsRow, platformRow } from '../admin/platformRows';
import { productionRow } from '../production/productionRow';
import { reservedIpRow } from '../reservedIp/reservedIpRow';
import { Row, fitParts } from '../rows/row';
import { clusterContext } from '../rows/rowContext';
import { guideRow } from '../setup/guideRows';
import { awaitsAdministrator, securityRow } from './securityRows';
import { setupRow } from '../setup/setupRows';
import { tooltip } from '../rows/tooltip';
import { clusterBackupRows, pauseRow } from '../backups/backupsRow';
import { databasesRow } from '../database/databaseRows';
import * as vscode from 'vscode';
import { alertsRow } from '../alerts/alertsRow';

export function clusterRow(cluster: ClusterSnapshot, operator?: Operator, note?: StepProgress): Row {
  const stale = lastSeen(cluster);
  const row = new Row({
    id: `cluster/${cluster.id}`,
    label: cluster.name,
    description: describeCluster(cluster),
    icon: CLUSTER_ICONS[shownState(cluster)],
    context: clusterContext(cluster),
    target: new Target(cluster.id),
    tooltip: tooltip(
      `Cluster ${cluster.name}`,
      [
        ['State', nameState(cluster)],
        ['Platform', cluster.software.title],
        ['Provider', providerTitle(cluster)],
        ['Domain', cluster.domain],
        ['Cost', describeCost(cluster)],
        ['ID', cluster.id],
        ['Last seen', stale],
      ],
      cluster.summary,
      cluster.problem,
    ),
    screenReaderText: cluster.state === 'healthy' ? 'Cluster' : `Cluster. ${cluster.summary}`,
    isExpanded: true,
    children: () => clusterChildren(cluster, operator, note),
  });
  const isInProgress = ['creating', 'destroying'].includes(cluster.state);
  return isStale(cluster) && !isInProgress ? asLastKnown(row) : row;
}

/** The characters that fit beside a short name. */
const ROOM = 31;

function describeCluster(cluster: ClusterSnapshot): string {
  if (cluster.partlyDeleted !== undefined) return cluster.partlyDeleted;
  const [first, ...rest] = stateParts(cluster);
  const seen = lastSeen(cluster);
  if (seen !== undefined) return fitParts([`seen ${seen}`, first], ROOM);
  if (lastKnownState(cluster) !== undefined) return `last known ${first ?? ''}`;
  const next = cluster.state === 'healthy' ? nextStepOf(cluster) : undefined;
  if (next !== undefined) return `next: ${GUIDE_STEPS[next.id].title}`;
  const parts = troubleOf(cluster) === undefined ? [first, ...rest] : [nameState(cluster), first];
  return fitParts([...parts, isSimulated(cluster) ? 'practice' : undefined], ROOM);
}

/** What is wrong although every member is up. It gets a row of its own. */
const troubleOf = ({ quorum, trouble }: ClusterSnapshot): string | undefined =>
  quorum?.up === quorum?.members ? trouble : undefined;

function troubleRow(cluster: ClusterSnapshot): Row | undefined {
  const label = troubleOf(cluster);
  // The row of the problem then names it, and offers the repair.
  if (label === undefined || cluster.isRepairable === true) return undefined;
  return new Row({
    id: `${cluster.id}/trouble`,
    label,
    icon: PROBLEM_ICON,
    context: 'problem',
    tooltip: cluster.summary,
  });
}

function asLastKnown({ facts }: Row): Row {
  const { icon, children } = facts;
  return new Row({
    ...facts,
    icon: withoutGreen(icon),
    ...(children && { children: () => children().map(asLastKnown) }),
  });
}

function clusterChildren(
  cluster: ClusterSnapshot,
  operator: Operator | undefined,
  note: StepProgress | undefined,
): Row[] {
  const isBuilding = cluster.state === 'creating' && cluster.units.length === 0;
  return [
    partlyDeletedRow(cluster),
    overloadRow(cluster),
    troubleRow(cluster),
    cluster.partlyDeleted === undefined ? problemRow(cluster) : undefined,
    setupRow(cluster, note),
    guideRow(cluster),
    operator && productionRow(cluster, operator),
    operator && pauseRow(cluster, operator),
    operator && !awaitsAdministrator(cluster, operator.admin.seen(cluster.id)) ? appsRow(cluster, operator) : undefined,
    operator && databasesRow(cluster, operator),
    ...clusterBackupRows(cluster),
    redisSection(cluster),
    nodesRow(cluster),
    isBuilding ? undefined : platformRow(cluster),
    otherUnitsRow(cluster),
    reservedIpRow(cluster),
    alertsRow(cluster),
    operator && securityRow(cluster, operator),
    isBilled(cluster) || isSimulated(cluster) ? costRow(cluster) : undefined,
    operator && speedRow(cluster, operator),
  ].filter((row) => row !== undefined);
}

function partlyDeletedRow({ id, partlyDeleted, problem }: ClusterSnapshot): Row | undefined {
  if (partlyDeleted === undefined) return undefined;
  const target = new Target(id);
  return new Row({
    id: `${id}/problem`,
    label: `${capitalize(partlyDeleted)}: run Destroy Cluster again`,
    icon: PROBLEM_ICON,
    context: 'clusterProblem',
    target,
    tooltip: `${problem ?? ''}\nClick to destroy the rest.`,
    command: { command: 'deis.cluster.destroy', title: 'Destroy Cluster', arguments: [target] },
  });
}

function overloadRow(cluster: ClusterSnapshot): Row | undefined {
  const overload = harmfulOverload(cluster);
  const target = new Target(cluster.id);
  return (
    overload &&
    new Row({
      id: `${cluster.id}/overload`,
      label: overload.fact,
      icon: PROBLEM_ICON,
      context: 'problem',
      target,
      tooltip: `${overload.problem}\nClick to open the dashboard.`,
      command: { command: 'deis.dashboard.open', title: 'Show Dashboard', arguments: [target] },
    })
  );
}

function problemRow(cluster: ClusterSnapshot): Row | undefined {
  const isStopped = cluster.state === 'setupStopped';
  const showsSummary = cluster.state === 'noQuorum' || (isStopped && cluster.problem === undefined);
  const text = [showsSummary ? cluster.summary : undefined, cluster.problem]
    .filter((sentence) => sentence !== undefined)
    .join('. ');
  if (text === '') {
    return undefined;
  }
  const action = problemAction(cluster);
  return new Row({
    id: `${cluster.id}/problem`,
    label: cluster.state === 'noQuorum' && cluster.problem === undefined ? 'No quorum: changes are blocked' : text,
    icon: PROBLEM_ICON,
    context: 'clusterProblem',
    tooltip: [text, reasonOf(cluster), action.hint].filter((line) => line !== undefined).join('\n'),
    target: new Target(cluster.id),
    command: action.command,
  });
}

/** The command that runs when the user clicks the problem. */
function problemAction(cluster: ClusterSnapshot): { hint: string; command: vscode.Command } {
  const { id, state, isRepairable } = cluster;
  const onCluster = { arguments: [new Target(id)] };
  if (state === 'setupStopped') {
    const command = { command: 'deis.cluster.resume', title: 'Resume Setup', ...onCluster };
    return { hint: 'Click to resume the setup.', command };
  }
  const noMember = cluster.nodes.find(({ isNoMember }) => isNoMember === true);
  if (noMember !== undefined && state !== 'noQuorum') {
    return { hint: `Click to replace ${noMember.name}.`, command: replaceCommand(cluster, noMember) };
  }
  if (cluster.stoppedUnit !== undefined) {
    const command = {
      command: 'deis.unit.start',
      title: 'Start Unit',
      arguments: [new Target(id, undefined, cluster.stoppedUnit)],
    };
    return { hint: 'Click to start the unit.', command };
  }
  return isRepairable === true
    ? {
        hint: 'Click to repair the cluster.',
        command: { command: 'deis.cluster.repair', title: 'Repair Cluster', ...onCluster },
      }
    : { hint: 'Click to show the log.', command: { command: 'deis.log.show', title: 'Show Extension Log' } };
}

/** The error of the failed step. */
const reasonOf = ({ steps }: ClusterSnapshot): string | undefined =>
  steps.find((step) => step.state === 'failed')?.detail;

function costRow(cluster: ClusterSnapshot): Row {
  const { cost } = cluster;
  const isUnknown = cost.isUnknown === true;
  const price = isUnknown
    ? 'unknown'
    : cost.hourly === 0
      ? 'nothing billed'
      : `${shortHourly(cost.hourly, cluster)} · ${formatMoney(cost.monthly, cluster)}/month`;
  return new Row({
    id: `${cluster.id}/cost`,
    label: 'Cost',
    description: isBilled(cluster) ? price : 'free',
    icon: COST_ICON,
    context: 'cost',
    target: new Target(cluster.id),
    tooltip: isBilled(cluster)
      ? tooltip(
          'Cost',
          isUnknown
            ? [['Price', 'unknown until the account has been read']]
            : [
                ['Hourly', formatHourly(cost.hourly, cluster, 4)],
                ['Monthly', formatMoney(cost.monthly, cluster)],
                ['Since creation', formatCostSoFar(cost, cluster)],
                [
                  'Reserved IP',
                  cluster.reservedIp &&
                    (cluster.reservedIp.state === 'unassigned' ? 'billed while unassigned' : 'free while assigned'),
                ],
              ],
          `${vendorWord(cluster)} bills ${machineWord(cluster)}s per ${billingOf(cluster).unit} until you destroy the cluster. Powered-off ${machineWord(cluster)}s are still billed.`,
        )
      : tooltip(
          'Free',
          cost.hourly === 0 ? [] : [[`Price of real ${machineWord(cluster)}s`, formatPrice(cost, cluster)]],
          `The ${machineWord(cluster)}s are simulated on this computer. Nothing is billed.`,
        ),
  });
}

const ICON = new vscode.ThemeIcon('watch');

/** How fast the practice cloud runs. Undefined for real clusters, and while the practice cloud is not open. */
export function speedRow(cluster: ClusterSnapshot, { speeds }: Pick<Operator, 'speeds'>): Row | undefined {
  const speed = isSimulated(cluster) ? speeds.current(cluster.provider) : undefined;
  if (speed === undefined) return undefined;
  const target = new Target(cluster.id);
  const slowdown = describeSlowdown(speeds.slowedTo?.(cluster.provider));
  return new Row({
    id: `${cluster.id}/speed`,
    label: 'Time',
    description: `${slowdown === undefined ? '' : `${slowdown} · set to `}${describeSpeed(speed)}`,
    icon: slowdown === undefined ? ICON : SLOWED_ICON,
    context: 'speed',
    target,
    tooltip: 'How fast time runs in the practice cloud. Click to change it, for example to watch a failure slowly.',
    command: { command: 'deis.practice.setSpeed', title: 'Change Speed…', arguments: [target] },
  });
}
