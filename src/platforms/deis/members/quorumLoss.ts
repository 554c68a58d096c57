import { ClusterError } from '../../../core/model/errors';
import { succeeds } from '../../../core/nodes/command';
import { nodeNamed, onEachNode } from '../../../core/nodes/nodes';
import { quorumSize } from '../../../core/model/quorum';
import type { Run } from '../../../core/ports/step';
import type { EtcdCopy, EtcdMember } from '../clients/etcdApi';
import { memberAt } from './etcdMembers';
import { clientsOf } from '../clients/clients';
import { MEMBER_DATA } from '../bases/shared/staticMembers';
import { isFolder } from '../../../core/nodes/files';

export interface Survivor extends EtcdCopy {
  readonly node: string;
}

/** Why etcd has no quorum, and which data is left. */
export interface QuorumLoss {
  readonly hasQuorum: boolean;
  /** All configured members, including dead ones. */
  readonly members: number;
  /** Nodes with readable etcd data, newest first. */
  readonly survivors: readonly Survivor[];
  /** Nodes that answer but have no data. */
  readonly empty: readonly string[];
  /** Nodes that do not answer but may still have data: the droplet is off, or only its etcd is down. */
  readonly mayReturn: readonly string[];
  /** Deleted or rebuilt. */
  readonly gone: readonly string[];
  /** Had left etcd before the quorum was lost, and moved their data to the others. */
  readonly left: readonly string[];
  /** Whether the platform keeps data in Ceph, on these nodes. */
  readonly hasStore: boolean;
}

/** True if etcd would recover without data loss once these nodes are back. */
export const canReturn = ({ survivors, mayReturn, members }: QuorumLoss): boolean =>
  survivors.length + mayReturn.length >= quorumSize(members);

/** Ceph stores three copies of all data on any three nodes: the number of such sets. */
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

type Finding =
  | { readonly is: 'healthy' | 'empty' | 'mayReturn' | 'gone' }
  | { readonly is: 'survivor'; readonly copy: EtcdCopy; readonly members: readonly EtcdMember[] };

export async function findQuorumLoss(run: Run): Promise<QuorumLoss> {
  const { etcd } = clientsOf(run);
  const outcomes = await onEachNode(run, async (node): Promise<Finding> => {
    try {
      if (await etcd.isHealthy(node, run.signal)) {
        return { is: 'healthy' };
      }
      const members = await etcd.listMembers(node, run.signal);
      return { is: 'survivor', copy: await etcd.getCopy(node, run.signal), members };
    } catch (error) {
      if (!ClusterError.is(error, 'etcdUnavailable')) {
        throw error;
      }
      return { is: (await isFolder(node, MEMBER_DATA, run.signal)) ? 'mayReturn' : 'empty' };
    }
  });
  const stores = await onEachNode(run, (node) =>
    succeeds(node, ['docker', 'inspect', 'deis-store-daemon-data'], run.signal),
  );
  const findings = await Promise.all(
    outcomes.map(async (outcome) => ({
      node: outcome.name,
      ...('value' in outcome ? outcome.value : { is: await findDroplet(run, outcome.name, outcome.error) }),
    })),
  );
  const survivors = findings
    .flatMap((finding) => (finding.is === 'survivor' ? [finding] : []))
    .sort((a, b) => b.copy.raftIndex - a.copy.raftIndex);
  const [newest] = survivors;
  const hasLeft = (name: string): boolean =>
    newest !== undefined && memberAt(newest.members, nodeNamed(run, name).privateAddress) === undefined;
  const namesOf = (kind: Finding['is']): string[] => findings.filter(({ is }) => is === kind).map(({ node }) => node);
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

/** A rebuilt droplet has another host key and has lost its data. */
export async function findDroplet(run: Run, name: string, error: unknown): Promise<'mayReturn' | 'gone'> {
  if (ClusterError.is(error, 'hostKeyChanged')) {
    return 'gone';
  }
  if (!ClusterError.is(error, 'sshUnreachable', 'sshClosed', 'sshAuthFailed')) {
    throw error;
  }
  const id = run.journal.data.nodes.find((node) => node.name === name)?.dropletId;
  return id !== undefined && (await run.provider.cloud.getDroplet(id, run.signal)) !== undefined ? 'mayReturn' : 'gone';
}
