import type { AppPath } from '../apps/appPaths';
import type { AppCallers } from '../apps/sites';
import type { AppSettings } from '../apps/appSettings';
import type { AppWarning } from '../apps/checks';
import type { AppIncident } from '../apps/health';
import type { Certificate } from '../apps/https';
import type { AppModes } from '../apps/modes';
import type { ClusterSnapshot } from './snapshot';
import type { SharedFolder } from '../data/folders';
import type { ScheduledJob } from '../apps/jobs';
import type { RequestFailures } from '../apps/traffic';

export interface App {
  /** The name, which is also the first part of its address. */
  readonly id: string;
  readonly owner: string;
  /** The number of processes by type: `{ web: 2 }`. */
  readonly structure: Readonly<Record<string, number>>;
  /** What its processes use together. The watch of the apps follows only clear changes of it. */
  readonly memoryMb?: number;
  /** The newest of each kind in the last hour, newest first. */
  readonly incidents?: readonly AppIncident[];
  /** All processes of a type fail their health check or keep ending. */
  readonly isFailing?: true;
  /** Present while many visitors get errors. */
  readonly requestFailures?: RequestFailures;
  /** What the nodes have seen the current release do wrong, including what is dismissed. */
  readonly warnings?: readonly AppWarning[];
  readonly jobs?: readonly ScheduledJob[];
  readonly folder?: SharedFolder;
  /** It has no address of its own. Only the apps that may call it reach it, unless it has `publicPaths`. */
  readonly isPrivate?: true;
  /** The paths of other apps through which every visitor reaches it. */
  readonly publicPaths?: readonly AppPath[];
  readonly internalName?: string;
  /** For those of its names that can have one. */
  readonly certificates?: readonly Certificate[];
  /** The names of its variables that have `http://` before a name with a certificate. Only the watch of the apps fills it in. */
  readonly plainValues?: readonly string[];
  /** Names what the app has in place of what its deis.jsonc says. */
  readonly differsFromFile?: readonly string[];
  /** It was restored, and the user has yet to say that the old cluster is gone. */
  readonly isPaused?: true;
  /** Absent if none is on. */
  readonly modes?: AppModes;
  /** The app that it is a staging copy of, until that is destroyed. */
  readonly copyOf?: string;
}

/** Whether its processes or its requests fail now. */
export const isFailingNow = (app: {
  readonly isFailing?: boolean | undefined;
  readonly requestFailures?: RequestFailures | undefined;
}): boolean => app.isFailing === true || (app.requestFailures !== undefined && app.requestFailures.hasEnded !== true);

export interface AppProcess {
  readonly type: string;
  readonly number: number;
  /** `v3`. */
  readonly release: string;
  /** `up`, `down`, `created`, `crashed`, `destroyed`, `error`. */
  readonly state: string;
}

export interface AppRelease {
  readonly version: number;
  /** What changed: `ann deployed 4e3d2f1`. */
  readonly summary: string;
  /** Milliseconds since the epoch; absent if the platform's date can't be read. */
  readonly createdAt?: number;
  /** The computer or git key that has made it, if the summary does not say so. */
  readonly by?: string;
}

/** A null removes the variable. */
export type ConfigChanges = Readonly<Record<string, string | null>>;

/** For `AppDetails`, which leave the list out if no variable is empty. */
export function findEmptyNames(config: Readonly<Record<string, unknown>>): { emptyNames?: string[] } {
  const emptyNames = Object.keys(config).filter((name) => config[name] === '');
  return emptyNames.length === 0 ? {} : { emptyNames };
}

/** The parts of an app that the tree shows when its row is open. */
export interface AppDetails {
  readonly processes: readonly AppProcess[];
  /** Newest first. */
  readonly releases: readonly AppRelease[];
  /** The versions that Roll Back can run again. A release that the configuration made before the first deploy has no image. */
  readonly withImage: readonly number[];
  readonly domains: readonly string[];
  /** For the app's address and for its domains. Absent on a platform without HTTPS. */
  readonly certificates?: readonly Certificate[];
  /** Names only: the values may be secrets. */
  readonly configNames: readonly string[];
  /** Those of them whose value is empty. Absent: none, or an agent before version 11 has made the release. */
  readonly emptyNames?: readonly string[];
  /** Absent on a platform without app settings. */
  readonly settings?: AppSettings;
  /** Absent if the platform or its agent does not isolate sites. */
  readonly callers?: AppCallers;
  readonly modes?: AppModes;
}

/** The apps of a cluster, as last read. */
export interface ClusterApps {
  /** The port at which browsers reach the apps of a cluster on this computer. */
  readonly localPort?: number;
  readonly apps: readonly App[];
  /** When the platform last listed the apps, in milliseconds since the epoch. Absent: never. */
  readonly seenAt?: number;
  /** Why the list could not be read the last time. */
  readonly problem?: string;
  /** This computer does not know the administrator of the platform. */
  readonly needsLogin?: true;
}

/** The process types that answer requests: `web` comes from a Procfile; an image without one runs as `cmd`. */
export const WEB_TYPES: readonly string[] = ['web', 'cmd'];

/** Whether the cluster has a platform that can run apps. */
export const hasPlatform = ({ platform }: Pick<ClusterSnapshot, 'platform'>): boolean =>
  platform?.state === 'complete' || platform?.state === 'incomplete';

/** The apps that the platform listed. When that list is not current, also those whose processes were last seen. */
export function appsToShow(
  listed: readonly App[],
  isCurrent: boolean,
  { processes = [] }: Pick<ClusterSnapshot, 'processes'>,
): readonly App[] {
  if (isCurrent) return listed;
  const running = new Set(processes.map(({ app }) => app));
  const others = [...running].filter((id) => !listed.some((app) => app.id === id));
  return [...listed, ...others.map((id) => ({ id, owner: '', structure: {} }))].sort((a, b) => (a.id < b.id ? -1 : 1));
}
