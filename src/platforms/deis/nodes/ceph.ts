import { ClusterError, ignoring } from '../../../core/model/errors';
import { SILENCE_MS, waitFor, waitForValue } from '../../../core/steps/poll';
import { Stopwatch } from '../../../core/steps/stopwatch';
import type { Run } from '../../../core/ports/step';
import { deleteKey, getKey } from '../clients/anyNode';
import type { CephHealth, CephOsd } from '../clients/ceph';
import { withQuorum } from '../clients/etcdMembers';
import { ceph, hasCeph, listOsds, readHealth } from './cephClient';
import { MAX_STOPPING_MS, stopContainer, type LeavingNode } from './leavingNode';
import { refuseToBreakMajority, releaseMonitor, removeMonitor, removeStoppedMonitor } from './removeMonitor';

/** Deis keeps three copies of all data, each on another node. */
const COPIES = 3;
/** Ceph reports the new state of its data some seconds after a change. */
const FIRST_CHECK_MS = 10_000;
const MAX_COPYING_MS = 15 * 60_000;
/** A monitor of a node that swaps. */
const MAX_STARTING_MS = 10 * 60_000;
const CHECK_MS = 60_000;
/** A killed OSD (Ceph's object store) is still reported as up for this long. */
const MAX_MISSING_MS = 30_000;
const POLL_MS = 2_000;

/** The state of the platform's data. Undefined if the platform is not installed or was never started. */
export async function cephHealth(run: Run): Promise<CephHealth | undefined> {
  return (await hasCeph(run)) ? await readHealth(run) : undefined;
}

/**
 * Removes a node's OSD and monitor from Ceph, as the Deis guide for removing hosts does. It can be interrupted and repeated.
 * A running node keeps its data until all of it is copied.
 */
export async function leaveCeph(run: Run, node: LeavingNode): Promise<void> {
  if (!(await hasCeph(run))) {
    return;
  }
  await removeStoppedMonitor(run, node);
  for (const { id } of await osdsOf(run, node)) {
    await copyData(run, node, id);
    await releaseMonitor(run, node); // A node that refuses SSH is powered off next.
    await stopOsd(run, node, id);
    await forgetOsd(run, node, id);
  }
  await removeMonitor(run, node);
}

/**
 * Refuses to remove the node if Ceph needs it for its majority, does not answer or is stopped, and if the node may have the only copy
 * of some data: whether the others have all of it can only be told while there are as many OSDs as copies.
 * @throws ClusterError quorumLost or unitFailed
 */
export async function refuseToLeaveCeph(run: Run, node: LeavingNode): Promise<void> {
  if (!(await hasCeph(run))) return;
  await refuseToBreakMajority(run, node);
  const up = (await listOsds(run, node.name)).filter(({ isUp }) => isUp);
  if (up.length < COPIES && up.some(({ address }) => address === node.privateAddress)) {
    throw new ClusterError(
      `${node.name} may have the only copy of some of the platform's data: ${up.length} Ceph OSDs are up, but ${COPIES} are needed. Power on the other nodes, or run Replace Node on the deleted ones first.`,
      { code: 'quorumLost', remedy: 'powerOnNode' },
    );
  }
}

/** Copies the data of a running node to the others. The node stays in Ceph, and `returnData` undoes this. */
export async function moveData(run: Run, node: LeavingNode): Promise<void> {
  if (!(await hasCeph(run))) return;
  for (const { id } of await osdsOf(run, node)) await copyData(run, node, id);
}

/** Stores data on the node again after `moveData`. First waits for its monitor, which Ceph may need for a majority. */
export async function returnData(run: Run, node: LeavingNode): Promise<void> {
  if (!(await hasCeph(run))) return;
  const osds = await waitForValue(run, () => osdsOf(run, node).catch(ignoring('quorumLost')), {
    timeoutMs: MAX_STARTING_MS,
    message: `The Ceph monitor on ${node.name} did not start again within ${MAX_STARTING_MS / 60_000} minutes. Check the journal of deis-store-monitor there, then run Resume Setup.`,
    remedy: 'resumeSetup',
  });
  for (const { id } of osds.filter(({ isIn }) => !isIn)) {
    await ceph(run, ['osd', 'in', String(id)], node.name);
  }
}

/** Removes a node from Ceph that was lost together with others. Nothing is copied. */
export async function forgetInCeph(run: Run, node: LeavingNode): Promise<void> {
  for (const { id, isUp } of await osdsOf(run, node)) {
    if (isUp) {
      // The monitors still count it as up.
      await ceph(run, ['osd', 'down', String(id)], node.name);
    }
    await ceph(run, ['osd', 'out', String(id)], node.name);
    await forgetOsd(run, node, id);
  }
  await removeMonitor(run, node);
}

