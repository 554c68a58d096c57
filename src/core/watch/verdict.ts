import { describeTolerance, memberOf, quorumSize, remainingTolerance } from '../model/quorum';
import { type ClusterState, type NodeSnapshot, harmfulOverload, type Overload } from '../model/cluster/snapshot';
import type { FirewallTrouble } from './describeFirewall';
import type { Observation } from './observation';
import type { TrackedCluster } from './tracked';
import { isLongWithoutQuorum } from './seenVotes';
import { findDatabaseTrouble, limitByCopies, type DatabaseSnapshot } from '../model/data/database';
import { machineWord } from '../model/machines/providers';

export interface Quorum {
  readonly members: number;
  readonly up: number;
  /** True if a member reports quorum, which is the only proof. */
  readonly isProven: boolean;
  /** True if members answer but none has had quorum for longer than an election takes. */
  readonly isLost: boolean;
  /** True if too many members are known to be down. */
  readonly isImpossible: boolean;
}

/** Counts the configured members, including dead ones but not proxies. A member that is cut off counts as down. */
export function countQuorum(cluster: TrackedCluster, nodes: readonly NodeSnapshot[], seen: Observation): Quorum {
  const members = seen.members.length > 0 ? seen.members.length : cluster.spec.instances;
  const answering = nodes.filter((node) => ['leader', 'follower', 'member'].includes(node.vote));
  const unhealthyChecksOf = (node: NodeSnapshot): number => seen.nodes[node.instanceId]?.vote?.unhealthyLooks ?? 0;
  const voting = answering.filter(({ lacksQuorum }) => lacksQuorum !== true);
  const up = voting.length;
  const needed = quorumSize(members);
  // Answers from before and after an election contradict each other until all have answered again.
  const isUnsettled = up >= needed && voting.some(({ instanceId }) => isLongWithoutQuorum(seen.nodes[instanceId]));
  const isProven = !isUnsettled && answering.some((node) => unhealthyChecksOf(node) === 0);
  // If too many members are down, an earlier report of quorum is outdated.
  const isImpossible = members - countDown(nodes, seen) < needed;
  const isLost = answering.length > 0 && (isImpossible || (!isProven && up < needed));
  // Without quorum, members that are cut off count as up.
  return { members, up: isLost ? answering.length : up, isProven: isProven && !isLost, isLost, isImpossible };
}

export const countDown = (nodes: readonly NodeSnapshot[], seen: Observation): number =>
  nodes.filter((node) => node.vote === 'down' && isMember(node, seen)).length;

const isMember = (node: NodeSnapshot, seen: Observation): boolean =>
  seen.members.length === 0 || memberOf(seen.members, node) !== undefined;

export interface Verdict {
  readonly state: ClusterState;
  readonly summary: string;
  readonly trouble?: string;
}

export interface Findings {
  readonly cluster: TrackedCluster;
  readonly nodes: readonly NodeSnapshot[];
  readonly quorum: Quorum;
  readonly firewall: FirewallTrouble | undefined;
  readonly overload: Overload | undefined;
  readonly unitTrouble: string | undefined;
  readonly database?: DatabaseSnapshot | undefined;
  readonly isRemembered: boolean;
}

export function evaluate(findings: Findings): Verdict {
  const { cluster, nodes, quorum } = findings;
  const busy = evaluateActivity(cluster, nodes);
  if (busy !== undefined) {
    return busy;
  }
  const observed = evaluateState(findings);
  // Known from the journal, so also for clusters that are not being checked.
  const stopped = cluster.steps.find(({ state }) => state !== 'done');
  if (stopped !== undefined && !quorum.isLost) {
    return { state: 'setupStopped', summary: `Setup stopped at "${stopped.title}"; run Resume Setup to continue` };
  }
  if (findings.isRemembered && cluster.spec.instances > 0) {
    const isKnown = observed.state !== 'unknown';
    const summary = isKnown ? `Last known: ${observed.summary}` : 'Not checked yet';
    return { state: 'unknown', summary };
  }
  return { ...observed, summary: join(observed.summary, harmfulOverload(findings)?.fact) };
}

