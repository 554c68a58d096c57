import { clusterTag } from '../model/cluster';
import type { Part } from '../ports/repairs';

/** On this computer, a proxy stands in front of the routers. One that an earlier version made lacks today's limits. */
export const frontPart: Part = {
  id: 'front',
  title: 'Renew the proxy for apps',
  needsQuorum: false,

  async find({ provider, clusterId, signal }) {
    const isCurrent = (await provider.computer?.front.isCurrent(clusterTag(clusterId), signal)) ?? true;
    const missing = 'the current proxy for apps on this computer (renewing it interrupts requests for a moment)';
    return { missing: isCurrent ? [] : [missing], left: [] };
  },

  async restore({ provider, clusterId, signal }) {
    await provider.computer?.front.renew(clusterTag(clusterId), signal);
  },
};
