/** The configuration of a Redis that has no term yet. It must match that of the older agents beside which it runs. */
import { createHash } from 'node:crypto';
import { quorumSize } from '../../core/model/quorum';
import type { Store } from '../cluster/redisRecord';
import { encode } from './client';
import { OWN_DATABASE, peerPasswordOf, portOf, SILENT_SECONDS, STAMP, type ProxyRoute } from './settings';

/** The proxies store the time as the stamp with each check. It also grows if a new primary's clock is behind. */
const WRITE_STAMP = `#!lua flags=allow-oom
local old = tonumber(redis.pcall('GET', KEYS[1])) or 0
return redis.call('SET', KEYS[1], string.format('%.0f', math.max(old + 1, redis.call('TIME')[1] * 1000)))`;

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
 * The proxy asks each Sentinel for the primary, and `votes` counts their answers, on the loopback with the relay's port. A server gets
 * clients while most Sentinels name it and it is a primary.
 */
export function sentinelRoute(store: Store): ProxyRoute {
  const { members, generation } = store;
  const each = (lines: (address: string, index: number) => string): string => members.map(lines).join('\n');
  const password = peerPasswordOf(store);
  const check = [['AUTH', 'peer', password], ['SELECT', OWN_DATABASE], ['EVAL', WRITE_STAMP, 1, STAMP], ['ROLE']];
  return {
    sections: `${each(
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
  bind 127.0.0.1:${portOf(store, 'relay')}
  http-request set-var(txn.candidate) path,word(1,/)
  http-request set-var(txn.votes) int(0)
${each(
  (_, index) =>
    `  http-request set-var(txn.votes) var(txn.votes),add(1) if { srv_is_up(sentinel${index}/only) } { var(proc.named${index}),strcmp(txn.candidate) eq 0 }`,
)}
  http-request return status 200 if { var(txn.votes) -m int ge ${quorumSize(members.length)} }
  http-request return status 503

`,
    check: String.raw`  tcp-check connect addr 127.0.0.1 port ${portOf(store, 'relay')}
  tcp-check send-lf "GET /%[srv_name] HTTP/1.0\r\n\r\n"
  tcp-check expect string " 200 "
  tcp-check connect default
  tcp-check send-binary ${Buffer.from(check.map(encode).join('')).toString('hex')}
  tcp-check expect string "\r\nmaster\r\n"`,
    checkPort: portOf(store, 'server'),
    port: portOf(store, 'server'),
  };
}
