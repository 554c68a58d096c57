/** The addresses of a folder's apps: which ones new apps get, and how they are put into values. */
import { localBrowserAddressOf, localHttpsAddressOf, localPortOf } from '../../apps/appAddresses';
import type { AppDetails } from '../../model/apps';
import { ClusterError } from '../../model/errors';
import { findSiteHost, LOCAL_DOMAIN, siteHost } from '../../model/names';
import type { OpenCluster } from './openCluster';
import { chosenLines, type Plan } from './plan';

/**
 * Gives a function that puts in the marks of `hostMark`, `addressMark` and `socketMark`. `main` is the folder's own app, and `apps` are
 * those that the marks may name. All must exist.
 */
export async function readAddresses(
  { run, domain: known }: OpenCluster,
  main: string,
  apps: readonly string[],
): Promise<(value: string) => string> {
  const domain = known ?? run.journal.data.domain ?? LOCAL_DOMAIN;
  const { certificates = [] } = await run.platform.apps.readDetails(run, main);
  const scheme = certificates.some(({ state }) => state === 'issued' || state === 'ordering') ? 'https' : 'http';
  const local = new Map<string, AppDetails>();
  if (localPortOf(run) !== undefined)
    for (const app of apps) local.set(app, await run.platform.apps.readDetails(run, app));
  return (value) =>
    value.replaceAll(/\0(host|address|socket) ([\w-]+)\0/g, (_, kind: string, app: string) => {
      const details = local.get(app);
      if (kind === 'host') return findSiteHost(app, details?.domains) ?? `${app}.${domain}`;
      const address = localBrowserAddressOf(run, app, details) ?? `${scheme}://${app}.${domain}`;
      return kind === 'socket' ? address.replace('http', 'ws') : address;
    });
}

/** It does nothing unless the cluster serves HTTPS by itself. An old agent drops the setting, and its apps then stay with HTTP. */
export async function preferLocalHttps({ id, run, apps, context }: OpenCluster, names: readonly string[]) {
  for (const app of names)
    if ((await localHttpsAddressOf(run, app)) !== undefined)
      await apps.setSettings(id, app, { prefersHttps: true }, context);
}

/**
 * On this computer, gives the plan's new apps the addresses that their logins need. It comes before their values are filled in. Elsewhere
 * all apps are below one domain, and get HTTPS with their certificates.
 */
export async function chooseAddresses(cluster: OpenCluster, plan: Plan): Promise<void> {
  const { id, run, apps, context } = cluster;
  if (localPortOf(run) === undefined) return;
  const read = (app: string) => apps.readDetails(id, app, context.signal);
  const lines = chosenLines(plan, 'app');
  const needsHttps = plan.isReleased
    ? (await read(plan.app)).settings?.prefersHttps === true
    : lines.some(({ secureCookie }) => secureCookie !== undefined);
  for (const { app, isPrivate } of lines) {
    const { withImage, settings } = await read(app);
    if (withImage.length > 0) continue;
    if (needsHttps) await preferLocalHttps(cluster, [app]);
    if (app === plan.app || isPrivate) continue;
    // An earlier try may have left it private, and such an app takes no domain.
    if (settings?.isPrivate === true) await apps.setSettings(id, app, { isPrivate }, context);
    await apps.addDomain(id, app, siteHost(app, plan.app), context).catch((error: unknown) => {
      // The user has given that name to another app, so this one keeps its usual address.
      if (!ClusterError.is(error, 'invalidInput')) throw error;
    });
  }
}
