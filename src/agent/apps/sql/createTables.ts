/** Runs the SQL and the scripts that a deploy brings, if the database is empty. Otherwise only the files that the deploy has chosen run. */
import { APP_FILE, fieldId, isOfDraft } from '../../../core/model/apps/appFile';
import { joinNames } from '../../../core/model/format';
import { describeEntries, SQL_CAVEATS } from '../../../core/model/deploys/sqlNotes';
import {
  createsTables,
  listSqlFiles,
  SKIPPED_HASH,
  textsOf,
  type SqlNote,
  type SqlText,
  type Tables,
} from '../../../core/model/deploys/tables';
import type { Build } from '../../cluster/releaseRecord';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import { fallBackTo } from '../../system/unexpected';
import type { Agent } from '../agent';
import { hasOnlyEmptyDatabases, usesOnlyOwnDatabases, type Connection } from './emptyDatabase';
import { applyLaterSql, connectToOwn, describeIncluded, describeOpen, type Release } from './laterSql';
import { runReleaseCommand, type ReleaseWatch } from '../containers/oneOff';
import { linesOfFirstAccepted } from './gaps';
import { KNOWS_OPEN, toLine, type Entry } from './sqlRecord';
import { interactivePushOf } from '../../../core/model/deploys/releaseCommands';

const MAX_OF_SCRIPT = 300;

const BY_HAND = 'Make the changes that the tables need with Open psql or Run Command in App.';

const describeOtherDatabase = (app: string): string =>
  `${app} has no database in the cluster, or one of its variables names another`;

const RUNS_AGAIN =
  "Each deploy repeats the script while the app's database is empty, so first make sure that it connects with DATABASE_URL.";

