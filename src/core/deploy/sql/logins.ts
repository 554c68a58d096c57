/** Whether rows may be accounts, judged by their values. The names of their columns may be in any language. */

/** An INSERT up to its end, or the rows of a COPY. */
const ROWS = /\binsert\s+into\b(?:'[^']*'|[^';])*|\bfrom stdin;([^]*?)(?:\n\\\.|$)/gi;
const TEXT_OR_NEXT_ROW = /'((?:[^']|'')*)'|\)\s*,\s*\(/g;
/** A word with a capital, a short code, a number or a date, a colour, an address, or JSON. */
const NO_PASSWORD =
  /^(?:\p{Lu}\p{Ll}+|.{1,3}|[\p{Lu}_]+|\d+[.:-][\d.:TZ+-]+|#[\da-fA-F]+|(?:https?:)?\/.*|[[{].*|true|false)$/u;

function splitRows([statement, copied]: RegExpExecArray): string[][] {
  if (copied !== undefined) return copied.split('\n').map((line) => line.split('\t').filter((each) => /\D/.test(each)));
  const rows: string[][] = [[]];
  for (const [, text] of statement.matchAll(TEXT_OR_NEXT_ROW))
    if (text === undefined) rows.push([]);
    else rows.at(-1)?.push(text);
  return rows;
}

/** An account has a name and then a password, and neither has a space. A row is harmless if each such later word is explained. */
export function mayHaveLogins(sql: string): boolean {
  const text = sql.replaceAll(/^[ \t]*--.*/gm, '');
  // Those of enums, checks and defaults.
  const declared = new Set(text.replaceAll(ROWS, '').match(/(?<=')[\w-]+(?=')/g));
  return [...text.matchAll(ROWS)].flatMap(splitRows).some((row) => {
    const slugs = row.flatMap((each) => (/\p{Lu}/u.test(each) ? each.toLowerCase().replaceAll(' ', '-') : []));
    const isExplained = (word: string): boolean => NO_PASSWORD.test(word) || declared.has(word) || slugs.includes(word);
    const [, ...later] = row.filter((each) => /^\S+$/.test(each));
    return !later.every(isExplained);
  });
}
