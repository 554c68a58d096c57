import type { ClusterStore } from './clusterStore';
import { required, type Ability } from '../model/cluster/abilities';
import { ClusterError, type Remedy, type RetryCommand } from '../model/errors';
import { ensureSameAccount } from '../provision/account';
import { ensureQuorum, explainFailure, outdatedRecords } from '../provision/explain';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { OperationContext } from '../model/cluster/requests';
import type { ProviderName } from '../model/machines/providers';
import type { Activity } from '../steps/lock';
import type { RunningOperations } from '../steps/runningOperations';
import { runPlan } from '../steps/runPlan';
import { stepsFor, type StepSettings, type OpenJournal, type Run, type Step } from '../ports/step';
import type { Log, SecretStore } from '../ports/host';
import type { Provider } from '../ports/provider';
import type { Platform, PlatformRun } from '../ports/platform';
import type { Work } from '../model/cluster/access';
import { RosterSync } from './rosterSync';
import { withLease } from './withLease';

export interface RunnerDeps {
  notePower?(clusterId: string, nodeName: string, isOff: boolean, signal: AbortSignal): Promise<void>;
  openProvider(name: ProviderName): Promise<Provider>;
  platformOf(spec: Pick<ClusterSpec, 'platform'>): Platform;
  /** Read again for each operation. */
  settings(): StepSettings;
  readonly secrets: SecretStore;
  readonly log: Log;
}

export interface Operation {
  readonly clusterId: string;
  readonly activity: Activity;
  readonly context: OperationContext;
  /** Called with the lock held and the current journal. Throws if the state of the cluster does not allow the operation. */
  readonly steps: (journal: OpenJournal, platform: Platform) => readonly Step[];
  /** What other computers are told. The default is the title of `command`. */
  readonly title?: string;
  /** The command that error messages name instead of Resume Setup. */
  readonly command?: RetryCommand;
  /** Once the cluster has formed, refuses to start without quorum, and reports a lost quorum as the cause of a failure. */
  readonly needsQuorum?: boolean;
  /** With `needsQuorum`: the operation changes nodes. Refuses if another computer has changed them since the journal was written. */
  readonly changesNodes?: boolean;
  /** Called before the first step, with the lock held. */
  readonly before?: (run: PlatformRun) => Promise<void>;
  /** Wraps the run of the steps, with the lock held. */
  readonly around?: (run: PlatformRun, work: () => Promise<unknown>) => Promise<unknown>;
  /** Called if the cluster has a member that the journal lacks. True: it has changed the journal. */
  readonly correctRecords?: (run: PlatformRun) => Promise<boolean>;
  /** Called after a failure or a cancel, with the lock held. The error is still thrown. */
  readonly onFailure?: (run: Run, error: unknown) => Promise<void>;
}

/** For errors of commands on one node, unit or app. Resume Setup would run the whole setup, but not the command. */
const SAME_COMMAND: RetryCommand = { title: 'the same command', remedy: 'refresh' };

const TITLES: Record<Activity, string> = {
  creating: 'Resume Setup',
  destroying: 'Destroy Cluster',
  working: 'a command',
};

/** Runs plans, one at a time for each cluster. */
export class OperationRunner {
  readonly #sync: RosterSync;

  constructor(
    private readonly deps: RunnerDeps,
    private readonly clusterStore: ClusterStore,
    private readonly operations: RunningOperations,
  ) {
    this.#sync = new RosterSync(clusterStore, operations);
  }

