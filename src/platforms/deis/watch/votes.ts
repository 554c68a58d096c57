import type { Member } from '../../../core/model/members';
import type { Votes } from '../../../core/ports/votes';
import { baseOf } from '../bases/base';
import type { EtcdApi, EtcdMember } from '../clients/etcdApi';

/** A member is named by its machine id (ETCD_NAME=%m), and has no name until it has started. */
export const toMember = ({ id, name, peerUrls }: EtcdMember): Member => ({
  id,
  addresses: peerUrls.flatMap((url) => /\/\/([^/]+):/.exec(url)?.[1] ?? []),
  ...(/^[0-9a-f]{32}$/.test(name) ? { machineId: name } : {}),
  hasStarted: name !== '',
});

export const createVotes = (etcd: EtcdApi): Votes => ({
  hasQuorum: (node, signal) => etcd.isHealthy(node, signal),
  async readRole(node, signal) {
    const { id, leaderId, leaderSince } = await etcd.getSelf(node, signal);
    return {
      memberId: id,
      ...(leaderId === undefined ? {} : { leaderId }),
      ...(leaderSince === undefined ? {} : { leaderSince }),
    };
  },
  listMembers: async (node, signal) => (await etcd.listMembers(node, signal)).map(toMember),
  electionMs: ({ image }) => baseOf(image).electionMs,
});
