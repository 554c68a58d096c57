import type { App } from '../../../core/model/cluster/apps';
import { ClusterError } from '../../../core/model/errors';
import { waitForValue } from '../../../core/steps/poll';
import type { Run } from '../../../core/ports/step';
import type { Controller } from '../clients/controllerApi';
import { readReleases } from './appDetails';
import { waitForController } from './askController';
import { timesOf } from './configRules';
import { readNewestVersion, releaseOnce } from './releaseOnce';
import { endOldCommand, readProcessTypes, rollBackTo } from './serving';
import { withController } from './withController';

/** When their node has failed, the registry and the database start on another one. Until then the controller refuses releases. */
const TIMEOUT_MS = 5 * 60_000;
/** Each attempt may leave a release without an image. */
const PAUSE_MS = 15_000;

/** What an app runs before a change. */
export interface Running {
  readonly version: number;
  /** False until a deploy has worked: the configuration of an app makes releases too. */
  readonly hasImage: boolean;
  readonly structure: App['structure'];
}

export async function readRunning(controller: Controller, app: string): Promise<Running> {
  const [{ releases, withImage }, apps] = await Promise.all([readReleases(controller, app), controller.listApps()]);
  const version = releases[0]?.version ?? 0;
  const structure = apps.find(({ id }) => id === app)?.structure ?? {};
  // A failed first deploy leaves a release with a build and no image. The first one that works gives the app a structure.
  return { version, hasImage: withImage.includes(version) && Object.keys(structure).length > 0, structure };
}

interface Restored {
  /** A sentence for the user. Empty if nothing was lost. */
  readonly text: string;
  /** The app may be down. */
  readonly hasFailed: boolean;
}

interface Progress {
  /** Undefined: the controller has not answered yet. */
  hasFailedRelease: boolean | undefined;
  isRolledBack: boolean;
  isScaled: boolean;
}

/**
 * Runs what the app ran before a release that failed: the controller may have ended its processes, and may keep a release without an
 * image. Never rejects.
 */
export async function restore(run: Run, app: string, before: Running): Promise<Restored> {
  if (!before.hasImage) return { text: '', hasFailed: false };
  const { version, structure } = before;
  const state: Progress = { hasFailedRelease: undefined, isRolledBack: false, isScaled: false };

  async function attempt(): Promise<void> {
    const rollBack = releaseOnce(app, (controller) => returnTo(controller, app, version));
    await waitForController(run);
    await withController(run, async (controller) => {
      state.hasFailedRelease = !state.isRolledBack && (await readNewestVersion(controller, app)) > version;
      if (state.hasFailedRelease) {
        await rollBack(controller, run);
        Object.assign(state, { hasFailedRelease: false, isRolledBack: true });
      }
      const [types, processes] = await Promise.all([readProcessTypes(controller, app), controller.listProcesses(app)]);
      // There are more if the controller was still replacing them.
      const different = Object.entries(structure).filter(
        ([type, number]) => types.includes(type) && processes.filter((one) => one.type === type).length !== number,
      );
      const changes = { ...Object.fromEntries(different), ...endOldCommand(types, processes) };
      if (Object.keys(changes).length > 0) {
        state.isScaled = true;
        await controller.scale(app, changes);
      }
    });
  }

  const warn = (error: unknown): void => run.log.warn(`Could not return ${app} to v${version}: ${String(error)}`);
  const tryAgain = (error: unknown): undefined => {
    if (!ClusterError.is(error, 'controllerRefused', 'controllerUnavailable')) throw error;
    warn(error);
  };
  try {
    await waitForValue(run, () => attempt().then(() => true, tryAgain), {
      timeoutMs: TIMEOUT_MS,
      firstWaitMs: PAUSE_MS,
      maxWaitMs: PAUSE_MS,
      frequentForMs: TIMEOUT_MS,
      message: 'The Deis controller refused the request for 5 minutes.',
    });
    const text = state.isRolledBack || state.isScaled ? ` ${app} runs v${version} again.` : '';
    return { text, hasFailed: false };
  } catch (error) {
    warn(error);
    const hint = adviseOn(state, version);
    return { text: ` ${app} could not be returned to v${version} and may be down: ${hint}.`, hasFailed: true };
  }
}

/** If the release has times, the rollback makes a release without an image. A change of the configuration then gives it one. */
async function returnTo(controller: Controller, app: string, version: number): Promise<void> {
  const newest = await readNewestVersion(controller, app);
  try {
    await rollBackTo(controller, app, version);
  } catch (error) {
    if (!ClusterError.is(error, 'controllerRefused')) throw error;
    const times = timesOf(await controller.getConfig(app));
    if (Object.keys(times).length === 0 || (await readNewestVersion(controller, app)) === newest) throw error;
    await controller.setConfig(app, times);
  }
}

function adviseOn({ hasFailedRelease }: Progress, version: number): string {
  if (hasFailedRelease === undefined) return 'look at its processes when the Deis controller answers again';
  // Roll Back App does not offer the current release.
  return hasFailedRelease ? `run Roll Back App and choose v${version}` : 'run Scale App to start its processes';
}

/** The same for the error that a release failed with: it then says what the app runs. */
export async function restoreAfter(error: unknown, run: Run, app: string, before: Running): Promise<unknown> {
  const { text, hasFailed } = await restore(run, app, before);
  if (ClusterError.is(error)) {
    return text === '' ? error : new ClusterError(`${error.message}${text}`, { ...error.facts, cause: error });
  }
  // The error of a cancel would not say that the app may be down.
  return hasFailed ? new ClusterError(text.trim(), { code: 'unitFailed', remedy: 'refresh', cause: error }) : error;
}
