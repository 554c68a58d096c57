/** Splits an .env file by the rules of Docker Compose, and takes the quotes of dotenv and of shells too. It expands no `$`. */
import { describeDamage } from './text';

/** One `NAME=value`, which may span lines if the value has quotes. */
export interface EnvLine {
  readonly name: string;
  readonly value: string;
  /** The value with `PLAIN_DOLLAR` for each dollar sign that is in single quotes or has a backslash. */
  readonly template: string;
  /** The value as it is written, with its quotes. */
  readonly written: string;
  /** What follows a value without quotes on its line. */
  readonly comment: string;
  readonly isQuoted: boolean;
  /** It begins with `export`, so it was written for a shell. */
  readonly isExported: boolean;
  /** The number of the line that has the name. */
  readonly number: number;
}

export type EnvFile =
  { readonly values: ReadonlyMap<string, string>; readonly lines: readonly EnvLine[] } | { readonly problem: string };

/** A file with this character is refused, so no value has it. */
export const PLAIN_DOLLAR = '\0';

const MAX_LENGTH = 1_000_000;

/** Before the value: `export NAME = `, or `NAME: `. A colon without a space is a part of the name, as in `Mail:Host`. */
const NAME = /((?:[^=:\n]|:(?=\S))*)(?:=|:(?!\S))([^\S\n]*)/y;
const BLANK_OR_COMMENT = /\s+|#[^\n]*/y;
/** Compose takes the value of such a line from the shell. */
const BARE_NAME = /(?<=^[^\S\n]{0,80})(?:export )?[\w.]+[^\S\n]*$/my;
/** Shells write a quote within single quotes as `'\''` or `'"'"'`. */
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:'\\''|'"'"'|[^'\\]|\\.)*'|`[^`]*`/sy;
const REST_OF_LINE = /[^\n]*/y;

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** A problem names the line, but never shows it: it may be a part of a secret. The last value of a name counts. */
export function parseEnvFile(given: string, { skipsBareNames = false } = {}): EnvFile {
  if (given.length > MAX_LENGTH) {
    return { problem: `The text has ${given.length} characters, but the limit is ${MAX_LENGTH}.` };
  }
  const text = given.replaceAll(/\r\n?/g, '\n');
  const damaged = text.split('\n').findIndex((line) => line.includes('\0'));
  if (damaged >= 0) return { problem: `Line ${damaged + 1} ${describeDamage('\0') ?? ''}.` };

  const lines: EnvLine[] = [];
  let at = 0;
  let line = 1;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const found = pattern.exec(text);
    at += found?.[0].length ?? 0;
    line += (found?.[0] ?? '').split('\n').length - 1;
    return found;
  };
  const refuse = (problem: string): EnvFile => ({ problem: `Line ${line} ${problem}` });
  const refuseRest = (): EnvFile =>
    refuse('has text after the closing quote. Put the whole value in quotes of a kind that it does not contain.');

  let closedOn = 0;
  while (at < text.length) {
    if (take(BLANK_OR_COMMENT) !== null || (skipsBareNames && take(BARE_NAME) !== null)) continue;
    const [start, head = '', blank = ''] = take(NAME) ?? [];
    if (start === undefined)
      return closedOn === line ? refuseRest() : refuse('has no "=". Enter NAME=value, one on each line.');
    const name = head.trim().replace(/^export\s+/, '');
    const facts = { name, number: line, isExported: name !== head.trim() };
    const isQuoted = /["'`]/.test(text.charAt(at));
    const rest = take(isQuoted ? QUOTED : REST_OF_LINE)?.[0];
    if (rest === undefined) return refuse('has a quote that is not closed. Close it, or remove it.');
    if (isQuoted && /[^\s#]/.test(text.charAt(at))) return refuseRest();
    if (isQuoted) closedOn = line;
    const written = isQuoted ? rest : withoutComment(rest, blank !== '');
    const template = isQuoted ? unquote(written) : written;
    const value = template.replaceAll(PLAIN_DOLLAR, '$$');
    lines.push({ ...facts, value, template, written, comment: rest.slice(written.length), isQuoted });
  }
  return { values: new Map(lines.map(({ name, value }) => [name, value])), lines };
}

/**
 * `a#b` and `#fff` are values, and so is a `#` within the double quotes of JSON. `NAME= # fill in` has none, as Compose's manual says,
 * although its program keeps the comment.
 */
function withoutComment(rest: string, isAfterBlank: boolean): string {
  if (isAfterBlank && /^#+(?:\s|$)/.test(rest)) return '';
  const comment = [...rest.matchAll(/(?<![\\\d])"(?:[^"\\]|\\.)*"|\s#/g)].find(([found]) => !found.startsWith('"'));
  return rest.slice(0, comment?.index).trimEnd();
}

function unquote(quoted: string): string {
  const inner = quoted.slice(1, -1);
  if (quoted.startsWith('`')) return inner;
  if (quoted.startsWith("'"))
    return inner
      .replaceAll(/'\\''|'"'"'|\\./gs, (part) => (part.endsWith("'") ? "'" : part))
      .replaceAll('$', PLAIN_DOLLAR);
  return inner.replaceAll(/\\(0(?!000)[0-3][0-7]{2}|[abfnrtv$"`\\])/g, (_pair, code: string) => {
    if (code === '$') return PLAIN_DOLLAR;
    return code.startsWith('0') ? String.fromCharCode(parseInt(code, 8)) : (ESCAPES[code] ?? code);
  });
}

const quote = (value: string): string =>
  `"${value
    .replaceAll(/["\\$`]/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replaceAll('\r', '\\r')}"`;

/** `parseEnvFile` reads the same values from this text, and a shell runs nothing of it. */
export const formatEnvFile = (values: Readonly<Record<string, string>>): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${quote(value)}\n`)
    .join('');
