import { ClusterError } from '../model/errors';
import type { DrillUnit } from './drillUnit';

export interface DrillApp {
  readonly name: string;
  /** Processes that answer web requests. */
  readonly processes: number;
}

/** The apps with web processes. The one with the most comes first, because it should survive best. */
export function findApps(units: readonly DrillUnit[]): DrillApp[] {
  const processes = new Map<string, number>();
  for (const { app, isWeb } of units) {
    if (app !== undefined && isWeb) processes.set(app, (processes.get(app) ?? 0) + 1);
  }
  return [...processes]
    .sort(([a, many], [b, more]) => more - many || a.localeCompare(b))
    .map(([name, count]) => ({ name, processes: count }));
}

/** The app that the caller named, or the first. Undefined if none is deployed. @throws ClusterError notFound */
export function chooseApp(apps: readonly DrillApp[], wanted: string | undefined): DrillApp | undefined {
  if (wanted === undefined) return apps[0];
  const found = apps.find(({ name }) => name === wanted);
  if (found !== undefined) return found;
  const known = apps.length === 0 ? 'None has one' : `Apps with one: ${apps.map(({ name }) => name).join(', ')}`;
  throw new ClusterError(`No web process of an app "${wanted}" is running. ${known}.`, { code: 'notFound' });
}
