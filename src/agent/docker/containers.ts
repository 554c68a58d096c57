import * as v from 'valibot';
import { RUN_FOLDER } from '../system/files';
import { ignoreMissing, Labels, readDocker, removeFromDocker, callDocker } from './api';
import { reportIfUnexpected } from '../system/unexpected';

/** Nanoseconds per second. Docker gives durations in nanoseconds. */
export const NANOSECONDS = 1e9;
/** Where every container has the node's BusyBox. */
export const BUSYBOX = '/.deis/busybox';
/** The node's static busybox checks health and stands in for a missing shell, so an image needs no tool of its own. */
export const BUSYBOX_MOUNT = { Type: 'bind', Source: '/usr/bin/busybox', Target: BUSYBOX, ReadOnly: true };
/** The lines that every container of an app gets in its /etc/hosts. */
export const INTERNAL_HOSTS = `${RUN_FOLDER}/internal-hosts`;
/** The script that enters a container, and the folder in which it does so. `router/callers.ts` describes both. */
export const ENTER_PATH = '/usr/local/lib/deis/enter-container';
export const CALLERS_FOLDER = `${RUN_FOLDER}/callers`;
/** Has the mounts of buckets. It is outside the agent's own folders, because those are deleted recursively when a server leaves. */
export const FOLDER_MOUNTS = '/run/deis-folders';
/** The exit code after SIGKILL. */
export const KILLED = 137;
/** Makes Docker's init signal a command and all that it has started. */
export const SIGNAL_GROUP = 'TINI_KILL_PROCESS_GROUP=1';

/** Our labels on services and containers. */
export const LABEL = {
  app: 'deis.app',
  type: 'deis.type',
  version: 'deis.version',
  /** Differs whenever the processes of a type must be replaced. */
  generation: 'deis.generation',
  writtenAt: 'deis.written-at',
  /** The signal that really stops a web process. */
  stopSignal: 'deis.stop-signal',
  /** On a web process: how long it may wait for a successor once Swarm has stopped it, and how long it has after the real signal. */
  holdSeconds: 'deis.hold-seconds',
  stopSeconds: 'deis.stop-seconds',
  /** On a process with a health check of its app: how many failures in a row count. */
  checkRetries: 'deis.check-retries',
  /** On a one-off container: the id of the process that waits for it. */
  owner: 'deis.owner',
  /** On a run of a scheduled job: the job's id, its name in the log, and the run's id. */
  job: 'deis.job',
  jobName: 'deis.job-name',
  run: 'deis.run',
  /** On a container with a shared folder: the folder's id. */
  folder: 'deis.folder',
} as const;

const Listed = v.object({
  Id: v.string(),
  Created: v.number(),
  State: v.string(),
  Status: v.string(),
  Labels,
  Ports: v.nullish(v.array(v.object({ PublicPort: v.optional(v.number()) })), []),
});
export type ListedContainer = v.InferOutput<typeof Listed>;

/** This node's containers that have all `labels`. Needs no quorum. */
export const listContainers = (labels: readonly string[], { all = false } = {}): Promise<ListedContainer[]> =>
  readDocker(v.array(Listed), '/containers/json', { query: { all }, filters: { label: labels }, idleMs: 4_000 });

/** One-off commands keep no log. */
export const hasLog = ({ State, Labels: labels }: ListedContainer): boolean =>
  State !== 'created' && !(LABEL.owner in labels);

const Inspected = v.object({
  /** Its /etc/hosts, as a path of the node. */
  HostsPath: v.optional(v.string()),
  State: v.object({
    Status: v.optional(v.string()),
    Pid: v.number(),
    Health: v.nullish(
      v.object({
        FailingStreak: v.number(),
        Log: v.nullish(v.array(v.object({ ExitCode: v.number(), Output: v.string() })), []),
      }),
    ),
  }),
  Config: v.object({ Env: v.nullish(v.array(v.string()), []) }),
  HostConfig: v.object({ Init: v.nullish(v.boolean()) }),
});

/** Undefined if it has been removed. */
export const inspectContainer = (id: string): Promise<v.InferOutput<typeof Inspected> | undefined> =>
  readDocker(Inspected, `/containers/${id}/json`, { idleMs: 4_000 }).catch(ignoreMissing);

export const removeContainer = (id: string): Promise<void> =>
  removeFromDocker(`/containers/${id}`, { force: true, v: true });

/** Does nothing if the container has ended by itself. */
export const signalContainer = (id: string, signal: string): Promise<void> =>
  callDocker(`/containers/${id}/kill`, { query: { signal } }).catch(reportIfUnexpected);

export function describeProcess({ Labels: labels }: Pick<ListedContainer, 'Labels'>) {
  return {
    app: labels[LABEL.app] ?? '',
    type: labels[LABEL.type] ?? '',
    // A task is named SERVICE.SLOT.ID.
    number: Number(labels['com.docker.swarm.task.name']?.split('.')[1] ?? 0),
    version: Number(labels[LABEL.version] ?? 0),
  };
}
