/** The configuration of etcd, Patroni and the proxy. The first two expect YAML, and get JSON, which every YAML parser accepts. */
import { failureTolerance } from '../../../core/model/quorum';
import type { DatabaseMember, DatabaseServerRecord } from '../../cluster/databaseServerRecord';
import {
  APPS_ROLE,
  DATABASE_PORTS as PORTS,
  DATABASE_PROXY,
  DATABASE_SETTINGS,
  POSTGRES_PROGRAMS,
  POSTGRES_SOCKETS,
} from '../../../protocol/database/server';
import { MAX_CONNECTIONS, memoryParameters, readNodeMb, type Access } from './sizing';
import { diskParameters, type DiskLimits } from './diskLimits';
import { DATA, DATABASE_USER, ETCD_DATA } from './folders';

export const TLS = {
  authority: `${DATABASE_SETTINGS}/authority.crt`,
  certificate: `${DATABASE_SETTINGS}/node.crt`,
  key: `${DATABASE_SETTINGS}/node.key`,
};

export const peerUrl = (address: string): string => `https://${address}:${PORTS.etcdPeers}`;

export const isFounding = ({ members, firstSeat }: DatabaseServerRecord, own: DatabaseMember): boolean =>
  members.length === 1 && own.seat === firstSeat;

export const etcdSettings = (server: DatabaseServerRecord, own: DatabaseMember) => ({
  name: own.name,
  'data-dir': `${ETCD_DATA}/${own.seat}`,
  'listen-client-urls': `http://127.0.0.1:${PORTS.etcd}`,
  'advertise-client-urls': `http://127.0.0.1:${PORTS.etcd}`,
  'enable-grpc-gateway': true,
  'listen-peer-urls': peerUrl(own.address),
  'initial-advertise-peer-urls': peerUrl(own.address),
  'peer-transport-security': {
    'client-cert-auth': true,
    'trusted-ca-file': TLS.authority,
    'cert-file': TLS.certificate,
    'key-file': TLS.key,
  },
  'initial-cluster': server.members.map(({ name, address }) => `${name}=${peerUrl(address)}`).join(),
  'initial-cluster-state': isFounding(server, own) ? 'new' : 'existing',
  'initial-cluster-token': server.firstSeat,
  // The check would refuse a new member while another is down. Members join without a vote, which is safe.
  'strict-reconfig-check': false,
  // These are longer than etcd's defaults, so that shared processors and slow disks don't cause needless elections.
  'heartbeat-interval': 250,
  'election-timeout': 2500,
  // By default etcd keeps all history, and 100,000 entries in memory.
  'auto-compaction-mode': 'periodic',
  'auto-compaction-retention': '1h',
  'snapshot-count': 2000,
  'max-wals': 2,
  // A cheap hash is enough, because the password is long and random.
  'bcrypt-cost': 4,
  'log-level': 'error',
});

/**
 * The settings that Patroni stores in etcd and applies to all nodes. The agent of each new primary writes them, and may be an older one.
 * So a parameter whose value changes between releases belongs in `patroniSettings`, which overrules these.
 */
export const sharedSettings = (server: DatabaseServerRecord) => ({
  ttl: 20,
  loop_wait: 3,
  retry_timeout: 8,
  synchronous_mode: 'quorum',
  synchronous_mode_strict: true,
  synchronous_node_count: Math.max(1, failureTolerance(server.nodes)),
  failsafe_mode: true,
  primary_start_timeout: 0,
  // PostgreSQL can hang in its shutdown when its disk is full. Without a limit, Patroni would keep the leader lock meanwhile.
  primary_stop_timeout: 20,
  // Synchronous mode already decides which standby may be promoted. A real limit on the lag could rule out all of them.
  maximum_lag_on_failover: 2 ** 40,
  // After this time, no node keeps any log for a member that is down.
  member_slots_ttl: '30min',
  postgresql: {
    use_pg_rewind: true,
    use_slots: true,
    parameters: {
      max_connections: MAX_CONNECTIONS,
      work_mem: '2MB',
      maintenance_work_mem: '16MB',
      autovacuum_max_workers: 1,
      max_parallel_workers_per_gather: 0,
      max_parallel_maintenance_workers: 0,
      jit: 'off',
      max_wal_senders: 30,
      max_replication_slots: 30,
      max_wal_size: '256MB',
      wal_keep_size: '128MB',
      // A standby that times out loses nothing, because its slot keeps the log.
      wal_sender_timeout: '15s',
      wal_receiver_timeout: '15s',
      wal_retrieve_retry_interval: '1s',
      // Sessions from a dead node would keep their locks for two hours.
      tcp_keepalives_idle: 10,
      tcp_keepalives_interval: 3,
      tcp_keepalives_count: 3,
      client_connection_check_interval: '5s',
    },
  },
});

