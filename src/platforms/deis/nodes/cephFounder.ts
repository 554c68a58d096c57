import { ClusterError } from '../../../core/model/errors';
import { machineWord } from '../../../core/model/machines/providers';
import { nodeNamed } from '../../../core/ssh/nodes';
import { SILENCE_MS, waitFor } from '../../../core/steps/poll';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { getKey, setKey } from '../clients/anyNode';
import { withQuorum } from '../clients/etcdMembers';
import { hasCeph, isMonitorLaunched, listMonitors } from './cephClient';

/**
 * The host name of the first monitor. Deis writes it into ceph.conf as the only initial member, so an empty monitor with this name
 * elects itself and founds a second, empty Ceph (deis/deis#2914). New nodes reuse names.
 */
const FOUNDER_KEY = '/deis/store/monSetupLock';
/** The monitor runs by now, unless its image is still being pulled. */
const JOIN_MS = 10 * 60_000;

/** Runs before a node gets a new machine, and after nodes have left. `changing`: the node that leaves or joins. */
export const keepFounderStep = (changing?: string): Step => ({
  id: `${changing ?? 'recover'}.cephFounder`,
  title: 'Point new Ceph monitors to one that stays',

  // Ceph's keys and data also outlast Uninstall Platform.
  observe: async (run) => (await getKey(run, '/deis/store/monSetupComplete')) === undefined,

  async apply(run) {
    const staying = await findStaying(run, changing);
    const [first] = staying;
    if (first === undefined || staying.includes((await getKey(run, FOUNDER_KEY)) ?? '')) return;
    await setKey(run, FOUNDER_KEY, first);
  },

  verify: unverified, // `observe` only tells whether there is a Ceph.
});

/** The names of the monitors on the other nodes: those in the quorum, or all that have started once if Ceph does not answer. */
async function findStaying(run: Run, changing: string | undefined): Promise<string[]> {
  const addresses = run.journal.data.nodes.flatMap(({ name, privateAddress }) =>
    name === changing || privateAddress === undefined ? [] : [privateAddress],
  );
  try {
    const monitors = await listMonitors(run, changing);
    const up = monitors.filter(({ isUp, address }) => isUp && addresses.includes(address));
    if (up.length > 0) return up.map(({ name }) => name);
  } catch (error) {
    if (!ClusterError.is(error, 'quorumLost', 'unitFailed')) throw error;
  }
  const names = await Promise.all(addresses.map((address) => getKey(run, `/deis/store/hosts/${address}`)));
  return names.filter((name) => name !== undefined);
}

/** A monitor that runs proves nothing: an old monitor must have it in its quorum. */
export const joinCephStep = (name: string): Step => ({
  id: `${name}.joinCeph`,
  title: `Check that ${name} has joined Ceph`,

  observe: async (run) => !(await hasCeph(run)) || !(await isMonitorLaunched(run)),

  async apply(run) {
    const { privateAddress } = nodeNamed(run, name);
    const hasJoined = async (): Promise<boolean> => {
      const up = (await listMonitors(run, name)).filter(({ isUp }) => isUp);
      // Ceph's client asks any monitor, so the answer may come from the new one.
      return up.length > 1 && up.some(({ address }) => address === privateAddress);
    };
    await waitFor(run, () => withQuorum(run, hasJoined), {
      timeoutMs: JOIN_MS,
      maxSilenceMs: SILENCE_MS,
      message:
        `The Ceph monitor on ${name} has not joined the others within ${JOIN_MS / 60_000} minutes. Check the journal of deis-store-monitor there. ` +
        `If the journal says "won leader election with quorum 0", the node has started a separate Ceph cluster: delete the ${machineWord(run.journal.data.spec)} and run Replace Node on ${name}. Otherwise run Resume Setup.`,
      remedy: 'resumeSetup',
    });
  },

  verify: unverified, // `observe` only tells whether there is a Ceph.
});
