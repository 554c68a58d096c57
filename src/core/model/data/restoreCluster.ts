/** Backups of what the apps are, from which Restore Cluster fills another cluster. Times are in milliseconds since the epoch. */

export const PAUSE_RULES =
  'Workers, scheduled jobs and alerts are paused, shared folders in a bucket are read-only, and restored certificates are not renewed.';

export interface ClusterBackup {
  readonly id: string;
  /** The id of the cluster that took it. */
  readonly cluster: string;
  readonly takenAt: number;
}

/** An app in a backup, and what a restore into this cluster would do with it. */
export interface FoundApp {
  readonly name: string;
  /**
   * - `new`: the cluster has no app of that name.
   * - `needsData`, `needsStart`: a restore has stopped before the databases were loaded, or after those of this backup were.
   * - `restored`: an earlier restore of this backup has finished it.
   * - `exists`: the cluster has another app of that name, one from another backup, or the Redis of a rehearsal.
   */
  readonly state: 'new' | 'needsData' | 'needsStart' | 'restored' | 'exists';
  readonly isPrivate: boolean;
  /** The names that it brings along. */
  readonly domains: readonly string[];
  /** `isKept`: the cluster still has that very database. Otherwise the bucket has no dump of one without `backup`. */
  readonly databases: readonly {
    readonly id: string;
    readonly backup?: { readonly id: string; readonly takenAt: number } | undefined;
    readonly isKept?: boolean | undefined;
  }[];
  /** `hasSnapshot`: the backup holds its keys. */
  readonly redis?:
    { readonly memoryMb: number; readonly isCache: boolean; readonly hasSnapshot?: boolean | undefined } | undefined;
  /** Whose kept databases or Redis it takes over: its own, or those of another destroyed app. */
  readonly inherits: 'nothing' | 'own' | 'foreign';
  /** The apps that share an address with it through Paths, and that the cluster lacks. */
  readonly partners?: readonly string[] | undefined;
  /** Why it is left as it is, and what to run. */
  readonly refusal?: string | undefined;
  /** Why it gets its configuration and data, but can't be started. */
  readonly obstacle?: string | undefined;
  /** What does not come back as it was, in sentences. */
  readonly notes: readonly string[];
}

export interface FoundCluster extends ClusterBackup {
  readonly apps: readonly FoundApp[];
  /** The databases of that cluster that have dumps but belong to no app of this backup. */
  readonly otherDatabases: readonly string[];
}

export const isRestorable = ({ state }: Pick<FoundApp, 'state'>): boolean => state !== 'restored' && state !== 'exists';

/** The data of another app is taken over only if the user or the API caller names the app. */
export const isChosenAtFirst = (app: FoundApp): boolean =>
  isRestorable(app) && (app.state !== 'new' || app.inherits !== 'foreign');

export interface RestoredApp {
  readonly name: string;
  /** `skipped`: nothing was changed, and the notes say why. `unfinished`: the notes have the cause, and the same command goes on with it. */
  readonly outcome: 'restored' | 'skipped' | 'unfinished';
  readonly hasReleaseCommandFailed?: true;
  /** The HTTP status of its home page, if this restore has started web processes and they have answered. */
  readonly status?: number | undefined;
  readonly notes: readonly string[];
}

export interface RestoredCluster {
  readonly apps: readonly RestoredApp[];
  /** The A records that lead the apps' domains to this cluster. A cluster on this computer has none. */
  readonly records: readonly { readonly name: string; readonly addresses: readonly string[] }[];
}
