import { record, type Step } from '../../../core/ports/step';
import { FLEET } from '../model/sources';

/**
 * fleet's archive has no published checksum. It is computed once, before the first machine, so that all nodes verify
 * the same file, including nodes that are added later.
 */
export const fleetChecksumStep: Step = {
  id: 'fleetSum',
  title: 'Compute the checksum of the fleet archive',

  observe: (run) => Promise.resolve(run.journal.data.fleetSha256 !== undefined),

  async apply(run) {
    run.report('Downloading the archive');
    const sha256 = await run.provider.outside.sha256(FLEET.url, run.signal);
    await record(run, { fleetSha256: sha256 });
  },
};
