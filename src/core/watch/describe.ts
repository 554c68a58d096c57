import { describeAbilities } from '../model/cluster/abilities';
import { accruedCost, addPrices, isWorthACent, type Price } from '../model/machines/cost';
import { capitalize, joinNames } from '../model/format';
import { quorumSize, remainingTolerance } from '../model/quorum';
import type {
  ClusterSnapshot,
  CostSnapshot,
  NodeSnapshot,
  QuorumSnapshot,
  ReservedIpSnapshot,
  Software,
} from '../model/cluster/snapshot';
import { type AtProvider, isBilled, machineWord } from '../model/machines/providers';
import { unassignedPrice, unassignedCost } from '../model/cluster/reservedIp';
import type { Platform } from '../ports/platform';
import { describeFirewall } from './describeFirewall';
import { describeNodes, unexpectedMachineRemedy } from './describeNodes';
import { markNamesakes } from './namesakes';
import { NOTHING_SEEN, type MachineSeen, type Observation } from './observation';
import type { TrackedCluster } from './tracked';
import { countDown, countQuorum, evaluate, type Quorum } from './verdict';
import { limitByCopies } from '../model/data/database';
import { findOverload } from './overload';

/** Builds the snapshot of a cluster from its journal and the observed state. A pure function. */
export function describeCluster(cluster: TrackedCluster, observed: Observation, providerNow: number): ClusterSnapshot {
  // A damaged journal does not tell which machines belong to the cluster and whether they are billed.
  const seen = cluster.spec.instances === 0 ? NOTHING_SEEN : observed;
  const described = markNamesakes(cluster, seen, describeNodes(cluster, seen, providerNow));
  const quorum = countQuorum(cluster, described, seen);
  // A leader notices only after some seconds that its majority is gone.
  const nodes = described.map((node): NodeSnapshot =>
    quorum.isLost && node.vote === 'leader' ? { ...node, vote: 'member' } : node,
  );
  const { isRemembered, unitsAt, missedLooks = 0 } = seen;
  // Without quorum a platform may report an old state as if it were current. One failed check is normal.
  const isCurrent = unitsAt !== undefined && missedLooks < 2 && !quorum.isLost && !quorum.isImpossible && !isRemembered;
  const units = cluster.platform.watch.describe(seen.units, { ...cluster, nodes, isCurrent, isRemembered });
  const firewall = describeFirewall(cluster, seen, { nodes, isInstalled: units.isInstalled });
  const partlyDeleted = describePartlyDeleted(cluster, nodes);
  const isFinished =
    partlyDeleted === undefined &&
    cluster.activity === undefined &&
    cluster.steps.every(({ state }) => state === 'done');
  const address = describeReservedIp(cluster, seen, nodes);
  const losses = isFinished ? [...address.losses, ...findTagLosses(seen), ...units.losses] : [];
  // An operation that runs may be the repair.
  const isDamaged = losses.length > 0 && cluster.isBusy !== true;
  const stoppedUnit = isDamaged && losses.length === 1 ? units.stoppedUnit : undefined;
  const advice =
    stoppedUnit === undefined ? 'Run Repair Cluster to restore what is missing.' : 'Run Start Unit to start it again.';
  const repair = isDamaged ? `${losses.join('; ')}. ${advice}` : undefined;
  const { database } = units;
  const isLeaderless = !quorum.isProven && quorum.up >= quorumSize(quorum.members);
  const overload = cluster.activity === undefined ? findOverload(seen, nodes, isLeaderless) : undefined;
  const verdict = evaluate({
    database,
    overload,
    cluster,
    nodes,
    quorum,
    firewall,
    unitTrouble: units.trouble ?? losses[0],
    isRemembered,
  });
  const problem = describeProblems(cluster, seen, nodes, [
    cluster.journal?.reservedIpProblem,
    cluster.isBusy === true ? undefined : firewall?.problem,
    repair,
  ]);
  const seenAt = lastSeen(seen);
  return {
    id: cluster.id,
    name: cluster.name,
    provider: cluster.spec.provider,
    software: describeSoftware(cluster.platform),
    ...verdict,
    ...(partlyDeleted !== undefined && { partlyDeleted, summary: `${capitalize(partlyDeleted)}. ${verdict.summary}` }),
    ...(overload && { overload }),
    ...(cluster.domain === undefined ? {} : { domain: cluster.domain }),
    ...(address.snapshot && { reservedIp: address.snapshot }),
    ...(quorum.up > 0 || isPoweredDown(quorum, nodes, seen) ? { quorum: describeQuorum(quorum, database) } : {}),
    ...(database && { database }),
    ...(units.backups && { backups: units.backups }),
    ...(units.redis && { redis: units.redis }),
    ...(units.alerts && { alerts: units.alerts }),
    // The data of a process is still at risk during an election and without quorum.
    ...(isCurrent ? units.apps : units.apps?.appWarnings && { appWarnings: units.apps.appWarnings }),
    ...(units.production && { production: units.production }),
    nodes: nodes.map((node) => {
      const upkeep = units.upkeep?.get(node.instanceId);
      const notIn = units.outsiders?.get(node.instanceId);
      const cause = overload?.failing.includes(node.name) === true && {
        problem: `${node.problem ?? ''} ${overload.problem}`.trim(),
      };
      return { ...node, ...cause, ...(upkeep && { upkeep }), ...(notIn !== undefined && { notIn }) };
    }),
    units: units.units,
    processes: units.processes,
    missingUnits: units.missingUnits,
    missingRows: units.missingRows,
    ...(isFinished && units.lostUnits.length > 0 ? { lostUnits: units.lostUnits } : {}),
    ...(unitsAt === undefined || units.isCurrent ? {} : { unitsSeenAt: unitsAt }),
    ...(units.platform === undefined ? {} : { platform: units.platform }),
    steps: cluster.steps,
    ...(isFinished && units.guideSteps && { guideSteps: units.guideSteps }),
    ...(stoppedUnit !== undefined && { stoppedUnit }),
    cost: {
      ...describeCost(
        seen.machines,
        providerNow,
        cluster.spec,
        address.snapshot?.state === 'unassigned' ? [unassignedPrice(cluster.spec)] : [],
      ),
      ...(isPriceUnknown(cluster, seen) ? { isUnknown: true } : {}),
    },
    ...(seen.exposure === undefined ? {} : { exposure: seen.exposure }),
    ...(seenAt === undefined ? {} : { seenAt }),
    ...(problem === undefined ? {} : { problem }),
    ...(firewall?.isRepairable === true || repair !== undefined ? { isRepairable: true } : {}),
  };
}

