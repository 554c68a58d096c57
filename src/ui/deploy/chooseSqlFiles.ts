/** Asks what to do with the SQL files that an app's database has not got, or may not have got. */
import type { SqlAnswer, SqlEffect, SqlOffer } from '../../core/model/deploys/tables';
import { chooseSeveral, showInfo } from '../dialogs';
import { APPLY, WITHOUT } from './askAboutEdits';

const SHOWN_FILES = 12;
/** More statements than lines share one line for each file. */
const SHOWN_LINES = 30;
const SHOWN_STATEMENTS = 200;
const CHOOSE = 'Choose Files to Apply…';
const EFFECT =
  'The chosen SQL runs whole or not at all, while the old code still runs. It can change or drop data, and no rollback undoes it.';
const NOTHING: SqlAnswer = { apply: [], dismiss: [] };

const describeRest = (count: number): string[] => (count > 0 ? [`and ${count} more`] : []);

const shorten = (lines: readonly string[]): string[] => [
  ...lines.slice(0, SHOWN_FILES),
  ...describeRest(lines.length - SHOWN_FILES),
];

const list = (lines: readonly string[]): string => shorten(lines).join('\n');

const listUnder = (title: string, lines: readonly string[]): string | undefined =>
  lines.length === 0 ? undefined : [title, ...lines].join('\n');

const joinParagraphs = (...parts: (string | undefined)[]): string => parts.filter(Boolean).join('\n\n');

/** In the order of `files`. */
const statementsIn = (effects: readonly SqlEffect[], files: readonly string[]): SqlEffect[] =>
  files.flatMap((name) => effects.filter(({ file }) => file === name));

function listEffects(effects: readonly SqlEffect[]): string[] {
  if (effects.length <= SHOWN_LINES) return effects.map(({ file, statement }) => `${file}: ${statement}`);
  const shown = effects.slice(0, SHOWN_STATEMENTS);
  const lineOf = (file: string): string =>
    `${file}: ${statementsIn(shown, [file])
      .map(({ statement }) => statement)
      .join('; ')}`;
  return [...[...new Set(shown.map(({ file }) => file))].map(lineOf), ...describeRest(effects.length - shown.length)];
}

function describeEffects({ risky, blocking }: SqlOffer, files: readonly string[]): string {
  const linesOf = (effects: readonly SqlEffect[]): string[] => listEffects(statementsIn(effects, files));
  return joinParagraphs(
    listUnder('These statements drop, rename or overwrite something:', linesOf(risky)),
    listUnder(
      'These statements build an index, which blocks writes to its table until all files have run. CONCURRENTLY is refused here, so build the index of a large table with Open psql:',
      linesOf(blocking),
    ),
  );
}

async function pick(app: string, offer: SqlOffer, files: readonly string[]): Promise<SqlAnswer | undefined> {
  const detailOf = (file: string): string =>
    [
      ...statementsIn(offer.risky, [file]).map(({ statement }) => statement),
      ...(statementsIn(offer.blocking, [file]).length > 0 ? ['Its index blocks writes until all files have run'] : []),
    ].join('; ');
  const chosen = await chooseSeveral(
    files
      .filter((file) => !offer.withoutText.includes(file))
      .map((label) => ({ label, detail: detailOf(label), picked: offer.added.includes(label) })),
    {
      title: `Which SQL files should run in the database of ${app}?`,
      placeHolder: 'They run in this order. The others are offered again',
    },
  );
  return chosen && { apply: chosen.map(({ label }) => label), dismiss: [] };
}

/** Running one of these again may drop its tables, so no single click runs them. */
async function askAboutUnknown(app: string, offer: SqlOffer): Promise<SqlAnswer | undefined> {
  const { unknown } = offer;
  const mark = 'Mark as Applied';
  const cause = 'These files may have run already, under another number or before the cluster kept a record:';
  const detail = joinParagraphs(cause, list(unknown), `Marking them runs nothing. ${EFFECT}`);
  const question = `Has the database of ${app} got these SQL files?`;
  const chosen = await showInfo(question, { modal: true, detail }, mark, CHOOSE, 'Decide Later');
  if (chosen === CHOOSE) return await pick(app, offer, unknown);
  if (chosen === mark) return { apply: [], dismiss: [...unknown] };
  return chosen === undefined ? undefined : NOTHING;
}

/** The other files are asked about again, because the new code may need them. */
async function dismissSome(app: string, offer: SqlOffer): Promise<SqlAnswer | undefined> {
  const chosen = await chooseSeveral(
    offer.files.map((label) => ({ label })),
    { title: `Which SQL files must never run in the database of ${app}?`, placeHolder: 'They are not offered again' },
  );
  if (chosen === undefined) return undefined;
  const dismiss = chosen.map(({ label }) => label);
  const rest = await askAboutAdded(app, offer.without(dismiss));
  return rest && { apply: rest.apply, dismiss: [...dismiss, ...rest.dismiss] };
}

/** The first button never runs an uncertain file. */
async function askAboutAdded(app: string, offer: SqlOffer): Promise<SqlAnswer | undefined> {
  const { files, added, uncertain, advice, isEmpty = false } = offer;
  if (files.length === 0) return NOTHING;
  const isOne = files.length === 1;
  const dismiss = isOne ? 'Dismiss' : 'Dismiss…';
  const without = isOne ? 'Deploy Without It' : WITHOUT;
  const subject = isOne ? 'a SQL file that has' : 'SQL files that have';
  const question = isEmpty
    ? `The empty database of ${app} gets the SQL of "init". Should it get other files too?`
    : `${app} has ${subject} not run. Apply ${isOne ? 'it' : 'them'} before the new code starts?`;
  const detail = joinParagraphs(
    list(added),
    listUnder(
      added.length === 0 ? `Only ${CHOOSE} can run these:` : `${APPLY} leaves these out. Only ${CHOOSE} can run them:`,
      shorten(uncertain.map(({ file, reason }) => `${file}, because ${reason}`)),
    ),
    describeEffects(isEmpty ? { ...offer, blocking: [] } : offer, files),
    advice,
    isEmpty ? undefined : EFFECT,
    'Dismiss what you have applied by hand, or what must never run. It does not run, and is not offered again.',
  );
  const withApply = isOne ? [APPLY, without] : [APPLY, CHOOSE, without];
  const buttons = added.length === 0 ? [without, CHOOSE] : withApply;
  const chosen = await showInfo(question, { modal: true, detail }, ...buttons, dismiss);
  if (chosen === CHOOSE) return await pick(app, offer, files);
  if (chosen === APPLY) return { apply: [...added], dismiss: [] };
  if (chosen === dismiss) return isOne ? { apply: [], dismiss: files } : await dismissSome(app, offer);
  return chosen === undefined ? undefined : NOTHING;
}

/** Undefined if the user closes a question. */
export async function chooseSqlFiles(app: string, offer: SqlOffer): Promise<SqlAnswer | undefined> {
  const first = offer.unknown.length === 0 ? NOTHING : await askAboutUnknown(app, offer);
  if (first === undefined) return undefined;
  const second = await askAboutAdded(app, offer);
  return second && { apply: [...first.apply, ...second.apply], dismiss: [...first.dismiss, ...second.dismiss] };
}
