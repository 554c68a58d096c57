import { UNITS } from '../../../agent/protocol';
import { joinNames } from '../../../core/model/format';
import { voteOf, type NodeSnapshot, type NodeUpkeep, type ObservedUnit } from '../../../core/model/snapshot';
import type { Units, UnitView } from '../../../core/ports/unitWatch';
import { NOTHING_SEEN, type Report, type SwarmSeen } from './swarmSeen';

/** In systemd's words, which programs read in a snapshot. */
const STATES = {
  starting: { active: 'activating', sub: 'start' },
  up: { active: 'active', sub: 'running' },
  stopping: { active: 'deactivating', sub: 'stop' },
  failing: { active: 'failed', sub: 'health-check' },
  down: { active: 'failed', sub: 'failed' },
} as const;

const PARTS: readonly string[] = Object.values(UNITS);

interface Reported {
  readonly node: NodeSnapshot;
  readonly report: Report;
  readonly isCurrent: boolean;
}

/** Each node reports its own units, also without quorum. So only those of a silent node are old. */
export function describeUnits(seen: SwarmSeen | undefined, { nodes, activity, isRemembered }: UnitView): Units {
  const { reports, wanted } = seen ?? NOTHING_SEEN;
  const reported = nodes.flatMap((node): Reported[] => {
    const report = reports[node.dropletId];
    return report === undefined
      ? []
      : [{ node, report, isCurrent: node.state === 'ready' && !report.isOld && !isRemembered }];
  });
  const processes = reported.flatMap((each) =>
    each.report.processes.map(({ unit, state, isFailing }) =>
      toRow(each, unit, isFailing === true ? 'failing' : state),
    ),
  );
  const running = new Set(processes.filter(({ isStale }) => !isStale).map(({ name }) => name));
  const awaited = new Set(wanted.map(({ unit }) => unit).filter((unit) => !running.has(unit)));
  // The process of a silent node stays until it runs elsewhere or is no longer wanted.
  const kept = processes.filter(({ name, isStale }) => !isStale || awaited.has(name));
  const shown = new Set(kept.map(({ name }) => name));
  const parts = reported.flatMap((each) =>
    PARTS.map((unit) => toRow(each, unit, each.report.down.includes(unit) ? 'down' : 'up')),
  );
  const current = reported.filter(({ isCurrent }) => isCurrent);
  return {
    units: [...parts, ...kept].sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name))),
    missingUnits: wanted.filter(({ unit, isDown }) => isDown && !shown.has(unit)).map(({ unit }) => unit),
    missingRows: nodes
      .filter(({ dropletId }) => reports[dropletId] === undefined)
      .flatMap(({ name: node, machineId = '' }) => PARTS.map((name) => ({ name, machineId, node }))),
    lostUnits: [],
    platform:
      activity === undefined && reported.length > 0 ? { state: 'complete', missing: [], stopped: [] } : undefined,
    isCurrent: current.length > 0,
    isInstalled: true,
    trouble: describeTrouble(nodes, current),
    upkeep: new Map(current.flatMap(({ node, report: { upkeep } }) => (upkeep ? [[node.dropletId, upkeep]] : []))),
    losses: listDown(current.filter(({ report }) => report.isLongDown)),
  };
}

function toRow({ node, report, isCurrent }: Reported, name: string, state: keyof typeof STATES): ObservedUnit {
  const place = { node: node.name, machineId: node.machineId ?? '', isGlobal: PARTS.includes(name) };
  const isStale = !isCurrent || (!report.hasAgent && name !== UNITS.agent);
  return { name, load: 'loaded', ...STATES[state], hash: '', ...place, isStale };
}

const listDown = (reported: readonly Reported[]): string[] =>
  reported.flatMap(({ node, report }) => report.down.map((unit) => `${unit} does not answer on ${node.name}`));

/** The state of an app says nothing about the cluster. A node without its images can't take over its processes. */
function describeTrouble(nodes: UnitView['nodes'], current: readonly Reported[]): string | undefined {
  const having = (fact: keyof NodeUpkeep): string =>
    current.flatMap(({ node, report }) => (report.upkeep?.[fact] === undefined ? [] : node.name)).join(', ');
  // First, because it may be the cause of the others.
  if (having('isDiskFull') !== '') return `the disk is full on ${having('isDiskFull')}`;
  const down = listDown(current);
  if (down.length > 0) return down.length === 1 ? down[0] : `${down.length} parts of the platform do not answer`;
  const unreadable = [...new Set(current.flatMap(({ report }) => report.unreadableRecords ?? []))];
  if (unreadable.length > 0) return `unreadable record${unreadable.length > 1 ? 's' : ''}: ${joinNames(unreadable)}`;
  // Its vote may be known before its report.
  const late = nodes.find((node) => node.state === 'ready' && voteOf(node) === 'member' && node.lacksQuorum !== true);
  if (late !== undefined) return `${late.name} has not found the leader yet`;
  if (having('drainedFor') !== '') return `drained: ${having('drainedFor')}`;
  const behind = current.filter(({ report }) => report.missingImages > 0).map(({ node }) => node.name);
  return behind.length === 0 ? undefined : `images of apps are not yet on ${behind.join(', ')}`;
}
