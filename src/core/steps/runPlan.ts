import { ClusterError, isCancelled, messageOf } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import type { StepProgress } from '../model/cluster/requests';
import { verifyStep, type Run, type Step } from '../ports/step';
import { withRetry } from './retry';

type StepRecord = Journal['steps'][number];

export interface PlanOptions {
  /** Whether this plan replaces the journal's list of steps. Otherwise it only marks steps in the list as done. */
  readonly ownsSteps: boolean;
  /** `done` is the fraction of steps that are completed. */
  readonly onProgress: (step: string, done: number, progress: StepProgress) => void;
  /** Called after each failure of a step. Rejects with the underlying cause, such as wrongAccount or quorumLost. */
  readonly explain?: (run: Run) => Promise<void>;
}

/**
 * Runs the steps in order. To resume, run the same plan again: completed steps are skipped. The journal names the
 * running step before it has any effect.
 */
export async function runPlan(steps: readonly Step[], run: Run, options: PlanOptions): Promise<void> {
  if (options.ownsSteps) {
    await run.journal.change((journal) => {
      journal.steps = steps.map(({ id, title }) => {
        const before = journal.steps.find((step) => step.id === id);
        return { id, title, state: before?.state === 'done' ? 'done' : 'pending' };
      });
    });
  }
  let previous: Step | undefined;
  for (const [index, step] of steps.entries()) {
    run.signal.throwIfAborted();
    const done = index / steps.length;
    options.onProgress(step.title, done, { stepId: step.id });
    let last = '';
    const report = (detail: string): void => {
      if (detail !== last) {
        last = detail;
        run.report(detail);
        options.onProgress(step.title, done, { stepId: step.id, detail });
      }
    };
    // One write for the completed step and the next one.
    await setStates(run, { done: previous, running: options.ownsSteps ? step : undefined });
    await runStep(step, { ...run, report }, options);
    previous = step;
  }
  await setStates(run, { done: previous });
}

async function runStep(step: Step, run: Run, { ownsSteps, explain }: PlanOptions): Promise<void> {
  run.log.info(`${run.clusterId}: ${step.title}`);
  try {
    const explainedAttempt = async (): Promise<void> => {
      try {
        await attempt(step, run);
      } catch (error) {
        // Checked before the next attempt, because retries don't help against such a cause.
        throw await findCause(run, error, explain);
      }
    };
    await withRetry(explainedAttempt, {
      clock: run.provider.clock,
      signal: run.signal,
      log: run.log,
      what: step.title,
      onPause: (reason) => run.report(`Trying again: ${reason}`),
    });
  } catch (error) {
    if (ownsSteps) {
      const isStopped = run.signal.aborted || isCancelled(error);
      const detail = messageOf(error);
      await setStates(run, isStopped ? { pending: step } : { failed: step, detail });
    }
    throw error;
  }
}

/** The underlying cause of the error, or the error itself when none is found. */
export async function findCause(run: Run, error: unknown, explain: PlanOptions['explain']): Promise<unknown> {
  if (run.signal.aborted || isCancelled(error) || !ClusterError.is(error) || explain === undefined) {
    return error;
  }
  return await explain(run).then(
    () => error,
    (cause: unknown) => (ClusterError.is(cause, 'wrongAccount', 'quorumLost', 'sshBlocked') ? cause : error),
  );
}

async function attempt(step: Step, run: Run): Promise<void> {
  if (await step.observe(run)) {
    run.log.debug(`${run.clusterId}: ${step.title}: already done`);
    return;
  }
  await run.journal.confirm?.();
  run.signal.throwIfAborted();
  await step.apply(run);
  await verifyStep(step, run);
}

type Change = Partial<Record<StepRecord['state'], Step | undefined>> & { readonly detail?: string };

/** Changes the states of steps in the journal's list. Other steps are ignored. */
async function setStates(run: Run, change: Change): Promise<void> {
  const next = run.journal.data.steps.map((record): StepRecord => {
    const state = STATES.find((candidate) => change[candidate]?.id === record.id);
    return state === undefined
      ? record
      : {
          id: record.id,
          title: record.title,
          state,
          ...(state === 'failed' && change.detail !== undefined ? { detail: change.detail } : {}),
        };
  });
  if (next.some((record, i) => record.state !== run.journal.data.steps[i]?.state)) {
    await run.journal.change((journal) => {
      journal.steps = next;
    });
  }
}

const STATES = ['pending', 'running', 'done', 'failed'] as const;
