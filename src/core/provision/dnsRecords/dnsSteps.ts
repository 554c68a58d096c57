import type { ClusterSpec } from '../../model/cluster/cluster';
import { isCancelled } from '../../model/errors';
import { vendorWord } from '../../model/machines/providers';
import { waitFor } from '../../steps/poll';
import { unverified, type Run, type Step } from '../../ports/step';
import { applyRecords, areRecordsListed, compareRecords, deleteAddress, hasOwnersDomain } from './syncRecords';

const LISTED_MS = 30_000;

/**
 * Makes the DNS records at the vendor match the routers and the platform's domain. Calls nothing if the user chose no such
 * records.
 */
export const dnsRecordsStep: Step = {
  id: 'dnsRecords',
  title: 'Update the DNS records',

  async observe(run) {
    if (hasOwnersDomain(run.journal.data)) return true;
    const { missing, surplus } = await compareRecords(run);
    return missing.length === 0 && surplus.length === 0;
  },

  async apply(run) {
    await applyRecords(run, await compareRecords(run));
  },

  verify: (run) =>
    waitFor(run, () => areRecordsListed(run), {
      timeoutMs: LISTED_MS,
      message: `${vendorWord(run.journal.data.spec)} accepted the DNS records but does not list them. Run Resume Setup to try again.`,
      remedy: 'resumeSetup',
    }),
};

/** Run after the public ports are opened. */
export const dnsSteps = ({ dnsZone }: Pick<ClusterSpec, 'dnsZone'>): readonly Step[] =>
  dnsZone === undefined ? [] : [{ ...dnsRecordsStep, title: 'Create the DNS records' }];

/** Run before a node leaves, so that requests no longer go there. */
export const leaveDnsStep = (name: string): Step => ({
  id: `${name}.leaveDns`,
  title: `Remove ${name} from the DNS records`,
  observe: (run) => Promise.resolve(run.journal.data.dnsRecords === undefined || hasLeft(run, name)),
  apply: (run) =>
    tolerate(run, async () => {
      if (hasOwnersDomain(run.journal.data)) await deleteAddress(run, addressOf(run, name));
      else await applyRecords(run, await compareRecords(run, name));
    }),
  verify: unverified, // A failure is tolerated.
});

const addressOf = ({ journal }: Run, name: string): string | undefined =>
  journal.data.nodes.find((node) => node.name === name)?.publicAddress;

/** Run after the nodes have changed. */
export const followNodesStep: Step = {
  ...dnsRecordsStep,
  observe: ({ journal: { data } }) => Promise.resolve(data.spec.dnsZone === undefined || hasOwnersDomain(data)),
  apply: (run) => tolerate(run, () => dnsRecordsStep.apply(run)),
  verify: unverified, // A failure is tolerated.
};

/** The old machine is deleted, and the journal has the new one. */
function hasLeft({ journal }: Run, name: string): boolean {
  const node = journal.data.nodes.find((one) => one.name === name);
  return journal.data.nodeChange?.leaving?.instanceId !== node?.instanceId;
}

/** A change of the nodes goes on without DNS: its records are corrected later. */
async function tolerate(run: Run, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    run.signal.throwIfAborted();
    if (isCancelled(error)) throw error;
    run.log.error(`${run.clusterId}: the DNS records could not be updated. Run Check DNS to see what is wrong`, error);
  }
}
