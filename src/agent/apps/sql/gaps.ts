/** Decides which SQL files stop a release, because its code may need what the database has not got. It asks no database. */
import { basename } from 'node:path/posix';
import { hasSampleName } from '../../../core/deploy/sql/includes';
import { offerSql } from '../../../core/deploy/sql/offer';
import { stepNumberOf } from '../../../core/deploy/sql/stepNames';
import { listSqlFiles, SKIPPED_HASH, type SqlFileHash, type Tables } from '../../../core/model/deploys/tables';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { acceptedOf, entriesOf, findOpenFiles, toAcceptedLine } from './sqlRecord';

export interface Gaps {
  /** New numbered files that the option `sql` can apply. */
  readonly steps: SqlFileHash[];
  /** New numbered files that run only if the user picks them. */
  readonly others: SqlFileHash[];
  /** Numbered files and those of `init` whose statements have changed without a new step. */
  readonly changed: SqlFileHash[];
}

export interface Judged {
  readonly tables: Tables;
  readonly app: Pick<AppRecord, 'tableHashes' | 'tableCodeHashes'>;
  /** A release command may be a migration tool, which applies the files that `init` does not cover. */
  readonly hasReleaseCommand: boolean;
}

export const toJudged = (app: AppRecord, { build }: ReleaseData, tables: Tables): Judged => ({
  app,
  tables,
  hasReleaseCommand: build?.releaseCommand !== undefined,
});

type Hashes = Omit<SqlFileHash, 'file'>;

/** It has no file, and says that the record names all differences that stop no release. */
const KNOWS_ACCEPTED: SqlFileHash = { file: '', hash: '' };

const isNumbered = ({ file }: SqlFileHash): boolean => stepNumberOf(file) !== undefined;

export const isSame = (a: Hashes, b: Hashes | undefined): boolean =>
  a.hash === b?.hash || (a.codeHash !== undefined && a.codeHash === b?.codeHash);

const listReleased = ({ tableHashes = {}, tableCodeHashes }: Judged['app']): SqlFileHash[] =>
  Object.entries(tableHashes).map(([file, hash]) => ({ file, hash, codeHash: tableCodeHashes?.[hash] }));

function isOfInit({ sql, notes = [] }: Tables, { file, hash }: SqlFileHash): boolean {
  const isUncertain = notes.some((each) => each.file === file && each.doubt !== undefined);
  return hash !== SKIPPED_HASH && (sql.some((each) => each.file === file) || !isUncertain);
}

const isUnanswered =
  ({ answer }: Tables) =>
  ({ file }: SqlFileHash): boolean =>
    ![answer?.apply, answer?.dismiss, answer?.without].some((names) => names?.includes(file));

/** Without a database's record, only the last release tells what is new. */
export function findGapsSinceRelease({ tables, app, hasReleaseCommand }: Judged): Gaps {
  const released = listReleased(app);
  // The files of an app without a deis.jsonc may have been named from another folder.
  const nameOf = ({ file }: SqlFileHash): string => (tables.unwatched === undefined ? file : basename(file));
  const names = new Set(released.map(nameOf));
  const differing = (tables.unwatched ?? listSqlFiles(tables)).filter(
    (each) =>
      released.length > 0 &&
      each.hash !== SKIPPED_HASH &&
      !released.some((old) => isSame(each, old) || (old.hash === SKIPPED_HASH && nameOf(old) === nameOf(each))),
  );
  const isListed = (each: SqlFileHash): boolean => tables.unwatched === undefined && isOfInit(tables, each);
  const added = differing.filter((each) => isNumbered(each) && !names.has(nameOf(each)));
  const changed = differing.filter(
    (each) => names.has(nameOf(each)) && (tables.unwatched !== undefined || isListed(each)),
  );
  return {
    steps: [],
    others: added.filter((each) => !hasReleaseCommand || isListed(each)).filter(isUnanswered(tables)),
    changed: hasReleaseCommand || added.length > 0 ? [] : changed,
  };
}

