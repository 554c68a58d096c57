/** Follows psql's `\i` from one SQL file to another. */
import { basename, dirname, join } from 'node:path/posix';
import type { SqlText } from '../../model/deploys/tables';
import type { SqlFile } from './sqlFile';

const SAMPLE_NAME = /seed|sample|demo|dummy|mock|fake|fixture|test/i;
const INCLUDE = /^[ \t]*\\(?:ir?|include(?:_relative)?)[ \t]+['"]?([^\s'";]+)/;

/** The folder of a file such as `001_users.sql`, `V1__users.sql` or `001_users/up.sql`. */
export function numberedFolderOf({ name }: Pick<SqlFile, 'name'>): string | undefined {
  const step = /\/(?:up|migration)\.sql$/.test(name) ? dirname(name) : name;
  return /^v?\d/i.test(basename(step)) ? `${dirname(step)}/` : undefined;
}

export const hasSampleName = (name: string): boolean =>
  new RegExp(`(?<![a-z])(?:${SAMPLE_NAME.source})`, 'i').test(name);

/** A migration may insert rows that the app needs. */
export const isSampleData = (file: SqlFile): boolean =>
  file.kind === 'rows' && (numberedFolderOf(file) === undefined || SAMPLE_NAME.test(file.name));

/** psql looks in the folder in which it was started, which is not known. */
function findIncluded(line: string, from: SqlFile, all: readonly SqlFile[]): SqlFile | undefined {
  const given = INCLUDE.exec(line)?.[1]?.replace('/docker-entrypoint-initdb.d/', '');
  if (given === undefined) return undefined;
  const beside = join(dirname(from.name), given);
  const ending = join('/', given);
  const found = all.find(({ name }) => name === beside) ?? all.find(({ name }) => `/${name}`.endsWith(ending));
  return found?.kind === 'unread' ? undefined : found;
}

export const wholeText = ({ name, text }: Pick<SqlFile, 'name' | 'text'>): SqlText => ({
  file: name,
  firstLine: 1,
  text,
});

/**
 * The texts of the files, with those that `\i` includes in their places. Each file runs once, and `skipped` files not at all. Included
 * sample data runs only if it is among `files`.
 */
export function expandIncludes(
  files: readonly SqlFile[],
  all: readonly SqlFile[],
  skipped: readonly string[] = [],
): SqlText[] {
  const seen = new Set<SqlFile>();
  function expand(file: SqlFile): SqlText[] {
    if (seen.has(file) || skipped.includes(file.name)) return [];
    seen.add(file);
    const lines = file.text.split('\n');
    const texts: SqlText[] = [];
    let start = 0;
    const upTo = (end: number) => ({ file: file.name, firstLine: start + 1, text: lines.slice(start, end).join('\n') });
    for (const [index, line] of lines.entries()) {
      const included = findIncluded(line, file, all);
      if (included === undefined) continue;
      const isLeftOut = isSampleData(included) && !files.includes(included);
      const includes = skipped.includes(included.name) ? undefined : included.name;
      texts.push({ ...upTo(index), includes }, ...(isLeftOut ? [] : expand(included)));
      start = index + 1;
    }
    return [...texts, upTo(lines.length)];
  }
  return files.flatMap(expand);
}
