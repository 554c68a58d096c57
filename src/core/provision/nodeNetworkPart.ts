import { clusterTag } from '../model/cluster/cluster';
import { ClusterError } from '../model/errors';
import { joinNames } from '../model/format';
import type { Part } from '../ports/nodes';

/** Nodes on this computer follow the network settings of the user's Docker, which may have changed since they were created. */
export const nodeNetworkPart: Part = {
  id: 'nodeNetwork',
  title: 'Apply the network settings of this computer',
  needsQuorum: false,

  async find({ provider, clusterId, signal }) {
    try {
      const network = await provider.computer?.readNetwork(clusterTag(clusterId), signal);
      const names = (await network?.findOutdated()) ?? [];
      const missing = `this computer's proxy, mirrors, MTU and certificate authorities on ${joinNames(names)} (their processes restart, one node at a time)`;
      return { missing: names.length === 0 ? [] : [missing], left: network?.notes ?? [] };
    } catch (error) {
      // A wrong setting or a node that is restarting must not prevent other repairs.
      if (!ClusterError.is(error, 'invalidInput', 'cloudRefused', 'notFound')) throw error;
      return { missing: [], left: [`Can't check the network settings of the nodes. ${error.message}`] };
    }
  },

  async restore({ provider, clusterId, signal }) {
    const network = await provider.computer?.readNetwork(clusterTag(clusterId), signal);
    if (network === undefined) return;
    for (const name of await network.findOutdated()) await network.applyTo(name);
  },
};
