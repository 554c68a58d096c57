/** Prints a draft of the file. Every entry ends with a comma, so that any line can be uncommented or removed by itself. */

export type Json = string | number | boolean | readonly Json[] | { readonly [key: string]: Json | undefined };

export type Entry = {
  readonly key: string;
  /** A comment that says where a guess comes from. */
  readonly reason?: string | undefined;
  /** It is printed as a comment. */
  readonly isOffered?: boolean;
} & ({ readonly value: Json | undefined } | { readonly entries: readonly Entry[] });

const INDENT = '  ';
const MAX_INLINE = 100;

export function inline(value: Json): string {
  if (typeof value !== 'object') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(inline).join(', ')}]`;
  const entries = Object.entries(value).flatMap(([key, each]) =>
    each === undefined ? [] : `${JSON.stringify(key)}: ${inline(each)}`,
  );
  return entries.length === 0 ? '{}' : `{ ${entries.join(', ')} }`;
}

function linesOfValue(value: Json): string[] {
  const text = inline(value);
  if (text.length <= MAX_INLINE || !Array.isArray(value)) return [text];
  return ['[', ...value.map((each: Json) => `${INDENT}${inline(each)},`), ']'];
}

/** The text may have names from the project, which must not end the comment. */
const asComment = (text: string): string => `// ${text.replaceAll(/[\p{C}\u2028\u2029\uFFFD]/gu, '?')}`;

function linesOfEntry(entry: Entry): string[] {
  const { key, reason = '', isOffered = false } = entry;
  const inner = 'entries' in entry ? entry.entries.flatMap(linesOfEntry) : [];
  const value =
    'entries' in entry
      ? inner.length > 0 && ['{', ...inner.map((line) => INDENT + line), '}']
      : entry.value !== undefined && linesOfValue(entry.value);
  if (value === false) return [];
  const lines = `${JSON.stringify(key)}: ${value.join('\n')},`.split('\n');
  if (reason !== '') lines[0] = `${lines[0] ?? ''} ${asComment(reason)}`;
  return isOffered ? lines.map((line) => `// ${line}`) : lines;
}

export const printFile = (comments: readonly string[], entries: readonly Entry[]): string =>
  [...comments.map(asComment), '{', ...entries.flatMap(linesOfEntry).map((line) => INDENT + line), '}', ''].join('\n');