const INITDB = ['data-checksums', { encoding: 'UTF8' }, { locale: 'C.UTF-8' }, { 'locale-provider': 'builtin' }];

/** `nodes` are the addresses that may connect. */
export const patroniSettings = (
  server: DatabaseServerRecord,
  { name, address, seat }: DatabaseMember,
  {
    nodes,
    access,
    limits,
  }: { readonly nodes: readonly string[]; readonly access: Access; readonly limits: DiskLimits },
) => ({
  scope: 'deis',
  name,
  log: { level: 'INFO', deduplicate_heartbeat_logs: true },
  watchdog: { mode: 'off' },
  // Of two equally current standbys, the one with free disk space becomes the primary.
  tags: { failover_priority: access === 'open' ? 2 : 1 },
  restapi: {
    listen: `${address}:${PORTS.patroni}`,
    connect_address: `${address}:${PORTS.patroni}`,
    authentication: { username: 'agent', password: server.passwords.patroni },
  },
  etcd3: { hosts: `127.0.0.1:${PORTS.etcd}`, use_proxies: true, username: 'root', password: server.passwords.etcd },
  // Without this section, a node never makes an empty database.
  ...(!server.isSetUp && seat === server.firstSeat && { bootstrap: { initdb: INITDB, dcs: sharedSettings(server) } }),
  postgresql: {
    listen: `${address}:${PORTS.postgres}`,
    connect_address: `${address}:${PORTS.postgres}`,
    data_dir: DATA,
    bin_dir: POSTGRES_PROGRAMS,
    pgpass: `${POSTGRES_SOCKETS}/pgpass`,
    use_unix_socket: true,
    use_unix_socket_repl: true,
    basebackup: { checkpoint: 'fast' },
    authentication: {
      superuser: { username: 'postgres' },
      replication: { username: 'replicator', password: server.passwords.replication, sslmode: 'require' },
      rewind: { username: 'rewinder', password: server.passwords.rewind, sslmode: 'require' },
    },
    parameters: {
      ...memoryParameters(readNodeMb()),
      ...diskParameters(limits),
      // Any other value also ends a client that pauses in a large result. See `deadSessions.ts`.
      tcp_user_timeout: 0,
      unix_socket_directories: POSTGRES_SOCKETS,
      ssl: 'on',
      ssl_cert_file: TLS.certificate,
      ssl_key_file: TLS.key,
      default_transaction_read_only: access === 'open' ? 'off' : 'on',
    },
    pg_ident: ['root', DATABASE_USER].map((user) => `superusers ${user} postgres`),
    pg_hba: [
      'local all postgres peer map=superusers',
      ...[
        'local replication replicator',
        `local all +${APPS_ROLE}`,
        ...nodes.flatMap((node) => [
          `hostssl replication replicator ${node}/32`,
          `hostssl postgres rewinder ${node}/32`,
          ...(access === 'closed' ? [] : [`host samerole +${APPS_ROLE} ${node}/32`]),
        ]),
      ].map((rule) => `${rule} scram-sha-256`),
    ],
  },
});

/**
 * A primary that Patroni no longer confirms loses its sessions before another can take its place. Each member has an inner listener,
 * which connects at once: shutdown-sessions would leave a client hanging if its session was still connecting.
 */
export const proxySettings = ({ members }: DatabaseServerRecord): string => `global
  user haproxy
  group haproxy
  maxconn 1200
  nbthread 1
  max-spread-checks 20ms
  httpclient.ssl.verify none

defaults
  mode tcp
  timeout connect 2s
  timeout check 2s
  timeout client 24d
  timeout server 24d
  timeout client-fin 5s
  timeout server-fin 5s

listen database
  bind ${DATABASE_PROXY.host}:${DATABASE_PROXY.port}
  maxconn 500
  option clitcpka
  option httpchk OPTIONS /primary
  default-server check port ${PORTS.patroni} inter 2s fastinter 1s fall 3 rise 1 on-marked-down shutdown-sessions
${members.map(({ name, address }) => `  server ${name} abns@deis-${name} addr ${address}\n`).join('')}
${members.map(({ name, address }) => `listen ${name}\n  bind abns@deis-${name}\n  server only ${address}:${PORTS.postgres}\n`).join('')}`;
