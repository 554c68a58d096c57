/** Tells which apps of a cluster belong to the file. */
import { APP_FILE, type FileRecord } from '../../model/appFile';
import { appNameOf, mistakeAt, nameApps, type AppFile, type NamedApp } from './appFile';
import { plannedApp, type KeptPlan } from '../../model/keptPlan';

/** The file's apps under the names that they have with `app`. `site` is the first app of the folder that `app` was deployed with. */
export function nameAppsAround(file: AppFile, app: string, site = app): NamedApp[] {
  const apps = nameApps(file, site);
  return apps.some(({ name }) => name === app) ? apps : nameApps(file, app);
}

/**
 * Only the first app is named by its place in the file. If another took that place, its code would get the first one's data.
 * @throws DeployFailure invalidInput
 */
export function refuseNewOrder(
  file: AppFile,
  { key, name }: NamedApp,
  record: FileRecord | undefined,
  kept: Pick<KeptPlan, 'app' | 'apps'> | undefined,
): void {
  if (record === undefined || record.key === key) return;
  const isOnlyRenamed =
    !file.apps.some((each) => each.key === record.key) && plannedApp(kept, appNameOf(name, key)) === undefined;
  if (isOnlyRenamed) return;
  throw mistakeAt(
    file,
    ['apps', key],
    `${name} runs the app "${record.key}" of ${APP_FILE}, but would now run "${key}". Put "${record.key}" first again, or deploy the folder under a new name.`,
  );
}
