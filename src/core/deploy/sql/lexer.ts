/**
 * The one lexer of psql scripts. It serves both the question about a SQL file and its run, so the user confirms exactly what runs. It
 * splits text that has one character for each byte.
 */

/** `gap` is white space or a comment between statements. `command` is one of psql's own, with a backslash. */
export interface Piece {
  readonly kind: 'statement' | 'command' | 'gap' | 'rows';
  readonly text: string;
}

/** Files that were joined may have one between them. */
export const BYTE_ORDER_MARK = '\xef\xbb\xbf';
const END_OF_ROWS = '\n\\.\n';
const OPENING = /[;'"]|--|\/\*|(?<![\w$\x80-\uffff])(?:e'|\$(?!\d)[\w\x80-\uffff]*\$)/gi;
const openingOr = (pattern: RegExp): RegExp => new RegExp(`${OPENING.source}|${pattern.source}`, 'gi');
/** The statements that have semicolons of their own, and what encloses these. */
const WITH_INNER_STATEMENTS = [
  [/^CREATE\s+(?:OR\s+REPLACE\s+)?RULE\s/i, openingOr(/[()]/)],
  [
    /^CREATE\s+(?:OR\s+REPLACE\s+)?(?:FUNCTION|PROCEDURE)\s/i,
    openingOr(/(?<![\w$.\x80-\uffff])(?:BEGIN\s+ATOMIC|CASE|END)(?![\w$\x80-\uffff])/),
  ],
] as const;

function find(pattern: RegExp, text: string, from: number): { token: string; end: number } | undefined {
  pattern.lastIndex = from;
  const token = pattern.exec(text)?.[0];
  return token === undefined ? undefined : { token, end: pattern.lastIndex };
}

/** The end of the string, name or comment that `opening` has begun. Undefined if it has not arrived. */
function findClosing(opening: string, text: string, from: number): number | undefined {
  if (opening === '--') return find(/\r\n?|\n/g, text, from)?.end;
  const inner = opening === '/*' ? /\/\*|\*\//g : /^e'/i.test(opening) ? /\\.|''?/gs : undefined;
  if (inner === undefined) {
    const index = text.indexOf(opening, from);
    return index < 0 ? undefined : index + opening.length;
  }
  let depth = 1;
  for (let found = find(inner, text, from); found !== undefined; found = find(inner, text, found.end)) {
    if (found.token === '/*') depth += 1;
    if (['*/', "'"].includes(found.token) && --depth === 0) return found.end;
  }
  return undefined;
}

function findSemicolon(text: string): number | undefined {
  const [, tokens = OPENING] = WITH_INNER_STATEMENTS.find(([start]) => start.test(text)) ?? [];
  let depth = 0;
  for (let from: number | undefined = 0; from !== undefined;) {
    const found = find(tokens, text, from);
    if (found === undefined || (found.token === ';' && depth === 0)) return found?.end;
    const step = /^(?:\(|BEGIN|CASE)/i.test(found.token) ? 1 : /^(?:\)|END)/i.test(found.token) ? -1 : 0;
    depth = Math.max(0, depth + step);
    from = step !== 0 || found.token === ';' ? found.end : findClosing(found.token, text, found.end);
  }
  return undefined;
}

/** Replaces each comment, string and quoted name of a statement. */
export function replaceEnclosed(
  text: string,
  replace: (kind: 'comment' | 'string' | 'name', text: string) => string,
): string {
  const parts: string[] = [];
  let from = 0;
  for (let found = find(OPENING, text, 0); found !== undefined; found = find(OPENING, text, from)) {
    const { token } = found;
    const start = found.end - token.length;
    const end = token === ';' ? found.end : (findClosing(token, text, found.end) ?? text.length);
    const kind = ['--', '/*'].includes(token) ? 'comment' : token === '"' ? 'name' : 'string';
    parts.push(text.slice(from, start), token === ';' ? token : replace(kind, text.slice(start, end)));
    from = end;
  }
  return parts.join('') + text.slice(from);
}

