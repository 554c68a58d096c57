import type { AppBuild } from '../clients/controllerApi';
import { releaseOnce } from '../apps/releaseOnce';
import { readRunning, restoreAfter, type Running } from '../apps/restore';
import { countServing, keepServing } from '../apps/serving';
import { waitForController } from '../apps/askController';
import { withController } from '../apps/withController';
import { ClusterError } from '../../../core/model/errors';
import { isTransient } from '../../../core/steps/retry';
import type { Run } from '../../../core/ports/step';
import { untilDestroyed } from '../../../core/steps/runningOperations';
import { findRegistry } from '../apps/registry';
import { watchRelease } from './watchRelease';

const MAX_ATTEMPTS = 3;

export interface Release {
  readonly app: string;
  /** This deploy has created the app, and removes it after a cancel. Otherwise the release is completed. */
  readonly isNewApp: boolean;
}

/**
 * Releases an image. The app keeps its number of processes, even if the image has other process types.
 * @throws ClusterError locked if it was cancelled too late
 */
export async function releaseImage(run: Run, { app, isNewApp }: Release, build: AppBuild): Promise<void> {
  const before = await withController(run, (controller) => readRunning(controller, app));
  const releaseRun = isNewApp ? run : untilDestroyed(run);
  // Without a registry, the controller ends processes before the release fails.
  await findRegistry(run);
  run.signal.throwIfAborted();
  const deploy = releaseOnce(app, (controller) => controller.deploy(app, build));
  await orRestore(releaseRun, app, before, async (watched) => {
    await withController(watched, (controller) => deploy(controller, watched));
    await serveAsBefore(watched, app, before);
  });
  if (!isNewApp) throwIfTooLate(run, app, before);
}

/**
 * `work` can be repeated. If it fails, the app runs again what it ran before. `work` gets a run that ends when the release will never be
 * completed. @throws ClusterError quorumLost: then the app stays as it is
 */
export async function orRestore<T>(
  run: Run,
  app: string,
  before: Running,
  work: (watched: Run) => Promise<T>,
): Promise<T> {
  const watch = watchRelease(run);
  try {
    for (let attempt = 1; ; attempt++) {
      try {
        if (attempt > 1) await waitForController(watch.run);
        return await work(watch.run);
      } catch (thrown) {
        run.signal.throwIfAborted();
        const error = watch.loss() ?? thrown;
        // This computer may have been asleep or offline. The controller has gone on without it.
        if (isTransient(error) && attempt < MAX_ATTEMPTS) continue;
        throw await restoreIfPossible(error, run, app, before);
      }
    }
  } finally {
    watch.dispose();
  }
}

/** Returns the error to throw. Without quorum, the controller can't change the app. If SSH is blocked, it may have finished. */
export const restoreIfPossible = async (error: unknown, run: Run, app: string, before: Running): Promise<unknown> =>
  ClusterError.is(error, 'quorumLost', 'sshBlocked') ? error : await restoreAfter(error, run, app, before);

export const serveAsBefore = (run: Run, app: string, { structure }: Running): Promise<void> =>
  withController(run, (controller) => keepServing(controller, app, countServing(structure)));

/** @throws ClusterError locked */
export function throwIfTooLate(run: Run, app: string, { version, hasImage }: Running): void {
  if (!run.signal.aborted) return;
  const hint = hasImage ? ` To return to the previous release, run Roll Back and choose v${version}.` : '';
  throw new ClusterError(
    `Too late to cancel: the controller had begun to release ${app}, and has completed it.${hint}`,
    { code: 'locked' },
  );
}
