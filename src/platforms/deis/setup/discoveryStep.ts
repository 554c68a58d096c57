import { ClusterError } from '../../../core/model/errors';
import { discoveryUrlSecret } from '../../../core/model/cluster/secretKeys';
import type { Step } from '../../../core/ports/step';

/**
 * The guide's `/new?size=5`. A URL works for one cluster only. It is created before the machines, because it is part of
 * their user data.
 */
export const discoveryStep: Step = {
  id: 'discovery',
  title: 'Get a discovery URL',

  async observe(run) {
    return (await run.secrets.get(discoveryUrlSecret(run.clusterId))) !== undefined;
  },

  async apply(run) {
    const url = await run.provider.discovery.create(run.journal.data.spec.instances, run.signal);
    // With a URL for 3 members, the other two nodes would become proxies, which don't vote.
    const size = await run.provider.discovery.readSize(url, run.signal);
    const wanted = run.journal.data.spec.instances;
    if (size !== wanted) {
      throw new ClusterError(
        `The discovery service returned a URL for ${size} members instead of ${wanted}. Run Resume Setup to try again, or create the cluster with static members.`,
        { code: 'discoveryFailed', remedy: 'resumeSetup' },
      );
    }
    await run.secrets.store(discoveryUrlSecret(run.clusterId), url);
  },

  noEffect: () =>
    new ClusterError(
      "The discovery URL could not be saved in this computer's secret storage. Run Resume Setup to try again.",
      { code: 'secretMissing', remedy: 'resumeSetup' },
    ),
};
