import { ClusterError, type RetryCommand } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { offers, type CloudPart } from './cloud';
import type { Log, SecretStore } from './host';
import type { Replies } from './nodeConnection';
import type { PlatformTraits } from './platformTraits';
import type { Provider } from './provider';
import type { Approver } from '../model/gate';

/** Settings that change how the steps work. */
export interface StepSettings {
  /** The address of the platform's installer, if it has one. */
  readonly installerUrl: string;
}

/** The journal of a cluster, open for changes. */
export interface OpenJournal {
  readonly file: string;
  readonly data: Readonly<Journal>;
  /** Resolves when the change is on disk. Await it before the effect that it records. */
  change(edit: (journal: Journal) => void): Promise<void>;
  /** Rejects if another computer has taken over the cluster. Await it before an effect. */
  confirm?(): Promise<void>;
}

/** Everything that a step works with. Steps have no other input. */
export interface Run {
  readonly clusterId: string;
  readonly provider: Provider;
  readonly platform: PlatformTraits;
  readonly journal: OpenJournal;
  readonly secrets: SecretStore;
  readonly settings: StepSettings;
  readonly log: Log;
  readonly signal: AbortSignal;
  /** Aborted by Destroy Cluster, also when `signal` was aborted before. */
  readonly destroyed?: AbortSignal;
  /** The command to run again after a failure. Absent: Resume Setup. */
  readonly command?: RetryCommand;
  /** Names of the nodes to work on. Absent: all. The other nodes may be dead and are only asked about the cluster. */
  readonly scope?: readonly string[];
  /** Absent: each read asks a node. */
  readonly replies?: Replies | undefined;
  readonly approver?: Approver | undefined;
  /** Lets the timeline note whether a node is off, before that changes. Never rejects, and ends early when `signal` aborts. */
  notePower?(nodeName: string, isOff: boolean, signal: AbortSignal): Promise<void>;
  /** Reports the progress of the running step in a few words: "3 of 5 answer". */
  report(detail: string): void;
}

/**
 * One idempotent step of a plan. If `observe` returns false, `apply` does the work and `verify` checks the result. Each
 * of them may be interrupted at any point and run again from the start.
 */
export interface Step {
  readonly id: string;
  readonly title: string;
  /** The step is left out if the provider lacks this part. */
  readonly needs?: CloudPart | 'computer';
  /** Whether the step is already done. Changes nothing but the journal, where it may store ids and addresses. */
  observe(run: Run): Promise<boolean>;
  apply(run: Run): Promise<void>;
  /** Rejects when `apply` did not have the expected result. Absent: `observe` must now return true. */
  verify?(run: Run): Promise<void>;
  /** Without `verify`: the error if `observe` still returns false. Absent: one that is retried. */
  noEffect?(run: Run): ClusterError | Promise<ClusterError>;
}

/** Sets fields of the journal. Resolves when they are on disk. */
export const record = (run: Pick<Run, 'journal'>, fields: Partial<Journal>): Promise<void> =>
  run.journal.change((journal) => void Object.assign(journal, fields));

/** The `verify` of a step whose result `observe` can't tell. Each use says why. */
export const unverified = (): Promise<void> => Promise.resolve();

/** The steps that apply to the provider. */
export const stepsFor = ({ cloud, computer }: Provider, steps: readonly Step[]): Step[] =>
  steps.filter(
    ({ needs }) => needs === undefined || (needs === 'computer' ? computer !== undefined : offers(cloud, needs)),
  );

export async function verifyStep(step: Step, run: Run): Promise<void> {
  if (step.verify !== undefined) {
    await step.verify(run);
  } else if (!(await step.observe(run))) {
    if (step.noEffect !== undefined) throw await step.noEffect(run);
    // This code is retried: the provider may show a change late.
    throw new ClusterError(`"${step.title}" had no effect.`, { code: 'cloudUnavailable', remedy: 'tryAgain' });
  }
}

/** The same step for some nodes only. It has a different id, because the steps in the journal are for all nodes. */
export const inScope = (names: readonly string[], step: Step): Step => ({
  ...(step.needs !== undefined && { needs: step.needs }),
  id: `${names.join('+')}.${step.id}`,
  title: `${step.title} (${names.join(', ')})`,
  observe: (run) => step.observe({ ...run, scope: names }),
  apply: (run) => step.apply({ ...run, scope: names }),
  verify: (run) => verifyStep(step, { ...run, scope: names }),
});

/** The same step, which also starts something in the background. */
export const startAlongside = (step: Step, start: (run: Run) => void): Step => ({
  ...step,
  observe(run) {
    start(run);
    return step.observe(run);
  },
});
