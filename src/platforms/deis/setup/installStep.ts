import { noticeLostQuorum } from '../../../core/provision/explain';
import { ClusterError, timedOut } from '../../../core/model/errors';
import { joinNames } from '../../../core/model/format';
import { describeLog, lastJournalLines } from '../../../core/ssh/journalctl';
import { withNode } from '../../../core/ssh/nodes';
import { isTransient } from '../../../core/steps/retry';
import { Stopwatch } from '../../../core/steps/stopwatch';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { Run, Step } from '../../../core/ports/step';
import {
  countRouters,
  INSTALL_UNIT,
  notInstalled,
  notLaunched,
  readPlatform,
  type PlatformState,
} from '../units/platformState';
import { storeRouterCount } from '../units/storedRouterCount';
import { DeisctlFollower, deisctlState, startDeisctl } from './backgroundDeisctl';

/** An installation usually takes 20 seconds. */
const TIMEOUT_MS = 10 * 60_000;
const ATTEMPTS = 3;
/** The cause of a failure may be temporary, such as a busy node. */
const RETRY_PAUSE_MS = 20_000;
const POLL_MS = 1_000;

/** `deisctl install platform`: submits every unit to fleet and loads it. */
export const installStep: Step = {
  id: 'install',
  title: 'Install the platform',

  observe: async (run) => notInstalled(await readPlatform(run)).length === 0,

  apply: (run) => installUnits(run),

  async verify(run) {
    const missing = notInstalled(await readPlatform(run));
    if (missing.length > 0) {
      throw new ClusterError(
        `Units missing from fleet after the installation: ${joinNames(missing.map(({ name }) => name))}. ${tryAgain(run)}`,
        { code: 'unitFailed', remedy: 'tryAgain' },
      );
    }
  },
};

/** Installs those of `wanted` that are missing: by default the platform, with as many routers as it has. */
export async function installUnits(run: Run, wanted?: PlatformState['expected']): Promise<void> {
  const follower = new DeisctlFollower(run, INSTALL_UNIT);
  try {
    await install(run, follower, wanted);
  } finally {
    follower.dispose();
  }
}

async function install(run: Run, follower: DeisctlFollower, wanted?: PlatformState['expected']): Promise<void> {
  const stopwatch = new Stopwatch(run.provider.clock);
  const sinceAttempt = new Stopwatch(run.provider.clock);
  let reason: string | undefined;
  let missing: readonly string[] = [];
  /** Read only once: a partly installed router mesh would look like one that a user has scaled down. */
  let expected = wanted;
  const read = noticeLostQuorum(run, () => readPlatform(run));
  for (let attempts = 0; ;) {
    try {
      const current = await read();
      expected ??= current.expected;
      const state = { ...current, expected };
      missing = notInstalled(state).map(({ name }) => name);
      const done = `${state.expected.length - missing.length} of ${state.expected.length} units`;
      run.report(reason === undefined ? done : `${done}: ${reason}`);
      const deisctl = await deisctlState(run, INSTALL_UNIT, state.machines);
      // deisctl must end first: it sets units to `loaded`, which would stop what the next step starts.
      if (missing.length === 0 && deisctl !== 'running') {
        return;
      }
      if (deisctl === 'ended' && attempts > 0 && reason === undefined) {
        [reason = 'deisctl ended without output'] = await lastDeisctlLines(run, 1);
        continue; // Report the reason before the pause.
      }
      if (deisctl === 'ended' && attempts < ATTEMPTS && (attempts === 0 || sinceAttempt.elapsedMs > RETRY_PAUSE_MS)) {
        // The original deisctl would leave the number of an earlier installation.
        if (state.units.length === 0) await storeRouterCount(run, countRouters(expected));
        attempts += 1;
        sinceAttempt.reset();
        await startDeisctl(run, { unit: INSTALL_UNIT, args: installArgs(state) });
        follower.follow(true);
      }
      follower.follow();
    } catch (error) {
      run.signal.throwIfAborted();
      if (!isTransient(error)) {
        throw error;
      }
      run.report('The cluster does not answer. Still trying.');
    }
    if (stopwatch.elapsedMs > TIMEOUT_MS) {
      throw await notInstalledError(run, missing);
    }
    await follower.pause(POLL_MS);
  }
}

async function lastDeisctlLines(run: Run, count: number): Promise<string[]> {
  const { job } = run.journal.data;
  return job === undefined
    ? []
    : await withNode(run, job.node, (node) => lastJournalLines(node, INSTALL_UNIT, count)).catch(() => []);
}

async function notInstalledError(run: Run, missing: readonly string[]): Promise<ClusterError> {
  const lines = await lastDeisctlLines(run, 3);
  return timedOut(
    `deisctl did not install ${joinNames(missing) || 'the platform'}.` + `${describeLog(lines)} ${tryAgain(run)}`,
    'tryAgain',
  );
}

/**
 * `install platform` sets every unit to `loaded`, which stops running units. So if any unit runs, only the missing ones
 * are installed. The option must follow the target: before the verb, it makes deisctl print its usage and do nothing.
 */
function installArgs(state: PlatformState): string[] {
  const isAnythingLaunched = notLaunched(state).length < state.expected.length;
  return isAnythingLaunched
    ? ['install', ...notInstalled(state).map(({ target }) => target)]
    : ['install', 'platform', `--router-mesh-size=${countRouters(state.expected)}`];
}
