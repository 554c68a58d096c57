import { POSTGRES_VERSION } from '../core/defaults/database';

/**
 * The Debian 13 packages that a node needs before the agent is installed. Install them with `--no-install-recommends`.
 * systemd, sudo and an SSH server must already be on the machine.
 */
export const NODE_PACKAGES: readonly string[] = [
  // Mounted into every container for its health check, so that an image needs no tool of its own.
  'busybox-static',
  'ca-certificates',
  'docker-buildx',
  'docker-cli',
  'docker-registry',
  'docker.io',
  'git',
  'haproxy',
  'iptables',
  'nodejs',
  'uacme',
  // Without it, ADD copies a .tar.xz file instead of unpacking it.
  'xz-utils',
];

/** Installed with the first shared folder that is in a bucket. */
export const FOLDER_PACKAGE = 's3fs';
/** These build the library that s3fs is started with. */
export const COMPILER_PACKAGES: readonly string[] = ['tcc', 'patchelf'];

/** Has the older names of time zones, such as Asia/Calcutta. PostgreSQL refuses a client that sends an unknown one at login. */
export const OLD_TIME_ZONES = 'tzdata-legacy';

/** Installed with the first database. Unless python3-etcd comes first, apt gives Patroni the client for Consul. */
export const DATABASE_PACKAGES: readonly string[] = [
  'python3-etcd',
  'etcd-server',
  'patroni',
  `postgresql-${POSTGRES_VERSION}`,
  `postgresql-${POSTGRES_VERSION}-pgvector`,
  'restic',
  OLD_TIME_ZONES,
];
