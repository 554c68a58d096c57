import type { PlatformName } from '../core/model/cluster/cluster';
import { isForProduction } from '../core/model/cluster/production';
import type { ClusterSnapshot } from '../core/model/cluster/snapshot';
import { isPlatformInstalled } from '../core/model/cluster/units';
import { isSimulated } from '../core/model/machines/providers';

/** The texts that differ between the platforms. */
interface PlatformWords {
  /** Shown on the Apps row if the apps can't be read. */
  readonly appsUnavailable: string;
  /** What can be reached through the open ports. It begins a sentence. */
  readonly publicServices: string;
  /** What the firewall protects besides the program whose members vote. */
  readonly privateServices: readonly string[];
  afterSetup(cluster: ClusterSnapshot): string;
}

const WORDS: Record<PlatformName, PlatformWords> = {
  deis: {
    appsUnavailable: 'controller unavailable',
    publicServices: 'Apps, the Deis controller and git push',
    privateServices: ['the database'],
    afterSetup: (cluster) =>
      !isSimulated(cluster) && isPlatformInstalled(cluster)
        ? 'You are the administrator of its platform. Next: run Deploy App, or run Add User to add a colleague.'
        : 'Next: open a terminal and run fleetctl list-machines, or power off a node and watch its units move.',
  },
  swarm: {
    appsUnavailable: 'no answer',
    publicServices: 'Apps and git push',
    privateServices: [],
    afterSetup: (cluster) =>
      `Next: run Deploy App on the folder of your app${isForProduction(cluster) ? ', and follow "Ready for production" in the Clusters view' : ''}.`,
  },
};

export const platformWords = ({ software }: ClusterSnapshot): PlatformWords => WORDS[software.name];
