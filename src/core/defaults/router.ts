/** In HAProxy's notation: for a silent visitor, for the headers of a request, for a silent app, and for a silent WebSocket. */
export const TIMEOUTS = { client: '60s', headers: '10s', server: '20m', tunnel: '1h' } as const;

/** How long a visitor's idle connection stays open. `agent/router/keepAlive.ts` chooses between them. */
export const IDLE_SECONDS = { long: 60, short: 8 } as const;

/** The limit on visitors' connections, including idle ones. */
export const MAX_CONNECTIONS = 3_000;

export const PATH_LIMITS = { count: 20, prefix: 100 } as const;

export const DOMAIN_LIMITS = {
  domain: 253,
  domainsOfApp: 100,
} as const;
