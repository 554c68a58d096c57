import { describeUnfinished } from '../../../core/model/cluster/describeChange';
import { ClusterError, timedOut } from '../../../core/model/errors';
import { joinNames } from '../../../core/model/format';
import type { JournalNode } from '../../../core/model/cluster/journal';
import { isRunning } from '../../../core/model/cluster/units';
import { onAnyNode, withNode } from '../../../core/ssh/nodes';
import { readUpTimes } from '../../../core/ssh/systemctl';
import { SILENCE_MS } from '../../../core/steps/poll';
import { Stopwatch } from '../../../core/steps/stopwatch';
import { isTransient } from '../../../core/steps/retry';
import { tryAgain } from '../../../core/steps/tryAgain';
import { record, type Run, type Step } from '../../../core/ports/step';
import { clientsOf } from '../clients/clients';
import { addressKey, BUILDER } from '../model/platformUnits';
import { DeadStarts, refuseDead } from '../units/deadStarts';
import {
  expectedRows,
  isUnavailable,
  nodeOfMachine,
  notLaunched,
  notRunning,
  readPlatform,
  type PlatformState,
} from '../units/platformState';
import { describeBuilder, describeStuck, StartWatchdog } from '../units/startWatchdog';
import { DeisctlFollower, deisctlState, startDeisctl } from './backgroundDeisctl';

const UNIT = 'deis-start-platform';
const ATTEMPTS = 3;
const FIRST_POLL_MS = 500;
/** Shorter than the 5 s for which a crashed unit is in `auto-restart`. */
const MAX_POLL_MS = 4_000;
const POLLS_PER_QUIET_TIME = 15;
/** Checking deisctl needs a login shell on its node, so it is done only at every fifth poll. */
const POLLS_PER_DEISCTL_CHECK = 5;
/** How long the setup waits for the second try of a builder that has died. If it comes up later, the tree shows it as running. */
const SECOND_TRY_MS = 30_000;

/**
 * `deisctl start platform`, which may pull images for an hour. deisctl exits with 0 even when units fail and checks
 * global units on one node only, so this step checks every unit on every node.
 */
export const startStep: Step = {
  id: 'start',
  title: 'Start the platform',

  /** A single check does not show whether the units stay up. `apply` watches them, and starts nothing when all run. */
  observe: () => Promise.resolve(false),

  async apply(run) {
    const state = await readPlatform(run);
    if (!isComplete(run, state) || state.rows.some((row) => row.name === BUILDER && isRunning(row))) {
      await run.journal.change((journal) => {
        delete journal.builderProblem;
      });
    }
    const start = new PlatformStart(run);
    try {
      await start.run();
    } finally {
      start.dispose();
    }
  },

  async verify(run) {
    const state = await readPlatform(run);
    if (!isComplete(run, state)) {
      throw new ClusterError(
        `Not every unit of the platform is running: ${notRunning(state)[0]?.unit ?? 'machines are missing'}. ${tryAgain(run)}`,
        { code: 'unitFailed', remedy: 'tryAgain' },
      );
    }
  },
};

/** How long a node may be missing while everything else runs. It may be rebooting. */
const ABSENCE_MS = 3 * 60_000;

/** Whether every unit runs on every machine. A builder that can't start is ignored. */
function isComplete(run: Run, state: PlatformState): boolean {
  const missing = notRunning(state).filter(({ unit }) => !isUnavailable(run, unit));
  return state.machines.length >= run.journal.data.spec.instances && missing.length === 0;
}

/** Runs and watches a start, which another window may have begun. */
class PlatformStart {
  readonly #run: Run;
  readonly #follower: DeisctlFollower;
  readonly #watchdog: StartWatchdog;
  readonly #deadStarts: DeadStarts;
  readonly #silence: Stopwatch;
  readonly #absence: Stopwatch;
  #sinceBuilderDied: Stopwatch | undefined;
  #attempts = 0;
  #polls = 0;
  #hasUpTimes = false;
  readonly #serving = new Set<string>();

