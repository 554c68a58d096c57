/** Reads an .env file by the rules of Docker Compose, but expands no `$`. */
import type { AppRules } from '../model/appRules';

export type EnvFile = { readonly values: ReadonlyMap<string, string> } | { readonly problem: string };

/** A value as it is written. `lineOf` gives the line of its name, or that of the first such sign in it. */
interface Written {
  readonly isQuoted: boolean;
  readonly lineOf: (sign?: string) => number;
}

interface Options {
  readonly plain?: RegExp;
  readonly skipsBareNames?: boolean;
  readonly onValue?: (name: string, written: Written) => unknown;
}

const MAX_LENGTH = 1_000_000;

/** Before the value: `export NAME = `, or `NAME: `. */
const NAME = /([^=:\n]*)[=:]([^\S\n]*)/y;
const BLANK_OR_COMMENT = /\s+|#[^\n]*/y;
/** Compose takes the value of such a line from the shell. */
const BARE_NAME = /(?<=^[^\S\n]{0,80})(?:export )?[\w.]+[^\S\n]*$/my;
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/sy;
const REST_OF_LINE = /[^\n]*/y;

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/**
 * A problem names the line, but never shows it: it may be a part of a secret. The last value of a name counts. With `plain`, the values
 * are templates: a dollar sign is doubled if it is in single quotes, has a backslash, or matches `plain`.
 */
export function parseEnvFile(given: string, { plain, skipsBareNames = false, onValue }: Options = {}): EnvFile {
  if (given.length > MAX_LENGTH) {
    return { problem: `The text has ${given.length} characters, but the limit is ${MAX_LENGTH}.` };
  }
  const text = given.replaceAll(/\r\n?/g, '\n');
  const values = new Map<string, string>();
  let at = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const found = pattern.exec(text);
    at += found?.[0].length ?? 0;
    return found;
  };
  const lineAt = (offset: number): number => text.slice(0, offset).split('\n').length;
  const refuse = (problem: string): EnvFile => ({ problem: `Line ${lineAt(at)} ${problem}` });

  let closedAt = -1;
  while (at < text.length) {
    if (take(BLANK_OR_COMMENT) !== null || (skipsBareNames && take(BARE_NAME) !== null)) continue;
    const [start, head = '', blank = ''] = take(NAME) ?? [];
    if (start === undefined) {
      return closedAt < 0 || text.slice(closedAt, at).includes('\n')
        ? refuse('has no "=". Enter NAME=value, one on each line.')
        : refuse('has text after the closing quote. Put the whole value in quotes, and \\ before a quote in it.');
    }
    const name = head.trim().replace(/^export\s+/, '');
    const from = at - start.length;
    const isQuoted = /["']/.test(text.charAt(at));
    onValue?.(name, { isQuoted, lineOf: (sign = '') => lineAt(text.indexOf(sign, from)) });
    if (isQuoted) {
      const quoted = take(QUOTED)?.[0];
      if (quoted === undefined) return refuse('has a quote that is not closed. Close it, or remove it.');
      values.set(name, unquote(plain === undefined ? quoted : asTemplate(quoted, plain)));
      closedAt = at;
    } else {
      values.set(name, doubled(withoutComment(take(REST_OF_LINE)?.[0] ?? '', blank !== ''), plain));
    }
  }
  return { values };
}

/** `a#b` and `#fff` are values. `NAME= # fill in` has none, as Compose's manual says, although its program keeps the comment. */
const withoutComment = (value: string, isAfterBlank: boolean): string =>
  isAfterBlank && /^#+(?:\s|$)/.test(value) ? '' : (value.split(/\s#/, 1)[0] ?? '').trimEnd();

const doubled = (text: string, signs: RegExp | undefined): string =>
  signs === undefined ? text : text.replaceAll(signs, '$&$&');

function asTemplate(quoted: string, plain: RegExp): string {
  if (quoted.startsWith("'")) return doubled(quoted, /\$/g);
  const parts = quoted.split(/(\\.)/s);
  return parts.map((part, index) => (part === '\\$' ? '$$' : index % 2 === 0 ? doubled(part, plain) : part)).join('');
}

function unquote(quoted: string): string {
  const inner = quoted.slice(1, -1);
  if (quoted.startsWith("'")) return inner.replaceAll(/\\./gs, (pair) => (pair === "\\'" ? "'" : pair));
  return inner.replaceAll(/\\(0[0-3][0-7]{2}|[abfnrtv$"\\])/g, (_pair, code: string) =>
    code.startsWith('0') ? String.fromCharCode(parseInt(code, 8)) : (ESCAPES[code] ?? code),
  );
}

export type ParsedConfig =
  | { readonly values: Readonly<Record<string, string>>; readonly warnings?: readonly string[] }
  | { readonly problem: string };

/** A decoder puts it in place of bytes that are not in its encoding. */
const DAMAGED = '\uFFFD';
const SECOND_VALUE = /\s[A-Z][A-Z\d_]*=/;

/** Reads the lines of an .env file, and checks that the platform can pass each value to an app. */
export function parseConfigLines(
  rules: Pick<AppRules, 'configKeyProblem' | 'configValueProblem'>,
  text: string,
): ParsedConfig {
  const written = new Map<string, Written>();
  const parsed = parseEnvFile(text, { onValue: (name, how) => written.set(name, how) });
  if ('problem' in parsed) return parsed;
  const { values } = parsed;
  const warnings: string[] = [];
  for (const [key, { isQuoted, lineOf }] of written) {
    const value = values.get(key) ?? '';
    if ((key + value).includes(DAMAGED))
      return {
        problem: `Line ${lineOf(DAMAGED)} has a character that is not UTF-8, or that is already damaged. Save the text as UTF-8, and type that character again.`,
      };
    if (/^["']/.test(key))
      return { problem: `Line ${lineOf()} begins with a quote, which "echo" of cmd.exe keeps. Leave the quotes out.` };
    const problem = rules.configKeyProblem(key) ?? rules.configValueProblem(value, key);
    if (problem !== undefined) return { problem: /[\r\n]/.test(text) ? `Line ${lineOf()}: ${problem}` : problem };
    if (!isQuoted && SECOND_VALUE.test(value) && warnings.length === 0)
      warnings.push(
        `Line ${lineOf()} sets only ${key}, and the whole rest of the line is its value. To set several values, put each on its own line.`,
      );
  }
  if (values.size === 0) return { problem: 'Enter NAME=value.' };
  return { values: Object.fromEntries(values), ...(warnings.length > 0 && { warnings }) };
}

const quote = (value: string): string =>
  `"${value
    .replaceAll(/["\\$]/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replaceAll('\r', '\\r')}"`;

/** `parseEnvFile` reads the same values from this text. */
export const formatEnvFile = (values: Readonly<Record<string, string>>): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${quote(value)}\n`)
    .join('');
