/** A restored app is paused while the old cluster may still run. Its web processes answer, but it does nothing twice. */
import type { AppRecord } from '../../cluster/appRecord';
import type { State } from '../../cluster/state';

export const hasPausedApp = ({ apps }: State): boolean => apps.some(({ pause }) => pause !== undefined);

/** The old cluster renews the certificates of these names. */
export const pausedHosts = ({ apps }: State): string[] => apps.flatMap(({ pause }) => pause?.hosts ?? []);

/** A type that the user has scaled during the pause keeps that number. */
export function scaleWithoutPause({ scale, pause }: AppRecord): AppRecord['scale'] {
  const before = new Map(Object.entries(pause?.scale ?? {}).filter(([type]) => type !== 'web'));
  return Object.fromEntries(Object.entries(scale).map(([type, count]) => [type, count || (before.get(type) ?? 0)]));
}

/** The same for the types that the current release lacks. */
export function formerScaleWithoutPause(app: AppRecord): AppRecord['scale'] {
  const all = scaleWithoutPause({ ...app, scale: { ...app.pause?.scale, ...app.formerScale } });
  return Object.fromEntries(Object.entries(all).filter(([type]) => !Object.hasOwn(app.scale, type)));
}
