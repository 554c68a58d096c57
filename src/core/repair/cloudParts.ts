import { closeFirewallGaps, findFirewallGaps, openedPorts, type FirewallGap } from '../machines/firewall';
import { findUntagged, restoreTag } from '../machines/tagStep';
import { clusterTag } from '../model/cluster';
import { SSH_PORT } from '../model/portNumbers';
import type { Run } from '../ports/step';
import type { Part } from '../ports/repairs';

export const tagPart: Part = {
  id: 'tag',
  title: 'Restore the tag',
  needsQuorum: false,

  async find(run) {
    const tag = clusterTag(run.clusterId);
    const untagged = await findUntagged(run);
    if (untagged.length > 0) {
      return { missing: [`the tag ${tag} on ${untagged.map(({ name }) => name).join(', ')}`], left: [] };
    }
    const isThere = (await run.provider.cloud.hasTag?.(tag, run.signal)) ?? true;
    return { missing: isThere ? [] : [`the tag ${tag}`], left: [] };
  },

  async restore(run) {
    await restoreTag(run);
  },
};

export const firewallPart: Part = {
  id: 'firewall',
  title: 'Restore the cloud firewall',
  needsQuorum: false,

  find: async (run) => ({ missing: (await findFirewallGaps(run)).map((gap) => describeGap(run, gap)), left: [] }),

  restore: closeFirewallGaps,
};

function describeGap(run: Run, gap: FirewallGap): string {
  switch (gap) {
    case 'firewall': {
      const ports = [SSH_PORT, ...openedPorts(run)];
      return `the cloud firewall, with ${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')} open to the Internet`;
    }
    case 'tag':
      return "the cluster's tag on the cloud firewall";
    case 'inside':
      return 'the firewall rules for traffic between the nodes';
  }
}
