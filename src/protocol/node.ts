/** The paths, ports, units and commands of a node. */

export const AGENT_PATH = '/usr/local/lib/deis/agent.cjs';
/** Only root and the login user may connect to this socket. */
export const SOCKET_PATH = '/run/deis/agent.sock';
export const CALL_PATH = '/call';
/** This path and `STREAM_COMMAND` keep the released name for a stream. */
export const STREAM_PATH = '/job';
export const STREAM_INTERRUPTED =
  'The agent on this node stopped during the request. Check the state of the app, then try again.';
/** Every router answers paths that begin with it with 200, for any host that is not an app's. */
export const HEALTH_PATH = '/health-check';

/** `router`, `https` and `git` are public. `registry` is on the loopback, the others are on the private address. */
export const PORTS = {
  router: 80,
  https: 443,
  git: 2222,
  swarm: 2377,
  gossip: 7946,
  registry: 5000,
  images: 5002,
  peers: 5003,
} as const;
/** The only user at `PORTS.git`. */
export const GIT_USER = 'deis-git';
export const GIT_UNIT = 'deis-git.service';

/** The systemd unit of each part of a node. */
export const UNITS = {
  docker: 'docker.service',
  router: 'haproxy.service',
  registry: 'docker-registry.service',
  agent: 'deis-agent.service',
} as const;
export type Part = keyof typeof UNITS;

export const UPLOAD_PATH = '/usr/local/lib/deis/upload.cjs';
export const UPLOAD_COMMAND: readonly string[] = ['sudo', 'install', '-D', '-m', '644', '/dev/stdin', UPLOAD_PATH];
/** Settings in /etc/docker/daemon.json that the agent does not set are kept. */
export const installCommand = (privateAddress: string, user = 'core'): string[] => [
  'sudo',
  'node',
  UPLOAD_PATH,
  'install',
  privateAddress,
  user,
];
export const STREAM_COMMAND: readonly string[] = ['node', AGENT_PATH, 'job'];
/** Runs `command` in a shell, in a new container of the current release. */
export const terminalCommand = (app: string, command: string, prepared?: string): string[] => [
  'sudo',
  'node',
  AGENT_PATH,
  'terminal',
  app,
  command,
  ...(prepared === undefined ? [] : [prepared]),
];
/** Runs psql as the app's role, on the primary. Without a pty, it reads a script from stdin. */
export const psqlCommand = (app: string): string[] => ['node', AGENT_PATH, 'psql', app];
