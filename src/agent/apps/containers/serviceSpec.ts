import { STOP_SECONDS } from '../../../core/defaults/apps';
import { settingsOf, type AppRecord } from '../../cluster/appRecord';
import type { Build, ReleaseData } from '../../cluster/releaseRecord';
import { BUSYBOX, BUSYBOX_MOUNT, LABEL, NANOSECONDS as SECONDS, SIGNAL_GROUP } from '../../docker/containers';
import { pathCheck, webHealthcheck, type Check, type Probe } from '../../health/checkSpec';
import { RESTART_SECONDS } from '../../health/crashLoop';
import { DRAIN_SECONDS } from '../../health/stopProcess';
import { imageName } from '../../deploy/registry';
import { LIMITS } from '../../../protocol/rules';
import { folderLabel, folderMounts, type MountedFolder } from './folderMount';

/** One process type of an app, as it should run. */
export interface ServiceTarget {
  readonly name: string;
  readonly app: string;
  readonly type: string;
  readonly count: number;
  readonly version: number;
  readonly generation: string;
  readonly choices: Pick<
    AppRecord,
    | 'settings'
    | 'checkHost'
    | 'checkConnects'
    | 'checkWaits'
    | 'checkLingers'
    | 'checkAsks'
    | 'database'
    | 'furtherDatabases'
    | 'redis'
  >;
  readonly folder?: MountedFolder | undefined;
  /** Longer than usual in a crash loop. */
  readonly restartSeconds?: number;
  /** The write replaces only one process, and stops the old one first. */
  readonly stopsOne?: boolean;
}

/** Takes the place of the image's entry point. */
export const shellCommand = (command: string): string[] => [
  BUSYBOX,
  'sh',
  '-c',
  'if [ -x /bin/sh ]; then exec /bin/sh -c "$0"; else eval "$0"; fi',
  command,
];

/**
 * Debian's sh passes no signal on, and its end would kill the command. So init signals the whole group, and the trap makes the shell
 * wait for the command.
 */
export const procfileCommand = (command: string, onSignal: string): string[] =>
  shellCommand(`trap ${onSignal} INT QUIT TERM; ${command}`);
/** npm ends before the program that it has started. For web processes, `stopProcess` does the waiting. */
const WAIT_FOR_CHILDREN = `'while kill -0 -1 2> /dev/null; do ${BUSYBOX} sleep 1; done; exit'`;

export const portOf = (config: ReleaseData['config'], build: Build): number => Number(config['PORT'] ?? build.port);

export function environment(config: ReleaseData['config'], build: Build): string[] {
  // Python holds its output back when that is no terminal, and loses it when the process is stopped.
  const defaults = build.isUnbuffered === true ? { PYTHONUNBUFFERED: '1' } : {};
  return Object.entries({ ...defaults, ...config, PORT: portOf(config, build) }).map(
    ([key, value]) => `${key}=${value}`,
  );
}

export const hostOfChecks = ({ checkHost }: ServiceTarget['choices']): string => checkHost ?? 'localhost';

/** The check that web processes must pass, besides listening. */
export function checkOf(app: ServiceTarget['choices'], { config, build }: ReleaseData): Check | undefined {
  const { healthCheck } = settingsOf(app);
  if (build === undefined || healthCheck === 'off') return undefined;
  return healthCheck === 'image' ? build.check : pathCheck(portOf(config, build), healthCheck, hostOfChecks(app));
}

/** How long a new web process may take to listen and to pass `check`. */
export function startSecondsOf(config: ReleaseData['config'], check: Check | undefined): number {
  const { default: usual, most } = LIMITS.startSeconds;
  // Docker itself would call the process unhealthy after this time.
  const allowed = check === undefined ? 0 : Math.ceil((check.startPeriod + check.interval * check.retries) / SECONDS);
  return Number(config['START_SECONDS'] ?? Math.min(Math.max(usual, allowed), most));
}

const probeOf = ({ checkConnects, checkWaits, checkLingers }: ServiceTarget['choices']): Probe =>
  checkConnects !== true ? 'none' : checkWaits !== true ? 'connects' : checkLingers === true ? 'lingers' : 'waits';

const webSettings = (
  port: number,
  check: Check | undefined,
  config: ReleaseData['config'],
  choices: ServiceTarget['choices'],
  graceSeconds: number,
) => ({
  // Swarm stops a process before the routers know its successor. This signal does nothing; `OwnContainers` sends the real one.
  StopSignal: 'SIGCONT',
  StopGracePeriod: (DRAIN_SECONDS + graceSeconds) * SECONDS,
  Healthcheck: webHealthcheck(
    port,
    check,
    startSecondsOf(config, check),
    probeOf(choices),
    choices.checkAsks === true ? hostOfChecks(choices) : undefined,
  ),
});