/** For a cluster whose destroy has failed or was cancelled. */
function describePartlyDeleted(
  { journal, activity, spec }: TrackedCluster,
  nodes: readonly NodeSnapshot[],
): string | undefined {
  if (journal?.isDestroying !== true || activity !== undefined) return undefined;
  return isBilled(spec) && nodes.some(({ state }) => state !== 'gone')
    ? 'partly deleted, still billed'
    : 'partly deleted';
}

/** Machines without a firewall are reported by `describeFirewall` instead. */
function findTagLosses({ machines, exposure }: Observation): string[] {
  const names = machines
    .filter(({ hasTag, status, name }) => !hasTag && status !== 'gone' && exposure?.bare.includes(name) !== true)
    .map(({ name }) => name);
  return names.length === 0
    ? []
    : [`${names.join(', ')} ${names.length === 1 ? 'has' : 'have'} lost the cluster's tag`];
}

/** Whether quorum is surely lost, even if no member answers: too many of them are powered off or deleted. */
function isPoweredDown({ members }: Quorum, nodes: readonly NodeSnapshot[], seen: Observation): boolean {
  const lost = countDown(
    nodes.filter(({ state }) => state === 'off' || state === 'gone'),
    seen,
  );
  return lost > 0 && members - lost < quorumSize(members);
}

const describeQuorum = ({ members, up, isProven }: Quorum, database: ClusterSnapshot['database']): QuorumSnapshot => ({
  members,
  up,
  needed: quorumSize(members),
  mayFail: isProven ? Math.max(0, limitByCopies(remainingTolerance(members, up), database)) : 0,
  isHeld: isProven,
});

