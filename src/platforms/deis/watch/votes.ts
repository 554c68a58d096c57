import type { Votes } from '../../../core/ports/platformTraits';
import { baseOf } from '../bases/base';
import type { EtcdApi } from '../clients/etcdApi';
import { toMember } from '../clients/etcdMembers';

/** A member is named by its machine id (ETCD_NAME=%m), and has no name until it has started. */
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
