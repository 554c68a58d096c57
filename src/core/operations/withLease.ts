import { randomBytes } from 'node:crypto';
import { ClusterError, invalidInput, messageOf } from '../model/errors';
import type { PlatformRun } from '../ports/platform';
import type { RosterStore } from '../ports/access';
import { record } from '../ports/step';
import { ensureQuorum } from '../provision/explain';
import { computerNameOf } from '../ssh/keys/computerName';
import { Lease } from './lease';
import { rosterStoreOf } from './reconcile';
import { tryToReconcile } from './rosterSync';
import { describeNodes } from './sharedFields';

export interface Needs {
  /** What other computers are told. */
  readonly command: string;
  /** False: if the cluster can't give its lease, the work goes on with this computer's journal. */
  readonly needsQuorum: boolean;
  readonly changesNodes: boolean;
  readonly isDestroy: boolean;
}

/**
 * Runs an operation with a journal that is up to date, while no other computer can run one.
 * @throws ClusterError locked if another computer is working on the cluster
 */
export async function withLease(
  run: PlatformRun,
  needs: Needs,
  work: (run: PlatformRun) => Promise<void>,
): Promise<void> {
  const { changesNodes, isDestroy } = needs;
  const nodesBefore = describeNodes(run.journal.data);
  const store = rosterStoreOf(run);
  const lease = store && (await takeLease(run, store, needs));
  let isClusterGone = false;
  try {
    if (changesNodes && describeNodes(run.journal.data) !== nodesBefore) throw changedElsewhere();
    await work(lease?.guard(isDestroy) ?? run);
    isClusterGone = isDestroy;
  } finally {
    await lease?.end({ isClusterGone });
  }
  // The work may have formed the cluster, updated its agents or recovered its quorum.
  if (lease === undefined && !isDestroy) await tryToReconcile(run);
}

/** Undefined: the agents are too old, or the cluster has no quorum and the work needs none. */
async function takeLease(run: PlatformRun, store: RosterStore, needs: Needs): Promise<Lease | undefined> {
  const isRequired = needs.needsQuorum && !run.journal.data.isDestroying;
  const tolerate = (error: unknown): undefined => {
    run.signal.throwIfAborted();
    if (isRequired || ClusterError.is(error, 'locked')) throw error;
    run.log.warn(`${run.clusterId}: Continuing with this computer's list of nodes. ${messageOf(error)}`);
    return undefined;
  };
  const first = await store.read(run).catch(() => ({ isCurrent: false, members: undefined }));
  run.signal.throwIfAborted();
  if (first === undefined) return undefined;
  if (!first.isCurrent && !isRequired) {
    if (first.members !== undefined) await tryToReconcile(run);
    return undefined;
  }
  if (!first.isCurrent) {
    await ensureQuorum(run);
    if ((await store.read(run)) === undefined) return undefined;
  }
  // A window that was killed has left its id, and the cluster's lock on this computer shows that it has ended.
  const id = run.journal.data.leaseId ?? randomBytes(12).toString('hex');
  await record(run, { leaseId: id });
  const work = { computer: computerNameOf(run.journal.data), command: needs.command };
  const view = await store.takeLease(run, id, work).catch(tolerate);
  if (view === undefined) return undefined;
  const lease = new Lease(run, store, id);
  try {
    await lease.reconcile(view).catch(tolerate);
    return lease;
  } catch (error) {
    await lease.end();
    throw error;
  }
}

const changedElsewhere = (): ClusterError =>
  invalidInput(
    'The nodes were changed on another computer, so this command has done nothing. This computer is now up to date. Check the nodes, then run the command again if it is still needed.',
    'refresh',
  );
