/** Runs the SQL and the scripts that a deploy brings, if the database is empty. Otherwise only the new files that the user has chosen run. */
import { APP_FILE, fieldId } from '../../core/model/appFile';
import { joinNames } from '../../core/model/format';
import { createsTables, listSqlFiles, SKIPPED_HASH } from '../../core/model/tables';
import type { Build } from '../cluster/records';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { fallBackTo } from '../system/unexpected';
import type { Agent } from './agent';
import { hasOnlyEmptyDatabases, usesOnlyOwnDatabases } from './emptyDatabase';
import { applyLaterSql, connectToOwn, type Release } from './laterSql';
import { runReleaseCommand, type ReleaseWatch } from './oneOff';
import { toLine } from './sqlRecord';
import { interactivePushOf } from '../../core/model/releaseCommands';

const BY_HAND = 'Make the changes that the tables need with Open psql or Run Command in App.';

const describeOtherDatabase = (app: string): string =>
  `${app} has no database in the cluster, or one of its values names another`;

const RUNS_AGAIN =
  "Each deploy repeats the script while the app's database is empty, so first make sure that it connects with DATABASE_URL.";

function describeSkipped(
  { app, data, tables: { hashes } }: Release,
  settled?: ReadonlySet<string>,
): string | undefined {
  const changed = Object.keys(hashes).filter(
    (file) => !settled?.has(file) && ![SKIPPED_HASH, app.tableHashes?.[file]].includes(hashes[file]),
  );
  if (changed.length === 0) return undefined;
  const files = joinNames(changed);
  if (!usesOnlyOwnDatabases(app, data))
    return `The deploy has not run ${files}, because ${describeOtherDatabase(app.name)}.`;
  if (app.tableHashes === undefined)
    return `The deploy has not run ${files}, because the database already has tables. ${BY_HAND}`;
  return `${files} ${changed.length === 1 ? 'has' : 'have'} changed, but the tables were left alone, because the database is not empty. ${BY_HAND}`;
}

/** Only for a command that is new or has changed. A push of a schema has advice of its own. */
function describeSkippedInit({ app, data, tables }: Release, before: Build | undefined): string | undefined {
  const [now, earlier] = [data.build, before].map((build) => build?.record?.fields[fieldId('init', 'command')]);
  // The first file of an app only repeats the script that its plan has had.
  const isFromPlan = before?.record === undefined && app.tableHashes !== undefined;
  const hasPush = tables.scripts.some((command) => interactivePushOf(command) !== undefined);
  if (now === undefined || now === earlier || isFromPlan || hasPush) return undefined;
  const cause = usesOnlyOwnDatabases(app, data) ? 'the database is not empty' : describeOtherDatabase(app.name);
  return `The deploy has not run the command of "init" in ${APP_FILE}, because ${cause}. If the command is safe to repeat at every deploy, move it to "release". To run it once, use Run Command in App.`;
}

/** A script has no transaction around it, and nothing here drops a table. */
async function runScript(stream: Stream, { app, data }: Release, command: string, watch: ReleaseWatch): Promise<void> {
  try {
    await runReleaseCommand(stream, app, data, watch, { command, title: `script "${command}"` });
  } catch (error) {
    const hasFailed = error instanceof AgentError && error.code === 'releaseCommandFailed';
    const isEmpty = hasFailed ? await hasOnlyEmptyDatabases(app, data).catch(fallBackTo(undefined)) : undefined;
    if (!hasFailed || isEmpty === undefined) throw error;
    const effect = isEmpty
      ? RUNS_AGAIN
      : 'The database now has tables, so the script runs again only if you drop them with Open psql.';
    throw error.withMessage(`${error.message} ${effect}`);
  }
}

/** For files that the user has not chosen to run. They never stop a deploy, and an empty database gets none of them. */
async function nameUnchosen(agent: Agent, stream: Stream, release: Release): Promise<string | undefined> {
  const { app, data, tables } = release;
  const connection = await connectToOwn(app, data);
  if (connection === undefined) return undefined;
  const isEmpty = await hasOnlyEmptyDatabases(app, data).catch(fallBackTo(false));
  const settled = isEmpty ? undefined : await applyLaterSql(agent, stream, release, connection);
  // The plan of the first deploy has said that they don't run.
  if (app.tableHashes === undefined) return undefined;
  if (!isEmpty) return describeSkipped(release, settled);
  const files = listSqlFiles(tables).flatMap(({ file, hash }) => (hash === SKIPPED_HASH ? [] : file));
  if (files.length === 0) return undefined;
  return `The deploy has not run ${joinNames(files)}, because the database is empty, and the SQL that creates its tables was not chosen. Create them with Open psql.`;
}

/** Resolves with whether it has run them. Call it with the app's lock. `before` is the build that runs now. */
export async function createTables(
  agent: Agent,
  stream: Stream,
  release: Release,
  watch: ReleaseWatch,
  before: Build | undefined,
): Promise<boolean> {
  const { app, data, tables } = release;
  if (!createsTables(tables)) {
    const text = await nameUnchosen(agent, stream, release);
    if (text !== undefined) stream.send({ event: 'warning', text });
    return false;
  }
  const isEmpty = await hasOnlyEmptyDatabases(app, data).catch((error: unknown) => {
    // A database that is down must not keep new code from an app that has got its tables.
    if (app.tableHashes === undefined) throw error;
    return false;
  });
  const connection = await connectToOwn(app, data);
  if (connection === undefined || !isEmpty) {
    const skipped = describeSkipped(release, connection && (await applyLaterSql(agent, stream, release, connection)));
    for (const text of [skipped, describeSkippedInit(release, before)])
      if (text !== undefined) stream.send({ event: 'warning', text });
    return false;
  }

  if (tables.sql.length > 0) {
    stream.send({ event: 'step', step: 'releaseCommand', text: 'Creating the tables' });
    const warn = (text: string): void => stream.send({ event: 'warning', text });
    const runs = new Set(tables.sql.map(({ file }) => file));
    // Sample data has no hash. It is recorded too, because the project may later list it among its files.
    const lines = [...new Set([...runs, ...listSqlFiles(tables).map(({ file }) => file)])].map((file) =>
      toLine({ file, hash: tables.hashes[file] ?? '', state: runs.has(file) ? 'ran' : 'skipped' }),
    );
    const notes = await agent.applySchema(connection, tables.sql, stream.signal, { warn, record: { lines } });
    const files = joinNames([...runs]);
    for (const text of [`Applied ${files} to the empty database.`, ...notes]) stream.send({ event: 'output', text });
  }
  for (const command of tables.scripts) await runScript(stream, release, command, watch);
  // Many scripts print their error, and exit with 0. One that reaches another database must not run with every later deploy.
  // Prisma's exit code can be trusted, and its schema may have no model yet.
  const isTrusted = tables.scripts.every((command) => interactivePushOf(command)?.includes('prisma') === true);
  if (tables.sql.length === 0 && !isTrusted && (await hasOnlyEmptyDatabases(app, data)))
    throw new AgentError(
      'failed',
      `The database is still empty after "${tables.scripts.join('", "')}", so nothing was released. Either the script has failed, which its output may show, or it has changed another database, whose data you should check now. ${RUNS_AGAIN}`,
    );
  return true;
}
