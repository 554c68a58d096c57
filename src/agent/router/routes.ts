import type { AppSettings } from '../../core/model/apps/appSettings';
import { isWildcard, parentOf, withoutWildcards } from '../../core/model/apps/wildcards';
import { groupBy } from '../../core/model/groupBy';
import { settingsOf, type AppRecord } from '../cluster/appRecord';
import type { State } from '../cluster/state';
import type { Container } from '../../protocol';
import type { AllowedCalls } from './calls';
import { gateOf, type Gate } from './gates';

export interface Server {
  /** The id of the process's container. */
  readonly id: string;
  readonly address: string;
  readonly port: number;
  /** The version of the process's release. */
  readonly version: number;
}

export interface Route {
  readonly app: string;
  /** The names under which visitors reach it. A private app has none. */
  readonly hosts: readonly string[];
  /** Each leads its subdomains to the app, unless some app has such a name among its `hosts`. */
  readonly wildcards?: readonly string[];
  /** The rotation. */
  readonly servers: readonly Server[];
  /** Processes of other releases. They are asked only for what the rotation lacks, such as the files of their pages. */
  readonly spares: readonly Server[];
  readonly settings: AppSettings;
  /** Present if it has a password, or is closed. */
  readonly gate?: Gate;
}

export const allProcesses = ({ servers, spares }: Route): Server[] => [...servers, ...spares];

export const allNames = ({ hosts, wildcards = [] }: Route): string[] => [...hosts, ...wildcards];

/** Agents compare this text to learn whether a router has a change. Without the newer settings, it is that of version 0.3.0. */
export const routedSettings = (settings: AppSettings): string =>
  JSON.stringify({
    ...settings,
    isPrivate: settings.isPrivate || undefined,
    internalName: settings.internalName ?? undefined,
    commands: undefined,
    paths: settings.paths.length > 0 ? settings.paths : undefined,
  });

export interface ServedCertificate {
  /** It may be a wildcard. */
  readonly host: string;
  /** Changes with the file's content. */
  readonly id: string;
  readonly file: string;
  /** HTTP redirects between these two times. */
  readonly redirectFrom: number;
  readonly expiresAt: number;
  /** A proxy redirects to HTTPS and then asks over HTTP, so a redirect of the router would never end. */
  readonly hasPlainProxy?: boolean;
}

export interface Tls {
  /** The thumbprint of the account's key. With it a router answers any challenge of the certificate authority. Absent: it has only the owner's certificates. */
  readonly thumbprint?: string | undefined;
  readonly certificates: readonly ServedCertificate[];
}

export interface Routing {
  readonly domain: string | undefined;
  readonly routes: readonly Route[];
  readonly trustedProxies?: readonly string[] | undefined;
  /** The network of Docker's bridge, if it overlaps those of the trusted proxies. */
  readonly bridge?: string | undefined;
  /** Absent: no app may call any. */
  readonly calls?: readonly AllowedCalls[];
  /** The cluster is on the user's computer, where a proxy takes the requests and says which came over HTTPS. */
  readonly hasFront?: boolean;
  /** The router has so many connections that it must close idle ones soon. */
  readonly isCrowded?: boolean;
  /** Absent: HTTPS is off, and the owner has installed no certificate. */
  readonly tls?: Tls | undefined;
}

export interface NodeContainers {
  readonly address: string;
  readonly containers: readonly Container[];
}

export const defaultHost = (state: State, app: string): string | undefined =>
  state.cluster?.domain === undefined ? undefined : `${app}.${state.cluster.domain}`;

/** The items that pass the test, or all if none does. */
const prefer = <T>(items: readonly T[], test: (item: T) => boolean): readonly T[] =>
  items.some(test) ? items.filter(test) : items;

const toServers = (containers: readonly Server[]): Server[] =>
  containers
    .map(({ id, address, port, version }) => ({ id, address, port, version }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));

const byApp = <T extends { readonly app: string }>(items: readonly T[]) => groupBy(items, ({ app }) => app);

/** It runs ten times a second during a deploy, so its work must grow no faster than the number of apps. */
export function planRoutes(state: State, nodes: readonly NodeContainers[]): Routing {
  const defaults = new Set(state.apps.map(({ name }) => defaultHost(state, name)));
  const usable = byApp(
    nodes.flatMap(({ address, containers }) =>
      containers.flatMap(({ id, app, version, state, health, port }) =>
        port === undefined || state === 'starting' ? [] : { id, app, version, state, health, address, port },
      ),
    ),
  );
  // After a change of the cluster's domain, an own domain can be another app's default host, and a wildcard can cover them all.
  const ownDomains = byApp(state.domains.filter(({ domain }) => !defaults.has(domain)));
  const routes = state.apps.map(({ name, scale, releases, settings, pause, modes }) => {
    const gate = gateOf({ modes });
    const own = (scale['web'] ?? 0) === 0 ? [] : (usable.get(name) ?? []);
    const healthy = prefer(own, ({ health }) => health !== 'failing');
    const running = prefer(healthy, (container) => container.state === 'up');
    // A node whose Swarm has stopped, as on a full disk, keeps the processes of an old release.
    const current = prefer(running, ({ version }) => version >= (releases[0]?.version ?? 0));
    const spares = healthy.filter(
      (each) => each.health !== 'failing' && current.every(({ version }) => version !== each.version),
    );
    const domains = (ownDomains.get(name) ?? []).map(({ domain }) => domain);
    const hosts = [defaultHost(state, name) ?? [], withoutWildcards(domains)].flat();
    const wildcards = domains.filter((domain) => isWildcard(domain) && parentOf(domain) !== state.cluster?.domain);
    return {
      app: name,
      settings: settingsForRouters({ settings, pause }),
      hosts: settings?.isPrivate === true ? [] : hosts,
      ...(wildcards.length > 0 && settings?.isPrivate !== true && { wildcards }),
      servers: toServers(current),
      spares: toServers(spares),
      ...(gate && { gate }),
    };
  });
  return { domain: state.cluster?.domain, trustedProxies: state.cluster?.trustedProxies, routes };
}

export const allHosts = (state: State): string[] => planRoutes(state, []).routes.flatMap(({ hosts }) => hosts);

/** The primary domain of a paused app still leads to the old cluster, so a redirect would send those who check the app to production. */
export const settingsForRouters = (app: Pick<AppRecord, 'settings' | 'pause'>): AppSettings => ({
  ...settingsOf(app),
  // Routers don't use this setting, but it is a part of `routedSettings`, which agents of all versions compare.
  refuseStalePushes: app.settings?.refuseStalePushes ?? false,
  ...(app.pause !== undefined && { primaryDomain: null }),
});
