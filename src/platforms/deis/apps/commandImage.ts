import { ClusterError } from '../../../core/model/errors';
import type { Controller } from '../clients/controllerApi';
import { readRunning } from './restore';

/** What a command runs in. */
export interface CommandImage {
  /** `shop:v3`, in the platform's registry. It has the app's configuration as its environment. */
  readonly name: string;
  /** `v3` */
  readonly release: string;
  readonly isFromBuildpack: boolean;
}

/**
 * The image of the release that the app runs: a later one may have failed, and has no image then.
 * @throws ClusterError invalidInput before the first deploy
 */
export async function readCommandImage(controller: Controller, app: string): Promise<CommandImage> {
  const [running, processes, builds] = await Promise.all([
    readRunning(controller, app),
    controller.listProcesses(app),
    controller.listBuilds(app),
  ]);
  const versions = processes.filter(({ state }) => state === 'up').map(({ release }) => Number(release.slice(1)));
  if (versions.length === 0 && !running.hasImage) {
    throw new ClusterError(`${app} has no image to run a command in. Run Deploy App first.`, { code: 'invalidInput' });
  }
  const version = versions.length === 0 ? running.version : Math.max(...versions);
  const build = builds.find(({ releases }) => releases.includes(version));
  return {
    name: `${app}:v${version}`,
    release: `v${version}`,
    isFromBuildpack: build?.types.includes('cmd') === false,
  };
}