  /** @throws ClusterError locked while anything else works on the cluster, in any window or on another computer */
  async run(operation: Operation): Promise<void> {
    const { clusterId, activity, context, command, needsQuorum = false, changesNodes = false } = operation;
    await this.#sync.whenWritten(clusterId);
    await this.operations.run(clusterId, { activity, signal: context.signal }, async (signal) => {
      const run: PlatformRun = {
        ...(await this.#open(clusterId, signal)),
        ...(command === undefined ? {} : { command }),
        report: (detail) => this.clusterStore.note(clusterId, detail),
      };
      const title = operation.title ?? command?.title ?? TITLES[activity];
      const needs = { command: title, needsQuorum, changesNodes, isDestroy: activity === 'destroying' };
      await withLease(run, needs, (current) => runOperation(current, operation));
    });
  }

  /** Brings the journal up to date with the cluster's roster, if a node answers. Resolves with what another computer is doing. */
  async catchUp(clusterId: string, signal: AbortSignal): Promise<Work | undefined> {
    const run = await this.open(clusterId, signal);
    const view = await this.#sync.catchUp(run);
    // The lease may be one that this computer has not given back.
    const work = view?.leaseId === run.journal.data.leaseId ? undefined : view?.work;
    this.clusterStore.noteWork(clusterId, work);
    return work;
  }

  /**
   * Runs steps during another operation, such as a power-on that a setup is waiting for. Writes nothing to the journal. `needsQuorum`
   * only explains failures: looking at all members before each call would be slow while a node is down.
   */
  async runBeside(
    clusterId: string,
    steps: readonly Step[] | ((platform: Platform) => readonly Step[]),
    context: OperationContext,
    { needsQuorum = false, before }: Pick<Operation, 'needsQuorum' | 'before'> = {},
  ): Promise<void> {
    await this.operations.beside(clusterId, context.signal, async (signal) => {
      const run = { ...(await this.open(clusterId, signal)), approver: context.approver };
      try {
        await before?.(run);
        await runPlan(stepsFor(run.provider, typeof steps === 'function' ? steps(run.platform) : steps), run, {
          ownsSteps: false,
          onProgress: (...progress) => context.report(...progress),
          explain: needsQuorum ? explainFailure : ensureSameAccount,
        });
      } catch (error) {
        throw withRemedy(error, SAME_COMMAND.remedy);
      }
    });
  }

  /** Works with one ability of the platform, also during another operation. @throws ClusterError invalidInput if the platform lacks it */
  use<A extends Ability, T>(
    clusterId: string,
    ability: A,
    context: Pick<OperationContext, 'signal'> & Partial<OperationContext>,
    work: (member: NonNullable<Platform[A]>, run: PlatformRun) => Promise<T>,
  ): Promise<T> {
    return this.operations.beside(clusterId, context.signal, async (signal) => {
      const report = (text: string) => context.report?.(text);
      const run = { ...(await this.open(clusterId, signal)), report, approver: context.approver };
      return await work(required(run.platform, ability), run);
    });
  }

  /** Opens a cluster for work that is not part of its setup. */
  async open(clusterId: string, signal: AbortSignal): Promise<PlatformRun> {
    return { ...(await this.#open(clusterId, signal)), command: SAME_COMMAND };
  }

  /** Reads the journal from disk and opens its provider. */
  async #open(clusterId: string, signal: AbortSignal): Promise<PlatformRun> {
    const journal = await this.clusterStore.open(clusterId);
    const provider = await this.deps.openProvider(journal.data.spec.provider);
    return {
      clusterId,
      provider,
      platform: this.deps.platformOf(journal.data.spec),
      journal,
      secrets: this.deps.secrets,
      log: this.deps.log,
      signal,
      destroyed: this.operations.untilDestroyed(clusterId),
      settings: this.deps.settings(),
      notePower: async (...args) => await this.deps.notePower?.(clusterId, ...args),
      report: () => undefined,
    };
  }
}

async function runOperation(run: PlatformRun, operation: Operation): Promise<void> {
  const { activity, context, steps, command, needsQuorum = false, changesNodes = false } = operation;
  const { before, correctRecords, onFailure } = operation;
  const around: Operation['around'] = operation.around ?? ((_, work) => work());
  const plan = steps(run.journal, run.platform);
  await before?.(run);
  if (needsQuorum && run.journal.data.isFormed === true) {
    context.report(`Checking the ${run.platform.consensus} quorum`, 0);
    const isOutdated = async (): Promise<boolean> =>
      (await ensureQuorum(run, { mayBeJoining: changesNodes })).isJournalOutdated === true && changesNodes;
    if (await isOutdated()) {
      if ((await correctRecords?.(run)) !== true || (await isOutdated())) throw outdatedRecords();
    }
  }
  try {
    await around(run, () =>
      runPlan(stepsFor(run.provider, plan), run, {
        ownsSteps: activity !== 'working',
        onProgress: (...progress) => context.report(...progress),
        explain: needsQuorum ? explainFailure : ensureSameAccount,
      }),
    );
  } catch (error) {
    await onFailure?.(run, error);
    throw command === undefined ? error : withRemedy(error, command.remedy);
  }
}

/** Turns the remedy `tryAgain` into the button of the command that has failed. */
const withRemedy = (error: unknown, remedy: Remedy): unknown =>
  ClusterError.is(error) && error.facts.remedy === 'tryAgain'
    ? new ClusterError(error.message, { ...error.facts, remedy })
    : error;
