/** What a deploy or a push can still do for a running app that has no deis.jsonc, and what it has to say that it leaves out. */
import path from 'node:path';
import { APP_FILE, fieldId, fieldsOfKind, ifSaved, type FileRecord } from '../../model/apps/appFile';
import { ClusterError } from '../../model/errors';
import { plannedApp, type KeptPlan } from '../../model/deploys/keptPlan';
import type { Tables } from '../../model/deploys/tables';
import type { FolderReader } from '../../ports/programs';
import { walk } from '../source/walk';
import { SQL_SEARCH } from '../sql/migrations';
import { hashOfCode, hashOfSql, isInIgnored } from '../sql/sqlFile';
import type { AppFile, DeclaredApp } from './appFile';
import { openSqlProject, readTables } from './readTables';
import type { AppKeys } from './schema';
import { findUnlistedSql } from './unlistedSql';

export interface RecordedApp {
  readonly app: string;
  readonly kept: KeptPlan | undefined;
  readonly record: FileRecord | undefined;
}

const WRITE = `run Write ${APP_FILE}`;

export const hadFile = ({ kept, record }: Pick<RecordedApp, 'kept' | 'record'>): boolean =>
  kept?.isFromFile === true || ifSaved(record) !== undefined;

export const describeCompose = (app: string): string =>
  `${app} has no ${APP_FILE}, so it gets only new code. Changes in its Compose file, such as an image, a port, a variable or a service, are not applied. To apply them, ${WRITE}.`;

export const describeKeptPort = (app: string, kept: number, exposed: number): string =>
  `${app} keeps its port ${kept}, but its Dockerfile has ${exposed}. If the app has moved to that port, ${WRITE} and correct "port" there.`;

const describeUnwatched = (app: string): string =>
  `${app} has no ${APP_FILE} that says where its SQL files are, so new ones are neither applied nor named. To apply them, ${WRITE}.`;

const placesOfOthers = ({ app, kept }: RecordedApp): [name: string, place: string][] =>
  Object.entries(kept?.apps ?? {}).flatMap(([name, { build }]) =>
    name === app || !build ? [] : [[name, build.place]],
  );

/** Where these files and folders are now. One that has moved is found by its name. Undefined: one is gone, or several have its name. */
async function findEntries(
  folders: FolderReader,
  top: string,
  recorded: RecordedApp,
  entries: readonly string[],
): Promise<string[] | undefined> {
  const list = (name: string) => folders.list(top, name).catch((): string[] => []);
  const { ignored } = await openSqlProject(folders, top, [...entries]);
  const own = plannedApp(recorded.kept, recorded.app)?.build?.place ?? '';
  const foreign = placesOfOthers(recorded).flatMap(([, place]) => (own.startsWith(place) ? [] : place));
  const found = [];
  for (const entry of entries) {
    const name = path.posix.basename(entry);
    if ((await list(path.posix.dirname(entry))).includes(name) || isInIgnored(entry, ignored)) found.push(entry);
    else {
      const [moved, ...others] = (await walk({ list }, SQL_SEARCH)).names
        .filter((each) => path.posix.basename(each) === name && !isInIgnored(each, ignored))
        .filter((each) => !foreign.some((place) => each.startsWith(place)));
      if (moved === undefined || others.length > 0) return undefined;
      found.push(moved);
    }
  }
  return found;
}

/** The `init` that the app's release has recorded. Undefined if there is no record, or if `top` lacks one of its files. */
export async function findRecordedInit(
  folders: FolderReader,
  top: string,
  recorded: RecordedApp,
): Promise<AppKeys['init']> {
  if (recorded.record === undefined) return undefined;
  const { command, ...lists } = Object.fromEntries(
    fieldsOfKind(recorded.record.fields, 'init').map(([name, text]) => [name, text.split('\n')]),
  );
  const init: NonNullable<AppKeys['init']> = { command: command?.length === 1 ? command[0] : command };
  for (const key of ['sql', 'skip'] as const) {
    if (lists[key] === undefined) continue;
    init[key] = await findEntries(folders, top, recorded, lists[key].filter(Boolean));
    if (init[key] === undefined) return undefined;
  }
  return init;
}

/** As in a deis.jsonc that says only where each app of the site is. */
function asDeclared(recorded: RecordedApp, keys: Partial<DeclaredApp> = {}): [AppFile, DeclaredApp] {
  const app = { key: recorded.app, folder: plannedApp(recorded.kept, recorded.app)?.build?.place, ...keys };
  const others = placesOfOthers(recorded).map(([key, folder]) => ({ key, folder }));
  return [{ text: '', tree: undefined, apps: [app, ...others] }, app];
}

/** Nothing of these runs. They only show whether the app's SQL has changed since its release. */
async function readUnwatched(folders: FolderReader, top: string, recorded: RecordedApp): Promise<Tables> {
  const found = await findUnlistedSql(await openSqlProject(folders, top), ...asDeclared(recorded), new Set());
  const unwatched = found.flatMap(({ file: { name, kind, text } }) =>
    kind === 'unread' ? [] : { file: name, hash: hashOfSql(text), codeHash: hashOfCode(text) },
  );
  return { sql: [], scripts: [], hashes: {}, unwatched };
}

/** As for a file with the lines that the release has recorded. Null: they can't be read from `top`. */
async function readAsRecorded(folders: FolderReader, top: string, recorded: RecordedApp, { fields }: FileRecord) {
  const init = await findRecordedInit(folders, top, recorded);
  if (init === undefined) return null;
  const keys = { database: fieldId('database') in fields, release: fields[fieldId('command', 'release')], init };
  return await readTables(folders, top, ...asDeclared(recorded, keys)).catch((error: unknown) => {
    if (ClusterError.is(error, 'invalidInput')) return null;
    throw error;
  });
}

/** The app's SQL, and a sentence for all that is not applied. `top` is the folder that its site was deployed from, if that is at hand. */
export async function readWithoutFile(
  folders: FolderReader,
  top: string | undefined,
  recorded: RecordedApp & { readonly hasSqlFiles: boolean },
): Promise<{ readonly tables: Tables | undefined; readonly unapplied: readonly string[] }> {
  const { app, kept, record, hasSqlFiles } = recorded;
  const tables =
    top === undefined || record === undefined ? null : await readAsRecorded(folders, top, recorded, record);
  const hasInit = record?.fields[fieldId('init', 'sql')] !== undefined;
  const isUnwatched = hasInit ? tables === null : hasSqlFiles && !hadFile(recorded);
  const isFromCompose = kept?.usesCompose === true && !hadFile(recorded);
  return {
    tables: isUnwatched && top !== undefined ? await readUnwatched(folders, top, recorded) : (tables ?? undefined),
    unapplied: [
      ...(isFromCompose ? [describeCompose(kept.app)] : []),
      ...(isUnwatched ? [describeUnwatched(app)] : []),
    ],
  };
}
