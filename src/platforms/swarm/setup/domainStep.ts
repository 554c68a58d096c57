import { onAnyNode } from '../../../core/ssh/nodes';
import { adoptDomain, domainOf } from '../../../core/ssh/readDomain';
import { record, type Run, type Step } from '../../../core/ports/step';
import { callCluster, readStatusInQuorum } from '../client';

/** A node without quorum may know an earlier one. */
export const readCurrentDomain = async (run: Run): Promise<string | undefined> =>
  (await onAnyNode(run, (node) => readStatusInQuorum(node, run.signal))).domain;

/** Sets the domain under which apps answer. Without `wanted`, one that the cluster has stays. */
export const domainStep = (wanted?: string): Step => ({
  id: 'configure',
  title: 'Set the domain',

  async observe(run) {
    const found = await readCurrentDomain(run);
    await adoptDomain(run, found);
    return found !== undefined && found === (wanted ?? found);
  },

  async apply(run) {
    const domain = wanted ?? domainOf(run);
    await callCluster(run, 'setClusterDomain', { domain });
    // Record the domain immediately, because a domain that is missing from the journal is assumed to be set by the owner.
    await record(run, { domain });
  },
});
