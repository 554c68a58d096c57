/** The configuration of the server, the relay and the proxy that a Redis has on each node. */
import { createHmac } from 'node:crypto';
import { quorumSize } from '../../core/model/quorum';
import { REDIS_FOLDER, REDIS_HOST, REDIS_PORTS } from '../../protocol/redis';
import type { Store } from '../cluster/redisRecord';
import type { Login } from './client';

/** Apps expect the databases 0 to 15. The cluster keeps its own keys in the next one. */
export const OWN_DATABASE = 16;
/** After this time, a replica no longer counts for writes, and a primary counts as dead. */
export const SILENT_SECONDS = 5;
/** The primary of a server that has none. Nothing can listen there. */
export const NO_PRIMARY = ['127.0.0.1', 0] as const;

/** Valkey's files don't say how recent they are, so the relay writes `TERM:COUNT` among the primary's data with each barrier. */
export const STAMP = 'deis:stamp';

export const portOf = ({ slot }: Store, part: keyof typeof REDIS_PORTS): number => REDIS_PORTS[part] + slot;
export const folderOf = ({ id }: Pick<Store, 'id'>): string => `${REDIS_FOLDER}/${id}`;
export const logFolderOf = (store: Store): string => `${folderOf(store)}/appendonlydir`;
export const urlOf = (store: Store): string => `redis://:${store.password}@${REDIS_HOST}:${portOf(store, 'proxy')}`;

const sign = ({ secret }: Store, text: string): string =>
  createHmac('sha256', secret).update(text).digest('hex').slice(0, 48);

/** Replicas log in with it. It begins with the term, so a server's password tells which term it has entered. */
export const peerPasswordOf = (store: Store): string =>
  [store.term ?? [], sign(store, store.generation)].flat().join('-');

/** Undefined for a server that has entered no term since its start. */
export const termOf = (peerPassword: string): number | undefined =>
  Number(/^(\d+)-/.exec(peerPassword)?.[1]) || undefined;

const firstPasswordOf = (store: Store): string =>
  store.term === undefined ? peerPasswordOf(store) : sign(store, 'start');

/** Without `address`, the login goes through this node's proxy. */
export const loginOf = (store: Store, address?: string): Login => ({
  host: address ?? REDIS_HOST,
  port: portOf(store, address === undefined ? 'proxy' : 'server'),
  user: 'agent',
  password: store.secret,
});

/** What the commands and replies that are under way may take. Beyond it, the connection that has the most is closed. */
export const buffersMbOf = (memoryMb: number): number => Math.max(64, memoryMb);

export const CACHE_POLICY = 'allkeys-lru';

/** The settings that may change while the server runs. `memory.ts` explains the `maxmemory` of a cache. */
export const liveSettings = ({ memoryMb, isCache, members }: Store) => ({
  maxmemory: `${memoryMb + (isCache ? buffersMbOf(memoryMb) : 0)}mb`,
  'maxmemory-policy': isCache ? CACHE_POLICY : 'noeviction',
  'maxmemory-clients': `${buffersMbOf(memoryMb)}mb`,
  'proto-max-bulk-len': `${Math.min(512, Math.ceil(memoryMb / 2))}mb`,
  'client-output-buffer-limit': `replica ${buffersMbOf(memoryMb)}mb 0 0`,
  'repl-backlog-size': `${Math.ceil(memoryMb / 32)}mb`,
  // The primary and these replicas are a majority, so only one side of a split takes writes. The relay waits for as many.
  'min-replicas-to-write': quorumSize(members.length) - 1,
});

/** Sentinels believe what is published on their channel. A rule can't leave out one channel, so these patterns match all the others. */
const OTHER_CHANNELS = Array.from('__sentinel__', (letter, index) => `&${'__sentinel__'.slice(0, index)}[^${letter}]*`);
/** BullMQ finds its workers with CLIENT LIST. */
const APP_RULES = `~* &* +@all -@admin -migrate -script|debug -publish +client|list (+publish ${OTHER_CHANNELS.join(' ')})`;

