import { ensurePoweredOff } from '../../../core/provision/powerSteps';
import { findMachine } from '../../../core/nodes/quorumLoss';
import { nodeNamed, onEachNode, type Outcome } from '../../../core/ssh/nodes';
import { SILENCE_MS, waitFor } from '../../../core/steps/poll';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { parseStuckGroups } from '../clients/ceph';
import { withQuorum } from '../clients/etcdMembers';
import { forgetInCeph } from './ceph';
import { ceph, hasCeph, listMonitors, listOsds, runInMonitor } from './cephClient';
import { machineWord } from '../../../core/model/machines/providers';

const START_MS = 10 * 60_000;
/** An OSD that has a copy reports it within seconds. Data that stays stale this long has no copy. */
const STALE_S = 60;
/** There may be hundreds of groups, and each call of Ceph's client takes a second or more. */
const BATCH_SIZE = 10;
const CREATE = 'for group in "$@"; do ceph pg force_create_pg "$group" || exit; done';

/** Removes all lost OSDs together, so that the remaining data moves only once. */
export const forgetStoresStep: Step = {
  id: 'recover.forgetStores',
  title: 'Remove the lost OSDs from Ceph',
  observe: async (run) => !(await hasCeph(run)),
  async apply(run) {
    await stopLeavingNode(run);
    for (const privateAddress of await lostAddresses(run)) {
      const node = run.journal.data.nodes.find((candidate) => candidate.privateAddress === privateAddress);
      const name = node?.name ?? privateAddress;
      run.report(name);
      await forgetInCeph(run, { name, privateAddress });
    }
  },
  verify: unverified, // `observe` only tells whether there is a Ceph.
};

/** Powers off the old machine of an unfinished change, which is deleted next: Ceph does not remove an OSD that still runs. */
async function stopLeavingNode(run: Run): Promise<void> {
  const { nodeChange, recovery } = run.journal.data;
  if (nodeChange?.leaving?.instanceId === undefined || recovery?.lost?.includes(nodeChange.node) !== true) return;
  const isOld = nodeNamed(run, nodeChange.node).instanceId === nodeChange.leaving.instanceId;
  if (isOld) await ensurePoweredOff(run, nodeChange.node);
}

/** The addresses that Ceph knows but that no node has, including those of nodes that left long ago. */
async function lostAddresses(run: Run): Promise<string[]> {
  const osds = await listOsds(run);
  const monitors = await listMonitors(run);
  const known = [...osds, ...monitors].flatMap(({ address }) => (address === undefined ? [] : [address]));
  const kept = await keptAddresses(run);
  return [...new Set(known)].filter((address) => !kept.has(address));
}

/** A restarting node keeps its data: it was not given up, and its machine exists. */
async function keptAddresses(run: Run): Promise<ReadonlySet<string | undefined>> {
  const { recovery, nodeChange } = run.journal.data;
  const isKept = async (outcome: Outcome<void>): Promise<boolean> => {
    if (recovery?.lost?.includes(outcome.name) === true) {
      // A node that is being replaced may still answer, but runs no OSD any more.
      return 'value' in outcome && outcome.name !== nodeChange?.node;
    }
    return 'value' in outcome || (await findMachine(run, outcome.name, outcome.error)) === 'mayReturn';
  };
  const outcomes = await onEachNode(run, () => Promise.resolve());
  const kept = await Promise.all(outcomes.map(isKept));
  return new Set(outcomes.filter((_, i) => kept[i]).map(({ name }) => nodeNamed(run, name).privateAddress));
}

/**
 * Ceph blocks clients that read data without a remaining copy. Every new node does that when it mounts the file system. The
 * lost placement groups are recreated empty.
 */
export const recreateLostDataStep: Step = {
  id: 'recover.lostData',
  title: 'Recreate the lost placement groups in Ceph',
  observe: async (run) => !(await hasCeph(run)),
  async apply(run) {
    await waitForStores(run);
    if ((await listLost(run)).length === 0) return;
    await run.provider.clock.sleep(STALE_S * 1000, run.signal);
    await waitForStores(run);
    const lost = await listLost(run);
    run.log.warn(
      `${run.clusterId}: ${lost.length} placement groups of Ceph have no copy left and are recreated empty.`,
    );
    for (let done = 0; done < lost.length; done += BATCH_SIZE) {
      run.report(`${done} of ${lost.length}`);
      await runInMonitor(run, ['sh', '-c', CREATE, 'sh', ...lost.slice(done, done + BATCH_SIZE)]);
    }
  },
  verify: unverified, // `observe` only tells whether there is a Ceph.
};

const listLost = async (run: Run): Promise<string[]> =>
  parseStuckGroups(await ceph(run, ['pg', 'dump_stuck', 'stale', String(STALE_S), '--format', 'json']));

/** Data on an OSD that is down would look lost. */
async function waitForStores(run: Run): Promise<void> {
  let missing: string[] = [];
  const areUp = async (): Promise<boolean> => {
    const osds = await listOsds(run);
    // An OSD that has never started has no data.
    missing = osds.flatMap(({ id, address, isUp }) =>
      isUp || address === undefined ? [] : [`osd.${id} at ${address}`],
    );
    return osds.length > 0 && missing.length === 0;
  };
  await waitFor(run, () => withQuorum(run, areUp), {
    timeoutMs: START_MS,
    maxSilenceMs: SILENCE_MS,
    message: () =>
      `Ceph OSDs are down: ${missing.join(', ')}. Power on these nodes, or check the journal of deis-store-daemon there. If a node can't be saved, delete its ${machineWord(run.journal.data.spec)}. Then run Resume Setup.`,
    remedy: 'resumeSetup',
  });
}