function describeSkipped(
  { app, data, tables: { sql, hashes, notes = [] } }: Release,
  settled?: ReadonlySet<string>,
): string | undefined {
  // No database gets these unasked.
  const isUncertain = (file: string): boolean =>
    notes.some((each) => each.file === file && each.doubt !== undefined) && !sql.some((each) => each.file === file);
  const changed = Object.keys(hashes).filter(
    (file) =>
      !settled?.has(file) && !isUncertain(file) && ![SKIPPED_HASH, app.tableHashes?.[file]].includes(hashes[file]),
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

/** What an empty database does not get, although its owner may expect it. */
const describeLeftOut = (notes: readonly SqlNote[] = []): string[] =>
  [
    describeEntries(notes) ?? [],
    notes.flatMap(({ file, doubt }) =>
      doubt === 'missing'
        ? `The empty database has not got ${file}, because ${SQL_CAVEATS.missing}. Deploy from the folder that has it.`
        : [],
    ),
  ].flat();

/** Runs `init`, and then the other files that the user has picked. One that is neither picked nor dismissed stays open. */
async function applyFirstSql(agent: Agent, stream: Stream, { tables, onApplied }: Release, connection: Connection) {
  const { sql, answer: { apply, dismiss } = { apply: [], dismiss: [] } } = tables;
  const ofInit = new Set(sql.flatMap(({ file, includes = file }) => [file, includes]));
  const runs = new Set([...sql.map(({ file }) => file), ...apply]);
  const isLast = ({ file }: SqlText): number => Number(!ofInit.has(file));
  const texts = textsOf(tables, [...runs]).sort((a, b) => isLast(a) - isLast(b));
  const files = listSqlFiles(tables);
  const entries = files.flatMap((each): Entry[] => {
    if (runs.has(each.file)) return [{ ...each, state: 'ran' }];
    return dismiss.includes(each.file) ? [{ ...each, state: 'skipped' }] : [];
  });
  const left = files.filter(({ file }) => !runs.has(file) && !dismiss.includes(file));
  const record = { lines: [...[...entries, KNOWS_OPEN].map(toLine), ...linesOfFirstAccepted(left)] };
  const warn = (text: string): void => stream.send({ event: 'warning', text });

  stream.send({ event: 'step', step: 'releaseCommand', text: 'Creating the tables' });
  const leftOut = await agent.applySchema(connection, texts, stream.signal, { warn, record });
  const names = [...new Set(texts.map(({ file }) => file))];
  onApplied(names);
  for (const text of [`Applied ${joinNames(names)} to the empty database.`, ...leftOut])
    stream.send({ event: 'output', text });
  const added = left.map(({ file }) => file);
  describeIncluded(texts, (file) => dismiss.includes(file)).forEach(warn);
  describeOpen(tables, { added, unknown: [], earlier: [] }).forEach(warn);
  describeLeftOut(tables.notes?.filter(({ file }) => !dismiss.includes(file))).forEach(warn);
}

/** A script has no transaction around it, and nothing here drops a table. Resolves with the first error that it has printed. */
async function runScript(
  stream: Stream,
  { app, data }: Release,
  command: string,
  watch: ReleaseWatch,
): Promise<string | undefined> {
  let printed: string | undefined;
  const send: Stream['send'] = (event) => {
    const isError = event.event === 'output' && /error\b/i.test(event.text) && !event.text.includes(command);
    if (isError) printed ??= event.text.trim().slice(0, 300);
    stream.send(event);
  };
  try {
    await runReleaseCommand({ ...stream, send }, app, data, watch, { command, title: `script "${command}"` });
    return printed;
  } catch (error) {
    const hasFailed = error instanceof AgentError && error.code === 'releaseCommandFailed';
    const isEmpty = hasFailed ? await hasOnlyEmptyDatabases(app, data).catch(fallBackTo(undefined)) : undefined;
    if (!hasFailed || isEmpty === undefined) throw error;
    const effect = isEmpty
      ? RUNS_AGAIN
      : 'The database now has some of its tables. Drop them with Open psql before the next deploy, so that "init" runs again.';
    throw error.withMessage(`${error.message} ${effect}`);
  }
}

/** For files that the user has not chosen to run. They never stop a deploy, and an empty database gets none of them. */
async function nameUnchosen(
  agent: Agent,
  stream: Stream,
  release: Release,
  before: Build | undefined,
): Promise<string | undefined> {
  const { app, data, tables } = release;
  const connection = await connectToOwn(app, data);
  if (connection === undefined) return undefined;
  const isEmpty = await hasOnlyEmptyDatabases(app, data).catch(fallBackTo(false));
  const settled = isEmpty ? undefined : await applyLaterSql(agent, stream, release, connection);
  // An app without `init` may create its tables when it first starts.
  const isExpected = before !== undefined || tables.later !== undefined;
  if (isEmpty && isExpected) for (const text of describeLeftOut(tables.notes)) stream.send({ event: 'warning', text });
  // The plan of the first deploy has said that they don't run.
  if (app.tableHashes === undefined) return undefined;
  if (!isEmpty) return describeSkipped(release, settled);
  const files = listSqlFiles(tables).flatMap(({ file, hash }) => (hash === SKIPPED_HASH ? [] : file));
  if (files.length === 0) return undefined;
  return `The deploy has not run ${joinNames(files)}, because the database is empty, and the SQL that creates its tables was not chosen. Create them with Open psql.`;
}

function stillEmpty({ scripts }: Tables, printed: string | undefined): AgentError {
  const cause =
    printed === undefined
      ? `Either the script has failed, which its output may show, or it has changed another database, whose data you should check now. ${RUNS_AGAIN}`
      : `It has exited with code 0, but has printed "${printed}". Correct that, and deploy again.`;
  return new AgentError(
    'failed',
    `The database is still empty after "${scripts.join('", "')}", so nothing was released. ${cause}`,
  );
}

/** Until the last script has ended, the app's record says that its tables may be incomplete. */
async function runInit(agent: Agent, stream: Stream, release: Release, connection: Connection, watch: ReleaseWatch) {
  const { app, data, tables, noteUnfinished } = release;
  await noteUnfinished(tables.scripts.length === 0 ? undefined : tables.scripts.join(' && ').slice(0, MAX_OF_SCRIPT));
  try {
    if (tables.sql.length > 0) await applyFirstSql(agent, stream, release, connection);
    else for (const text of describeLeftOut(tables.notes)) stream.send({ event: 'warning', text });
    const errors: (string | undefined)[] = [];
    for (const command of tables.scripts) errors.push(await runScript(stream, release, command, watch));
    // Many scripts print their error, and exit with 0. One that reaches another database must not run with every later deploy.
    // Prisma's exit code can be trusted, and its schema may have no model yet.
    const isTrusted = tables.scripts.every((command) => interactivePushOf(command)?.includes('prisma') === true);
    if (tables.sql.length === 0 && !isTrusted && (await hasOnlyEmptyDatabases(app, data)))
      throw stillEmpty(tables, errors.find(Boolean));
  } catch (error) {
    if (await hasOnlyEmptyDatabases(app, data).catch(fallBackTo(false))) await noteUnfinished(undefined);
    throw error;
  }
  await noteUnfinished(undefined);
}

/** Adds to a failure which files `work` has applied, because the old code goes on with the changed tables. */
export async function namingAppliedSql<T>(work: (onApplied: Release['onApplied']) => Promise<T>): Promise<T> {
  const applied: string[] = [];
  try {
    return await work((files) => void applied.push(...files));
  } catch (error) {
    if (applied.length === 0 || !(error instanceof AgentError)) throw error;
    throw error.withMessage(
      `${error.message} This deploy has applied ${joinNames(applied)} to the database, and that is not undone, so code that expects the earlier tables may fail.`,
    );
  }
}

/** The advice about `init` names a file that the app of a draft does not have yet. */
function sayingHowToGetFile(stream: Stream, { app, data }: Release): Stream {
  if (!isOfDraft(data.build?.record)) return stream;
  const how = `${app.name} has no ${APP_FILE} yet, so run Write ${APP_FILE} first.`;
  const send: Stream['send'] = (event) =>
    stream.send(
      event.event === 'warning' && event.text.includes(APP_FILE) ? { ...event, text: `${event.text} ${how}` } : event,
    );
  return { ...stream, send };
}

/** Resolves with whether it has run them. Call it with the app's lock. `before` is the build that runs now. */
export async function createTables(
  agent: Agent,
  given: Stream,
  release: Release,
  watch: ReleaseWatch,
  before: Build | undefined,
): Promise<boolean> {
  const { app, data, tables } = release;
  if (tables.unwatched !== undefined) return false;
  const stream = sayingHowToGetFile(given, release);
  if (!createsTables(tables)) {
    const text = await nameUnchosen(agent, stream, release, before);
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

  await runInit(agent, stream, release, connection, watch);
  return true;
}
