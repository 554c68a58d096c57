import { ClusterError } from '../model/errors';
import type { PlatformRun } from '../ports/platform';
import { record } from '../ports/step';
import { ensureQuorum } from '../provision/explain';
import { reconcile, rosterStoreOf } from './reconcile';
import { tryToReconcile } from './rosterSync';
import { describeNodes } from './sharedFields';

export interface Needs {
  /** False: if the cluster can't be asked, the work goes on with this computer's journal. */
  readonly needsQuorum: boolean;
  readonly changesNodes: boolean;
  readonly isDestroy: boolean;
}

/** Runs an operation with a journal that is up to date, and then stores its changes in the cluster. */
export async function withRoster(
  run: PlatformRun,
  { needsQuorum, changesNodes, isDestroy }: Needs,
  work: (run: PlatformRun) => Promise<void>,
): Promise<void> {
  const before = describeNodes(run.journal.data);
  const store = rosterStoreOf(run);
  const first = await tryToReconcile(run);
  if (store !== undefined && needsQuorum && !run.journal.data.isDestroying) {
    if (first?.isCurrent !== true) await ensureQuorum(run);
    const view = await store.read(run);
    const fields = view && (await reconcile(run, view, (revision, text) => store.store(run, { revision, text })));
    if (fields !== undefined) await record(run, fields);
  }
  if (changesNodes && describeNodes(run.journal.data) !== before) throw changedElsewhere();
  await work(run);
  if (!isDestroy) await tryToReconcile(run);
}

const changedElsewhere = (): ClusterError =>
  new ClusterError(
    'The nodes were changed on another computer, so this command has done nothing. This computer is now up to date. Check the nodes, then run the command again if it is still needed.',
    { code: 'invalidInput', remedy: 'refresh' },
  );
