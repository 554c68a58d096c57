import { ClusterError, invalidInput } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import type { Controller } from '../clients/controllerApi';
import { readReleases } from './appDetails';
import { changesTo } from './changeConfig';
import { configProblem } from './configRules';
import { readNewestVersion, releaseOnce } from './releaseOnce';
import { readRunning, restore, restoreAfter, type Running } from './restore';
import { countServing, keepServing, rollBackTo } from './serving';

type Work = (controller: Controller, run: Run) => Promise<void>;

/** Runs an earlier release again, with its image and its configuration. If that fails, the app runs again what it ran before. */
export function rollBack(app: string, version: number): Work {
  const make = releaseOnce(app, (controller) => rollBackTo(controller, app, version));
  let before: Running | undefined;
  let keep: Work | undefined;
  return async (controller, run) => {
    if (before === undefined) {
      const problem = await rollBackProblem(controller, app, version);
      if (problem !== undefined) throw invalidInput(problem);
      keep = keepConfig(app, await controller.getConfig(app));
      before = await readRunning(controller, app);
    }
    try {
      await make(controller, run);
      await keepServing(controller, app, countServing(before.structure));
    } catch (error) {
      // Other errors are retried through another node.
      if (!ClusterError.is(error, 'controllerRefused', 'controllerUnavailable')) throw error;
      throw await restoreAfter((await findBadConfig(controller, app, version, before)) ?? error, run, app, before);
    }
    const refusal = await findBadConfig(controller, app, version, before);
    if (refusal !== undefined) throw await restoreAfter(refusal, run, app, before);
    await keep?.(controller, run);
  };
}

/** The controller shows only the configuration of the newest release, so that of an earlier one is known after the rollback. */
async function findBadConfig(
  controller: Controller,
  app: string,
  version: number,
  before: Running,
): Promise<ClusterError | undefined> {
  const read = Promise.all([readNewestVersion(controller, app), controller.getConfig(app)]);
  const [newest, config] = await read.catch(() => [0, {}] as const);
  const advice = `v${version} has this configuration: choose another release.`;
  const problem = newest > before.version ? configProblem(app, config, advice) : undefined;
  return problem === undefined ? undefined : invalidInput(problem);
}

/**
 * The controller merges the next change with the configuration that was set last, not with that of the release. So the configuration of
 * the release is set once more, which makes another release. `previous` is the one from before the rollback.
 */
function keepConfig(app: string, previous: Readonly<Record<string, string>>): Work {
  let rolledBack: Running | undefined;
  let send: Work | undefined;
  return async (controller, run) => {
    const config = await controller.getConfig(app);
    const names = Object.keys({ ...previous, ...config }).filter((name) => previous[name] !== config[name]);
    if (names.length === 0) return;
    rolledBack ??= await readRunning(controller, app);
    send ??= releaseOnce(app, (current) => current.setConfig(app, changesTo(config, names)));
    try {
      await send(controller, run);
    } catch (error) {
      if (!ClusterError.is(error, 'controllerRefused', 'controllerUnavailable', 'locked')) throw error;
      // The app is rolled back all the same.
      run.log.warn(`Could not set the configuration of ${app} after its rollback: ${String(error)}`);
      // To restore the release would end processes of the other change.
      if (!ClusterError.is(error, 'locked')) await restore(run, app, rolledBack);
    }
  };
}

/** Why the app can't run an earlier release again. */
async function rollBackProblem(controller: Controller, app: string, version: number): Promise<string | undefined> {
  const { releases, withImage } = await readReleases(controller, app);
  const newest = releases[0]?.version ?? 0;
  if (!releases.some((release) => release.version === version)) {
    return `${app} has no release v${version}. Its newest is v${newest}.`;
  }
  if (version === newest) return `v${version} is the current release of ${app}. Choose an earlier one.`;
  const hasRun = Object.keys((await readRunning(controller, app)).structure).length > 0;
  return hasRun && withImage.includes(version)
    ? undefined
    : `v${version} of ${app} has no image. Choose a later release.`;
}
