import { ClusterError } from '../model/errors';
import { nodeNamed, onEachNode } from '../ssh/nodes';
import { quorumSize } from '../model/quorum';
import type { Run } from '../ports/step';
import type { Recovery, StateCopy } from '../ports/nodes';
import { ensureSameAccount } from '../provision/account';

export interface Survivor extends StateCopy {
  readonly node: string;
}

/** Why the cluster has no quorum, and which data is left. */
export interface QuorumLoss {
  readonly hasQuorum: boolean;
  /** All configured members, including dead ones. */
  readonly members: number;
  /** Nodes with readable data, newest first. */
  readonly survivors: readonly Survivor[];
  /** Nodes that answer but have no data. */
  readonly empty: readonly string[];
  /** Nodes that do not answer but may still have data: the machine is off, or only its member is down. */
  readonly mayReturn: readonly string[];
  /** Deleted or rebuilt. */
  readonly gone: readonly string[];
  /** Had left before the quorum was lost, and moved their data to the others. */
  readonly left: readonly string[];
  /** Whether the platform stores data on these nodes. */
  readonly hasStore: boolean;
}

/** True if the cluster would recover without data loss once these nodes are back. */
export const canReturn = ({ survivors, mayReturn, members }: QuorumLoss): boolean =>
  survivors.filter(({ isExpired }) => isExpired !== true).length + mayReturn.length >= quorumSize(members);

/** The number of ways to choose three nodes. The platform stores each piece of data on one such set. */
const triples = (nodes: number): number => (nodes * (nodes - 1) * (nodes - 2)) / 6;

/** The part of the platform's data without a copy, 0 to 1, with the unreachable nodes lost or back. */
export function lostData(loss: QuorumLoss, areUnreachableLost: boolean): number {
  const unreachable = loss.mayReturn.length;
  const lost = loss.gone.length + (areUnreachableLost ? unreachable : 0);
  const all = loss.survivors.length + loss.empty.length + loss.gone.length + unreachable;
  return loss.hasStore && all >= 3 ? triples(lost) / triples(all) : 0;
}

/** True if unreachable nodes may have the last copy of some of the platform's data. */
export const wouldSaveData = (loss: QuorumLoss): boolean => lostData(loss, true) > lostData(loss, false);

export async function findQuorumLoss(run: Run, recovery: Recovery): Promise<QuorumLoss> {
  const outcomes = await onEachNode(run, (node) => recovery.inspect(run, node));
  const stores = await onEachNode(run, async (node) => (await recovery.hasStore?.(run, node)) === true);
  const findings = await Promise.all(
    outcomes.map(async (outcome) => ({
      node: outcome.name,
      ...('value' in outcome ? outcome.value : { is: await findMachine(run, outcome.name, outcome.error) }),
    })),
  );
  const survivors = findings
    .flatMap((finding) => (finding.is === 'survivor' ? [finding] : []))
    .sort((a, b) => b.copy.raftIndex - a.copy.raftIndex);
  const [newest] = survivors;
  const hasLeft = (name: string): boolean =>
    newest !== undefined && !newest.members.includes(nodeNamed(run, name).privateAddress ?? '');
  const namesOf = (kind: (typeof findings)[number]['is']): string[] =>
    findings.filter(({ is }) => is === kind).map(({ node }) => node);
  const lost = [...namesOf('gone'), ...namesOf('mayReturn')];
  return {
    hasQuorum: namesOf('healthy').length > 0,
    members: Math.max(0, ...survivors.map(({ members }) => members.length)),
    survivors: survivors.map(({ node, copy }) => ({ node, ...copy })),
    empty: namesOf('empty'),
    mayReturn: namesOf('mayReturn').filter((name) => !hasLeft(name)),
    gone: namesOf('gone').filter((name) => !hasLeft(name)),
    left: lost.filter(hasLeft),
    hasStore: stores.some((outcome) => 'value' in outcome && outcome.value),
  };
}

/** A rebuilt machine has another host key and has lost its data. */
export async function findMachine(run: Run, name: string, error: unknown): Promise<'mayReturn' | 'gone'> {
  if (ClusterError.is(error, 'hostKeyChanged')) {
    return 'gone';
  }
  if (!ClusterError.is(error, 'sshUnreachable', 'sshClosed', 'sshAuthFailed')) {
    throw error;
  }
  const id = run.journal.data.nodes.find((node) => node.name === name)?.instanceId;
  return id !== undefined && (await run.provider.cloud.getMachine(id, run.signal)) !== undefined ? 'mayReturn' : 'gone';
}

/** The nodes in scope whose machine was deleted or rebuilt. */
export async function findGone(run: Run): Promise<string[]> {
  const silent = (await onEachNode(run, () => Promise.resolve())).filter((outcome) => 'error' in outcome);
  if (silent.length > 0) await ensureSameAccount(run); // With another team's token every machine looks deleted.
  const states = await Promise.all(silent.map(({ name, error }) => findMachine(run, name, error)));
  return silent.filter((_, i) => states[i] === 'gone').map(({ name }) => name);
}
