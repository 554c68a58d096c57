import { ClusterError } from '../../../core/model/errors';
import type { JournalNode } from '../../../core/model/cluster/journal';
import { isJoining, type Member } from '../../../core/model/quorum';
import { onAnyNode, onEachNode } from '../../../core/ssh/nodes';
import { isTransient } from '../../../core/steps/retry';
import type { ChangeVotes } from '../../../core/ports/nodes';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { clientsOf } from './clients';
import type { EtcdMember } from './etcdApi';

/** Calls `work` with a node whose etcd has quorum. A member without quorum may have an old list. */
export const onHealthyMember = async <T>(run: Run, work: (node: NodeConnection) => Promise<T>): Promise<T> =>
  await onAnyNode(run, async (node, name) => {
    if (!(await clientsOf(run).etcd.isHealthy(node, run.signal))) {
      throw new ClusterError(`etcd on ${name} has no quorum.`, { code: 'etcdUnavailable', remedy: 'powerOnNode' });
    }
    return await work(node);
  });

/** For long waits that would not notice a lost quorum. With `maxSilenceMs` they end in time. */
export async function withQuorum<T>(run: Run, look: () => Promise<T>): Promise<T> {
  await onHealthyMember(run, () => Promise.resolve());
  return await look();
}

export const listMembers = (run: Run): Promise<EtcdMember[]> =>
  onHealthyMember(run, (node) => clientsOf(run).etcd.listMembers(node, run.signal));

/**
 * Until the second member has started, the first one alone has no majority. Its list is still correct: no other member could
 * have changed it.
 */
export async function listForJoin(run: Run): Promise<EtcdMember[]> {
  try {
    return await listMembers(run);
  } catch (error) {
    if (!isTransient(error)) throw error;
    return await onAnyNode(run, async (node) => {
      const members = await clientsOf(run).etcd.listMembers(node, run.signal);
      if (!isJoining(members.map(toMember))) throw error;
      return members;
    });
  }
}

export const toMember = ({ id, name, peerUrls }: EtcdMember): Member => ({
  id,
  addresses: peerUrls.flatMap((url) => /\/\/([^/]+):/.exec(url)?.[1] ?? []),
  ...(/^[0-9a-f]{32}$/.test(name) ? { machineId: name } : {}),
  hasStarted: name !== '',
});

export const peerUrlOf = (privateAddress: string): string => `http://${privateAddress}:2380`;

export function hostOf({ peerUrls: [url = ''] }: EtcdMember): string {
  const host = /^http:\/\/([\d.]+):2380$/.exec(url)?.[1];
  if (host === undefined) {
    throw new ClusterError(`An etcd member has the unexpected peer URL "${url.slice(0, 60)}".`, {
      code: 'badReply',
    });
  }
  return host;
}

/** Finds a member by address, because a member that has not started has no name. */
export const memberAt = (members: readonly EtcdMember[], privateAddress: string | undefined): EtcdMember | undefined =>
  privateAddress === undefined
    ? undefined
    : members.find(({ peerUrls }) => peerUrls.some((url) => url.includes(`//${privateAddress}:`)));

export async function countVotes(
  run: Run,
  { name, privateAddress }: Pick<JournalNode, 'name' | 'privateAddress'>,
): Promise<ChangeVotes> {
  const members = await listMembers(run);
  const ids = new Set(members.map(({ id }) => id));
  const outcomes = await onEachNode(run, async (node) => {
    const { etcd } = clientsOf(run);
    return (await etcd.isHealthy(node, run.signal)) && ids.has((await etcd.getSelf(node, run.signal)).id);
  });
  const up = outcomes.filter((outcome) => 'value' in outcome && outcome.value);
  return {
    members: members.length,
    up: up.length,
    isNodeMember: memberAt(members, privateAddress) !== undefined,
    isNodeUp: up.some((outcome) => outcome.name === name),
  };
}