/** A statement of the same length with spaces for its comments and within its strings. `fill` replaces the characters of quoted names. */
export const blankOut = (statement: string, fill?: string): string =>
  replaceEnclosed(statement, (kind, text) => {
    if (kind === 'name') return fill?.repeat(text.length) ?? text;
    return kind === 'comment' ? ' '.repeat(text.length) : `'${' '.repeat(Math.max(0, text.length - 2))}'`;
  });

export const withoutComments = (statement: string): string =>
  replaceEnclosed(statement, (kind, text) => (kind === 'comment' ? ' ' : text));

function findPiece(text: string): [kind: Piece['kind'], end: number | undefined] {
  if (text.startsWith(BYTE_ORDER_MARK)) return ['gap', BYTE_ORDER_MARK.length];
  const [start] = /^(?:[ \t\r\n\f]+|--|\/\*|\\)/.exec(text) ?? [];
  if (start === undefined) return ['statement', findSemicolon(text)];
  if (start === '\\') return ['command', findClosing('--', text, 1)];
  return ['gap', start.trim() === '' ? start.length : findClosing(start, text, 2)];
}

/** Without their end, the last characters wait for the next chunk, because they may begin it. */
const takeRows = (text: string, end = text.length - END_OF_ROWS.length) => ['rows', end] as const;

/** Splits a script as it arrives, so that text in strings and rows is never taken for a statement. */
export class Splitter {
  /** What has arrived, and is no whole piece yet. */
  rest = '';
  isInRows = false;

  *takeComplete(): Generator<Piece> {
    for (;;) {
      const { rest, isInRows } = this;
      const endOfRows = isInRows ? findClosing(END_OF_ROWS, rest, 0) : undefined;
      const [kind, end = 0] = isInRows ? takeRows(rest, endOfRows) : findPiece(rest);
      if (end <= 0) return;
      const text = rest.slice(0, end);
      this.rest = rest.slice(end);
      this.isInRows = isInRows ? endOfRows === undefined : /^COPY\s.*\bFROM\s+stdin\b/is.test(text);
      yield { kind, text };
    }
  }
}

/** Old Macs end lines with CR. In a file with other line ends, a single CR may be a part of the data. */
const withUnixLines = (text: string): string =>
  /^[^\r\n]*\r+[^\r\n]/.test(text) ? text.replaceAll(/\r\n?/g, '\n') : text;

/** The usual way to create a database unless it exists. It has no semicolon. */
const CREATING_DATABASE_IF_MISSING = /\bSELECT\s{1,80}'CREATE DATABASE [^;\\]{1,500}\\gexec/gi;

interface SplitFile {
  /** They end before psql's \q. */
  readonly pieces: readonly Piece[];
  readonly hasQuit: boolean;
  /** The end of the file, if it has a quote, a comment or a list of rows that is never closed. */
  readonly unclosed: string;
  /** It creates a database with psql's \gexec, which is not among the pieces. */
  readonly createsDatabase: boolean;
}

/** `text` is the decoded text of a project's SQL file. */
export function splitFile(text: string): SplitFile {
  const unix = withUnixLines(text);
  const plain = unix.replaceAll(CREATING_DATABASE_IF_MISSING, (found) => found.replaceAll(/.+/g, ''));
  const splitter = new Splitter();
  // The last statement needs no semicolon.
  splitter.rest = Buffer.from(`${plain}\n;`).toString('latin1');
  const all = [...splitter.takeComplete()];
  const quit = all.findIndex((piece) => piece.kind === 'command' && /^\\q(?:uit)?\b/.test(piece.text));
  const hasQuit = quit >= 0;
  return {
    pieces: hasQuit ? all.slice(0, quit) : all,
    hasQuit,
    unclosed: hasQuit ? '' : splitter.rest,
    createsDatabase: plain !== unix,
  };
}
