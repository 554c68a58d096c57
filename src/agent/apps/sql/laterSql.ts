/** The SQL files that a project gets after its database has tables. One runs only if this deploy has chosen it. */
import { findCaveats } from '../../../core/deploy/sql/offer';
import { joinNames } from '../../../core/model/format';
import { APP_FILE } from '../../../core/model/apps/appFile';
import { describeEntries } from '../../../core/model/deploys/sqlNotes';
import {
  listSqlFiles,
  textsOf,
  type OpenSqlFiles,
  type SqlFileHash,
  type SqlText,
  type Tables,
} from '../../../core/model/deploys/tables';
import type { Input } from '../../../protocol';
import { urlsOf } from '../../cluster/databaseLinks';
import { ignoreMissingApp, readApp, type AppRecord } from '../../cluster/appRecord';
import { readRelease, type ReleaseData } from '../../cluster/releaseRecord';
import type { Stream } from '../../stream';
import { fallBackTo } from '../../system/unexpected';
import type { Agent } from '../agent';
import { connectionOf, hasOnlyEmptyDatabases, usesOnlyOwnDatabases, type Connection } from './emptyDatabase';
import { withLogins } from '../containers/oneOff';
import { isSame, linesOfAccepted, toJudged, type Judged } from './gaps';
import { entriesOf, findNewEntries, findOpenFiles, readSqlRecord, toLine, type Entry } from './sqlRecord';

export interface Release {
  readonly app: AppRecord;
  readonly data: ReleaseData;
  readonly tables: Tables;
  /** It hears of the files that have run, which stay applied even if the release fails. */
  readonly onApplied: (files: readonly string[]) => void;
  /** Writes `unfinishedInit` of the app's record. */
  readonly noteUnfinished: (script: string | undefined) => Promise<unknown>;
}

const NONE: OpenSqlFiles = { added: [], unknown: [], earlier: [] };

/** Undefined if the app may use a database outside the cluster. */
export async function connectToOwn(app: AppRecord, data: ReleaseData): Promise<Connection | undefined> {
  const url = usesOnlyOwnDatabases(app, data) ? urlsOf(await withLogins(app)).get('') : undefined;
  return url === undefined ? undefined : connectionOf(url);
}

/** Nothing is offered for a database that is outside the cluster or down. */
export async function findOpenSql(
  app: AppRecord,
  data: ReleaseData,
  files: readonly SqlFileHash[],
): Promise<OpenSqlFiles> {
  const read = async (): Promise<OpenSqlFiles> => {
    const connection = await connectToOwn(app, data);
    if (connection === undefined) return NONE;
    if (await hasOnlyEmptyDatabases(app, data)) return { ...NONE, added: files.map(({ file }) => file), isEmpty: true };
    return findOpenFiles((await readSqlRecord(connection)).lines, files, app.tableHashes);
  };
  return await read().catch(fallBackTo(NONE));
}

/** What a deploy may offer for a prepared image, or what a plan expects it to offer. */
export async function readOpenSqlFiles(
  _agent: Agent,
  { app: name, id, files }: Input<'openSqlFiles'>,
): Promise<OpenSqlFiles> {
  // A first deploy asks before it creates its app.
  const app = await readApp(name).catch(ignoreMissingApp);
  if (app === undefined) return NONE;
  if (id === '') return await findOpenSql(app, await readRelease(app.releases[0]), files);
  // Another deploy has discarded the image, so its release is refused.
  if (app.prepared?.id !== id) return NONE;
  return await findOpenSql(app, await readRelease(app.prepared), files);
}

/** For the files that `texts` include, and that have not run with them. `recorded` are those that the database has dealt with before. */
export function describeIncluded(texts: readonly SqlText[], recorded: (file: string) => boolean): string[] {
  const isLeftOut = (name: string): boolean => !texts.some(({ file }) => file === name);
  const leftOut = new Map(
    texts.flatMap(({ file, includes }) => (includes && isLeftOut(includes) ? [[includes, file]] : [])),
  );
  return [...leftOut].map(([included, file]) => {
    const rest = recorded(included)
      ? 'because a file is applied or dismissed only once. If it should run now, use Open psql'
      : `because it was not chosen. An included file that only inserts rows may be sample data, so it runs only if you pick it, or list it in "sql" of "init" in ${APP_FILE}`;
    return `${file} includes ${included}, but that file has not run with it, ${rest}.`;
  });
}

