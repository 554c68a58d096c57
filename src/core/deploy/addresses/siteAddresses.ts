/** The addresses of a folder's apps: which ones new apps get, and how they are put into variables. */
import { localBrowserAddressOf, localHttpsAddressOf, localPortOf } from '../../apps/appAddresses';
import type { AppDetails } from '../../model/cluster/apps';
import { ClusterError } from '../../model/errors';
import { findSiteHost, LOCAL_DOMAIN, siteHost } from '../../model/cluster/names';
import { addressOfHost } from '../../model/apps/https';
import type { Addressed } from '../file/references';
import type { OpenCluster } from './openCluster';

/** An authority usually answers within seconds. */
const ORDER_MS = 30_000;

/** A new app's certificate is being ordered. If it is refused, a value with https:// would lead nowhere, so the outcome decides. */
async function readAfterOrders(run: OpenCluster['run'], app: string, until: number): Promise<AppDetails> {
  const { clock } = run.provider;
  let details = await run.platform.apps.readDetails(run, app);
  while (details.certificates?.some(({ state }) => state === 'ordering') === true && clock.now() < until) {
    await clock.sleep(1_000, run.signal);
    details = await run.platform.apps.readDetails({ ...run, replies: undefined }, app);
  }
  return details;
}

/** Gives the address of each of the folder's apps. `apps` are those that exist. */
async function readUrls({ run, domain: known }: OpenCluster, apps: readonly string[]) {
  const domain = known ?? run.journal.data.domain ?? LOCAL_DOMAIN;
  const details = new Map<string, AppDetails>();
  const until = run.provider.clock.now() + ORDER_MS;
  for (const app of apps) details.set(app, await readAfterOrders(run, app, until));
  return (app: string) => {
    const own = details.get(app);
    const host = findSiteHost(app, own?.domains) ?? `${app}.${domain}`;
    const primary = own?.settings?.primaryDomain ?? undefined;
    const url = localBrowserAddressOf(run, app, own) ?? addressOfHost(host, own?.certificates);
    return {
      host,
      url,
      primaryUrl:
        primary &&
        (localPortOf(run) === undefined
          ? addressOfHost(primary, own?.certificates)
          : url.replace(new URL(url).hostname, primary)),
    };
  };
}

/** The addresses for the references of a deis.jsonc, which also follow a primary domain. Its apps need not exist. */
export async function addressesOf(
  cluster: OpenCluster,
  named: readonly Omit<Addressed, 'url'>[],
): Promise<Addressed[]> {
  const existing = (await cluster.apps.list(cluster.id, cluster.context.signal)).map(({ id }) => id);
  const urlsOf = await readUrls(
    cluster,
    named.flatMap(({ name }) => (existing.includes(name) ? name : [])),
  );
  return named.map(({ key, name }) => ({ key, name, url: urlsOf(name).primaryUrl ?? urlsOf(name).url }));
}

/** It does nothing unless the cluster serves HTTPS by itself. An old agent drops the setting, and its apps then stay with HTTP. */
export async function preferLocalHttps({ id, run, apps, context }: OpenCluster, names: readonly string[]) {
  for (const app of names)
    if ((await localHttpsAddressOf(run, app)) !== undefined)
      await apps.setSettings(id, app, { prefersHttps: true }, context);
}

export interface NewSite {
  /** The folder's own app. */
  readonly app: string;
  readonly isReleased: boolean;
  readonly needsHttps: boolean;
  readonly apps: readonly { readonly app: string; readonly isPrivate: boolean }[];
}

/**
 * On this computer, gives the folder's new apps the addresses that their logins need. It comes before their variables are filled in. Elsewhere
 * all apps are below one domain, and get HTTPS with their certificates.
 */
export async function chooseAddresses(cluster: OpenCluster, site: NewSite): Promise<void> {
  const { id, run, apps, context } = cluster;
  if (localPortOf(run) === undefined) return;
  const read = (app: string) => apps.readDetails(id, app, context.signal);
  const needsHttps = site.isReleased ? (await read(site.app)).settings?.prefersHttps === true : site.needsHttps;
  for (const { app, isPrivate } of site.apps) {
    const { withImage, settings } = await read(app);
    if (withImage.length > 0) continue;
    if (needsHttps) await preferLocalHttps(cluster, [app]);
    if (app === site.app || isPrivate) continue;
    // An earlier try may have left it private, and such an app takes no domain.
    if (settings?.isPrivate === true) await apps.setSettings(id, app, { isPrivate }, context);
    await apps.addDomain(id, app, siteHost(app, site.app), context).catch((error: unknown) => {
      // The user has given that name to another app, so this one keeps its usual address.
      if (!ClusterError.is(error, 'invalidInput')) throw error;
    });
  }
}
