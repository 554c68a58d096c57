/** The app's settings stay through a switch, but its search path must also find what the other data has. */
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import { partsOf } from '../../database/dumps/names';
import { quoteName, quoteText, readRows } from '../../database/sql';
import { oidOf, type Kept } from './keptData';

const DEFAULT_PATH = ['$user', 'public'];

const schemasOf = (path: string): string[] =>
  partsOf(Buffer.from(path).toString('latin1')).filter((schema) => schema !== '');

const setPath = (subject: string, schemas: readonly string[]): string =>
  `ALTER ${subject} SET search_path = ${schemas.map(quoteText).join(', ') || "''"};`;

export const storePathScript = (database: string, path: string): string =>
  setPath(`DATABASE ${database}`, schemasOf(path));

async function readPath(database: string, role: string): Promise<string[] | undefined> {
  const [row] = await readRows(
    v.object({ path: v.string() }),
    `SELECT substring(setting FROM '=(.*)') AS path FROM pg_db_role_setting, unnest(setconfig) setting
      WHERE setdatabase = ${database} AND setrole = ${role} AND starts_with(setting, 'search_path=')`,
  );
  return row && schemasOf(row.path);
}

/**
 * The statements that follow the switch to `incoming`, when the app's data has the name `replaced`. That data remembers the path that it
 * was used with, and gets it back first at an undo. What a dump needs comes after a path that the user has chosen.
 */
export async function searchPathScript(name: string, incoming: Kept, replaced: string): Promise<string> {
  const quoted = quoteName(name);
  const role = `(SELECT oid FROM pg_roles WHERE rolname = ${quoteText(name)})`;
  // The first that is set overrules the others.
  const levels = [
    { subject: `ROLE ${quoted} IN DATABASE ${quoted}`, path: await readPath(oidOf(name), role) },
    { subject: `ROLE ${quoted}`, path: await readPath('0', role) },
    { subject: `DATABASE ${quoted}`, path: (await readPath(oidOf(name), '0')) ?? DEFAULT_PATH },
  ].flatMap(({ subject, path }) => (path === undefined ? [] : { subject, path }));
  const needed = (await readPath(oidOf(incoming.id), '0')) ?? [];
  const changes = levels.flatMap(({ subject, path }) => {
    const isChosen = incoming.kind === 'loaded' && !isDeepStrictEqual(path, DEFAULT_PATH);
    const merged = [...new Set(isChosen ? [...path, ...needed] : [...needed, ...path])];
    return isDeepStrictEqual(merged, path) ? [] : setPath(subject, merged);
  });
  return [setPath(`DATABASE ${replaced}`, levels[0]?.path ?? DEFAULT_PATH), ...changes].join('\n');
}
