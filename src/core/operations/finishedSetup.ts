import { invalidInput } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { clusterName } from '../model/cluster/names';
import { record, type Run } from '../ports/step';

type Shown = Pick<Journal, 'steps' | 'problem'>;

interface Progress {
  readonly wasSetUp?: boolean | undefined;
  readonly steps: readonly { readonly state: string }[];
}

/** Journals of earlier versions have no `wasSetUp`; their steps tell. */
export const hasFinished = ({ wasSetUp, steps }: Progress): boolean =>
  wasSetUp === true || (steps.length > 0 && steps.every(({ state }) => state === 'done'));

/**
 * For the commands of the platform. A whole setup that has stopped after the cluster formed allows them, because they may remove
 * the cause. @throws ClusterError invalidInput
 */
export function refuseStoppedSetup(journal: Readonly<Journal>): void {
  if (hasFinished(journal) || (journal.isFormed === true && journal.spec.stepByStep !== true)) return;
  throw invalidInput(`The setup of ${clusterName(journal)} has not finished. Run Resume Setup first.`, 'resumeSetup');
}

/** Call this before a plan resets the steps. */
export async function rememberFinishedSetup(run: Run): Promise<void> {
  const { data } = run.journal;
  if (data.wasSetUp !== true && hasFinished(data)) await record(run, { wasSetUp: true });
}

/** Clears the failure of a resumed setup after the nodes have changed: it no longer applies. */
export function forgetFailedResume(journal: Journal): void {
  if (journal.wasSetUp === true) {
    journal.steps = journal.steps.map(asDone);
  }
}

const asDone = ({ id, title }: Journal['steps'][number]): Journal['steps'][number] => ({ id, title, state: 'done' });

/**
 * A finished setup stays finished when a later Resume Setup fails: the failure is shown as a problem of a running
 * cluster.
 */
export function withFinishedSetup(journal: Journal, { steps, problem }: Shown): Shown {
  if (journal.wasSetUp !== true) {
    return { steps, ...(problem === undefined ? {} : { problem }) };
  }
  const failed = steps.find(({ state }) => state === 'failed');
  const reason = failed?.detail === undefined ? '' : `: ${failed.detail}`;
  const problems = [problem, failed === undefined ? undefined : `Resume Setup failed at "${failed.title}"${reason}`];
  const texts = problems.filter((text) => text !== undefined);
  return {
    steps: steps.map(asDone),
    ...(texts.length === 0 ? {} : { problem: texts.join(' ') }),
  };
}
