/** Divides the SQL files that a database lacks into those that one click may run, and those that the user has to pick. */
import { describeEntries, SQL_DOUBTS } from '../../model/sqlNotes';
import {
  listSqlFiles,
  textsOf,
  type OpenSqlFiles,
  type SqlDoubt,
  type SqlOffer,
  type SqlText,
  type Tables,
} from '../../model/tables';
import { listEffects, listStatements, losesData, onlyRemove } from './statements';

/** A file that is left out may copy the data that a later one removes. So such a later file waits for the first one that is left out. */
function findWaiting(texts: readonly SqlText[], leftOut: readonly SqlText[]): Map<string, string> {
  const needed = new Set(leftOut.flatMap(({ file, text }) => (onlyRemove(listStatements(text)) ? [] : file)));
  const waiting = new Map<string, string>();
  let first: string | undefined;
  for (const { file, text } of texts) {
    const parts = texts.filter((each) => each.file === file);
    first ??= [file, ...parts.flatMap(({ includes }) => includes ?? [])].find((name) => needed.has(name));
    if (first !== undefined && listStatements(text).some(losesData)) waiting.set(file, first);
  }
  return waiting;
}

/** `open` may also have the files of `samples`. They are offered only together with a file that includes them. */
export function offerSql(tables: Tables, open: OpenSqlFiles): SqlOffer {
  const { notes = [], samples = [] } = tables;
  const isListed = (file: string): boolean => !samples.some((each) => each.file === file);
  const lacking = open.added.filter(isListed);
  const unknown = open.unknown.filter(isListed);
  const texts = textsOf(tables, [...unknown, ...lacking]);
  // The first file is meant for an empty database. If it is new, it has replaced those that have made the tables.
  const first = listSqlFiles(tables)[0]?.file;
  const startsOver = texts.some(({ file, text }) => file === first && listStatements(text).some(losesData));

  function doubtOf(file: string): SqlDoubt | undefined {
    const { doubt, entry } = notes.find((note) => note.file === file) ?? {};
    if (file === first && startsOver) return doubt ?? 'mayUndo';
    return doubt ?? (entry === undefined || open.knowsUnlisted === true ? undefined : 'unlisted');
  }
  const included = samples.flatMap(({ file }) => {
    const by = open.added.includes(file) ? texts.find(({ includes }) => includes === file) : undefined;
    return by === undefined ? [] : { file, reason: `it may be sample data, although ${by.file} includes it` };
  });
  const includedTexts = samples.filter(({ file }) => included.some((each) => each.file === file));
  const lackingTexts = textsOf(tables, lacking);
  const waiting = findWaiting(lackingTexts, [...lackingTexts.filter(({ file }) => doubtOf(file)), ...includedTexts]);
  const doubtful = lacking.flatMap((file) => {
    const doubt = doubtOf(file);
    if (doubt !== undefined) return { file, reason: SQL_DOUBTS[doubt] };
    return waiting.has(file) ? { file, reason: `it removes data, and may rely on ${waiting.get(file)}` } : [];
  });
  return {
    added: lacking.filter((file) => doubtOf(file) === undefined && !waiting.has(file)),
    unknown,
    doubtful: [...doubtful, ...included],
    withoutText: notes.flatMap(({ file, doubt }) => (doubt === 'tooLarge' || doubt === 'missing' ? file : [])),
    ...listEffects([...texts, ...includedTexts]),
    advice: describeEntries(notes.filter(({ file }) => lacking.includes(file))),
  };
}
