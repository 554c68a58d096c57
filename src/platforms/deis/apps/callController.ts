import { ClusterError, isCancelled } from '../../../core/model/errors';
import type { OperatorParts } from '../../../core/cluster/operatorParts';
import type { Run } from '../../../core/ports/step';
import { untilDestroyed } from '../../../core/plan/untilDestroyed';
import type { OperationContext } from '../../../core/model/requests';
import type { Controller } from '../clients/controllerApi';
import { waitForController } from './waitForController';
import { withController } from './withController';

/** How often the progress of a long call is read, in provider time. */
const PROGRESS_MS = 2_000;

export interface ControllerWork<T> {
  readonly clusterId: string;
  /** What the user sees as progress, such as "Scale my-app". */
  readonly title: string;
  readonly context: OperationContext;
  readonly work: (controller: Controller, run: Run) => Promise<T>;
  /** False: the work is completed after a cancel, because half of it would leave the app without processes. */
  readonly isCancellable?: boolean;
  /** Read every few seconds while `work` runs, and shown as its progress. */
  readonly progress?: (controller: Controller) => Promise<string>;
}

/**
 * Runs work with the controller beside other work on the cluster, such as a node that is being replaced.
 * @throws ClusterError locked if it was cancelled too late
 */
export async function callController<T>(parts: OperatorParts, options: ControllerWork<T>): Promise<T> {
  const { clusterId, title, context, work, isCancellable = true, progress } = options;
  let result: { readonly value: T } | undefined;
  let refusal: unknown;
  let isBegun = false;
  const step = {
    id: 'app',
    title,
    observe: () => Promise.resolve(false),
    verify: () => Promise.resolve(),
    async apply(run: Run): Promise<void> {
      try {
        await waitForController(run);
        const workRun = isCancellable ? run : untilDestroyed(run);
        const value = await withController(workRun, async (controller) => {
          isBegun = true;
          const stop = progress === undefined ? undefined : reportProgress(run, () => progress(controller));
          try {
            return await work(controller, workRun);
          } finally {
            stop?.();
          }
        });
        if (context.signal.aborted) refusal = tooLate(title);
        else result = { value };
      } catch (error) {
        if (isBegun && context.signal.aborted) {
          // A cancelled plan would hide the error.
          refusal = isCancelled(error) ? maybeTooLate(title) : error;
          return;
        }
        // The controller has answered, so that no other cause needs to be looked for.
        const isAnswer = ClusterError.is(
          error,
          'controllerRefused',
          'notFound',
          'loginRejected',
          'invalidInput',
          'locked',
        );
        if (!isAnswer) throw error;
        refusal = error;
      }
    },
  };
  await parts.jobs.runBeside(clusterId, [step], context, { needsQuorum: true });
  if (result === undefined) throw refusal;
  return result.value;
}

const tooLate = (title: string): ClusterError =>
  new ClusterError(`Too late to cancel "${title}": the Deis controller has completed it.`, {
    code: 'locked',
    remedy: 'refresh',
  });

/** The controller does not notice that its answer is no longer awaited. */
const maybeTooLate = (title: string): ClusterError =>
  new ClusterError(
    `It may be too late to cancel "${title}": the Deis controller completes what it has begun. Look at the app in a minute.`,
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
