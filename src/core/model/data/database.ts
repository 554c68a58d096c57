/** The databases of apps. They share one PostgreSQL server, of which every node has a copy. */
import type { BackupStatus } from './backups';
import { formatAge, formatSize, joinNames } from '../format';
import { appOfDatabase, additionalNameOf, variableOf } from './databaseNames';

// The words for standbys that are up and only behind. They need time, and nothing from the user.

/** Follows a count of current copies. */
export const describeCatchingUp = (nodes: readonly string[] = []): string =>
  nodes.length === 0 ? '' : `, with ${nodes.length} catching up`;

export const DATABASE_VARIABLE = variableOf('');
/** New databases get the first, because SQLAlchemy refuses the second. */
export const URL_SCHEMES = ['postgresql', 'postgres'] as const;
export type UrlScheme = (typeof URL_SCHEMES)[number];

export interface AppDatabase {
  /** The database's id: the name of its app, or `APP.NAME` for an additional database. */
  readonly app: string;
  /** `unfinished`: Add Database has stopped before the app got the address. `kept`: its app was destroyed. */
  readonly state: 'attached' | 'unfinished' | 'kept';
  /** Of the URL that the app has. Absent if it has none, or the agent is too old to tell. */
  readonly scheme?: UrlScheme;
  /** Absent while there is no primary. */
  readonly sizeBytes?: number;
  /** It has no table, so its size is that of PostgreSQL's catalogs. Absent: it has tables, or that is not known. */
  readonly isEmpty?: true;
}

/** Part of the public automation API. */
export interface DatabaseSnapshot {
  /** False: no node answers, and the other fields are the last known. */
  readonly isCurrent: boolean;
  readonly isSetUp: boolean;
  /** The node that takes writes. Absent: there is none. */
  readonly primary?: string;
  /** The nodes that have a current copy, including the primary. */
  readonly copies: readonly string[];
  /** The nodes that are up, and get a current copy by themselves. */
  readonly catchingUp?: readonly string[] | undefined;
  readonly wantedCopies: number;
  /** How many more nodes may fail at once, without losing a commit or ending writes. */
  readonly mayFail: number;
  /** For all apps together. */
  readonly connections: number;
  /** The disks are nearly full, so apps can't write. */
  readonly isReadOnly: boolean;
  readonly warnings: readonly string[];
  readonly databases: readonly AppDatabase[];
  /** Absent: backups are not set up. `lastAt` is in milliseconds since the epoch. */
  readonly backups?: BackupStatus;
}

/** For all databases of an app together. Enough for three pools of ten on the smallest nodes, and the other apps can still connect. */
export const connectionsOfApp = (connections: number): number => Math.floor(connections * 0.75);

export interface AddDatabaseChoices {
  /** Take over the data of a destroyed app with the same name. */
  readonly inherit: boolean;
  /** Replace the value that the user has set. */
  readonly replace: boolean;
}

export interface AppBeforeDatabase {
  /** The database's id. */
  readonly app: string;
  readonly existing: AppDatabase['state'] | undefined;
  /** The user has set the database's variable, and the app does not have the database yet. */
  readonly hasOwnVariable: boolean;
}

/** The extension checks this before the setup of the nodes, and the agent again while the app is locked. */
export function addDatabaseProblem(
  { app: id, existing, hasOwnVariable }: AppBeforeDatabase,
  { inherit, replace }: AddDatabaseChoices,
): string | undefined {
  const app = appOfDatabase(id);
  const name = additionalNameOf(id);
  if (existing === 'kept' && !inherit)
    return `The cluster has kept the database ${name === '' ? '' : `${id} `}of an earlier app named ${app}. Pass "inherit": true to give its data to this app, or run Destroy Database first.`;
  if (hasOwnVariable && !replace)
    return `${app} already has a value for ${variableOf(name)}. Pass "replace": true to replace it, or remove it first.`;
  return undefined;
}

type ServerState = Pick<
  DatabaseSnapshot,
  'isCurrent' | 'isSetUp' | 'isReadOnly' | 'copies' | 'catchingUp' | 'wantedCopies'
> & {
  readonly primary?: string | undefined;
};

export const describeCopies = ({ copies, wantedCopies, catchingUp }: ServerState): string =>
  `${copies.length} of ${wantedCopies} copies${describeCatchingUp(catchingUp)}`;

/** A clause for the cluster's summary. That already counts the members that are down, so only the `nodesUp` need a copy. */
export function findDatabaseTrouble(database: ServerState | undefined, nodesUp: number): string | undefined {
  if (database?.isCurrent !== true || !database.isSetUp) return undefined;
  if (database.primary === undefined) return 'the database has no primary';
  if (database.isReadOnly) return 'the database is read-only';
  return database.copies.length < nodesUp ? `the database has ${describeCopies(database)}` : undefined;
}

/** How many nodes may fail, if the votes alone would allow `tolerance`. */
export const limitByCopies = (
  tolerance: number,
  database: Pick<DatabaseSnapshot, 'isSetUp' | 'mayFail'> | undefined,
): number => (database?.isSetUp === true ? Math.min(tolerance, database.mayFail) : tolerance);

/** What a destroy would delete. */
export interface DataAtRisk {
  /** Empty if the cluster runs PostgreSQL, but its databases are unknown. */
  readonly databases: readonly Pick<AppDatabase, 'app' | 'sizeBytes'>[];
  readonly lastBackupAt?: number | undefined;
  /** False: the nodes could not confirm it. */
  readonly isCurrent: boolean;
  /** The machines are the user's, and keep their copies as files. */
  readonly keepsFiles?: boolean;
}

export function describeDataAtRisk(
  { databases, lastBackupAt, isCurrent, keepsFiles }: DataAtRisk,
  now = Date.now(),
): string {
  const names = databases.map(({ app, sizeBytes }) =>
    sizeBytes === undefined ? app : `${app} (${formatSize(sizeBytes)})`,
  );
  const what =
    names.length === 0
      ? 'All databases of the cluster'
      : `The database${names.length === 1 ? '' : 's'} of ${joinNames(names, Infinity)}`;
  const backup =
    lastBackupAt === undefined
      ? `No backup ${isCurrent ? 'is being taken to a bucket' : 'is known'}.`
      : `The last backup was taken ${formatAge(now - lastBackupAt)} ago.`;
  const fate =
    keepsFiles === true
      ? 'shut down for good. The data files stay on your servers until you delete them'
      : 'permanently deleted';
  return `${what} will be ${fate}. ${backup}${isCurrent ? '' : " The nodes can't confirm this, so it may be out of date."}`;
}