function evaluateActivity(
  { activity, steps, spec }: TrackedCluster,
  nodes: readonly NodeSnapshot[],
): Verdict | undefined {
  if (activity === 'creating') {
    const at = steps.findIndex(({ state }) => state === 'running');
    const step = steps[at];
    const summary = step === undefined ? 'Setting up' : `Step ${at + 1} of ${steps.length}: ${step.title}`;
    return { state: 'creating', summary };
  }
  if (activity === 'destroying') {
    const left = nodes.filter(({ state }) => state !== 'gone').length;
    return { state: 'destroying', summary: `Destroying: ${left} of ${nodes.length} ${machineWord(spec)}s left` };
  }
  return undefined;
}

function evaluateState({ cluster, database, nodes, quorum, firewall, unitTrouble }: Findings): Verdict {
  const { consensus, unitNames } = cluster.platform;
  const membersUp = `${quorum.up} of ${quorum.members} ${consensus} members are up`;
  const ready = nodes.filter(({ state }) => state === 'ready').length;
  if (cluster.spec.instances === 0) {
    return { state: 'unknown', summary: 'The nodes are unknown' };
  }
  if (nodes.length === 0 || nodes.every(({ state }) => state === 'missing')) {
    return { state: 'unknown', summary: `None of the ${cluster.spec.instances} nodes found yet` };
  }
  if (ready === 0) {
    return { state: 'unreachable', summary: join(`None of the ${nodes.length} nodes answers`, firewall?.fact) };
  }
  const needed = quorumSize(quorum.members);
  if (quorum.isLost) {
    const why = quorum.up < needed ? `; ${needed} are needed` : ", but they can't reach each other";
    const fact = `${membersUp}${why}, so ${unitNames.work} can't be changed or moved`;
    return { state: 'noQuorum', summary: join(fact, firewall?.fact) };
  }
  if (!quorum.isProven) {
    const isElecting = quorum.up >= needed;
    return isElecting
      ? {
          state: limitByCopies(quorum.up - needed, database) <= 0 ? 'atRisk' : 'degraded',
          summary: `${membersUp}; electing a leader`,
        }
      : {
          state: quorum.isImpossible ? 'noQuorum' : 'unreachable',
          summary: `${consensus} does not answer on any of the ${ready} reachable nodes`,
        };
  }
  const tolerance = Math.max(0, limitByCopies(remainingTolerance(quorum.members, quorum.up), database));
  const cutOff = nodes.filter(({ lacksQuorum }) => lacksQuorum === true);
  const troubles = [
    firewall?.fact,
    describeNoMembers(nodes),
    describeCutOff(cutOff),
    unitTrouble,
    findDatabaseTrouble(database, quorum.up),
  ].filter((fact) => fact !== undefined);
  const [trouble] = troubles;
  const facts = {
    summary: join(membersUp, mayFail(quorum, consensus, tolerance), ...troubles),
    ...(trouble === undefined ? {} : { trouble }),
  };
  if (tolerance <= 0) {
    return { state: 'atRisk', ...facts };
  }
  const isComplete =
    quorum.up === quorum.members && trouble === undefined && nodes.every(({ state }) => state === 'ready');
  return { state: isComplete ? 'healthy' : 'degraded', ...facts };
}

function describeNoMembers(nodes: readonly NodeSnapshot[]): string | undefined {
  const names = [...new Set(nodes.filter(({ isNoMember }) => isNoMember === true).map(({ name }) => name))];
  return names.length === 0
    ? undefined
    : `${names.join(', ')} ${names.length === 1 ? 'is not a member' : 'are not members'}`;
}

function describeCutOff(nodes: readonly NodeSnapshot[]): string | undefined {
  const names = nodes.map(({ name }) => name).join(', ');
  return nodes.length === 0 ? undefined : `${names} ${nodes.length === 1 ? 'is' : 'are'} cut off from the others`;
}

const join = (...facts: (string | undefined)[]): string => facts.filter((fact) => fact !== undefined).join('; ');

function mayFail({ up, members }: Quorum, consensus: string, tolerance: number): string {
  return up < quorumSize(members)
    ? `the others can't be reached from here, but ${consensus} has quorum`
    : describeTolerance(members, up, tolerance);
}