/** Compared by address: an OSD number may have been reused. Only an OSD that never started has no address. */
async function osdsOf(run: Run, node: LeavingNode): Promise<CephOsd[]> {
  const id = await getKey(run, osdKey(node));
  return (await listOsds(run, node.name)).filter(
    (osd) => osd.address === node.privateAddress || (osd.address === undefined && String(osd.id) === id),
  );
}

const osdKey = ({ privateAddress }: LeavingNode): string => `/deis/store/osds/${privateAddress}`;

async function copyData(run: Run, node: LeavingNode, id: number): Promise<void> {
  run.report(`copying the data of ${node.name} to other nodes`);
  const osds = await listOsds(run, node.name);
  const own = osds.find((osd) => osd.id === id);
  const isOut = own?.isIn === false;
  const others = osds.filter((osd) => osd.isUp && osd.isIn && osd.id !== id).length;
  // An OSD that is out may have been stopped a moment ago, after its data was copied.
  const isAlive = own?.isUp === true && (!isOut || (await staysUp(run, node, id)));
  if (others < COPIES && isAlive) {
    // Its data can only be checked while it is in: with fewer OSDs than copies, Ceph never reports its data as clean.
    if (isOut) await ceph(run, ['osd', 'in', String(id)], node.name);
    await waitForCopies(run, node, { isAlive, isOut: false });
  }
  await ceph(run, ['osd', 'out', String(id)], node.name);
  if (others >= COPIES) {
    await waitForCopies(run, node, { isAlive, isOut: true });
  } else {
    run.log.warn(
      `Fewer than ${COPIES} other Ceph OSDs are up, so Ceph can't keep ${COPIES} copies without ${node.name}.`,
    );
  }
}

async function forgetOsd(run: Run, node: LeavingNode, id: number): Promise<void> {
  await ceph(run, ['osd', 'crush', 'remove', `osd.${id}`], node.name);
  await ceph(run, ['auth', 'del', `osd.${id}`], node.name);
  // Deleted before the OSD number is freed, because the next node that joins gets it.
  await deleteKey(run, osdKey(node));
  await ceph(run, ['osd', 'rm', String(id)], node.name);
}

interface LeavingOsd {
  readonly isAlive: boolean;
  readonly isOut: boolean;
}

/** The data of a running node must be copied first. The data of a dead node is lost, so waiting for it has a limit. */
async function waitForCopies(run: Run, node: LeavingNode, { isAlive, isOut }: LeavingOsd): Promise<void> {
  const { clock } = run.provider;
  if (isOut) await clock.sleep(FIRST_CHECK_MS, run.signal);
  const where = isOut ? ` without ${node.name}` : '';
  let percent = 0;
  const sinceCheck = new Stopwatch(clock);
  const isCopied = async (): Promise<boolean> => {
    if (sinceCheck.elapsedMs >= CHECK_MS) {
      await node.check?.();
      sinceCheck.reset();
    }
    const { clean } = await readHealth(run, node.name);
    percent = Math.floor(100 * clean);
    run.report(`${percent}% of the platform's data is fully replicated${where}`);
    return clean === 1;
  };
  const message = (): string =>
    `Only ${percent}% of the platform's data is fully replicated${where} after ` +
    `${MAX_COPYING_MS / 60_000} minutes. Ceph is still copying. Run Resume Setup to keep waiting.`;
  try {
    await waitFor(run, () => withQuorum(run, isCopied), {
      timeoutMs: MAX_COPYING_MS,
      maxSilenceMs: SILENCE_MS,
      message,
      remedy: 'resumeSetup',
    });
  } catch (error) {
    if (isAlive || !ClusterError.is(error, 'timedOut')) {
      throw error;
    }
    run.log.warn(error.message);
  }
}

const isUp = async (run: Run, node: LeavingNode, id: number): Promise<boolean> =>
  (await listOsds(run, node.name)).some((osd) => osd.id === id && osd.isUp);

async function staysUp(run: Run, node: LeavingNode, id: number): Promise<boolean> {
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  while (await isUp(run, node, id)) {
    if (stopwatch.elapsedMs > MAX_MISSING_MS) return true;
    await clock.sleep(POLL_MS, run.signal);
  }
  return false;
}

async function stopOsd(run: Run, node: LeavingNode, id: number): Promise<void> {
  if (!(await isUp(run, node, id))) {
    return;
  }
  await stopContainer(run, node, 'deis-store-daemon');
  await waitFor(run, async () => !(await isUp(run, node, id)), {
    timeoutMs: MAX_STOPPING_MS,
    message: `The Ceph OSD on ${node.name} (osd.${id}) did not stop. Stop deis-store-daemon there, then run Resume Setup.`,
    remedy: 'resumeSetup',
  });
}
