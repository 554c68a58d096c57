import { hasAbility } from '../../core/model/cluster/abilities';
import type { ClusterSnapshot, PlatformSnapshot } from '../../core/model/cluster/snapshot';
import { machineWord } from '../../core/model/machines/providers';
import { Target } from '../target';
import { groupIcon } from '../rows/icons';
import { knownHealths, summarizeKnownUnits, describeKnownUnits, unitRow } from '../units/unitRows';
import { Row } from '../rows/row';
import { groupUnits, subsystemOf, SUBSYSTEMS, type Subsystem, type UnitGroup } from '../rows/subsystems';
import { tooltip } from '../rows/tooltip';
import { worstHealth, countRunning } from '../rows/unitSummary';
import { platformContext } from '../rows/rowContext';
import { isStale, unknownState } from '../words';

const isOfPlatform = ({ software }: ClusterSnapshot, unit: string): boolean =>
  (software.nodeParts?.[unit] ?? subsystemOf(unit)) !== undefined;

export function platformRow(cluster: ClusterSnapshot): Row {
  const { title, nodeParts } = cluster.software;
  const groups = groupUnits(cluster, (name) => isOfPlatform(cluster, name));
  const healths = groups.flatMap((group) => group.healths);
  const isInstalled = groups.length > 0;
  const hint =
    cluster.platform === undefined || cluster.guideSteps !== undefined ? undefined : HINTS[cluster.platform.state];
  return new Row({
    id: `${cluster.id}/platform`,
    label: 'Platform',
    description: describePlatform(cluster, groups),
    icon: groupIcon('layers', cluster.state === 'noQuorum' ? 'failed' : worstHealth(healths)),
    context: platformContext(cluster),
    target: new Target(cluster.id),
    tooltip: tooltip(
      `${title} platform`,
      [
        ['Units', isInstalled ? summarizeKnownUnits(cluster, groups) : describePlatform(cluster, groups)],
        ['Domain', cluster.domain],
      ],
      nodeParts === undefined
        ? 'Deploys an app with git push and runs it on several nodes.'
        : 'Every node runs all parts, so any node can serve every app.',
      cluster.state === 'noQuorum' ? cluster.summary : hint,
    ),
    ...(isInstalled
      ? {
          children: () =>
            nodeParts === undefined ? subsystemRows(cluster) : groups.map((group) => unitRow(cluster, group)),
        }
      : {}),
  });
}

/** Shown when the row has a Start Platform button. */
const HINTS: Readonly<Record<PlatformSnapshot['state'], string | undefined>> = {
  notInstalled: 'Not installed. Run Start Platform to install and start it.',
  stopped: 'Stopped. Run Start Platform to start it.',
  incomplete: 'Some units are missing or stopped. Run Start Platform to install and start them.',
  complete: undefined,
};

function describePlatform(cluster: ClusterSnapshot, groups: readonly UnitGroup[]): string {
  if (groups.length === 0) {
    // Without quorum, the units may exist and can't be read.
    if (['noQuorum', 'unreachable', 'unknown'].includes(cluster.state) && cluster.unitsSeenAt === undefined)
      return unknownState(cluster);
    return hasAbility(cluster, 'installation') ? 'not installed' : 'not checked yet';
  }
  const isStopped = cluster.platform?.state === 'stopped' && cluster.unitsSeenAt === undefined;
  if (isStopped) return 'stopped';
  const running = countRunning(knownHealths(cluster, groups));
  if (cluster.unitsSeenAt !== undefined || isStale(cluster)) return `last known ${running}`;
  // Its parts may all be running, but the platform can't change anything.
  return cluster.state === 'noQuorum' ? 'no quorum' : describeKnownUnits(cluster, groups);
}

const subsystemRows = (cluster: ClusterSnapshot): Row[] =>
  SUBSYSTEMS.flatMap((subsystem) => subsystemRow(cluster, subsystem) ?? []);

function subsystemRow(cluster: ClusterSnapshot, subsystem: Subsystem): Row | undefined {
  const groups = groupUnits(cluster, (name) => subsystemOf(name) === subsystem);
  if (groups.length === 0) {
    return undefined;
  }
  const healths = groups.flatMap((group) => group.healths);
  return new Row({
    id: `${cluster.id}/platform/${subsystem.id}`,
    label: subsystem.title,
    description: describeKnownUnits(cluster, groups),
    icon: groupIcon(subsystem.icon, worstHealth(healths)),
    context: 'subsystem',
    target: new Target(cluster.id),
    tooltip: tooltip(subsystem.title, [['Units', summarizeKnownUnits(cluster, groups)]], subsystem.explanation),
    children: () => groups.map((group) => unitRow(cluster, group)),
  });
}

/** Units that belong neither to the platform nor to an app, such as swapon.service. */
export function otherUnitsRow(cluster: ClusterSnapshot): Row | undefined {
  const ofApps = new Set(cluster.processes?.map(({ unit }) => unit));
  const groups = groupUnits(cluster, (name) => !isOfPlatform(cluster, name) && !ofApps.has(name));
  if (groups.length === 0) {
    return undefined;
  }
  const healths = groups.flatMap((group) => group.healths);
  const swap = groups.find((group) => group.name === cluster.software.swapUnit);
  const swapHealths = knownHealths(cluster, swap === undefined ? [] : [swap]);
  const activeSwaps = swapHealths.filter((health) => health === 'running').length;
  return new Row({
    id: `${cluster.id}/other`,
    label: 'Other units',
    description:
      swap === undefined || cluster.unitsSeenAt !== undefined
        ? describeKnownUnits(cluster, groups)
        : `swapon.service ${activeSwaps}/${swapHealths.length}`,
    icon: groupIcon('symbol-misc', worstHealth(healths)),
    context: 'otherUnits',
    target: new Target(cluster.id),
    tooltip: tooltip(
      'Other units',
      [['Units', summarizeKnownUnits(cluster, groups)]],
      `swapon.service enables swap on every node. The smallest ${machineWord(cluster)}s have too little memory for the platform without it.`,
    ),
    children: () => groups.map((group) => unitRow(cluster, group)),
  });
}