  constructor(run: Run) {
    const { clock } = run.provider;
    this.#run = run;
    this.#follower = new DeisctlFollower(run, UNIT);
    this.#watchdog = new StartWatchdog(clock);
    this.#deadStarts = new DeadStarts(run);
    this.#silence = new Stopwatch(clock);
    this.#absence = new Stopwatch(clock);
  }

  async run(): Promise<void> {
    while (!(await this.#tryPoll())) {
      // Polls less often while nothing changes, but often enough to see every crash.
      const quietMs = this.#watchdog.quietMs / POLLS_PER_QUIET_TIME;
      await this.#follower.pause(Math.min(MAX_POLL_MS, Math.max(FIRST_POLL_MS, quietMs)));
    }
  }

  dispose(): void {
    this.#follower.dispose();
  }

  /** Ignores transient errors for a while: the work on the nodes continues. */
  async #tryPoll(): Promise<boolean> {
    this.#run.signal.throwIfAborted();
    try {
      return await this.#poll();
    } catch (error) {
      this.#run.signal.throwIfAborted();
      if (!isTransient(error) || this.#silence.elapsedMs > SILENCE_MS) {
        throw error;
      }
      this.#run.report('The cluster does not answer. Still trying.');
      return false;
    }
  }

  /** True when everything runs. */
  async #poll(): Promise<boolean> {
    const state = await readPlatform(this.#run);
    this.#silence.reset();
    report(this.#run, state);
    const stuck = this.#watchdog.check(state);
    await this.#checkDeadStarts(state);
    const isNodeMissing = state.machines.length < this.#run.journal.data.spec.instances;
    if (isComplete(this.#run, state)) {
      if (!this.#hasUpTimes) {
        this.#hasUpTimes = true;
        await this.#addUpTimes(state);
      }
      const rows = state.rows.filter(({ name }) => !isUnavailable(this.#run, name));
      if (this.#watchdog.isSteady(rows, await this.#findServing(state))) {
        return true;
      }
    }
    // While a node is missing, a router may have no machine, since each node runs at most one.
    const isAnythingStarting = notRunning(state).some(({ row }) => row !== undefined);
    if (isAnythingStarting || !isNodeMissing) {
      this.#absence.reset();
    } else if (this.#absence.elapsedMs > ABSENCE_MS) {
      throw await absentNodes(this.#run, state);
    }
    if (this.#watchdog.isOnlyBuilderLeft(state, stuck)) {
      await ignoreBuilder(this.#run, await describeBuilder(this.#run, state));
      return true;
    }
    if (stuck !== undefined) {
      // Units often wait for a node that has failed, and then it is the cause.
      throw await (isNodeMissing ? absentNodes(this.#run, state) : describeStuck(this.#run, state, stuck));
    }
    if (this.#polls++ % POLLS_PER_DEISCTL_CHECK === 0) {
      await this.#ensureDeisctlRuns(state);
    }
    this.#follower.follow();
    return false;
  }

  /** The setup goes on without a builder that has died, once nothing else is missing: until then it may still come up. */
  async #checkDeadStarts(state: PlatformState): Promise<void> {
    const run = this.#run;
    const deaths = await this.#deadStarts.find(state);
    refuseDead(
      deaths.filter(({ unit }) => unit !== BUILDER),
      tryAgain(run),
      'tryAgain',
    );
    const builder = deaths.findLast(({ unit }) => unit === BUILDER);
    if (builder !== undefined) this.#sinceBuilderDied ??= new Stopwatch(run.provider.clock);
    const [first, ...others] = notRunning(state);
    if (first?.unit !== BUILDER || others.length > 0 || isUnavailable(run, BUILDER)) return;
    if (builder !== undefined && (builder.isFinal || (this.#sinceBuilderDied?.elapsedMs ?? 0) >= SECOND_TRY_MS)) {
      await ignoreBuilder(run, builder.problem);
    } else if (first.row !== undefined && this.#watchdog.countCrashes(first.row) > 1) {
      await ignoreBuilder(run, await describeBuilder(run, state));
    }
  }

  /** Units that have run for a while need not be watched again. Those of a node that does not tell are watched. */
  async #addUpTimes(state: PlatformState): Promise<void> {
    const { signal, log } = this.#run;
    await Promise.all(
      state.machines.map(async ({ id }) => {
        const name = nodeOfMachine(this.#run, state, id);
        const units = state.rows.filter(({ machineId }) => machineId === id).map((row) => row.name);
        if (name === undefined || units.length === 0) return;
        try {
          this.#watchdog.addUpTimes(id, await withNode(this.#run, name, (node) => readUpTimes(node, units, signal)));
        } catch (error) {
          signal.throwIfAborted();
          log.debug(`${name}: could not read the uptime of the units: ${String(error)}`);
        }
      }),
    );
  }

  /** Units that have published their address, and those that never do. During an election, those known so far. */
  async #findServing({ rows, machines }: PlatformState): Promise<ReadonlySet<string>> {
    const { signal, log } = this.#run;
    try {
      await onAnyNode(this.#run, async (node) => {
        for (const { name, machineId } of rows.filter((row) => !this.#serving.has(row.name))) {
          const key = addressKey(name, machines.find(({ id }) => id === machineId)?.primaryIp ?? '');
          const isServing =
            key === undefined || (await clientsOf(this.#run).etcd.getKey(node, key, signal)) !== undefined;
          if (isServing) this.#serving.add(name);
        }
      });
    } catch (error) {
      signal.throwIfAborted();
      log.debug(`The addresses of the components could not be read: ${String(error)}`);
    }
    return this.#serving;
  }

  /** Starts deisctl again when it has ended before all units were started. */
  async #ensureDeisctlRuns(state: PlatformState): Promise<void> {
    const isNeeded = notLaunched(state).length > 0 && this.#attempts < ATTEMPTS;
    if (isNeeded && (await deisctlState(this.#run, UNIT, state.machines)) === 'ended') {
      this.#attempts += 1;
      await startDeisctl(this.#run, { unit: UNIT, args: ['start', 'platform'] });
      this.#follower.follow(true);
    }
  }
}

/** The builder can't start when parts of its image no longer exist. The platform is useful without it. */
async function ignoreBuilder(run: Run, problem: string): Promise<void> {
  run.log.warn(`${run.clusterId}: ${problem}`);
  await record(run, { builderProblem: problem });
}

function report(run: Run, state: PlatformState): void {
  if (isComplete(run, state)) {
    run.report('All units are running. Checking that they stay up');
    return;
  }
  const total = expectedRows(state, run.journal.data.spec.instances);
  const running = expectedRows(state, state.machines.length) - notRunning(state).length;
  run.report(`${running} of ${total} units are running`);
}

async function absentNodes(run: Run, state: PlatformState): Promise<ClusterError> {
  const present = new Set(state.machines.map(({ primaryIp }) => primaryIp));
  const { nodes, nodeChange } = run.journal.data;
  const absent = nodes.filter(({ privateAddress }) => !present.has(privateAddress ?? ''));
  const fact =
    `${joinNames(absent.map(({ name }) => name))} ${absent.length === 1 ? 'is' : 'are'} missing from fleet, ` +
    "so the platform can't start on every node.";
  const isDeleted = await Promise.all(absent.map((node) => hasNoMachine(run, node)));
  const deleted = absent.filter((_, i) => isDeleted[i]).map(({ name }) => name);
  // Until the change of one node has ended, no other node can be replaced.
  if (nodeChange !== undefined && (deleted.length > 0 || absent.some(({ name }) => name === nodeChange.node))) {
    return timedOut(`${fact} ${describeUnfinished(nodeChange)}`, 'resumeSetup');
  }
  if (deleted.length > 0) {
    const what = `${deleted.join(', ')} ${deleted.length === 1 ? 'was' : 'were'} deleted`;
    return timedOut(`${fact} ${what}. Run Replace Node.`, 'replaceNode');
  }
  return timedOut(
    `${fact} Power on the missing ${absent.length === 1 ? 'node' : 'nodes'}. ${tryAgain(run)}`,
    'powerOnNode',
  );
}

async function hasNoMachine({ provider, signal }: Run, { instanceId }: JournalNode): Promise<boolean> {
  if (instanceId === undefined) return true;
  // While the account does not answer, the machine counts as powered off.
  return await provider.cloud.getMachine(instanceId, signal).then(
    (machine) => machine === undefined,
    () => false,
  );
}
