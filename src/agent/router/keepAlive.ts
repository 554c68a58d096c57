/**
 * How long HAProxy keeps a visitor's idle connection. A click on a new connection takes three more round trips, so longer is faster.
 * But idle connections count towards the router's limit, and they outlive a reload.
 */
import { IDLE_SECONDS, MAX_CONNECTIONS } from '../../core/defaults/router';
import { RUN_FOLDER } from '../system/files';
import { MINUTE } from '../system/timing';
import type { Routing } from './routes';

/** The other half is for the visitors who come until the next check. */
const CROWD = MAX_CONNECTIONS / 2;
/** With the long time, this many connections would become half a crowd. */
const FEW = (CROWD / 2) * (IDLE_SECONDS.short / IDLE_SECONDS.long);
const CALM_MS = 10 * MINUTE;

/** Without TLS, a new connection takes only one round trip. */
export const servesHttps = ({ tls }: Routing): boolean => (tls?.certificates.length ?? 0) > 0;

export const keepAliveSeconds = (routing: Routing): number =>
  servesHttps(routing) && routing.isCrowded !== true ? IDLE_SECONDS.long : IDLE_SECONDS.short;

export const READ_CONNECTIONS = 'show stat apps 1 -1';
export const parseConnections = (answer: string): number => Number(/^apps,FRONTEND,,,(\d+)/m.exec(answer)?.[1] ?? 0);

/**
 * HAProxy can't close an idle connection to admit a new one. So a crowded router is reloaded with the short time. The new worker has
 * room for all connections again, and the old one closes those of HTTP/2 that are idle.
 */
export class Crowd {
  #until = 0;

  isThere(connections: number): boolean {
    const now = performance.now();
    if (connections >= (now < this.#until ? FEW : CROWD)) this.#until = now + CALM_MS;
    return now < this.#until;
  }
}

/** They are further addresses of the public frontend, and belong to the newest worker. */
export const LATE_SOCKETS = { http: `${RUN_FOLDER}/late.sock`, https: `${RUN_FOLDER}/late-tls.sock` } as const;

/** Only a connection to such a socket has no address. */
export const EXPECT_LATE = '  tcp-request connection expect-proxy layer4 unless { src -m found }';

/**
 * The first rules for a request. After a reload, each idle HTTP/1.1 connection can bring the old worker one more request. It
 * passes that on untouched, with the visitor's addresses, so that the newest passwords, domains and processes apply.
 */
export const LATE_RULES = `  acl replaced var(proc.replaced) -m found
  http-request allow if { stopping } replaced`;

/** It precedes every other choice of a backend. */
export const CHOOSE_SUCCESSOR = '  use_backend successor if { stopping } replaced';

export const SUCCESSOR_BACKEND = `backend successor
  option http-server-close
  use-server https if { ssl_fc }
  server http ${LATE_SOCKETS.http} send-proxy-v2
  server https ${LATE_SOCKETS.https} send-proxy-v2 ssl verify none no-ssl-reuse sni ssl_fc_sni weight 0`;
