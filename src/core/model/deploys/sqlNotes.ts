/** What the editor and the agent say about a SQL file that does not simply run. */
import { APP_FILE } from '../apps/appFile';
import { joinNames } from '../format';
import type { SqlCaveat, SqlNote } from './tables';

/** Each follows "because". */
export const SQL_CAVEATS: Readonly<Record<SqlCaveat, string>> = {
  mayUndo: 'it may undo what another file does',
  mayBeScript: 'it writes a password, so it may be sample data or a script for development',
  otherDialect: 'it looks as if it were written for another database than PostgreSQL',
  tooLarge: 'it has more than 1 MB, or could not be read',
  unlisted: `"init" in ${APP_FILE} does not cover it`,
  missing: 'git ignores it, and this copy of the project lacks it',
};

/** The line that `init` needs for these files. Undefined if it covers them all. */
export function describeEntries(notes: readonly SqlNote[]): string | undefined {
  const unlisted = notes.filter(({ entry }) => entry !== undefined);
  if (unlisted.length === 0) return undefined;
  const entries = [...new Set(unlisted.map(({ entry }) => JSON.stringify(entry)))];
  const it = unlisted.length === 1 ? 'it' : 'them';
  return `"init" in ${APP_FILE} does not cover ${joinNames(unlisted.map(({ file }) => file))}, so an empty database does not get ${it}. Add ${joinNames(entries)} to the end of "sql" there, unless a listed file has the same changes.`;
}
