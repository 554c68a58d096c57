import { ClusterError } from '../model/errors';
import { isJoining, memberOf, quorumSize, type Member } from '../model/quorum';
import { clusterName } from '../model/cluster/names';
import { Stopwatch } from '../steps/stopwatch';
import type { Run } from '../ports/step';
import type { NodeConnection } from '../ports/nodeConnection';
import { withNode } from '../ssh/nodes';

/** A node that takes longer counts as not answering. */
const TIMEOUT_MS = 10_000;
/** While a leader is elected, no member has quorum. Nodes that swap need some seconds more. */
const MIN_ELECTION_MS = 6_000;
const PAUSE_MS = 500;

/** The current state of the members, read from each of them. */
export interface MemberStatus {
  readonly clusterName: string;
  /** The platform's word for the program whose members vote. */
  readonly consensus: string;
  /** Configured members, dead ones included. */
  readonly members: number;
  /** Nodes whose member answers. */
  readonly answering: readonly string[];
  /** Those of them whose member has quorum. */
  readonly inQuorum: readonly string[];
  /** Enough members answer, but the caller did not wait for them to elect a leader. */
  readonly mayBeElecting?: boolean;
  /** Nodes that have left the members or have not joined them yet. */
  readonly outside?: readonly string[];
  /** A single member waits for the second one to start. Until then it has no quorum. */
  readonly isJoining?: boolean;
  /** A member is missing in the journal: another computer has added it. */
  readonly isJournalOutdated?: boolean;
  /** No node could be reached by SSH: the cause may be on the way to them. */
  readonly isSilent?: boolean;
  /** Why a node did not answer. */
  readonly problem?: string;
}

/**
 * Asks every member itself, because the state in the tree may be older than the failure of a node. Asks again while a
 * leader is being elected, unless `isDecided` says that the outcome of the election does not matter.
 */
export async function readMemberStatus(run: Run, isDecided?: (status: MemberStatus) => boolean): Promise<MemberStatus> {
  const stopwatch = new Stopwatch(run.provider.clock);
  const electionMs = Math.max(MIN_ELECTION_MS, run.platform.votes.electionMs(run.journal.data.spec));
  for (;;) {
    const status = await readOnce(run);
    // The members learn of a new leader one after the other.
    const hasLeader = status.inQuorum.length >= Math.min(status.answering.length, quorumSize(status.members));
    if (hasLeader || stopwatch.elapsedMs >= electionMs) return status;
    if (isDecided?.(status) === true)
      return { ...status, mayBeElecting: status.answering.length >= quorumSize(status.members) };
    await run.provider.clock.sleep(PAUSE_MS, run.signal);
  }
}

function isRecorded({ journal }: Run, member: Member): boolean {
  const { nodes, nodeChange } = journal.data;
  const known = [...nodes, ...(nodeChange?.leaving === undefined ? [] : [nodeChange.leaving])];
  return known.some(({ privateAddress }) => memberOf([member], { privateAddress }) !== undefined);
}

interface Answer {
  readonly name: string;
  readonly hasQuorum: boolean;
  readonly members: readonly Member[];
}

async function readOnce(run: Run): Promise<MemberStatus> {
  const { spec, nodes } = run.journal.data;
  const deadline = run.provider.clock.deadline(TIMEOUT_MS, run.signal);
  let problem: string | undefined;
  let isSilent = true;
  const ask = async (name: string): Promise<Answer | undefined> => {
    try {
      return await withNode({ ...run, signal: deadline.signal }, name, (node) => {
        isSilent = false;
        return askMember({ ...run, signal: deadline.signal }, node);
      });
    } catch (error) {
      run.signal.throwIfAborted();
      if (ClusterError.is(error, 'hostKeyChanged', 'sshAuthFailed')) isSilent = false;
      run.log.debug(`${run.clusterId}: ${run.platform.consensus} on ${name} does not answer: ${String(error)}`);
      problem ??= ClusterError.is(error) ? error.message : undefined;
      return undefined;
    }
  };
  try {
    const answers = (await Promise.all(nodes.map(({ name }) => ask(name)))).filter((answer) => answer !== undefined);
    // A member without quorum may have an outdated list.
    const { members = [] } = answers.find(({ hasQuorum }) => hasQuorum) ?? answers[0] ?? {};
    const outside = nodes
      .filter(({ privateAddress }) => members.length > 0 && memberOf(members, { privateAddress }) === undefined)
      .map(({ name }) => name);
    // A proxy answers too, but has no vote.
    const voting = answers.filter(({ name }) => !outside.includes(name));
    return {
      clusterName: clusterName(run.journal.data),
      consensus: run.platform.consensus,
      members: members.length === 0 ? spec.instances : members.length,
      answering: voting.map(({ name }) => name),
      inQuorum: voting.filter(({ hasQuorum }) => hasQuorum).map(({ name }) => name),
      outside,
      isSilent,
      isJoining: isJoining(members),
      isJournalOutdated: members.some((member) => member.hasStarted && !isRecorded(run, member)),
      ...(problem === undefined ? {} : { problem }),
    };
  } finally {
    deadline.dispose();
  }
}

async function askMember({ platform: { votes }, signal }: Run, node: NodeConnection): Promise<Answer> {
  const [hasQuorum, members] = await Promise.all([votes.hasQuorum(node, signal), votes.listMembers(node, signal)]);
  return { name: node.endpoint.name, hasQuorum, members };
}
