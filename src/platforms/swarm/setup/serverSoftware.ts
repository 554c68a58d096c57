import { DATABASE_FOLDER } from '../../../protocol/database/server';
import { REDIS_FOLDER } from '../../../protocol/redis';
import { GIT_UNIT, AGENT_PATH, PORTS, UNITS } from '../../../protocol';
import type { ServerSoftware } from '../../../core/ports/servers';
import { GENERAL_PACKAGES, NODE_PACKAGES } from './nodePackages';
import { SWARM_PORTS } from './setup';
import setup from './setup.sh';

const VXLAN_PORT = 4789;

/** What a Swarm node has on a server of the user. The agent keeps to these folders, and to names that begin with `deis`. */
export const SERVER_SOFTWARE: ServerSoftware = {
  packages: NODE_PACKAGES,
  generalPackages: GENERAL_PACKAGES,
  // Importing these would load the agent's modules into the extension.
  docker: {
    labels: ['deis.app', 'deis.owner'],
    repository: `127.0.0.1:${PORTS.registry}/apps`,
    stagingRepository: 'deis-staging',
    runtime: '/usr/local/lib/deis/runc',
  },
  accounts: { docker: 'docker.io', 'docker-registry': 'docker-registry', haproxy: 'haproxy', messagebus: 'dbus' },
  setup,
  readyFile: '/var/lib/deis-base-ready',
  units: ['docker.socket', UNITS.docker, 'containerd.service', UNITS.router, UNITS.registry],
  dataFolders: ['/var/lib/docker', '/var/lib/containerd', '/var/lib/docker-registry'],
  uninstall: { program: AGENT_PATH, command: ['node', AGENT_PATH, 'uninstall'] },
  ownFolders: ['/etc/deis', '/usr/local/lib/deis', '/var/lib/deis', '/run/deis'],
  databaseFolder: DATABASE_FOLDER,
  redisFolder: REDIS_FOLDER,
  ports: {
    ...SWARM_PORTS,
    privateUdp: [PORTS.gossip, VXLAN_PORT],
    loopback: [PORTS.registry],
    optional: [{ port: PORTS.git, purpose: 'git push', unit: GIT_UNIT }],
  },
  changes: [
    "Docker, HAProxy and the registry are configured and started, by drop-ins named `deis.conf` and Docker's `/etc/docker/daemon.json`. Docker turns on IP forwarding and adds its bridges and firewall rules.",
    'The agent is installed, with units named `deis-*`, and with firewall rules that keep apps away from the server.',
    "The user `deis-git` and a second SSH server are added for `git push`. They don't use the configuration or the keys of your own SSH server.",
    'Apps and builds get only the memory that your other programs leave free. Your own containers are not limited. The connection tracking limit of the kernel is raised to at least 65,536.',
    "The system's journal is limited to 100 MB, which drops its older entries.",
    "apt's own timers are turned off. Instead the nodes take turns to install all updates that apt offers, and remove old kernels. Updates reboot a server only when you run Update Nodes or Schedule Reboots.",
  ],
};