function lastSeen(seen: Observation): number | undefined {
  const times = [seen.cloudSeenAt, ...Object.values(seen.nodes).map((node) => node.seenAt)].filter(
    (at) => at !== undefined,
  );
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Powered-off machines are still billed; deleted ones are not. */
export function describeCost(
  machines: readonly MachineSeen[],
  providerNow: number,
  at: AtProvider,
  others: readonly Price[] = [],
): CostSnapshot {
  const priceOf = ({ priceHourly: hourly, priceMonthly: monthly }: MachineSeen): Price => ({ hourly, monthly });
  const sinceCreation = machines
    .map((machine) =>
      accruedCost(
        priceOf(machine),
        machine.createdOn,
        machine.status === 'gone' ? machine.listedOn : providerNow,
        at,
        machine.pastPrices,
      ),
    )
    .reduce((sum, cost) => sum + cost, 0);
  const isEstimate = machines.some(
    ({ pastPrices = [], priceHourly, listedOn, goneOn = listedOn }) =>
      pastPrices.some(({ isGuess }) => isGuess) || isWorthACent(priceHourly, goneOn - listedOn),
  );
  const price = addPrices([...machines.filter(({ status }) => status !== 'gone').map(priceOf), ...others]);
  return { ...price, sinceCreation, ...(isEstimate && { isEstimate }) };
}

/** Whether the account has shown none of the cluster's machines, and has not shown that they are deleted. */
function isPriceUnknown(cluster: TrackedCluster, { machines, cloudSeenAt }: Observation): boolean {
  const isSeen = ({ instanceId }: { instanceId: number }): boolean => machines.some(({ id }) => id === instanceId);
  const isPriced = machines.some(({ status }) => status !== 'gone');
  return !isPriced && (cloudSeenAt === undefined || !cluster.nodes.every(isSeen));
}

/** What costs money comes first, because a row cuts off the end. */
function describeProblems(
  cluster: TrackedCluster,
  seen: Observation,
  nodes: readonly NodeSnapshot[],
  losses: readonly (string | undefined)[],
): string | undefined {
  const noMembers = nodes.filter(({ isNoMember }) => isNoMember === true);
  const others = nodes.filter(({ name }) => !noMembers.some((node) => node.name === name));
  const isDestroying = cluster.journal?.isDestroying === true;
  const problems = [
    ...new Set(noMembers.map(({ problem }) => problem)),
    ...losses,
    isDestroying ? undefined : cluster.problem,
    seen.cloudProblem,
  ];
  const knownIds = new Set(cluster.nodes.map((node) => node.instanceId));
  const unexpectedMachines = others.filter((node) => !knownIds.has(node.instanceId));
  if (unexpectedMachines.length > 0 && cluster.activity === undefined) {
    const names = joinNames(unexpectedMachines.map((node) => node.name));
    const billed = isBilled(cluster.spec) ? ' They are billed.' : '';
    const remedy = unexpectedMachineRemedy(cluster, unexpectedMachines, seen.members);
    problems.unshift(`Unexpected ${machineWord(cluster.spec)}s with the cluster's tag: ${names}.${billed} ${remedy}`);
  }
  const gone = others.filter(({ state }) => state === 'gone');
  if (gone.length > 0 && cluster.activity !== 'destroying') {
    problems.push(`Deleted ${machineWord(cluster.spec)}s: ${gone.map((node) => node.name).join(', ')}.`);
  }
  const texts = [isDestroying ? cluster.problem : undefined, ...problems].filter((text) => text !== undefined);
  return texts.length === 0 ? undefined : texts.join(' ');
}

export function describeSoftware(platform: Platform): Software {
  const { name, title, consensus, unitNames, ports } = platform;
  return {
    name,
    title,
    consensus,
    ...unitNames,
    publicPorts: ports.public,
    ...describeAbilities(platform),
  };
}

export interface ReservedIpState {
  readonly snapshot?: ReservedIpSnapshot;
  /** What Repair Cluster restores. */
  readonly losses: readonly string[];
}

export function describeReservedIp(
  { journal, spec }: TrackedCluster,
  seen: Observation,
  nodes: readonly NodeSnapshot[],
): ReservedIpState {
  const interrupted = journal?.reservedIpRequest === undefined ? [] : ['creating the reserved IP was interrupted'];
  if (journal?.reservedIp === undefined) return { losses: interrupted };
  const { address, movesByItself = false, tokenProblem } = journal.reservedIp;
  const ip = seen.reservedIp?.address === address ? seen.reservedIp : undefined;
  const holder = nodes.find(({ instanceId }) => instanceId === ip?.instanceId);
  const state = stateOf(ip, holder);
  const losses: Partial<Record<typeof state, string>> = {
    deleted: `the reserved IP ${address} was deleted`,
    unassigned: `the reserved IP ${address} is unassigned${isBilled(spec) ? ` and costs ${unassignedCost(spec)}` : ''}`,
  };
  const loss = losses[state];
  return {
    snapshot: {
      address,
      state,
      ...(holder && { node: holder.name }),
      movesByItself,
      ...(tokenProblem !== undefined && { tokenProblem }),
    },
    losses: loss === undefined ? interrupted : [loss],
  };
}

function stateOf(ip: Observation['reservedIp'], holder: NodeSnapshot | undefined): ReservedIpSnapshot['state'] {
  if (ip === undefined) return 'unknown';
  if (ip.isDeleted === true) return 'deleted';
  if (ip.isLocked === true) return 'moving';
  if (ip.instanceId === undefined) return 'unassigned';
  return holder === undefined ? 'elsewhere' : 'assigned';
}