/**
 * A server always starts as a replica without a primary, in no term, and with the priority 0 of a copy that is no witness. As a primary,
 * one with an empty or older file would overwrite its replicas. It can't write this file, so a CONFIG REWRITE does not change that.
 *
 * The app's URL has an empty user, which some clients send as it is, such as valkey-cli.
 */
export const serverSettings = (store: Store, address: string): string => `bind ${address}
bind-source-addr ${address}
port ${portOf(store, 'server')}
dir ${folderOf(store)}
databases ${OWN_DATABASE + 1}
replicaof ${NO_PRIMARY.join(' ')}
replica-priority 0
replica-announce-ip ${address}
replica-ignore-disk-write-errors yes
repl-diskless-sync-delay 1
min-replicas-max-lag ${SILENT_SECONDS}
save ""
appendonly yes
appendfsync everysec
auto-aof-rewrite-min-size 16mb
tcp-keepalive 10
latency-tracking no
primaryuser peer
primaryauth ${firstPasswordOf(store)}
user default on >${store.password} ${APP_RULES}
user "" on >${store.password} ${APP_RULES}
user agent on >${store.secret} ~* &* +@all
user peer on >${firstPasswordOf(store)} ~* &* +@all
${Object.entries(liveSettings(store))
  .map(([name, value]) => `${name} ${value}\n`)
  .join('')}`;

export interface RelaySettings {
  readonly server: Login;
  readonly port: number;
}

export const relaySettings = (store: Store, address: string): string =>
  JSON.stringify({ server: loginOf(store, address), port: portOf(store, 'relay') } satisfies RelaySettings);

/** How a proxy finds the primary, and to which of its ports it leads. */
export interface ProxyRoute {
  /** The sections that `check` needs. */
  readonly sections: string;
  readonly check: string;
  readonly checkPort: number;
  readonly port: number;
}

/**
 * Only the relay of a primary with a majority listens. It holds all replies during a script, so the check asks the server itself whether
 * it still runs. Two checks outlast the silence at the start of a script. The clients of a cache don't wait for replicas, so they go past
 * the relay. Its check ends that when the server is no longer a cache, also on a node whose agent is down.
 */
const relayRoute = (store: Store): ProxyRoute => ({
  sections: '',
  check: String.raw`  tcp-check connect default
  tcp-check connect port ${portOf(store, 'server')}
  tcp-check send "AUTH agent ${store.secret}\r\nCONFIG GET maxmemory-policy\r\nINFO replication\r\nQUIT\r\n"
  tcp-check expect rstring -BUSY|${store.isCache ? `${CACHE_POLICY}[^@]*` : ''}role:master`,
  checkPort: portOf(store, 'relay'),
  port: portOf(store, store.isCache ? 'server' : 'relay'),
});

/**
 * The proxy needs no agent. A member gets clients while it passes the check, and loses them afterwards. As with the database, each member
 * has an inner listener, which connects at once: shutdown-sessions would leave a client hanging if its session was still connecting.
 */
export function proxySettings(store: Store, { sections, check, checkPort, port } = relayRoute(store)): string {
  const each = (lines: (address: string, index: number) => string): string => store.members.map(lines).join('\n');
  const inner = (index: number): string => `abns@deis-redis-${store.slot}-${index}`;
  return `global
  user haproxy
  group haproxy
  maxconn 2100
  nbthread 1
  max-spread-checks 20ms
  httpclient.ssl.verify none

defaults
  mode tcp
  timeout connect 2s
  timeout check 3s
  timeout client 24d
  timeout server 24d
  timeout client-fin 5s
  timeout server-fin 5s

${sections}listen redis
  bind ${REDIS_HOST}:${portOf(store, 'proxy')}
  maxconn 1000
  option clitcpka
  tcp-request connection reject unless { nbsrv(redis) eq 1 }
  option tcp-check
${check}
  default-server check port ${checkPort} inter 1s fastinter 200ms downinter 300ms fall 2 rise 1 on-marked-down shutdown-sessions
${each((address, index) => `  server ${address} ${inner(index)} addr ${address}`)}

${each((address, index) => `listen inner${index}\n  bind ${inner(index)}\n  server only ${address}:${port}`)}
`;
}
