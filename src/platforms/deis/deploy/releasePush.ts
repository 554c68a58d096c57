import { readControllerAddress, readNewestVersion, waitForRelease, type Before } from '../apps/releaseOnce';
import { readRunning, restore, restoreAfter, type Running } from '../apps/restore';
import { waitForController } from '../apps/askController';
import { withController } from '../apps/withController';
import { stripColours } from '../../../core/parse/lines';
import type { Run } from '../../../core/ports/step';
import { untilDestroyed } from '../../../core/steps/runningOperations';
import { BuildFailure } from '../../../core/deploy/dockerfile/parse';
import type { DeployContext } from '../../../core/ports/apps';
import { orRestore, restoreIfPossible, serveAsBefore, throwIfTooLate, type Release } from './release';
import { watchRelease, type ReleaseWatch } from './watchRelease';

const MAX_OUTPUT = 4096;

/**
 * Releases what `push` sends: deis-builder builds the app and releases it. Until the release begins, it can be cancelled. The app
 * keeps its number of processes.
 * @throws BuildFailure
 * @throws ClusterError locked if it was cancelled too late
 */
export async function releasePush(
  run: Run,
  { app, isNewApp }: Release,
  context: DeployContext,
  push: (run: Run, context: DeployContext) => Promise<void>,
): Promise<void> {
  const beforeBuild = await withController(run, (controller) => readRunning(controller, app));
  const releaseRun = isNewApp ? run : untilDestroyed(run);
  let atLaunch: Promise<Running> | undefined;
  let address: Promise<string | undefined> | undefined;
  let watch: ReleaseWatch | undefined;
  const lost = new AbortController();
  run.signal.throwIfAborted();
  const output = new BuilderOutput();
  const pushing = cancelWhile(run, () => isNewApp || !output.isReleasing);
  const beginRelease = (): void => {
    atLaunch = readAtLaunch(releaseRun, app, beforeBuild);
    address = readControllerAddress(releaseRun).catch(() => undefined);
    watch = watchRelease(releaseRun);
    watch.run.signal.addEventListener('abort', () => lost.abort(), { once: true });
  };
  const write = (text: string): void => {
    output.add(text);
    if (output.isReleasing && watch === undefined) beginRelease();
    context.write(text);
  };
  try {
    // deis-builder would wait for a lost controller.
    const signal = AbortSignal.any([pushing.run.signal, lost.signal]);
    await push({ ...pushing.run, signal }, { ...context, write });
  } catch (error) {
    pushing.run.signal.throwIfAborted();
    if (!output.isReleasing) throw error;
    const before = (await atLaunch) ?? beforeBuild;
    const loss = watch?.loss();
    if (loss !== undefined) throw await restoreIfPossible(loss, releaseRun, app, before);
    if (output.hasFailedToRelease) throw await explainFailedRelease(releaseRun, app, before, output);
    context.report('The connection to deis-builder was lost. Waiting for the release');
    const known = { ...before, address: await address };
    if (!(await isReleased(run, releaseRun, app, known))) throw await restoreAfter(error, releaseRun, app, before);
  } finally {
    pushing.dispose();
    watch?.dispose();
  }
  const before = (await atLaunch) ?? beforeBuild;
  const hasRelease = await orRestore(releaseRun, app, before, async (watched) => {
    const newest = await withController(watched, (controller) => readNewestVersion(controller, app));
    if (newest > before.version) await serveAsBefore(watched, app, before);
    return newest > before.version;
  });
  // The controller withdraws a release whose processes do not start, and deis-builder reports the earlier one as deployed.
  if (!hasRelease) throw await explainFailedRelease(releaseRun, app, before, output);
  if (!isNewApp) throwIfTooLate(run, app, before);
}

/**
 * What the app runs when its release begins: it may have been configured or scaled during the build. The controller may have made the
 * new release already, which is left out. Never rejects.
 */
async function readAtLaunch(run: Run, app: string, beforeBuild: Running): Promise<Running> {
  try {
    return await withController(run, async (controller) => {
      const [apps, releases] = await Promise.all([controller.listApps(), controller.listReleases(app)]);
      const images = await controller.listBuilds(app); // The controller saves a build before its release.
      const isOlder = (version: number): boolean => version <= beforeBuild.version;
      const isNew = (version: number): boolean =>
        images.some((image) => image.releases.includes(version) && !image.releases.some(isOlder));
      const version = releases.find((release) => !isNew(release.version))?.version ?? beforeBuild.version;
      const { structure } = apps.find(({ id }) => id === app) ?? beforeBuild;
      return { ...beforeBuild, version, structure };
    });
  } catch (error) {
    run.log.warn(`Could not read ${app} before its release: ${String(error)}`);
    return beforeBuild;
  }
}

/** Finds out from deis-builder's output how far it is. */
class BuilderOutput {
  #text = '';
  /** The image is built, and the controller releases it. */
  isReleasing = false;

  add(text: string): void {
    this.#text = (this.#text + stripColours(text)).slice(-MAX_OUTPUT);
    this.isReleasing ||= this.#text.includes('-----> Launching');
  }

  get hasFailedToLaunch(): boolean {
    return this.#text.includes('Failed to launch');
  }

  /** Most failures are not named: git then says only that the push was declined. */
  get hasFailedToRelease(): boolean {
    return this.hasFailedToLaunch || /remote rejected|pre-receive hook declined/i.test(this.#text);
  }
}

/** The same run, which a cancel ends only if `isCancellable` is true at that moment. */
function cancelWhile(run: Run, isCancellable: () => boolean): { readonly run: Run; dispose(): void } {
  const end = new AbortController();
  const cancel = (): void => {
    if (isCancellable()) end.abort(run.signal.reason);
  };
  run.signal.addEventListener('abort', cancel, { once: true });
  return {
    run: { ...run, signal: end.signal },
    dispose: () => run.signal.removeEventListener('abort', cancel),
  };
}

async function explainFailedRelease(
  run: Run,
  app: string,
  before: Running,
  output: BuilderOutput,
): Promise<BuildFailure> {
  const { text } = await restore(run, app, before);
  const reason = output.hasFailedToLaunch
    ? 'The registry or the database may be moving to another node: try again in a minute.'
    : 'Run Show App Logs to see why.';
  return new BuildFailure(
    `deis-builder has built ${app}, but the Deis controller could not release it. ${reason}${text}`,
  );
}

/** Without the connection to deis-builder, the controller completes the release, unless its own node has failed. */
const isReleased = (run: Run, releaseRun: Run, app: string, before: Running & Before): Promise<boolean> =>
  orRestore(releaseRun, app, before, async (watched) => {
    await waitForController(watched);
    const waiting = { ...watched, signal: AbortSignal.any([run.signal, watched.signal]) };
    return await withController(watched, (controller) => waitForRelease(waiting, controller, app, before));
  });