/** All that differs from the record, and which of that has been accepted without being recorded yet. */
function compare({ tables, app }: Judged, lines: readonly string[]) {
  const files = listSqlFiles(tables);
  const released = listReleased(app);
  const entries = entriesOf(lines);
  const accepted = acceptedOf(lines);
  const open = findOpenFiles(lines, files, app.tableHashes);
  const stepNames = new Set(offerSql(tables, open).steps);
  const lacking = new Set([...open.added.filter((file) => !open.earlier.includes(file)), ...open.unknown]);

  function hasChanged(each: SqlFileHash): boolean {
    const before = entries.get(each.file) ?? released.find(({ file }) => file === each.file);
    const isOpen = open.added.includes(each.file);
    const isWatched = isOfInit(tables, each) || (isNumbered(each) && each.hash !== SKIPPED_HASH);
    return before !== undefined && !isOpen && isWatched && !isSame(each, before);
  }
  // Sample data that "init" should not cover counts only when it is new. A migration that writes a password has the same note.
  const isSample = ({ file }: SqlFileHash): boolean =>
    hasSampleName(file) &&
    tables.notes?.some((note) => note.file === file && note.doubt === 'unlisted' && note.entry === undefined) === true;
  const isAmong = (olds: readonly SqlFileHash[], each: SqlFileHash): boolean =>
    olds.some((old) => isSame(each, old) || (old.file === each.file && isSample(each)));
  const isKnown = accepted.some(({ file }) => file === KNOWS_ACCEPTED.file);
  const predates = (each: SqlFileHash): boolean => !isKnown && (released.length === 0 || isAmong(released, each));
  const differing = files.filter(
    (each) =>
      !stepNames.has(each.file) &&
      (hasChanged(each) || (isNumbered(each) && lacking.has(each.file))) &&
      !isAmong(accepted, each),
  );
  const left = differing.filter((each) => !predates(each));
  return {
    steps: files.filter(({ file }) => stepNames.has(file)),
    others: left.filter((each) => !hasChanged(each)),
    changed: left.filter(hasChanged),
    earlier: [...differing.filter(predates), ...(isKnown ? [] : [KNOWS_ACCEPTED])],
  };
}

/** `lines` are those of the record of a database that has tables.  */
export function findGaps(judged: Judged, lines: readonly string[]): Gaps {
  const { steps, others, changed } = compare(judged, lines);
  const isOpen = isUnanswered(judged.tables);
  const { hasReleaseCommand } = judged;
  // Another numbered file may be sample data, so it explains a changed file only if the user runs it.
  const hasStep = steps.length > 0 || others.some(({ file }) => judged.tables.answer?.apply.includes(file));
  return {
    steps: steps.filter(isOpen),
    others: hasReleaseCommand ? [] : others.filter(isOpen),
    changed: hasReleaseCommand || hasStep ? [] : changed.filter(isOpen),
  };
}

/** The lines that the record gains with this release, so that what it has accepted stops no later one. */
export function linesOfAccepted(judged: Judged, lines: readonly string[]): string[] {
  const { steps, others, changed, earlier } = compare(judged, lines);
  const { apply = [], dismiss = [] } = judged.tables.answer ?? {};
  const isSettled = ({ file }: SqlFileHash): boolean => apply.includes(file) || dismiss.includes(file);
  const hasStep = steps.some(isSettled) || others.some(({ file }) => apply.includes(file));
  const settled = judged.hasReleaseCommand
    ? [...others, ...changed]
    : changed.filter((each) => hasStep || isSettled(each));
  return [...earlier, ...settled].map(toAcceptedLine);
}

/** For a database that gets `init`, which is taken to have the changes of the project's other numbered files. */
export const linesOfFirstAccepted = (leftOut: readonly SqlFileHash[]): string[] =>
  [...leftOut.filter(isNumbered), KNOWS_ACCEPTED].map(toAcceptedLine);

/** What the app's record keeps of the files with which it is released. Those of an app without a deis.jsonc change only by a dismissal. */
export function hashesAfter(app: Judged['app'], tables: Tables | undefined): Judged['app'] {
  if (tables === undefined) return { tableHashes: app.tableHashes, tableCodeHashes: app.tableCodeHashes };
  const tableHashes = tables.unwatched === undefined ? tables.hashes : app.tableHashes;
  const kept = new Set(Object.values(tableHashes ?? {}));
  const codeHashes = [...listReleased(app), ...(tables.unwatched ?? listSqlFiles(tables))].flatMap(
    ({ hash, codeHash }) => (codeHash !== undefined && kept.has(hash) ? [[hash, codeHash] as const] : []),
  );
  return { tableHashes, tableCodeHashes: Object.fromEntries(codeHashes) };
}

/** For an app without a deis.jsonc. The files that have changed together with a dismissed step count as released too. */
export function withDismissed(app: AppRecord, { unwatched = [] }: Tables, names: readonly string[]): AppRecord {
  const known = new Set(listReleased(app).map(({ file }) => basename(file)));
  const files = unwatched.filter(({ file }) => names.includes(file) || known.has(basename(file)));
  return {
    ...app,
    tableHashes: { ...app.tableHashes, ...Object.fromEntries(files.map(({ file, hash }) => [file, hash])) },
  };
}
