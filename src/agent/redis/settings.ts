/** The configuration of the server, the Sentinel and the proxy that a Redis has on each node. */
import { createHash, createHmac } from 'node:crypto';
import { quorumSize } from '../../core/model/quorum';
import { REDIS_FOLDER, REDIS_HOST, REDIS_PORTS } from '../../protocol/redis';
import type { Store } from '../cluster/redisRecord';
import { encode, type Login } from './client';

/** Apps expect the databases 0 to 15. The cluster keeps its own keys in the next one. */
export const OWN_DATABASE = 16;
/** After this time, a replica no longer counts for writes, and a primary counts as dead. */
export const SILENT_SECONDS = 5;
/** The primary of a server that has none. Nothing can listen there. */
export const NO_PRIMARY = ['127.0.0.1', 0] as const;

/**
 * Valkey's files don't say how recent they are. So the proxies store the time among the primary's data with each check, and a copy has
 * the time up to which it is complete. The agents can't do that, because apps also write while those are down.
 */
export const STAMP = 'deis:stamp';
/** The stamp also grows if a new primary's clock is behind. */
const WRITE_STAMP = `#!lua flags=allow-oom
local old = tonumber(redis.pcall('GET', KEYS[1])) or 0
return redis.call('SET', KEYS[1], string.format('%.0f', math.max(old + 1, redis.call('TIME')[1] * 1000)))`;

export const portOf = ({ slot }: Store, part: keyof typeof REDIS_PORTS): number => REDIS_PORTS[part] + slot;
export const folderOf = ({ id }: Pick<Store, 'id'>): string => `${REDIS_FOLDER}/${id}`;
export const logFolderOf = (store: Store): string => `${folderOf(store)}/appendonlydir`;
export const urlOf = (store: Store): string => `redis://:${store.password}@${REDIS_HOST}:${portOf(store, 'proxy')}`;

/** Replicas, Sentinels and proxies log in with it. */
export const peerPasswordOf = ({ secret, generation }: Store): string =>
  createHmac('sha256', secret).update(generation).digest('hex').slice(0, 48);

/** Without `address`, the login goes through this node's proxy. */
export const loginOf = (store: Store, address?: string): Login => ({
  host: address ?? REDIS_HOST,
  port: portOf(store, address === undefined ? 'proxy' : 'server'),
  user: 'agent',
  password: store.secret,
});

/** What the commands and replies that are under way may take. Beyond it, the connection that has the most is closed. */
export const buffersMbOf = (memoryMb: number): number => Math.max(64, memoryMb);

/** The settings that may change while the server runs. `memory.ts` explains the `maxmemory` of a cache. */
export const liveSettings = ({ memoryMb, isCache, members }: Store) => ({
  maxmemory: `${memoryMb + (isCache ? buffersMbOf(memoryMb) : 0)}mb`,
  'maxmemory-policy': isCache ? 'allkeys-lru' : 'noeviction',
  'maxmemory-clients': `${buffersMbOf(memoryMb)}mb`,
  'proto-max-bulk-len': `${Math.min(512, Math.ceil(memoryMb / 2))}mb`,
  'client-output-buffer-limit': `replica ${buffersMbOf(memoryMb)}mb 0 0`,
  'repl-backlog-size': `${Math.ceil(memoryMb / 32)}mb`,
  // The primary and these replicas are a majority, so only one side of a split takes writes.
  'min-replicas-to-write': quorumSize(members.length) - 1,
});

/** Sentinels believe what is published on their channel. A rule can't leave out one channel, so these patterns match all the others. */
const OTHER_CHANNELS = Array.from('__sentinel__', (letter, index) => `&${'__sentinel__'.slice(0, index)}[^${letter}]*`);
/** BullMQ finds its workers with CLIENT LIST. */
const APP_RULES = `~* &* +@all -@admin -migrate -script|debug -publish +client|list (+publish ${OTHER_CHANNELS.join(' ')})`;

/**
 * A server always starts as a replica without a primary, which no Sentinel may promote. As a primary, one with an empty or older file would
 * overwrite its replicas. It can't write this file, so the CONFIG REWRITE of a Sentinel does not change that.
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
primaryauth ${peerPasswordOf(store)}
user default on >${store.password} ${APP_RULES}
user "" on >${store.password} ${APP_RULES}
user agent on >${store.secret} ~* &* +@all
user peer on >${peerPasswordOf(store)} ~* &* +@all
${Object.entries(liveSettings(store))
  .map(([name, value]) => `${name} ${value}\n`)
  .join('')}`;

/** The words after each `sentinel KIND GENERATION` in a Sentinel's file. */
const entriesOf = (file: string, kind: string, { generation }: Store): string[][] =>
  file
    .split('\n')
    .flatMap((line) => (line.startsWith(`sentinel ${kind} ${generation} `) ? [line.split(' ').slice(3)] : []));

/** A Sentinel never forgets another one, and would count a removed node towards its majority permanently. */
export function isSentinelCurrent(file: string, store: Store, address: string): boolean {
  const addresses = (kind: string): string[] => entriesOf(file, kind, store).map(([each = '']) => each);
  return (
    entriesOf(file, 'monitor', store)[0]?.[2] === `${quorumSize(store.members.length)}` &&
    [address, ...addresses('known-sentinel')].sort().join() === store.members.toSorted().join() &&
    addresses('known-replica').every((each) => store.members.includes(each))
  );
}

