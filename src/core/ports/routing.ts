import type { NodeConnection } from './nodeConnection';

/** How requests find apps. Any node can be asked. */
export interface Routing {
  /** Apps answer at APP.domain. Undefined: the cluster has no domain yet. */
  readDomain(node: NodeConnection, signal: AbortSignal): Promise<string | undefined>;
  /** The private addresses of the nodes with a router, and the apps with a process. Needs no login. */
  readRunning(node: NodeConnection, signal: AbortSignal): Promise<{ routers: string[]; apps: string[] }>;
  /** The platform's own API behind the routers. */
  readonly api?: PlatformApi;
}

export interface PlatformApi {
  /** It answers at NAME.domain. */
  readonly name: string;
  /** As it is named within a sentence. */
  readonly title: string;
  /** A request without a login, and the status by which the API is told from other servers. */
  readonly check: { readonly path: string; readonly status: number };
}
