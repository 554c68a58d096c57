/** A droplet's image has these. Docker's image of Debian does not. */
const SYSTEM = ['systemd', 'systemd-sysv', 'dbus', 'openssh-server', 'sudo', 'iproute2', 'procps', 'ca-certificates'];

const PACKAGES = [
  'docker.io',
  'docker-cli',
  'docker-buildx',
  'haproxy',
  'docker-registry',
  'nodejs',
  'busybox-static',
  'git',
];

/** What the setup installs on every node. */
export const NODE_PACKAGES: readonly string[] = [...new Set([...SYSTEM, ...PACKAGES])];
