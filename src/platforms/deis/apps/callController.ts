import { ClusterError, isCancelled } from '../../../core/model/errors';
import type { AppChange } from '../../../core/ports/apps';
import type { Run } from '../../../core/ports/step';
import { untilDestroyed } from '../../../core/steps/runningOperations';
import type { Controller } from '../clients/controllerApi';
import { waitForController } from './askController';
import { allowLongDomains } from './routes';
import { withController } from './withController';

/** How often the progress of a long call is read, in provider time. */
const PROGRESS_MS = 2_000;

interface Options {
  /** False: the work is completed after a cancel, because half of it would leave the app without processes. */
  readonly isCancellable?: boolean;
  /** Read every few seconds while the work runs, and shown as its progress. */
  readonly progress?: (controller: Controller) => Promise<string>;
}

/** A change that the controller makes. @throws ClusterError locked if it was cancelled too late */
export const callController =
  <T>(work: (controller: Controller, run: Run) => Promise<T>, options: Options = {}): AppChange<T> =>
  async (run, { title, signal }) => {
    const { isCancellable = true, progress } = options;
    await waitForController(run);
    const workRun = isCancellable ? run : untilDestroyed(run);
    let isBegun = false;
    const value = await withController(workRun, async (controller) => {
      isBegun = true;
      const stop = progress && reportProgress(run, () => progress(controller));
      try {
        // Most changes move processes to other ports, which the routers must learn.
        await allowLongDomains(workRun);
        return await work(controller, workRun);
      } finally {
        stop?.();
      }
    }).catch((error: unknown) => {
      throw isBegun && signal.aborted && isCancelled(error) ? maybeTooLate(title) : error;
    });
    if (signal.aborted) throw tooLate(title);
    return value;
  };

const tooLate = (title: string): ClusterError =>
  new ClusterError(`Too late to cancel "${title}": the Deis controller has completed it.`, {
    code: 'locked',
    remedy: 'refresh',
  });

/** The controller does not notice that its answer is no longer awaited. */
const maybeTooLate = (title: string): ClusterError =>
  new ClusterError(
    `It may be too late to cancel "${title}": the Deis controller completes what it has begun. Check the app in a minute.`,
    { code: 'locked', remedy: 'refresh' },
  );

/** Returns what stops it. */
function reportProgress(run: Run, read: () => Promise<string>): () => void {
  const stopped = new AbortController();
  const signal = AbortSignal.any([run.signal, stopped.signal]);
  const repeat = async (): Promise<void> => {
    for (;;) {
      await run.provider.clock.sleep(PROGRESS_MS, signal);
      const text = await read();
      signal.throwIfAborted();
      run.report(text);
    }
  };
  // Progress is a convenience: when it can't be read, the work itself reports the failure.
  void repeat().catch(() => undefined);
  return () => stopped.abort();
}

/**
 * For a call that must not run twice. When the connection to a node breaks, the call is tried through another node: from the
 * second time on, `resume` is called instead.
 */
export function sendOnce<T>(
  send: (controller: Controller) => Promise<T>,
  resume: (controller: Controller) => Promise<T>,
): (controller: Controller) => Promise<T> {
  let isSent = false;
  return async (controller) => {
    if (isSent) return await resume(controller);
    isSent = true;
    try {
      return await send(controller);
    } catch (error) {
      if (ClusterError.is(error, 'loginRejected')) isSent = false; // The controller has not run it.
      throw error;
    }
  };
}
