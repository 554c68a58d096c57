/** A file that is left out may copy the data that a step removes. Such a step waits for that file. */
import type { SqlText } from '../../model/deploys/tables';
import { listStatements, losesData, onlyRemove, type Statement } from './statements';

const READS = /\b(?:select|update|merge|rename|using)\b|\bas table /;
const INSERTS = /^(?:insert into|copy) /;
const TARGETS =
  /\b(?:drop (?:table |column )?|truncate (?:table )?|delete from |update )(?:if exists )?(?:only )?([^ ;]+(?:(?<=,) [^ ;]+)*)/g;

const wordsOf = (text: string): string[] => text.match(/[\p{L}\w]+/gu) ?? [];

/** The columns and tables whose data it removes. */
const targetsOf = ({ bare }: Statement): string[] =>
  [...bare.matchAll(TARGETS)].flatMap(([, names = '']) => wordsOf(names.replaceAll(/\w+\./g, '')));

/** A file without statements could not be read. */
function mayCopy(statements: readonly Statement[]): boolean {
  const onlyInsert = statements.length > 0 && statements.every(({ bare }) => INSERTS.test(bare) && !READS.test(bare));
  return !onlyInsert && !onlyRemove(statements);
}

/**
 * By each step that loses data, the left-out file that comes before it, or that reads what it removes. `texts` are those of all open
 * files, in their order.
 */
export function findWaiting(texts: readonly SqlText[], isLeftOut: (file: string) => boolean): Map<string, string> {
  const parts = texts.map(({ file, text }) => ({ file, statements: listStatements(text) }));
  const copying = parts.filter(({ file, statements }) => isLeftOut(file) && mayCopy(statements));
  const needed = new Set(copying.map(({ file }) => file));
  const includedBy = new Map(
    texts.flatMap(({ file, includes = '' }) => (needed.has(includes) ? [[file, includes]] : [])),
  );
  const readers = new Map<string, string>();
  for (const { file, statements } of copying)
    for (const { bare } of statements) if (READS.test(bare)) for (const word of wordsOf(bare)) readers.set(word, file);

  const waiting = new Map<string, string>();
  let first: string | undefined;
  for (const { file, statements } of parts) {
    first ??= needed.has(file) ? file : includedBy.get(file);
    const losing = isLeftOut(file) ? [] : statements.filter(losesData);
    const [awaited] =
      first === undefined ? losing.flatMap(targetsOf).flatMap((name) => readers.get(name) ?? []) : [first];
    if (awaited !== undefined && losing.length > 0) waiting.set(file, awaited);
  }
  return waiting;
}
