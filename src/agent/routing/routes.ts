import type { AppSettings } from '../../core/model/appSettings';
import { settingsOf, type State } from '../cluster/records';
import type { Container } from '../protocol';

export interface Server {
  /** Of its container. */
  readonly id: string;
  readonly address: string;
  readonly port: number;
}

export interface Route {
  readonly app: string;
  readonly hosts: readonly string[];
  readonly servers: readonly Server[];
  readonly settings: AppSettings;
}

export interface ServedCertificate {
  readonly host: string;
  /** Changes with the file's content. */
  readonly id: string;
  readonly file: string;
  /** HTTP redirects between these two times. */
  readonly redirectFrom: number;
  readonly expiresAt: number;
}

export interface Tls {
  /** Of the account's key. With it a router answers any challenge of the certificate authority. */
  readonly thumbprint: string;
  readonly certificates: readonly ServedCertificate[];
}

export interface Routing {
  readonly domain: string | undefined;
  readonly routes: readonly Route[];
  readonly trustedProxies?: readonly string[] | undefined;
  /** Absent: HTTPS is off. */
  readonly tls?: Tls | undefined;
}

export interface NodeContainers {
  readonly address: string;
  readonly containers: readonly Container[];
}

export const defaultHost = (state: State, app: string): string | undefined =>
  state.cluster?.domain === undefined ? undefined : `${app}.${state.cluster.domain}`;

export function planRoutes(state: State, nodes: readonly NodeContainers[]): Routing {
  const defaults = new Set(state.apps.map(({ name }) => defaultHost(state, name)));
  const usable = nodes.flatMap(({ address, containers }) =>
    containers.flatMap(({ port, ...rest }) => (port === undefined ? [] : { ...rest, address, port })),
  );
  const routes = state.apps.map(({ name, scale, releases, settings }) => {
    const own = (scale['web'] ?? 0) === 0 ? [] : usable.filter(({ app }) => app === name);
    const running = own.filter((container) => container.state === 'up');
    // A node whose Swarm has stopped, as on a full disk, keeps the processes of an old release.
    const current = running.filter(({ version }) => version >= (releases[0]?.version ?? 0));
    const up = current.length > 0 ? current : running;
    // After a change of the cluster's domain, an own domain can be another app's default host.
    const domains = state.domains.filter(({ app, domain }) => app === name && !defaults.has(domain));
    return {
      app: name,
      settings: settingsOf({ settings }),
      hosts: [defaultHost(state, name) ?? [], domains.map(({ domain }) => domain)].flat(),
      servers: (up.length > 0 ? up : own)
        .map(({ id, address, port }) => ({ id, address, port }))
        .sort((a, b) => (a.id < b.id ? -1 : 1)),
    };
  });
  return { domain: state.cluster?.domain, trustedProxies: state.cluster?.trustedProxies, routes };
}

export const allHosts = (state: State): string[] => planRoutes(state, []).routes.flatMap(({ hosts }) => hosts);
