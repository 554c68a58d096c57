import type { Build, ReleaseData } from '../cluster/records';
import { LABEL } from '../docker/containers';
import { imageName } from '../images/registry';
import { LIMITS } from '../rules';

/** Docker counts in nanoseconds. */
const SECONDS = 1e9;
const BUSYBOX = '/.deis/busybox';

/** The node's static busybox checks health and stands in for a missing shell, so an image needs no tool of its own. */
export const BUSYBOX_MOUNT = { Type: 'bind', Source: '/usr/bin/busybox', Target: BUSYBOX, ReadOnly: true };

/** One process type of an app, as it should run. */
export interface ServiceTarget {
  readonly name: string;
  readonly app: string;
  readonly type: string;
  readonly count: number;
  readonly version: number;
  readonly generation: string;
}

/** Takes the place of the image's entry point. */
export const shellCommand = (command: string): string[] => [
  ...[BUSYBOX, 'sh', '-c'],
  ...['if [ -x /bin/sh ]; then exec /bin/sh -c "$0"; else eval "$0"; fi', command],
];

/**
 * Debian's sh passes no signal on, and its end would kill the command. So init signals the whole group, and the trap makes the shell
 * wait for the command.
 */
const procfileCommand = (command: string): string[] => shellCommand(`trap exit INT QUIT TERM; ${command}`);
const SIGNAL_GROUP = 'TINI_KILL_PROCESS_GROUP=1';

export const portOf = (config: ReleaseData['config'], build: Build): number => Number(config['PORT'] ?? build.port);

export const environment = (config: ReleaseData['config'], build: Build): string[] =>
  Object.entries({ ...config, PORT: portOf(config, build) }).map(([key, value]) => `${key}=${value}`);

/** Matches a line of /proc/net/tcp or tcp6 for a socket that listens on `port`, unless only on the loopback. */
export function listeningPattern(port: number): string {
  const hex = port.toString(16).toUpperCase().padStart(4, '0');
  return `^ *[0-9]+: (0+|(0{16}FFFF0000)?[0-9A-F]{6}([^7].|7[^F])):${hex} [0-9A-F:]+ 0A `;
}

function webSettings(port: number) {
  return {
    // Swarm stops a process before the routers know its successor. This signal does nothing; `OwnContainers` sends the real one.
    StopSignal: 'SIGCONT',
    StopGracePeriod: 40 * SECONDS,
    // No request is made: an app may answer / with 404, and its errors are no reason to stop it.
    Healthcheck: {
      Test: ['CMD', BUSYBOX, 'grep', '-Eqs', listeningPattern(port), '/proc/net/tcp', '/proc/net/tcp6'],
      StartPeriod: LIMITS.startSeconds.most * SECONDS,
      StartInterval: SECONDS / 2,
      Interval: 30 * SECONDS,
      Timeout: 20 * SECONDS,
      Retries: 3,
    },
  };
}

/** A worker is healthy once it has run for a while, so one that fails at once never replaces its predecessor. */
const WORKER_SETTINGS = {
  StopGracePeriod: 30 * SECONDS,
  Healthcheck: {
    Test: ['CMD', BUSYBOX, 'true'],
    StartPeriod: LIMITS.startSeconds.most * SECONDS,
    StartInterval: 3 * SECONDS,
    Interval: 3_600 * SECONDS,
  },
};

/** The same input must give the same task template: then a return to the old release leaves its processes alone. */
export function serviceSpec(target: ServiceTarget, config: ReleaseData['config'], build: Build) {
  const { name, app, type, count, version, generation } = target;
  const isWeb = type === 'web';
  const port = portOf(config, build);
  const command = build.commands[type];
  const isListed = typeof command === 'string';
  const labels = {
    [LABEL.app]: app,
    [LABEL.type]: type,
    [LABEL.version]: `${version}`,
    [LABEL.generation]: generation,
  };
  return {
    Name: name,
    // Every write differs, so that Swarm begins its update anew. One that waits for a task on a dead node would never end.
    Labels: { ...labels, [LABEL.writtenAt]: `${Date.now()}` },
    Mode: { Replicated: { Replicas: count } },
    // The default mode needs IPVS. Docker chooses the node's port, so old and new processes run side by side.
    EndpointSpec: { Mode: 'dnsrr', Ports: isWeb ? [{ TargetPort: port, PublishMode: 'host' }] : [] },
    // A few at a time find empty nodes and don't starve them. `rollOut` judges failures itself.
    UpdateConfig: {
      Parallelism: Math.max(2, Math.ceil(count / 4)),
      Order: 'start-first',
      FailureAction: 'continue',
      Monitor: SECONDS,
    },
    TaskTemplate: {
      RestartPolicy: { Condition: 'any', Delay: 2 * SECONDS },
      ContainerSpec: {
        Image: imageName(build.tag),
        Labels: { ...labels, ...(isWeb && { [LABEL.stopSignal]: build.stopSignal }) },
        ...(isListed && { Command: procfileCommand(command) }),
        // Swarm reads each value as a Go template.
        Env: [...environment(config, build), ...(isListed ? [SIGNAL_GROUP] : [])].map((entry) =>
          entry.replaceAll('{{', '{{"{{"}}'),
        ),
        Init: isListed || build.hasOwnInit !== true,
        Mounts: [BUSYBOX_MOUNT],
        ...(isWeb ? webSettings(port) : WORKER_SETTINGS),
      },
    },
  };
}
