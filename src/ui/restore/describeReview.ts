/** The texts that tell the user what a restore would change. */
import {
  describeLackingSql,
  describeRows,
  TABLE_CHANGES,
  type Contents,
  type RestoreReview,
  type TableChange,
} from '../../core/model/data/restore';
import { count } from '../words';

const SHOWN_TABLES = 6;
const SHOWN_OBJECTS = 3;
const MAX_CHARACTERS = 160;

const CHANGES: Record<TableChange['change'], string> = {
  gone: 'gone',
  fewer: 'with fewer rows',
  uncertain: 'not compared',
  new: 'new',
  more: 'with more rows',
  same: 'with as many rows',
};

/** A name may have line breaks, and a cause may quote a long value. */
export function oneLine(text: string): string {
  const line = text.replaceAll(/[\s\p{Cc}]+/gu, ' ');
  return line.length > MAX_CHARACTERS ? `${line.slice(0, MAX_CHARACTERS)}…` : line;
}

export const describeContents = (contents: Contents): string =>
  `${count(contents.tables, 'table')}, ${describeRows(contents)}`;

const describeTable = ({ name, before, after }: TableChange): string =>
  `${oneLine(name)}: ${before === undefined ? 'no table' : describeRows(before)} → ${after === undefined ? 'no table' : describeRows(after)}`;

function describeTotals({ before, after }: RestoreReview): string[] {
  const isEmptied = after.rows === 0 && after.accuracy === 'exact' && before?.rows !== 0;
  return [
    `Now: ${before === undefined ? "the data can't be read" : describeContents(before)}`,
    `Afterwards: ${describeContents(after)}${isEmptied ? '. The database will be empty!' : ''}`,
  ];
}

const describeChanges = ({ changes }: RestoreReview): string =>
  `Tables: ${TABLE_CHANGES.flatMap((kind) => (changes[kind] === undefined ? [] : `${changes[kind]} ${CHANGES[kind]}`)).join(', ') || 'none'}`;

export const INCOMPLETE = 'No row is missing, but some things could not be restored';

const WONT_WORK = "What won't work";

const countTables = ({ changes }: RestoreReview): number => Object.values(changes).reduce((sum, each) => sum + each, 0);

const bullets = (lines: readonly string[], rest: string | false): string[] => [
  ...lines.map((line) => `•  ${line}`),
  ...(rest === false ? [] : [`and ${rest} in the details`]),
];

/** The paragraphs of a dialog, which must stay small with thousands of tables. */
export function summarize(review: RestoreReview): string[] {
  const { tables, changes, missing, wontWork = [] } = review;
  const changed = tables.filter(({ change }) => change !== 'same').slice(0, SHOWN_TABLES);
  const more = countTables(review) - (changes.same ?? 0) - changed.length;
  const objects = bullets(missing.slice(0, SHOWN_OBJECTS).map(oneLine), missing.length > SHOWN_OBJECTS && 'more');
  return [
    describeTotals(review),
    [describeChanges(review), ...bullets(changed.map(describeTable), more > 0 && `${more} more`)],
    ...(missing.length === 0 ? [] : [[`${INCOMPLETE}:`, ...objects]]),
    ...(wontWork.length === 0 ? [] : [[`${WONT_WORK}:`, ...bullets(wontWork, false)]]),
    ...describeLackingSql(review.lackingSql).map((note) => [note]),
  ].map((lines) => lines.join('\n'));
}

/** In an indented block, nothing from a dump counts as markdown. */
const asText = (lines: readonly string[]): string => lines.join('\n').replaceAll(/^/gm, '    ');

/** Everything, as markdown. `subject` names the source and the target. */
export function describeInFull(review: RestoreReview, subject: readonly string[]): string {
  const { tables, missing, wontWork = [] } = review;
  const notes = review.notes.filter((note) => !wontWork.includes(note));
  const more = countTables(review) - tables.length;
  return [
    '# What the restore changes',
    asText([...subject, ...describeTotals(review), ...describeLackingSql(review.lackingSql)]),
    ...(missing.length === 0
      ? []
      : [
          `## ${INCOMPLETE}`,
          'After the restore, remove the cause and create each of them in **Open psql**.',
          asText([missing.join('\n\n')]),
        ]),
    ...(wontWork.length === 0 ? [] : [`## ${WONT_WORK}`, asText(wontWork)]),
    ...(notes.length === 0 ? [] : ['## Left out', asText(notes)]),
    `## ${describeChanges(review)}`,
    asText([...tables.map(describeTable), ...(more > 0 ? [`and ${more} more`] : [])]),
  ].join('\n\n');
}
