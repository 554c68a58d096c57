/** Which of a project's SQL files change tables that exist, and so are offered when they are new. */
import { dirname } from 'node:path/posix';
import type { SqlDoubt } from '../../model/tables';
import { hasSampleWord, numberedFolderOf } from './includes';
import type { SqlFile } from './sqlFile';
import { listStatements } from './statements';
import type { Undoing } from './undoing';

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

const stepNameOf = ({ name }: SqlFile): string | undefined => /[^/]*(?:\/(?:up|migration)\.sql)?$/.exec(name)?.[0];

/** Whether it may be the same migration for another database. */
const hasFitCopy = (file: SqlFile, all: readonly SqlFile[]): boolean =>
  all.some((other) => isMigration(other) && stepNameOf(other) === stepNameOf(file));

/**
 * With the numbered files among them that only move rows or drop tables, because the next migration may rely on those. A file that has a
 * doubt runs only if the user picks it.
 */
export function listMigrations(
  all: readonly SqlFile[],
  undoing: ReadonlyMap<string, Undoing>,
): { file: SqlFile; doubt: SqlDoubt | undefined }[] {
  const folders = new Set(all.filter(isMigration).flatMap((file) => numberedFolderOf(file) ?? []));
  function isStep(file: SqlFile): boolean {
    const folder = numberedFolderOf(file) ?? '';
    if (!folders.has(folder) && !/migrat[^/]*\/$/i.test(folder)) return false;
    // Whatever its name, a file that reads another table may copy real data.
    if (file.kind === 'rows') return !hasSampleWord(file.name) || file.uses.some((name) => !file.fills.includes(name));
    return file.kind === 'other';
  }
  /** In a folder without migrations, only a file that drops something is surely a step. */
  function mayBeScript(file: SqlFile): boolean {
    if (folders.has(numberedFolderOf(file) ?? '')) return file.kind === 'rows' && hasSampleWord(file.name);
    return !listStatements(file.text).some(({ bare }) => bare.startsWith('drop '));
  }
  function doubtOf(file: SqlFile): SqlDoubt | undefined {
    if (undoing.has(file.name)) return 'mayUndo';
    if (file.isDownward) return undefined;
    if (file.kind === 'unread') return 'tooLarge';
    if (isStep(file) && mayBeScript(file)) return 'mayBeScript';
    return file.flaw === 'otherDialect' && !hasFitCopy(file, all) ? 'otherDialect' : undefined;
  }
  return all.flatMap((file) => {
    const doubt = doubtOf(file);
    const isBesideSteps = folders.has(`${dirname(file.name)}/`) && doubt === 'mayUndo';
    const isListed = doubt === undefined ? isMigration(file) || isStep(file) : hasMigrationName(file) || isBesideSteps;
    return isListed ? { file, doubt } : [];
  });
}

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
