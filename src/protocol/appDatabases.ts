/** The part of the protocol for the databases of apps. */
import * as v from 'valibot';
import type { Calls, Streams } from './declaration';
import { DATABASE_PROXY } from './databaseServer';
import { AppName, Nothing, OfApp } from './schemas';

export const DATABASE_PREFIX = 'app_';
/** An empty database takes 8 MB on every node, and all of them share the connections. */
export const MAX_DATABASES = 50;

/** The name of both the role and the database. No app has an underscore in its name, so no two apps get the same one. */
export const databaseNameOf = (app: string): string => DATABASE_PREFIX + app.replaceAll('-', '_');

/** It has no `sslmode`: with `prefer` or `require`, node-postgres would refuse the cluster's own certificate. */
export function databaseUrlOf(
  { app, password }: { readonly app: string; readonly password: string },
  { host, port }: { readonly host: string; readonly port: number } = DATABASE_PROXY,
): string {
  return `postgres://${databaseNameOf(app)}:${password}@${host}:${port}/${databaseNameOf(app)}`;
}

/** Names a database in requests and in the bucket. */
export const DatabaseId = AppName;

/** The app that a database belongs to. */
export const appOfDatabase = (id: string): string => id.replace(/\..*/, '');

export const DatabaseLogin = v.object({ app: AppName, password: v.pipe(v.string(), v.hexadecimal()) });

/** `AppDatabase` in core describes the states. */
export const AppDatabases = v.array(v.object({ app: AppName, state: v.picklist(['attached', 'unfinished', 'kept']) }));
export type AppDatabases = v.InferOutput<typeof AppDatabases>;

export const APP_DATABASE_CALLS = {
  /** Reads the current records from Swarm, whereas `status` answers from memory. */
  appDatabases: { to: 'anyNode', input: Nothing, result: v.object({ databases: AppDatabases }) },
  /** Needs no quorum. */
  databaseLogin: { to: 'anyNode', input: OfApp, result: DatabaseLogin },
  /** Writes through this node's proxy, as an app does. */
  writeDrillRow: {
    to: 'chosenNode',
    input: v.object({ number: v.pipe(v.number(), v.safeInteger()) }),
    result: v.object({ isAcknowledged: v.boolean() }),
  },

  destroyDatabase: { to: 'primary', waitsForQuorum: true, input: OfApp, result: Nothing },
  enableVector: { to: 'primary', ability: 'databases', input: OfApp, result: Nothing },
  /** Makes an empty database for a fault drill. */
  beginDrillRows: { to: 'primary', input: Nothing, result: Nothing },
  readDrillRows: { to: 'primary', input: Nothing, result: v.object({ numbers: v.array(v.number()) }) },
  endDrillRows: { to: 'primary', input: Nothing, result: Nothing },
} as const satisfies Calls;

export const APP_DATABASE_STREAMS = {
  /** It can be repeated. `AddDatabaseChoices` in core describes the flags. */
  addDatabase: {
    to: 'primary',
    waitsForQuorum: true,
    input: v.object({ app: AppName, inherit: v.boolean(), replace: v.boolean() }),
    result: Nothing,
  },
} as const satisfies Streams;
