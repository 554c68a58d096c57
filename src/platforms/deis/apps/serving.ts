import { WEB_TYPES, type App, type AppProcess } from '../../../core/model/cluster/apps';
import type { AppImage, Controller } from '../clients/controllerApi';

const newestOf = ({ releases }: AppImage): number => Math.max(0, ...releases);

/** The process types that an app can have: those of its current image. None before the first deploy. */
export async function readProcessTypes(controller: Controller, app: string): Promise<readonly string[]> {
  const images = (await controller.listBuilds(app)).filter(({ releases }) => releases.length > 0);
  return images.toSorted((a, b) => newestOf(b) - newestOf(a))[0]?.types ?? [];
}

/** How many processes the user wants for requests. */
export const countServing = (structure: App['structure']): number =>
  WEB_TYPES.reduce((sum, type) => sum + (structure[type] ?? 0), 0);

/**
 * Starts as many processes for requests as there were before the release. When an app changes between a Procfile and a plain image,
 * the controller ends the processes whose type is gone and starts no others.
 */
export async function keepServing(controller: Controller, app: string, number: number): Promise<void> {
  const [types, processes] = await Promise.all([readProcessTypes(controller, app), controller.listProcesses(app)]);
  const type = WEB_TYPES.find((one) => types.includes(one));
  if (type === undefined) return;
  const isServed = processes.some((process) => WEB_TYPES.includes(process.type) && types.includes(process.type));
  const changes = { ...(isServed || number === 0 ? {} : { [type]: number }), ...endOldCommand(types, processes) };
  if (Object.keys(changes).length > 0) await controller.scale(app, changes);
}

/** The command of another image, which the current one does not have, would fail again and again. */
export const endOldCommand = (types: readonly string[], processes: readonly AppProcess[]): App['structure'] =>
  !types.includes('cmd') && processes.some(({ type }) => type === 'cmd') ? { cmd: 0 } : {};

/** Runs an earlier release again. */
export async function rollBackTo(controller: Controller, app: string, version: number): Promise<void> {
  const image = (await controller.listBuilds(app)).find(({ releases }) => releases.includes(version));
  const structure = (await controller.listApps()).find(({ id }) => id === app)?.structure ?? {};
  // The controller can't end them when the release does not have their type.
  const ending = Object.entries(structure).filter(
    ([type, number]) => number > 0 && type !== 'cmd' && image?.types.includes(type) === false,
  );
  if (ending.length > 0) await controller.scale(app, Object.fromEntries(ending.map(([type]) => [type, 0])));
  try {
    await controller.rollBack(app, version);
  } catch (error) {
    if (ending.length > 0) await controller.scale(app, Object.fromEntries(ending)).catch(() => undefined);
    throw error;
  }
}