/** A worker is healthy once it has run for a while, so one that fails at once never replaces its predecessor. */
const workerSettings = (stopSeconds: number) => ({
  StopGracePeriod: stopSeconds * SECONDS,
  Healthcheck: {
    Test: ['CMD', BUSYBOX, 'true'],
    StartPeriod: LIMITS.startSeconds.most * SECONDS,
    StartInterval: 3 * SECONDS,
    Interval: 3_600 * SECONDS,
  },
});

/** Swarm waits for the delay before it turns to a second process, but each write begins its update anew. */
const STOP_ONE = { Parallelism: 1, Order: 'stop-first', Delay: 86_400 * SECONDS };

/** The same input must give the same task template: then a return to the old release leaves its processes alone. */
export function serviceSpec(target: ServiceTarget, config: ReleaseData['config'], build: Build) {
  const { name, app, type, count, version, generation, choices, restartSeconds = RESTART_SECONDS } = target;
  const isWeb = type === 'web';
  const port = portOf(config, build);
  const check = isWeb ? checkOf(choices, { config, build }) : undefined;
  const { memoryMb } = settingsOf(choices);
  const onSignal = !isWeb && build.waitsForChildren === true ? WAIT_FOR_CHILDREN : 'exit';
  const command = build.commands[type];
  const isListed = typeof command === 'string';
  const stopSeconds = new Map(Object.entries(build.stopSeconds ?? {})).get(type) ?? STOP_SECONDS.usual;
  const holdSeconds = startSecondsOf(config, check);
  const isRevised = build.hasRevisedStop === true;
  const labels = {
    [LABEL.app]: app,
    [LABEL.type]: type,
    [LABEL.version]: `${version}`,
    [LABEL.generation]: generation,
  };
  const isLooping = restartSeconds > RESTART_SECONDS;
  return {
    Name: name,
    // Every write differs, so that Swarm begins its update anew. One that waits for a task on a dead node would never end.
    Labels: { ...labels, [LABEL.writtenAt]: `${Date.now()}` },
    Mode: { Replicated: { Replicas: count } },
    // The default mode needs IPVS. Docker chooses the node's port, so old and new processes run side by side.
    EndpointSpec: { Mode: 'dnsrr', Ports: isWeb ? [{ TargetPort: port, PublishMode: 'host' }] : [] },
    // Starting a few processes at a time lets them find empty nodes without overloading those nodes. `rollOut` judges failures itself.
    UpdateConfig: {
      Parallelism: Math.max(2, Math.ceil(count / 4)),
      // In a crash loop no successor gets healthy, and Swarm would go on restarting both it and its predecessor.
      Order: isLooping ? 'stop-first' : 'start-first',
      // A new leader begins every update anew, unless it is paused. The next write resumes it.
      FailureAction: isLooping ? 'continue' : 'pause',
      // Once an update has ended, Swarm may begin it anew, and then stops each old process whose successor only exists, even if that crashes.
      // So the update must outlast the change, and the return from a failed one, which never ends if the last release can't start again.
      Monitor: 100 * 86_400 * SECONDS,
      ...(target.stopsOne === true && STOP_ONE),
    },
    TaskTemplate: {
      RestartPolicy: { Condition: 'any', Delay: restartSeconds * SECONDS },
      ...(memoryMb !== null && { Resources: { Limits: { MemoryBytes: memoryMb * 2 ** 20 } } }),
      ContainerSpec: {
        Image: imageName(build.tag),
        Labels: {
          ...labels,
          ...(isWeb && { [LABEL.stopSignal]: build.stopSignal }),
          ...(isWeb && isRevised && { [LABEL.holdSeconds]: `${holdSeconds}`, [LABEL.stopSeconds]: `${stopSeconds}` }),
          ...(check && { [LABEL.checkRetries]: `${check.retries}` }),
          ...folderLabel(target.folder),
        },
        ...(isListed && { Command: procfileCommand(command, onSignal) }),
        // Swarm reads each value as a Go template.
        Env: [...environment(config, build), ...(isListed ? [SIGNAL_GROUP] : [])].map((entry) =>
          entry.replaceAll('{{', '{{"{{"}}'),
        ),
        Init: isListed || build.hasOwnInit !== true,
        Mounts: [BUSYBOX_MOUNT, ...folderMounts(target.folder)],
        // The image's STOPSIGNAL is meant for its server. Apache's, for one, is a signal that other programs ignore.
        ...(!isWeb && isListed && isRevised && { StopSignal: 'SIGTERM' }),
        ...(isWeb
          ? webSettings(port, check, config, choices, isRevised ? holdSeconds + stopSeconds : STOP_SECONDS.usual)
          : workerSettings(stopSeconds)),
      },
    },
  };
}
