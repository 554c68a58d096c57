import { isCancelledByDestroy } from '../model/errors';
import type { Run } from '../ports/step';

/** For work that must not stop in the middle: only Destroy Cluster ends it. */
export function untilDestroyed<R extends Run>(run: R): R {
  const end = new AbortController();
  const endIfDestroyed = (): void => {
    if (isCancelledByDestroy(run.signal.reason)) end.abort(run.signal.reason);
  };
  if (run.signal.aborted) endIfDestroyed();
  else run.signal.addEventListener('abort', endIfDestroyed, { once: true });
  return { ...run, signal: AbortSignal.any([end.signal, ...(run.destroyed === undefined ? [] : [run.destroyed])]) };
}
