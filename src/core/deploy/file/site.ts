/** Tells which apps of a cluster belong to the file. */
import { APP_FILE } from '../../model/apps/appFile';
import { refuse } from '../../model/apps/appRules';
import { internalAddress } from '../../model/cluster/names';
import { appNameOf, mistakeAt, nameApps, type AppFile, type NamedApp } from './appFile';
import { plannedApp, type KeptPlan } from '../../model/deploys/keptPlan';
import type { LiveApp } from './fields';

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
  { record, isReleased }: Pick<LiveApp, 'record' | 'isReleased'>,
  kept: Pick<KeptPlan, 'app' | 'apps'> | undefined,
): void {
  if (!isReleased || record?.key === key) return;
  const asOther = appNameOf(name, key);
  const isOnlyRenamed = !file.apps.some((each) => each.key === record?.key) && plannedApp(kept, asOther) === undefined;
  if (isOnlyRenamed) return;
  // Version 0.7.0 of the extension may also have rewritten the plan.
  if (record !== undefined && record.site !== name)
    refuse(
      `Nothing was changed, because ${name} is not recorded as a part of ${record.site}. The deploy that has added it may have ended halfway, or ${record.site} was destroyed. Run Deploy This Folder once as ${record.site}.`,
    );
  const problem =
    record === undefined
      ? `${name} would now run "${key}", which runs as ${asOther}. Put the app that ${name} runs first`
      : `${name} runs the app "${record.key}" of ${APP_FILE}, but would now run "${key}". Put "${record.key}" first again`;
  throw mistakeAt(file, ['apps', key], `${problem}, or deploy the folder under a new name.`);
}

interface Surroundings {
  readonly kept: Pick<KeptPlan, 'apps'> | undefined;
  /** Those of all apps of the cluster. */
  readonly internalNames: Iterable<readonly [app: string, internalName: string | null | undefined]>;
}

/**
 * A cluster has each internal name only once, so the calls of a second copy of the site would reach the first one. Within one site, the
 * name only moves to another app, which goes without it until it is free.
 * @throws DeployFailure invalidInput if another site has the name
 */
export function withFreeName(
  file: AppFile,
  app: NamedApp,
  { kept, internalNames }: Surroundings,
): { readonly app: NamedApp; readonly warnings: readonly string[] } {
  const { internalName, ...others } = app;
  const [owner] = [...internalNames].find(([name, taken]) => name !== app.name && taken === internalName) ?? [];
  if (internalName === undefined || owner === undefined) return { app, warnings: [] };
  const cause = `${owner} has the internal name ${internalName} already, so a call to http://${internalName} would reach ${owner} and its data, and not ${app.name}.`;
  if (plannedApp(kept, owner) !== undefined)
    return { app: others, warnings: [`${cause} Remove it from ${owner} in App Settings, and deploy again.`] };
  const cure = `Remove "internalName" from "${app.key}" in ${APP_FILE}. If code calls that name, give it the address in a variable instead, as \${{${app.key}.internalUrl}}.`;
  const ofOthers = `If ${owner} is deployed from this file too, it then loses the name, so first let other sites call ${internalAddress(owner)}.`;
  throw mistakeAt(file, ['apps', app.key, 'internalName'], `${cause} ${cure} ${ofOthers}`);
}
