/** Adds and destroys the databases of apps. */
import { addDatabaseProblem, connectionsOfApp, DATABASE_VARIABLE } from '../../../core/model/databases';
import {
  DATABASE_PREFIX,
  databaseNameOf,
  databaseUrlOf,
  MAX_DATABASES,
  type AppDatabases,
} from '../../../protocol/appDatabases';
import type { Agent } from '../../apps/agent';
import { changeApp, withLock } from '../../apps/change';
import { changeConfig, withRelease, withRestart } from '../../apps/releases';
import {
  databaseRecordName,
  newId,
  readState,
  updateApp,
  type DatabaseRecord,
  type State,
} from '../../cluster/records';
import { createRecord } from '../../cluster/recordStore';
import { removeFromDocker } from '../../docker/api';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import type { Input } from '../../../protocol';
import { appNameProblem } from '../../../protocol/rules';
import { appConnections, readNodeMb } from '../server/sizing';
import { runSql } from '../sql';
import { createRoleScript, dropRoleScript } from './roles';

/** `stored` are PostgreSQL's names of its databases. After a recovery of Swarm, one of them may have no record. */
export function listAppDatabases({ apps, databases = [] }: State, stored: readonly string[] = []): AppDatabases {
  const found = stored
    .filter((name) => name.startsWith(DATABASE_PREFIX))
    .map((name) => name.slice(DATABASE_PREFIX.length).replaceAll('_', '-'))
    .filter((app) => appNameProblem(app) === undefined);
  return [...new Set([...databases.map(({ app }) => app), ...found])].sort().map((app) => {
    const link = apps.find(({ name }) => name === app)?.database;
    return { app, state: link === undefined ? 'kept' : link.url === undefined ? 'unfinished' : 'attached' };
  });
}

export const readStoredNames = (): Promise<string[]> => runSql('SELECT datname FROM pg_database');

/** Without a running PostgreSQL on this node, only the records count. */
export const readAppDatabases = async (): Promise<AppDatabases> =>
  listAppDatabases(await readState(), await readStoredNames().catch(() => []));

export async function readDatabaseLogin({ view }: Agent, app: string): Promise<DatabaseRecord> {
  const { databases } = view.hasQuorum ? await readState() : view.known.state;
  const record = databases?.find((each) => each.app === app);
  if (record === undefined) throw new AgentError('notFound', `${app} has no database. Run Add Database first.`);
  return record;
}

/** A deployed app gets a release, so that its release command can create the tables. */
export async function addDatabase(agent: Agent, stream: Stream, input: Input<'addDatabase'>): Promise<void> {
  const { app: name } = input;
  await changeApp(agent, stream, { app: name, what: 'database' }, async ({ id, old, data, edit }) => {
    const state = await readState();
    if (state.databaseServer === undefined)
      throw new AgentError('notFound', 'PostgreSQL is not set up on the nodes. Run Add Database again.');
    const all = listAppDatabases(state, await readStoredNames());
    const existing = all.find(({ app }) => app === name)?.state;
    const withoutValue = changeConfig(data.config, { [DATABASE_VARIABLE]: null })?.config;
    const problem = addDatabaseProblem({ app: name, existing, hasOwnValue: withoutValue !== undefined }, input);
    if (problem !== undefined) throw new AgentError('taken', problem);
    if (existing === undefined && all.length >= MAX_DATABASES)
      throw new AgentError(
        'invalidInput',
        `The cluster has ${MAX_DATABASES} databases, which is the limit. Destroy one first.`,
      );

    // The app claims the database first, so that a second attempt does not take it for that of a destroyed app.
    await edit((record) => ({ ...record, database: record.database ?? {} }));
    await createRecord(databaseRecordName(name), {
      kind: 'database',
      app: name,
      password: newId() + newId(),
      lifetime: newId(),
    });
    const login = await readDatabaseLogin(agent, name);
    const connections = connectionsOfApp(appConnections(readNodeMb()));
    await runSql(createRoleScript(databaseNameOf(name), login.password, connections), { signal: stream.signal });

    const url = databaseUrlOf(login);
    if (old.database?.url === url) return undefined;
    const app = { ...old, database: { url } };
    if (data.build === undefined && withoutValue === undefined) return { app, data };
    const released = { ...data, config: withoutValue ?? data.config };
    return { app: withRelease(app, id, 'Add database', released), data: released };
  });
}

/** The leader restarts the app's processes. Nothing waits for them, because they may not start without a database. */
export async function destroyDatabase(
  agent: Agent,
  { signal }: Stream,
  { app }: Input<'destroyDatabase'>,
): Promise<void> {
  const drop = async (): Promise<void> => {
    await runSql(dropRoleScript(databaseNameOf(app)));
    await removeFromDocker(`/configs/${databaseRecordName(app)}`);
  };
  if (!(await readState()).apps.some(({ name }) => name === app)) return drop();
  await withLock(agent, { app, what: 'database', signal }, async () => {
    await updateApp(app, ({ database, ...record }) =>
      database?.url === undefined ? record : withRestart(record, Object.keys(record.scale)),
    );
    await drop();
  });
}

/** Unlike most extensions, pgvector needs the superuser. */
export async function enableVector(agent: Agent, app: string): Promise<void> {
  await readDatabaseLogin(agent, app);
  await runSql('CREATE EXTENSION IF NOT EXISTS vector SCHEMA public', { database: databaseNameOf(app) });
}
