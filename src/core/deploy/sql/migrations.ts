/** Where a project's SQL files are, and which of them are migrations. */
import { dirname } from 'node:path/posix';
import { numberedFolderOf } from './includes';
import type { SqlFile } from './sqlFile';

const SQL = /\.(?:p|pg)?sql$/i;
const NOT_FOR_PRODUCTION =
  /^\.(?!docker$)|.\.(?!d$|v?\d+$)|^(?:node_modules|site-packages|vendor|venv|__pycache__|tests?|__tests__|testdata|spec|e2e|fixtures|examples?|dist|build|target|tmp|public|static|components|archived?|old|legacy)$/i;

/** How a project is searched for SQL. */
export const SQL_SEARCH = {
  pattern: SQL,
  limits: { folders: 1_000, depth: 7 },
  enters: (name: string): boolean => !NOT_FOR_PRODUCTION.test(name),
} as const;

export const isSqlName = (file: string): boolean => SQL.test(file) && !/(?:^|\/)\.[^/]*$/.test(file);

/** The folder in which the next migration is expected. */
export const migrationFolderOf = (name: string): string | undefined =>
  numberedFolderOf({ name }) ?? (/migrat/i.test(dirname(name)) ? `${dirname(name)}/` : undefined);

export const hasMigrationName = (file: SqlFile): boolean =>
  numberedFolderOf(file) !== undefined || /migrat/i.test(file.name);

export const isMigration = (file: SqlFile): boolean =>
  (file.kind === 'tables' || file.kind === 'changes') && hasMigrationName(file);

/** A file without a number, such as `init.sql`, is moved before the first one that would fail without its tables. The others keep their order. */
export function withTablesFirst(files: readonly SqlFile[]): SqlFile[] {
  const movable = files.filter((file) => file.tables.length > 0 && numberedFolderOf(file) === undefined);
  const seen = new Set<SqlFile>();
  const sorted: SqlFile[] = [];
  const tables = new Set<string>();
  function add(file: SqlFile): void {
    if (seen.has(file)) return;
    seen.add(file);
    for (const table of file.uses) {
      const creator = tables.has(table) ? undefined : movable.find((each) => each.tables.includes(table));
      if (creator !== undefined) add(creator);
    }
    sorted.push(file);
    for (const table of file.tables) tables.add(table);
  }
  files.forEach(add);
  return sorted;
}
