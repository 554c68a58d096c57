/** A rollback does not wait for a build. It takes the app's lock in one write, so that no waiting push comes between. */
import type { AppRecord } from '../../cluster/appRecord';
import { AgentError } from '../../errors';
import { SECOND, sleep } from '../../system/timing';
import { reportIfUnexpected } from '../../system/unexpected';
import type { Agent } from '../agent';

export const stoppedByRollBack = (app: string): AgentError =>
  new AgentError(
    'failed',
    `A rollback of ${app} has stopped this deploy, so nothing was released. If this code should replace the rollback, deploy it again.`,
  );

/** The record with `change` as its lock, if that change may have the lock now. */
export function withLockTaken(app: AppRecord, change: NonNullable<AppRecord['change']>): AppRecord {
  if (app.change === undefined) return { ...app, change };
  const goesFirst = change.job === 'rollback' && app.change.isBuilding === true;
  return goesFirst ? { ...app, change, stoppedBuild: app.change.id } : app;
}

/** Runs the build of the change `id`, with a signal that also aborts when a rollback has taken its lock. */
export async function untilRolledBack<T>(
  { view }: Agent,
  { app, id, signal }: { readonly app: string; readonly id: string; readonly signal: AbortSignal },
  build: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const stopped = new AbortController();
  const ended = new AbortController();
  const watch = async (): Promise<void> => {
    while (!ended.signal.aborted) {
      if (view.known.state.apps.some(({ stoppedBuild }) => stoppedBuild === id)) stopped.abort(stoppedByRollBack(app));
      await sleep(SECOND);
    }
  };
  watch().catch(reportIfUnexpected);
  try {
    return await build(AbortSignal.any([signal, stopped.signal]));
  } catch (error) {
    stopped.signal.throwIfAborted();
    throw error;
  } finally {
    ended.abort();
  }
}
