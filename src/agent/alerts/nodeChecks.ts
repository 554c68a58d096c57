/** The checks of nodes, their disks and the quorum. */
import { limitByCopies } from '../../core/model/data/database';
import { isDiskNearlyFull } from '../../core/model/disks';
import { formatSize } from '../../core/model/format';
import { remainingTolerance } from '../../core/model/quorum';
import type { Agent } from '../apps/agent';
import type { SwarmMember } from '../cluster/members';
import type { State } from '../cluster/state';
import { ROOM } from '../limits/databaseRoom';
import { readDatabaseStatus } from '../database/server/status';
import { MINUTE, SECOND } from '../system/timing';
import type { Check } from './alarms';
import { plainName, type Summary } from './messages';
import { TURN } from '../../protocol/upkeep';

/** A node that a drill has cut off can't see that the announcement is being renewed. */
const UNSEEN_RENEWALS_MS = 15 * MINUTE;
/** Without quorum, each node gives the one before it this long to deliver the message. */
const STAGGER_MS = 20 * SECOND;

function findAnnounced({ alerts }: State, graceMs = 0): string[] | undefined {
  const work = alerts?.maintenance;
  return work !== undefined && Math.abs(Date.now() - work.at) < work.ms + graceMs ? work.addresses : undefined;
}

/** The addresses of the nodes that planned work may take down, or undefined if there is no such work. */
export function findMaintenance(state: State): string[] | undefined {
  const announced = findAnnounced(state);
  const { address, renewedAt = 0 } = state.turn ?? {};
  // Only the leader's agent ends an expired turn, and the update may have broken that very agent.
  const hasTurn = address !== undefined && Math.abs(Date.now() - renewedAt) < 2 * TURN.leaseMs;
  return hasTurn ? [address, ...(announced ?? [])] : announced;
}

export const ownName = ({ view, address }: Agent): string =>
  view.known.members.find((member) => member.address === address)?.hostname ?? address;

export function summarize(agent: Agent, cluster: string): Summary {
  const { view, peers } = agent;
  const managers = view.known.members.filter(({ isManager }) => isManager);
  const nodes = managers.length;
  if (!view.hasQuorum) return { cluster, nodes, up: peers.living.length, mayFail: 0 };
  const up = managers.filter(({ address, isReachable }) => isReachable && peers.answers(address)).length;
  const database = readDatabaseStatus(agent);
  const mayFail = Math.max(0, limitByCopies(remainingTolerance(nodes, up), database));
  return { cluster, nodes, up, mayFail, copies: database?.isSetUp === true ? database.copies.length : undefined };
}

function findNodeProblem({ hostname, isManager, isReachable, state }: SwarmMember, answers: boolean): Check['problem'] {
  const name = plainName(hostname);
  const isInSwarm = state !== 'down' && (isReachable || !isManager);
  if (isInSwarm && answers) return undefined;
  if (!isInSwarm && !answers)
    return { cause: `Node ${name} is down.`, advice: 'Power it on, or run Replace Node if it is lost.' };
  return { cause: `${answers ? 'Docker Swarm' : 'The agent'} is down on node ${name}.`, advice: 'Run Repair Cluster.' };
}

function checkDisk({ peers }: Agent, { address, hostname }: SwarmMember, isPlanned: boolean): Check {
  const { freeBytes = 0, totalBytes = 0, isFull = false, changes = [], database } = peers.lastReport(address) ?? {};
  const databaseBytes = database?.freeBytes ?? Infinity;
  const problem = {
    cause: `The disk of ${plainName(hostname)} is nearly full: ${formatSize(Math.min(freeBytes, databaseBytes))} are free.`,
    advice: 'Run Open SSH Terminal and free some space, or delete apps or data that you no longer need.',
  };
  return {
    kind: 'disk',
    subject: hostname,
    problem: isFull || isDiskNearlyFull(freeBytes, totalBytes) || databaseBytes < ROOM.warning ? problem : undefined,
    // A build or an update fills the disk for a while.
    isSuspended: isPlanned || changes.length > 0 || !peers.answers(address),
  };
}

export function checkNodes(agent: Agent): Check[] {
  const { members, state } = agent.view.known;
  const planned = findMaintenance(state) ?? [];
  return members.flatMap((member): Check[] => {
    const { address, hostname } = member;
    // A node has no address while it joins.
    const isSuspended = address === '' || planned.includes(address);
    const problem = findNodeProblem(member, agent.peers.answers(address));
    return [{ kind: 'node', subject: hostname, problem, isSuspended }, checkDisk(agent, member, isSuspended)];
  });
}

/** A node can't tell whether the others are dead or cut off, so the minority of a split reports too. */
export function checkQuorum(agent: Agent): Check {
  const { address, view, peers } = agent;
  const about = { kind: 'quorum', subject: ownName(agent) } as const;
  if (view.hasQuorum) return { ...about, problem: undefined };
  const { state } = view.known;
  const others = peers.living.filter((each) => each !== address);
  const isLeaving = state.turn?.address === address && state.turn.purposes.includes('leave');
  const isPlanned = isLeaving || findAnnounced(state, UNSEEN_RENEWALS_MS)?.includes(address) === true;
  return {
    ...about,
    problem: {
      cause: `The quorum is lost, as seen from ${plainName(about.subject)}. Without it, apps can't be changed or moved.`,
      advice: 'Power on the other nodes and check their network. Run Recover Quorum only if they are lost for good.',
    },
    isSuspended: isPlanned || others.some((each) => peers.lastReport(each)?.alerts?.coversQuorum === true),
    extraDelayMs: others.filter((each) => each < address).length * STAGGER_MS,
  };
}
