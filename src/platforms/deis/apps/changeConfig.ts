import type { ConfigChanges } from '../../../core/model/cluster/apps';
import { ClusterError, invalidInput } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import type { Controller } from '../clients/controllerApi';
import { waitForController } from './askController';
import { applyChanges, changeProblem, configProblem, timesOf, type Config } from './configRules';
import { releaseOnce } from './releaseOnce';
import { readRunning, restoreAfter, type Running } from './restore';
import { withController } from './withController';

interface Before {
  readonly running: Running;
  readonly config: Config;
}

/**
 * Makes a release with changed variables. The controller keeps a configuration even if it refuses its release: it checks all processes
 * with it, and merges the next change with it. So a refused change is taken back.
 * Resolves with what is still wrong with the configuration, after a change that only removes or shortens variables.
 */
export function changeConfig(
  app: string,
  values: ConfigChanges,
): (controller: Controller, run: Run) => Promise<string | undefined> {
  let before: Before | undefined;
  let send: ReturnType<typeof releaseOnce> | undefined;
  return async (controller, run) => {
    before ??= { running: await readRunning(controller, app), config: await controller.getConfig(app) };
    const problem = changeProblem(app, before.config, values);
    if (problem !== undefined) throw invalidInput(problem);
    send ??= sendConfig(app, before.config, values);
    try {
      await send(controller, run);
    } catch (error) {
      // Other errors are retried through another node.
      if (!ClusterError.is(error, 'controllerRefused', 'controllerUnavailable')) throw error;
      // After a failed first deploy there is no image to release. The next deploy gets the variables all the same.
      const isKept = !before.running.hasImage && (await hasValues(controller, app, values));
      if (!isKept) throw await takeBack(error, run, { app, names: Object.keys(values), before });
    }
    return configProblem(app, applyChanges(before.config, values));
  };
}

/** Sends the times that `config` has along with the changes: see `timesOf`. */
const sendConfig = (app: string, config: Config, changes: ConfigChanges): ReturnType<typeof releaseOnce> =>
  releaseOnce(app, (controller) => controller.setConfig(app, { ...timesOf(config), ...changes }));

async function hasValues(controller: Controller, app: string, values: ConfigChanges): Promise<boolean> {
  const config = await controller.getConfig(app).catch(() => undefined);
  return config !== undefined && Object.entries(values).every(([name, value]) => (config[name] ?? null) === value);
}

/** The values of `names` in a configuration, as changes of another one. */
export const changesTo = (config: Config, names: readonly string[]): ConfigChanges =>
  Object.fromEntries(names.map((name) => [name, config[name] ?? null]));

/** Resolves with the error for the user. */
async function takeBack(
  error: ClusterError,
  run: Run,
  { app, names, before }: { readonly app: string; readonly names: readonly string[]; readonly before: Before },
): Promise<unknown> {
  const send = sendConfig(app, before.config, changesTo(before.config, names));
  try {
    await waitForController(run);
    await withController(run, (controller) => send(controller, run));
  } catch (reason) {
    // To restore the release would end processes of the change that is running.
    if (ClusterError.is(reason, 'locked')) return notTakenBack(error, app);
    run.log.warn(`Could not return ${app} to its earlier configuration: ${String(reason)}`);
    return await restoreAfter(error, run, app, before.running);
  }
  const message = `${error.message} ${app} is back on its previous configuration.`;
  return new ClusterError(message, { ...error.facts, cause: error });
}

/** What runs is this change, whose answer was lost, or another one, which the controller has merged with the new values. */
const notTakenBack = ({ message, facts }: ClusterError, app: string): ClusterError =>
  new ClusterError(
    `${message} A change to ${app} is still running and may contain the new values. Check the variables when it has finished.`,
    facts,
  );