/** Keeps the primary and the votes that the Sentinel has stored in `old`, if those are of this generation. */
export function sentinelSettings(store: Store, address: string, old: string): string {
  const { generation: name, members, elected } = store;
  const kept = (kind: string): string | undefined => entriesOf(old, kind, store)[0]?.[0];
  const primary = kept('monitor') ?? elected?.address ?? '';
  const epoch = kept('monitor') === undefined ? undefined : /^sentinel current-epoch (\d+)$/m.exec(old)?.[1];
  const idOf = (member: string): string => createHash('sha1').update(`${name} ${member}`).digest('hex');
  const server = portOf(store, 'server');
  const sentinel = portOf(store, 'sentinel');
  return [
    `bind ${address}`,
    `bind-source-addr ${address}`,
    `port ${sentinel}`,
    'maxclients 200',
    `requirepass ${peerPasswordOf(store)}`,
    ...[
      `myid ${idOf(address)}`,
      `announce-ip ${address}`,
      `current-epoch ${epoch ?? 0}`,
      `monitor ${name} ${primary} ${server} ${quorumSize(members.length)}`,
      `auth-user ${name} peer`,
      `auth-pass ${name} ${peerPasswordOf(store)}`,
      // Sentinels that notice a failure at the same moment each vote for themselves.
      `down-after-milliseconds ${name} ${SILENT_SECONDS * 1000 + 200 * members.indexOf(address)}`,
      // After a tied vote, the next one waits for twice this time.
      `failover-timeout ${name} 4000`,
      // Writes resume only when enough replicas follow the new primary.
      `parallel-syncs ${name} ${members.length}`,
      ...['config-epoch', 'leader-epoch'].map((kind) => `${kind} ${name} ${kept(kind) ?? 0}`),
      ...members.flatMap((each) => (each === primary ? [] : `known-replica ${name} ${each} ${server}`)),
      ...members.flatMap((each) =>
        each === address ? [] : `known-sentinel ${name} ${each} ${sentinel} ${idOf(each)}`,
      ),
    ].map((line) => `sentinel ${line}`),
    '',
  ].join('\n');
}

/**
 * The proxy needs no agent. It asks each Sentinel for the primary, and `votes` counts their answers. A server gets clients while most
 * Sentinels name it and it is a primary, and loses them afterwards. As with the database, each member has an inner listener, which
 * connects at once: shutdown-sessions would leave a client hanging if its session was still connecting.
 */
export function proxySettings(store: Store): string {
  const { members, generation } = store;
  const each = (lines: (address: string, index: number) => string): string => members.map(lines).join('\n');
  const password = peerPasswordOf(store);
  const check = [['AUTH', 'peer', password], ['SELECT', OWN_DATABASE], ['EVAL', WRITE_STAMP, 1, STAMP], ['ROLE']];
  const inner = (index: number): string => `abns@deis-redis-${store.slot}-${index}`;
  return String.raw`global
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

${each(
  (address, index) => String.raw`backend sentinel${index}
  option tcp-check
  tcp-check send "AUTH ${password}\r\nSENTINEL get-master-addr-by-name ${generation}\r\n"
  tcp-check expect string "\r\n${portOf(store, 'server')}\r\n"
  tcp-check set-var(proc.named${index}) 'res.payload(0,0),word(4,"\r\n")'
  server only ${address}:${portOf(store, 'sentinel')} check inter 1s fall 3 rise 1
`,
)}
frontend votes
  mode http
  bind 127.0.0.1:${portOf(store, 'votes')}
  http-request set-var(txn.candidate) path,word(1,/)
  http-request set-var(txn.votes) int(0)
${each(
  (_, index) =>
    `  http-request set-var(txn.votes) var(txn.votes),add(1) if { srv_is_up(sentinel${index}/only) } { var(proc.named${index}),strcmp(txn.candidate) eq 0 }`,
)}
  http-request return status 200 if { var(txn.votes) -m int ge ${quorumSize(members.length)} }
  http-request return status 503

listen redis
  bind ${REDIS_HOST}:${portOf(store, 'proxy')}
  maxconn 1000
  option clitcpka
  tcp-request connection reject unless { nbsrv(redis) eq 1 }
  option tcp-check
  tcp-check connect addr 127.0.0.1 port ${portOf(store, 'votes')}
  tcp-check send-lf "GET /%[srv_name] HTTP/1.0\r\n\r\n"
  tcp-check expect string " 200 "
  tcp-check connect default
  tcp-check send-binary ${Buffer.from(check.map(encode).join('')).toString('hex')}
  tcp-check expect string "\r\nmaster\r\n"
  default-server check port ${portOf(store, 'server')} inter 1s fastinter 200ms downinter 300ms fall 2 rise 1 on-marked-down shutdown-sessions
${each((address, index) => `  server ${address} ${inner(index)} addr ${address}`)}

${each((address, index) => `listen inner${index}\n  bind ${inner(index)}\n  server only ${address}:${portOf(store, 'server')}`)}
`;
}
