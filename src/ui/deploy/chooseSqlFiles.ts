/** Asks what to do with the SQL files that an app's database has not got, or may not have got. */
import type { OpenSqlFiles, SqlAnswer } from '../../core/model/tables';
import { chooseSeveral, showInfo } from '../dialogs';
import { APPLY, WITHOUT } from './askAboutEdits';

const SHOWN_FILES = 12;
const CHOOSE = 'Choose Files to Apply…';
const EFFECT =
  'The chosen SQL runs whole or not at all, while the old code still runs. It can change or drop data, and no rollback undoes it.';
const NOTHING: SqlAnswer = { apply: [], dismiss: [] };

function list(files: readonly string[]): string {
  const more = files.length - SHOWN_FILES;
  return [...files.slice(0, SHOWN_FILES), ...(more > 0 ? [`and ${more} more`] : [])].join('\n');
}

async function pick(app: string, files: readonly string[], picked: boolean): Promise<SqlAnswer | undefined> {
  const chosen = await chooseSeveral(
    files.map((label) => ({ label, picked })),
    { title: `Which SQL files should run in the database of ${app}?`, placeHolder: 'The others are offered again' },
  );
  return chosen && { apply: chosen.map(({ label }) => label), dismiss: [] };
}

/** Running one of these again may drop its tables, so no single click runs them. */
async function askAboutUnknown(app: string, files: readonly string[]): Promise<SqlAnswer | undefined> {
  const mark = 'Mark as Applied';
  const cause = 'The database had tables before the cluster recorded its SQL files, so these may have run already:';
  const detail = [cause, list(files), `Marking them runs nothing. ${EFFECT}`].join('\n\n');
  const question = `Has the database of ${app} got these SQL files?`;
  const chosen = await showInfo(question, { modal: true, detail }, mark, CHOOSE, 'Decide Later');
  if (chosen === CHOOSE) return await pick(app, files, false);
  if (chosen === mark) return { apply: [], dismiss: [...files] };
  return chosen === undefined ? undefined : NOTHING;
}

async function askAboutAdded(app: string, files: readonly string[]): Promise<SqlAnswer | undefined> {
  const isOne = files.length === 1;
  const dismiss = 'Dismiss';
  const question = isOne
    ? `${app} has a new SQL file. Apply it before the new code starts?`
    : `${app} has new SQL files. Apply them before the new code starts?`;
  const ofDismissal = 'Dismiss what you have applied by hand. It does not run, and is not offered again.';
  const detail = [list(files), EFFECT, ofDismissal].join('\n\n');
  const others = isOne ? ['Deploy Without It'] : [CHOOSE, WITHOUT];
  const chosen = await showInfo(question, { modal: true, detail }, APPLY, ...others, dismiss);
  if (chosen === CHOOSE) return await pick(app, files, true);
  if (chosen === APPLY) return { apply: [...files], dismiss: [] };
  if (chosen === dismiss) return { apply: [], dismiss: [...files] };
  return chosen === undefined ? undefined : NOTHING;
}

/** Undefined if the user closes a question. */
export async function chooseSqlFiles(app: string, { added, unknown }: OpenSqlFiles): Promise<SqlAnswer | undefined> {
  const first = unknown.length === 0 ? NOTHING : await askAboutUnknown(app, unknown);
  if (first === undefined) return undefined;
  const second = added.length === 0 ? NOTHING : await askAboutAdded(app, added);
  return second && { apply: [...first.apply, ...second.apply], dismiss: [...first.dismiss, ...second.dismiss] };
}
