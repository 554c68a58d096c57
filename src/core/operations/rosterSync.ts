import { messageOf } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import type { RunningOperations } from '../steps/runningOperations';
import type { PlatformRun } from '../ports/platform';
import type { RosterView } from '../ports/access';
import { record } from '../ports/step';
import type { ClusterStore } from './clusterStore';
import { readListedKeys } from './listedKeys';
import { reconcile, rosterStoreOf } from './reconcile';
import { checksumOf } from './sharedFields';

/** Reconciles the journal with the roster, and passes what has changed to `save`. A failure is only logged. */
export async function tryToReconcile(
  run: PlatformRun,
  save = (fields: Partial<Journal>): Promise<void> => record(run, fields),
): Promise<RosterView | undefined> {
  const store = rosterStoreOf(run);
  let view: RosterView | undefined;
  try {
    view = await store?.read(run);
    if (store === undefined || view === undefined) return undefined;
    const keys = await readListedKeys(run, store, view);
    if (keys !== undefined) await save(keys);
    const fields = await reconcile(run, view, (revision, text) => store.store(run, { revision, text }));
    if (fields !== undefined) await save(fields);
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.debug(`${run.clusterId}: The list of nodes was not compared with the cluster's. ${messageOf(error)}`);
  }
  return view;
}

/** Brings journals up to date outside of operations. It holds a cluster's lock only while it writes the file. */
export class RosterSync {
  readonly #writes = new Map<string, Promise<unknown>>();

  constructor(
    private readonly clusterStore: ClusterStore,
    private readonly operations: RunningOperations,
  ) {}

  /** Await it before taking the lock, so that no command of this window is refused because of such a write. */
  async whenWritten(clusterId: string): Promise<void> {
    await this.#writes.get(clusterId);
  }

  catchUp(run: PlatformRun): Promise<RosterView | undefined> {
    const { clusterId, signal } = run;
    const before = run.journal.data;
    const write = async (fields: Partial<Journal>): Promise<void> => {
      const journal = await this.clusterStore.open(clusterId);
      // An operation may have run since the journal was read.
      if (markOf(journal.data) === markOf(before)) await record({ journal }, fields);
    };
    return tryToReconcile(run, async (fields) => {
      const writing = this.whenWritten(clusterId).then(() =>
        this.operations.run(clusterId, { activity: 'working', signal }, () => write(fields)),
      );
      this.#writes.set(clusterId, Promise.allSettled([writing]));
      await writing;
    });
  }
}

const markOf = (journal: Journal): string => `${journal.agreed?.revision ?? 0} ${checksumOf(journal)}`;
