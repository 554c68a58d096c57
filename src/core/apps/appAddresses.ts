import type { Duplex } from 'node:stream';
import { hasAbility, required } from '../model/cluster/abilities';
import type { AppDetails } from '../model/cluster/apps';
import { clusterTag } from '../model/cluster/cluster';
import { addressOfHost } from '../model/apps/https';
import { ClusterError } from '../model/errors';
import { nodesWithRouter } from '../model/cluster/router';
import { findSiteHost, localHost } from '../model/cluster/names';
import { HTTP_PORT } from '../model/network';
import type { OperatorParts } from '../operations/operatorParts';
import type { PlatformRun } from '../ports/platform';
import type { Run } from '../ports/step';

/** Ways to an app for programs on this computer. Routers know it as APP.localhost too. */
export interface AppAddresses {
  /** Opens a connection to any router that answers. @throws ClusterError sshUnreachable, unitFailed */
  connectToRouter(clusterId: string, signal: AbortSignal): Promise<Duplex>;
  /** False if the cluster does not tell within some seconds. */
  isPrivate(clusterId: string, app: string, signal: AbortSignal): Promise<boolean>;
  /** Connects `client` to a router through SSH, so that it also reaches private apps. Resolves when that has ended. */
  tunnelToRouter(clusterId: string, client: Duplex, signal: AbortSignal): Promise<void>;
  /** The lasting address of an app whose cluster runs on this computer. Undefined for other clusters. */
  findLocal(clusterId: string, app: string, signal: AbortSignal): Promise<string | undefined>;
  /** The same for a browser, as `localBrowserAddressOf` chooses it. */
  findForBrowser(clusterId: string, app: string, signal: AbortSignal): Promise<string | undefined>;
  /** The lasting address with `https://`. Also undefined until Repair Cluster has renewed the proxy of an older cluster. */
  findLocalHttps(clusterId: string, app: string, signal: AbortSignal): Promise<string | undefined>;
  /** `http://HOST`, or `https://HOST` if this name of the app has a certificate. */
  findPublic(clusterId: string, app: string, host: string, signal: AbortSignal): Promise<string>;
}

/** Undefined unless the cluster runs on this computer. */
export function localPortOf({ provider, journal }: Run): number | undefined {
  const address = journal.data.nodes.find(({ publicAddress }) => publicAddress !== undefined)?.publicAddress;
  return address === undefined ? undefined : provider.computer?.appPort(address);
}

export function localAddressOf(run: Run, app: string): string | undefined {
  const port = localPortOf(run);
  return port === undefined ? undefined : `http://${localHost(app)}:${port}`;
}

/** The address for the app's links and for the variables that point to it. Undefined unless the cluster runs on this computer. */
export function localBrowserAddressOf(run: Run, app: string, details?: AppDetails): string | undefined {
  const port = localPortOf(run);
  const scheme = details?.settings?.prefersHttps === true ? 'https' : 'http';
  const host = findSiteHost(app, details?.domains) ?? localHost(app);
  return port === undefined ? undefined : `${scheme}://${host}:${port}`;
}

export async function localHttpsAddressOf(run: Run, app: string): Promise<string | undefined> {
  const isServed = await run.provider.computer?.front.isCurrent(clusterTag(run.clusterId), run.signal);
  return isServed === true ? localAddressOf(run, app)?.replace('http:', 'https:') : undefined;
}

const DETAILS_MS = 5_000;

/** Undefined if the cluster does not answer in time. */
async function tryDetails(run: PlatformRun, app: string): Promise<AppDetails | undefined> {
  const limit = run.provider.clock.deadline(DETAILS_MS, run.signal);
  const details = await run.platform.apps.readDetails({ ...run, signal: limit.signal }, app).catch(() => undefined);
  limit.dispose();
  return details;
}

/** If the cluster does not answer, `http://` is right too: it redirects. */
export const publicAddressOf = async (run: PlatformRun, app: string, host: string): Promise<string> =>
  addressOfHost(host, run.platform.https && (await tryDetails(run, app))?.certificates);

export const createAppAddresses = (parts: OperatorParts): AppAddresses => ({
  async isPrivate(clusterId, app, signal) {
    const run = await parts.runner.open(clusterId, signal);
    return run.platform.appSettings !== undefined && (await tryDetails(run, app))?.settings?.isPrivate === true;
  },
  async tunnelToRouter(clusterId, client, signal) {
    const run = await parts.runner.open(clusterId, signal);
    await required(run.platform, 'appSettings').tunnel(run, client);
  },
  findLocal: async (clusterId, app, signal) => localAddressOf(await parts.runner.open(clusterId, signal), app),
  async findForBrowser(clusterId, app, signal) {
    const run = await parts.runner.open(clusterId, signal);
    return localPortOf(run) === undefined ? undefined : localBrowserAddressOf(run, app, await tryDetails(run, app));
  },
  findLocalHttps: async (clusterId, app, signal) =>
    localHttpsAddressOf(await parts.runner.open(clusterId, signal), app),
  findPublic: async (clusterId, app, host, signal) =>
    publicAddressOf(await parts.runner.open(clusterId, signal), app, host),
  async connectToRouter(clusterId, signal) {
    const { dialer } = (await parts.runner.open(clusterId, signal)).provider;
    const cluster = parts.snapshotOf(clusterId);
    const known = nodesWithRouter(cluster);
    // Without quorum, the routers keep running, but we can't tell on which nodes.
    const others = cluster.nodes.filter((node) => node.state === 'ready' && !known.includes(node));
    let lastError: ClusterError | undefined;
    // A node may have died since the last check.
    for (const { publicAddress } of [...known, ...others]) {
      if (publicAddress === undefined) continue;
      try {
        return await dialer.connect(publicAddress, HTTP_PORT, signal);
      } catch (error) {
        if (!ClusterError.is(error)) throw error;
        lastError = error;
      }
    }
    if (lastError !== undefined) throw lastError;
    throw !hasAbility(cluster, 'installation')
      ? new ClusterError('No router is running. Power on a node.', { code: 'unitFailed', remedy: 'powerOnNode' })
      : new ClusterError('No router is running. Run Start Platform.', { code: 'unitFailed', remedy: 'startPlatform' });
  },
});