export function describeOpen(tables: Tables, { added: all, unknown }: OpenSqlFiles): string[] {
  const uncertain = [...findCaveats(tables, all)];
  const added = all.filter((file) => !uncertain.some(([each]) => each === file));
  const how = "Run Deploy App on the app's row in VS Code";
  const has = added.length === 1 ? 'is new, and has' : 'are new, and have';
  const it = added.length === 1 ? 'it' : 'them';
  return [
    added.length > 0 &&
      `${joinNames(added)} ${has} not been applied to the database, so code that needs ${it} will fail. ${how} to apply or dismiss ${it}.`,
    ...[...new Set(uncertain.map(([, reason]) => reason))].map((reason) => {
      const files = joinNames(uncertain.flatMap(([file, each]) => (each === reason ? file : [])));
      return `The deploy has not applied ${files}. Such a file does not run unless you choose it, because ${reason}. ${how} to choose or dismiss it.`;
    }),
    unknown.length > 0 &&
      `The cluster does not know whether the database has got ${joinNames(unknown)}. ${how} to mark what is applied, or to apply what is missing.`,
  ].filter((text) => text !== false);
}

/** The files that are `open`, the `names` of those that the answer runs, and the lines that the record has `gained` afterwards. */
function planRecord(judged: Judged, lines: readonly string[]) {
  const { app, tables } = judged;
  const { apply = [], dismiss = [] } = tables.answer ?? {};
  const files = listSqlFiles(tables);
  const before = findOpenFiles(lines, files, app.tableHashes);
  const open = new Set([...before.added, ...before.unknown]);
  const chosen = (names: readonly string[], state: Entry['state']): Entry[] =>
    files.flatMap((each) => (open.has(each.file) && names.includes(each.file) ? { ...each, state } : []));
  const ran = chosen(apply, 'ran');
  const entries = [...findNewEntries(entriesOf(lines), files, app.tableHashes), ...chosen(dismiss, 'skipped'), ...ran];
  return {
    open,
    names: ran.map(({ file }) => file),
    gained: [...entries.map(toLine), ...linesOfAccepted(judged, lines)],
  };
}

/** Records that these files, as they are now, never run and stop no release. */
export async function dismissSqlFiles(
  agent: Agent,
  signal: AbortSignal,
  connection: Connection,
  judged: Judged,
  dismiss: string[],
): Promise<void> {
  const { lines, checksum } = await readSqlRecord(connection);
  const { gained } = planRecord({ ...judged, tables: { ...judged.tables, answer: { apply: [], dismiss } } }, lines);
  await agent.applySchema(connection, [], signal, { record: { lines: [...lines, ...gained], replaces: checksum } });
}

/** Applies the chosen files, and names those that stay open. Resolves with the files about which nothing else needs to be said. */
export async function applyLaterSql(
  agent: Agent,
  stream: Stream,
  { app, data, tables, onApplied }: Release,
  connection: Connection,
): Promise<ReadonlySet<string>> {
  const files = listSqlFiles(tables);
  if (files.length === 0) return new Set();
  const warn = (text: string): void => stream.send({ event: 'warning', text });
  const { apply = [] } = tables.answer ?? {};
  // A database that is down must not keep new code from the app, unless that code waits for a file.
  const record = await readSqlRecord(connection).catch((error: unknown) => {
    if (apply.length > 0) throw error;
    return undefined;
  });
  if (record === undefined) {
    warn(`The database of ${app.name} could not be asked which SQL files it has got. The next deploy asks again.`);
    return new Set();
  }

  const { open, names, gained } = planRecord(toJudged(app, data, tables), record.lines);
  let lines = [...record.lines, ...gained];
  const options = { warn, record: { lines, replaces: record.checksum } };
  const texts = textsOf(tables, names);
  const write = () => agent.applySchema(connection, texts, stream.signal, options);

  if (names.length > 0) {
    stream.send({ event: 'step', step: 'releaseCommand', text: 'Applying SQL files' });
    const leftOut = await write();
    onApplied(names);
    for (const text of [`Applied ${joinNames(names)} to the database.`, ...leftOut])
      stream.send({ event: 'output', text });
  } else if (gained.length > 0 && (await write().catch(fallBackTo(undefined))) === undefined) {
    // While the disks are nearly full, the database is read-only.
    lines = [...record.lines];
  }

  const known = entriesOf(lines);
  const after = findOpenFiles(lines, files, app.tableHashes);
  const { notes = [] } = tables;
  const advice = describeEntries(notes.filter(({ file }) => names.includes(file) || after.added.includes(file)));
  for (const text of describeIncluded(texts, (file) => !after.added.includes(file))) warn(text);
  for (const text of describeOpen(tables, after)) warn(text);
  if (advice !== undefined) warn(advice);
  const isAsRecorded = (each: SqlFileHash): boolean =>
    isSame(each, known.get(each.file)) && known.get(each.file)?.state !== 'unknown';
  return new Set([...open, ...files.filter(isAsRecorded).map(({ file }) => file)]);
}
