/** Which SQL files belong together, and in which order they run. */
import { basename, dirname, join } from 'node:path/posix';
import { expandIncludes, isSampleData, numberedFolderOf } from '../../../core/deploy/sql/includes';
import { isMigration } from '../../../core/deploy/sql/migrations';
import type { SqlFile } from '../../../core/deploy/sql/sqlFile';

export interface SqlGroup {
  /** Its main file, or its folder with a slash at the end. */
  readonly source: string;
  readonly files: readonly SqlFile[];
}

/** Such a file undoes or repeats what the others do. */
const UPKEEP_NAME = /drop|reset|clean|clear|delete|truncate|quer(?:y|ies)|(?<![a-z])(?:test|old)/i;
/** Sorting compares each file with every other. */
const MAX_SORTED = 200;
const MAX_GROUPS = 10;

export const tablesIn = (files: readonly SqlFile[]): string[] => files.flatMap(({ tables }) => tables);

/** Whether the files create every table that they use. */
function isComplete(files: readonly SqlFile[]): boolean {
  const known = new Set(tablesIn(files));
  for (const { text } of files)
    for (const [, name = ''] of text.matchAll(/\bRENAME TO "?(\w+)/gi)) known.add(name.toLowerCase());
  return known.size > 0 && files.every(({ needs }) => needs.every((table) => known.has(table)));
}

export function withIncluded(files: readonly SqlFile[], all: readonly SqlFile[]): SqlFile[] {
  const names = new Set(expandIncludes(files, all).map(({ file }) => file));
  return [...new Set([...files, ...all.filter(({ name }) => names.has(name))])];
}

/** Extensions come first. Otherwise a file follows those whose tables, types or functions it names. */
function sortByNeeds(files: readonly SqlFile[]): SqlFile[] {
  if (files.length > MAX_SORTED) return [...files];
  const rank = ({ text, kind }: SqlFile): number =>
    (/^CREATE EXTENSION/im.test(text) ? 0 : 2) + Number(kind !== 'tables');
  const waiting = files
    .toSorted((a, b) => rank(a) - rank(b))
    .map((file) => {
      const words = new Set(file.text.toLowerCase().match(/\w+/g));
      const needs = new Set(file.needs);
      const named = files.filter((other) => other !== file && other.defines.some((name) => words.has(name)));
      return { file, named, needed: files.filter(({ tables }) => tables.some((name) => needs.has(name))) };
    });
  const sorted = new Set<SqlFile>();
  const isSorted = (file: SqlFile): boolean => sorted.has(file);
  for (;;) {
    const left = waiting.filter(({ file }) => !isSorted(file));
    // Two files may name each other, for example in comments.
    const next =
      left.find(({ named }) => named.every(isSorted)) ?? left.find(({ needed }) => needed.every(isSorted)) ?? left[0];
    if (next === undefined) return [...sorted];
    sorted.add(next.file);
  }
}

/** Rows follow those of the tables that were created before theirs, to which they may refer. */
export function sortSamples(samples: readonly SqlFile[], tables: readonly string[]): SqlFile[] {
  const rank = ({ needs }: SqlFile): number => tables.findIndex((table) => needs.includes(table));
  return samples.some(numberedFolderOf) ? [...samples] : samples.toSorted((a, b) => rank(a) - rank(b));
}

/** The files that define something which `base` lacks, and that can run after it. A schema often has the migrations beside it already. */
function findAdditions(base: readonly SqlFile[], others: readonly SqlFile[]): SqlFile[] {
  const known = new Set(base.flatMap(({ defines }) => defines));
  const added: SqlFile[] = [];
  for (const file of others) {
    const { name, text, tables, defines, needs } = file;
    const repeated = defines.filter((each) => known.has(each));
    const mayRepeat = /IF NOT EXISTS|OR REPLACE/i.test(text) && !tables.some((table) => known.has(table));
    const isNews = repeated.length < defines.length && (repeated.length === 0 || mayRepeat);
    // Such as one that renames a column.
    const isLaterStep = defines.length === 0 && numberedFolderOf(file) !== undefined && added.length > 0;
    const isUpkeep = numberedFolderOf(file) === undefined && tables.length === 0 && UPKEEP_NAME.test(basename(name));
    if (isUpkeep || !(isNews || isLaterStep) || !needs.every((table) => known.has(table))) continue;
    added.push(file);
    for (const each of defines) known.add(each);
  }
  return added;
}

export function groupBy(files: readonly SqlFile[], sourceOf: (file: SqlFile) => string | undefined): SqlGroup[] {
  const groups = new Map<string, SqlFile[]>();
  for (const file of files) {
    const source = sourceOf(file);
    if (source !== undefined) groups.set(source, [...(groups.get(source) ?? []), file]);
  }
  return [...groups].map(([source, members]) => ({ source, files: members }));
}

/** One that asks a question, or also sets up a database for tests, is for a developer's terminal. */
const includesOthers = ({ text }: SqlFile): boolean =>
  /^[ \t]*\\i/m.test(text) && !/^\\prompt|^\\c(?:onnect)? \S{0,80}test/m.test(text);

/** Whether `file` is in the folder of `source`, or below it. */
const isNear = (source: string, file: SqlFile): boolean =>
  dirname(source) === dirname(file.name) || file.name.startsWith(join(dirname(source), '/'));

/** Each group can create the tables by itself. The one with the most tables is first. */
export function groupSql(all: readonly SqlFile[]): SqlGroup[] {
  const usable = all.filter((file) => file.kind !== 'unfit' && !isSampleData(file));
  const definitions = usable.filter(
    ({ kind, name }) => (kind === 'tables' || kind === 'changes') && !/supabase/i.test(name),
  );
  const numbered = groupBy(usable, numberedFolderOf);
  const loose = usable.filter((file) => !numberedFolderOf(file) && (file.kind === 'tables' || includesOthers(file)));
  const starts = [...numbered, ...loose.map((file) => ({ source: file.name, files: withIncluded([file], all) }))]
    .filter(({ files }) => tablesIn(files).length > 0)
    .sort((a, b) => tablesIn(b.files).length - tablesIn(a.files).length || b.files.length - a.files.length);
  const complete = starts.filter(({ files }) => isComplete(files));

  const unnumbered = sortByNeeds(definitions.filter((file) => !numberedFolderOf(file)));
  const migrations = [...definitions.filter(numberedFolderOf), ...unnumbered.filter(isMigration)];

  const groups: SqlGroup[] = [];
  for (const start of complete.length > 0 ? complete : starts) {
    if (groups.length === MAX_GROUPS) break;
    const { source, files } = start;
    if (groups.some((group) => files.some((file) => group.files.includes(file)))) continue;
    if (numbered.includes(start) || files.length > 1) {
      groups.push(start);
      continue;
    }
    const beside = unnumbered.filter((file) => isNear(source, file) && !isMigration(file));
    const base = sortByNeeds([...files, ...findAdditions(files, beside)]);
    groups.push({ source, files: [...base, ...findAdditions(base, migrations)] });
  }
  return groups;
}
