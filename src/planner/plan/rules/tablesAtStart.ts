/** Whether the app creates its tables itself. It may then fail, or skip its first rows, if they exist already. */
import path from 'node:path';
import { findCreatedTables, type SqlFile } from '../../../core/deploy/sql/sqlFile';
import { inFolder, type App } from './app';
import { expandStart, MIGRATES } from './migrations';
import { numberedFolderOf } from '../../../core/deploy/sql/includes';
import { CREATES_FROM_MODELS, listStandalone, READS_FILES } from './tableScripts';
import { withoutUnusedPython } from './pythonSetup';

const MIGRATION_LIBRARY =
  /["'/](?:pressly\/goose|golang-migrate\/migrate|rubenv\/sql-migrate|jackc\/tern|node-pg-migrate|postgres-migrations|postgrator|umzug)["'/]|\byoyo import/;

/** The file in which it does. `tables` are those that it needs. */
export function findCreationAtStart(
  app: App,
  sources: ReadonlyMap<string, string>,
  sql: readonly SqlFile[],
  tables: ReadonlySet<string>,
): string | undefined {
  const schemas = sql.filter(({ kind }) => kind === 'tables');
  const names = schemas.map(({ name }) => path.posix.basename(name));
  const start = expandStart(app);
  if (MIGRATES.test(start) || /\b(?:goose|dbmate) /.test(start) || names.some((name) => start.includes(name)))
    return 'its start command';
  // Spring and Flyway apply these without any code.
  const resource = schemas.find(({ name }) => /src\/main\/resources\/db\/(?:migration|changelog)/.test(name));
  if (resource !== undefined) return path.posix.dirname(resource.name);

  const standalone = new Set(listStandalone(app, sources));
  const running = withoutUnusedPython(
    [...sources].filter(([file]) => !standalone.has(file)),
    start,
  );
  const folders = [...new Set(schemas.flatMap((file) => numberedFolderOf(file) ?? []))];
  const namesSql = (text: string): boolean =>
    names.some((name) => text.includes(name)) || (folders.length > 0 && /["'`*](?:\.up)?\.sql["'`]/.test(text));
  const appliesFiles = (text: string): boolean =>
    MIGRATION_LIBRARY.test(text) || (READS_FILES.test(text) && namesSql(text));
  const [applying] = running.find(([, text]) => CREATES_FROM_MODELS.test(text) || appliesFiles(text)) ?? [];
  if (applying !== undefined) return inFolder(app, applying);

  // Many apps create only a table or two, such as that of their sessions.
  const created = running.flatMap(([file, text]) => findCreatedTables(text).map((table) => ({ file, table })));
  const own = new Set(created.map(({ table }) => table));
  const hasAll = tables.size > 0 && [...tables].every((table) => own.has(table));
  const first = created.find(({ table }) => hasAll || table.includes('migration'));
  return first && inFolder(app, first.file);
}
