/** Which SQL files may undo others, although their names don't say so. Such a file takes something away, and has no number of its own. */
import { isSampleData } from './includes';
import type { SqlFile } from './sqlFile';
import { isRisky, listStatements, losesData, onlyRemove } from './statements';
import { stepNumberOf } from './stepNames';

/** In a database with tables, both run only if the user picks them. An empty one has no data to lose, so it gets a file that only may undo. */
export type Undoing = 'undoes' | 'mayUndo';

/** People give such numbers to scripts that are no steps. */
const FIRST_OR_LAST = /^(?:0|9{2,})$/;
/** It spares a large file of rows from being split. */
const MAY_TAKE_AWAY = /drop|truncate|delete|update|alter/i;

export function findUndoing(all: readonly SqlFile[]): Map<string, Undoing> {
  const files = all.filter(({ isDownward, flaw }) => !isDownward && flaw === undefined);
  const byNumber = new Map<string, SqlFile[]>();
  for (const file of files) {
    const number = isSampleData(file) ? undefined : stepNumberOf(file.name);
    if (number !== undefined) byNumber.set(number, [...(byNumber.get(number) ?? []), file]);
  }

  function judge(file: SqlFile): Undoing | undefined {
    const number = stepNumberOf(file.name);
    const twins = byNumber.get(number ?? '')?.filter((each) => each !== file) ?? [];
    if (number !== undefined && twins.length === 0 && !FIRST_OR_LAST.test(number)) return undefined;
    const statements = MAY_TAKE_AWAY.test(file.text) ? listStatements(file.text) : [];
    if (!statements.some(twins.length > 0 ? isRisky : losesData)) return undefined;
    const words = new Set(statements.flatMap(({ bare }) => bare.split(/[^\p{L}\w]+/u)));
    const isNamed = (name: string): boolean => name.split('.').every((word) => words.has(word));
    const hasTarget =
      number === undefined
        ? byNumber.size > 0 || statements.some(({ bare }) => /\bdrop (?:table|schema|owned) /.test(bare))
        : twins.some(({ defines }) => defines.some(isNamed));
    return hasTarget && onlyRemove(statements) && !/^[ \t]*\\i/m.test(file.text) ? 'undoes' : 'mayUndo';
  }
  return new Map(
    files.flatMap((file) => {
      const verdict = judge(file);
      return verdict === undefined ? [] : [[file.name, verdict]];
    }),
  );
}
