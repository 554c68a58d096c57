import { UNITS } from '../../../protocol';
import { findRedisTrouble } from '../../../core/model/data/redis';
import { describeRedis } from '../redis/describeRedis';
import { joinNames } from '../../../core/model/format';
import type { NodeSnapshot, NodeUpkeep, ObservedUnit } from '../../../core/model/cluster/snapshot';
import type { Units, UnitView } from '../../../core/ports/units';
import { NOTHING_SEEN, type Report, type SwarmSeen } from './swarmSeen';
import { describeDatabase } from '../database/describeDatabase';
import { processName, type Process } from '../../../core/model/apps/processes';

const PARTS: readonly string[] = Object.values(UNITS);

interface Reported {
  readonly node: NodeSnapshot;
  readonly report: Report;
  readonly isCurrent: boolean;
}

/** Each node reports its own parts and processes, even without quorum, so only those of an unreachable node are stale. */
export function describeUnits(seen: SwarmSeen | undefined, { nodes, activity, isRemembered }: UnitView): Units {
  const { reports, wanted } = seen ?? NOTHING_SEEN;
  const reported = nodes.flatMap((node): Reported[] => {
    const report = reports[node.instanceId];
    return report === undefined
      ? []
      : [{ node, report, isCurrent: node.state === 'ready' && !report.isOld && !isRemembered }];
  });
  const current = reported.filter(({ isCurrent }) => isCurrent);
  const withAgent = current.filter(({ report }) => report.hasAgent);
  const redis = describeRedis(redisIn(withAgent), nodes) ?? describeRedis(redisIn(reported), nodes, false);
  const [redisTrouble] = (redis ?? []).flatMap((each) => {
    const trouble =
      each.isCurrent && each.state !== 'unfinished' ? findRedisTrouble(each, withAgent.length) : undefined;
    return trouble === undefined ? [] : `the Redis of ${each.app} ${trouble}`;
  });
  return {
    units: [...PARTS].sort().flatMap((name) => reported.map((each) => describePart(each, name))),
    processes: describeProcesses(reported, wanted),
    missingUnits: [],
    missingRows: nodes
      .filter(({ instanceId }) => reports[instanceId] === undefined)
      .flatMap(({ name: node, machineId = '' }) => PARTS.map((name) => ({ name, machineId, node }))),
    lostUnits: [],
    platform:
      activity === undefined && reported.length > 0 ? { state: 'complete', missing: [], stopped: [] } : undefined,
    isCurrent: current.length > 0,
    isInstalled: true,
    alerts: seen?.alerts,
    production: seen?.production,
    apps: seen?.apps,
    ...describeData(current, reported, nodes),
    ...(redis && { redis }),
    trouble: describeTrouble(nodes, current) ?? redisTrouble,
    upkeep: new Map(current.flatMap(({ node, report: { upkeep } }) => (upkeep ? [[node.instanceId, upkeep]] : []))),
    losses: listDown(current.filter(({ report }) => report.isLongDown)),
  };
}

const placeOf = ({ name, machineId = '' }: NodeSnapshot) => ({ node: name, machineId });

function describePart({ node, report, isCurrent }: Reported, name: string): ObservedUnit {
  const state = report.down.includes(name) ? { active: 'failed', sub: 'failed' } : { active: 'active', sub: 'running' };
  const isStale = !isCurrent || (!report.hasAgent && name !== UNITS.agent);
  return { name, load: 'loaded', ...state, hash: '', ...placeOf(node), isGlobal: true, isStale };
}

function describeProcesses(reported: readonly Reported[], wanted: SwarmSeen['wanted']): Process[] {
  const placed = reported.flatMap(({ node, report, isCurrent }) =>
    report.processes.map(({ id, state, isFailing }): Process => ({
      ...id,
      state: isFailing === true ? 'failing' : state === 'up' ? 'running' : state,
      isStale: !isCurrent || !report.hasAgent || report.down.includes(UNITS.docker),
      ...placeOf(node),
    })),
  );
  const confirmed = new Set(placed.filter(({ isStale }) => !isStale).map(processName));
  const awaited = new Set(wanted.map(({ id }) => processName(id)).filter((name) => !confirmed.has(name)));
  // The process of an unreachable node stays until it runs elsewhere or is no longer wanted.
  const kept = placed.filter((process) => !process.isStale || awaited.has(processName(process)));
  const shown = new Set(kept.map(processName));
  const unplaced = wanted
    .filter(({ id, isDown }) => isDown && !shown.has(processName(id)))
    .map(({ id, hasCrashed }): Process => ({
      ...id,
      state: hasCrashed === true ? 'restarting' : 'pending',
      isStale: false,
    }));
  return [...kept.sort((a, b) => processName(a).localeCompare(processName(b), 'en')), ...unplaced];
}

const databasesIn = (reported: readonly Reported[]) => reported.flatMap(({ report }) => report.database ?? []);

function describeData(
  current: readonly Reported[],
  reported: readonly Reported[],
  nodes: Parameters<typeof describeDatabase>[1],
) {
  const answering = current.filter(({ report }) => report.hasAgent);
  const database =
    describeDatabase(databasesIn(answering), nodes) ?? describeDatabase(databasesIn(reported), nodes, false);
  if (database !== undefined) return { database, backups: database.backups };
  const all = databasesIn(answering.length > 0 ? answering : reported).flatMap(({ backups }) => backups ?? []);
  // A node that is cut off still tells of an earlier backup.
  return { database, backups: all.sort((a, b) => b.lastAt - a.lastAt)[0] };
}

const redisIn = (reported: readonly Reported[]) => reported.map(({ report }) => report.redis);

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
  // A node's vote may be known before its report arrives.
  const late = nodes.find((node) => node.state === 'ready' && node.vote === 'member' && node.lacksQuorum !== true);
  if (late !== undefined) return `${late.name} has not found the leader yet`;
  if (having('drainedFor') !== '') return `drained: ${having('drainedFor')}`;
  const unconfirmed = nodes.find(
    (node) => node.state === 'ready' && node.vote !== 'down' && !current.some((each) => each.node === node),
  );
  if (unconfirmed !== undefined) return `${unconfirmed.name} has not reported its state`;
  const behind = current.filter(({ report }) => report.missingImages > 0).map(({ node }) => node.name);
  return behind.length === 0 ? undefined : `app images are not yet on ${behind.join(', ')}`;
}
