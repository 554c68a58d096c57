/** A restore fills a new database beside the app's own, and then switches to it. */
import { loadDump, type Login } from '../../database/dumps/load';
import { runSql } from '../../database/sql';
import { AgentError, messageOf } from '../../errors';
import { findKept, newKeptId, SLOW, withUnfinished } from './keptData';
import { readReport, storeReportScript } from './loadReport';
import { storePathScript } from './searchPath';
import { switchTo } from './switchTo';
import { atPaceOfStandbys } from './pace';

const NAMED_OBJECTS = 3;

export interface Choices {
  /** Goes on although objects without rows could not be created. */
  readonly allowMissing?: boolean;
  /** How the caller sets `allowMissing`, as the end of a sentence. */
  readonly howToAllow?: string;
  /** A cluster has made the dump, so its row level security is as it was there. */
  readonly isBackup?: boolean;
  /** What is loaded, for the list of kept data. */
  readonly title?: string;
}

function requireComplete(missing: readonly string[], choices: Choices): void {
  const { allowMissing, howToAllow = 'run Restore Database in the newest extension, or pass "allowMissing": true' } =
    choices;
  if (allowMissing === true || missing.length === 0) return;
  const named = missing.slice(0, NAMED_OBJECTS);
  const more = missing.length > NAMED_OBJECTS ? ' More are missing.' : '';
  throw new AgentError(
    'failed',
    `The rows can be restored, but not everything else. ${named.join(' ')}${more} To restore anyway, ${howToAllow}.`,
  );
}

function unchanged(error: unknown): never {
  throw new AgentError(
    error instanceof AgentError ? error.code : 'failed',
    `${messageOf(error)} The app's data was not changed.`,
  );
}

/** Loads a dump as kept data, and resolves with its id. Abort `signal` afterwards: that stops the programs that still read a refused dump. */
export const load = (
  login: Login,
  dump: AsyncIterable<Buffer>,
  signal: AbortSignal,
  choices: Choices = {},
): Promise<string> =>
  withUnfinished(async (database) => {
    const loaded = await loadDump({ database, login }, dump, signal, (sql) => atPaceOfStandbys(sql, signal));
    requireComplete(loaded.missing, choices);
    const id = await newKeptId('loaded', login.name);
    await runSql(
      `BEGIN;
ALTER DATABASE ${database} RENAME TO ${id};
ALTER DATABASE ${id} RESET ALL;
${loaded.searchPath === undefined ? '' : storePathScript(id, loaded.searchPath)}
${storeReportScript(id, { title: choices.title, notes: [...loaded.notes], missing: [...loaded.missing], wontWork: [...loaded.wontWork], unbound: choices.isBackup === true ? [] : [...loaded.unbound] })}
COMMIT;`,
      SLOW,
    );
    return id;
  }).catch(unchanged);

/** Switches to kept data, and resolves with notes on what it lacks. Without `id`, that is the data that was replaced last. */
export async function restoreKept(name: string, id?: string, choices: Choices = {}): Promise<string[]> {
  const kept = await findKept(name, id);
  const { notes, missing, wontWork } = await readReport(kept);
  try {
    requireComplete(missing, choices);
  } catch (error) {
    unchanged(error);
  }
  await switchTo(name, kept.id);
  return [...wontWork, ...notes, ...missing];
}

/** Loads and switches. Resolves with notes on what was left out. */
export async function restore(login: Login, dump: AsyncIterable<Buffer>, signal: AbortSignal): Promise<string[]> {
  return await restoreKept(login.name, await load(login, dump, signal));
}
