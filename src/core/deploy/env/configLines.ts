/**
 * Reads the lines of an .env file that become an app's variables. Values are hidden once they are set, so a wrong one would stay unseen. A
 * line that programs read in different ways is therefore refused.
 */
import type { AppRules } from '../../model/apps/appRules';
import { messageOf } from '../../model/errors';
import { parseEnvFile, PLAIN_DOLLAR, type EnvLine } from '../../parse/envFile';
import { describeDamage } from '../../parse/text';
import type { FolderReader } from '../../ports/programs';

export type VariableRules = Pick<AppRules, 'configKeyProblem' | 'configValueProblem'>;

export interface ConfigLine {
  readonly value: string;
  /** Why it can't be set. It names the line, and never shows the value. */
  readonly problem: string | undefined;
}

const MAX_FILLED_IN = 1_000_000;
const AS_TEXT = 'To keep the value as it is written, put it in single quotes.';

/** Without its escaped backslashes. */
const inDoubleQuotes = ({ written }: EnvLine): string =>
  written.startsWith('"') ? written.replaceAll('\\\\', '/') : '';
const withoutQuotes = ({ written, isQuoted }: EnvLine): string => (isQuoted ? '' : written);

const CAVEATS: readonly (readonly [holds: (line: EnvLine) => boolean, text: string])[] = [
  [({ name }) => /^["']/.test(name), 'begins with a quote, which "echo" of cmd.exe keeps. Leave the quotes out.'],
  [
    ({ name }) => /^\w+(?::[\w.]+)+$/.test(name),
    'has a colon in its name. For .NET, write two underscores in its place, as in Mail__Host.',
  ],
  [
    (line) =>
      /^\s+#+[^\s#]/.test(line.comment) ||
      /^#\S+\s/.test(withoutQuotes(line)) ||
      (line.comment !== '' && /^[[{].*[^\]}]$/.test(line.written)),
    'has a # that may begin a comment or belong to the value. Put the value in single quotes.',
  ],
  [
    (line) => /^[^=;]*\s[A-Z][A-Z\d_]*=/.test(withoutQuotes(line)),
    `seems to set two variables. Put each on its own line. ${AS_TEXT}`,
  ],
  [(line) => /^[‘‚“„«].*[’‘”“»]$/.test(withoutQuotes(line)), `has typographic quotes. Use straight ones. ${AS_TEXT}`],
  [
    (line) =>
      /^"[A-Za-z]:.*\\[nrt]|\\[abfv0]/.test(inDoubleQuotes(line)) ||
      /^(?=.*\\[nrt])(?=.*\\[^nrt"$`])/s.test(inDoubleQuotes(line)),
    `has a backslash that would turn the next letter into a control character. ${AS_TEXT}`,
  ],
  [
    (line) => (line.isExported ? /[\\"']|;(?:\s|$)/ : /\\[$ ]/).test(withoutQuotes(line)),
    'has a backslash, a quote or a semicolon that a shell would remove. Write the value itself in single quotes.',
  ],
  [
    ({ template, written, isExported }) => /\$\([\w./]+[\s)]/.test(template) || (isExported && written.startsWith('`')),
    `has a command that only a shell would run. Write its result in its place. ${AS_TEXT}`,
  ],
];

/** `${NAME}`, `${NAME:-default}`, `$NAME`, or the start of another form in braces. `${{` belongs to the cluster's own references. */
const REFERENCE = /\$\{(\w+)(?:(:?)-([^{}]*))?\}|(?<!\$)\$([A-Za-z_]\w*)|\$\{\w/g;

/** Undefined: it refers to something that `known` lacks. A `$` before any other word is text, as in the hash `$2b$10$AbC`. */
function fillIn(template: string, known: ReadonlyMap<string, string>, names: ReadonlySet<string>): string | undefined {
  let filled = '';
  let end = 0;
  for (const { 0: found, 1: braced, 2: colon, 3: fallback, 4: bare, index } of template.matchAll(REFERENCE)) {
    const given = known.get(braced ?? bare ?? '');
    const value = given === '' && colon === ':' ? fallback : (given ?? fallback);
    const isText =
      bare !== undefined &&
      !names.has(bare) &&
      !(/^[A-Z][A-Z\d_]{2,}$/.test(bare) && !/\w/.test(template.charAt(index - 1)));
    if (value === undefined && !isText) return undefined;
    filled += template.slice(end, index) + (value ?? found);
    end = index + found.length;
    if (filled.length > MAX_FILLED_IN) break;
  }
  return (filled + template.slice(end)).replaceAll(PLAIN_DOLLAR, '$$');
}

function readLine(
  rules: VariableRules,
  line: EnvLine,
  known: ReadonlyMap<string, string>,
  names: ReadonlySet<string>,
): ConfigLine {
  const { name, number, written } = line;
  const filled = fillIn(line.template, known, names);
  const value = filled ?? line.value;
  const refuse = (text: string, below = 0): ConfigLine => ({ value, problem: `Line ${number + below}${text}` });
  for (const [below, part] of (name + written).split('\n').entries()) {
    const damage = describeDamage(part);
    if (damage !== undefined) return refuse(` ${damage}.`, below);
  }
  const [, caveat] = CAVEATS.find(([holds]) => holds(line)) ?? [];
  if (caveat !== undefined) return refuse(` ${caveat}`);
  if (filled === undefined)
    return refuse(
      ` has a $ that refers to a variable, but no line above it gives that value. Write the value in its place. ${AS_TEXT}`,
    );
  const problem = rules.configKeyProblem(name) ?? rules.configValueProblem(value, name);
  return problem === undefined ? { value, problem } : refuse(`: ${problem}`);
}

/** The last line of each name. `earlier` are the variables of the files that this one overrides, to which it may refer. */
export function readConfigLines(
  rules: VariableRules,
  text: string,
  earlier: ReadonlyMap<string, string> = new Map(),
  options?: Parameters<typeof parseEnvFile>[1],
): { readonly lines: ReadonlyMap<string, ConfigLine> } | { readonly problem: string } {
  const parsed = parseEnvFile(text, options);
  if ('problem' in parsed) return parsed;
  const names = new Set(parsed.values.keys());
  const known = new Map(earlier);
  const lines = new Map<string, ConfigLine>();
  let size = 0;
  for (const line of parsed.lines) {
    const read = readLine(rules, line, known, names);
    if ((size += read.value.length) > MAX_FILLED_IN)
      return { problem: `Line ${line.number} makes the values longer than the limit of ${MAX_FILLED_IN} characters.` };
    lines.set(line.name, read);
    // A line that refers to a refused one is refused too.
    if (read.problem === undefined) known.set(line.name, read.value);
    else known.delete(line.name);
  }
  return { lines };
}

/** The same for a file of the folder. One that is missing has no lines. A line with only a name sets nothing, as in Compose and dotenv. */
export const readConfigFile = (
  folders: FolderReader,
  rules: VariableRules,
  folder: string,
  file: string,
  earlier: ReadonlyMap<string, string>,
): Promise<ReturnType<typeof readConfigLines>> =>
  folders.readText(folder, file).then(
    (text) => readConfigLines(rules, text ?? '', earlier, { skipsBareNames: true }),
    (error: unknown) => ({ problem: messageOf(error) }),
  );

export type ParsedConfig = { readonly values: Readonly<Record<string, string>> } | { readonly problem: string };

/** All variables of the text, or the first problem. */
export function parseConfigLines(rules: VariableRules, text: string): ParsedConfig {
  const read = readConfigLines(rules, text);
  if ('problem' in read) return read;
  const lines = [...read.lines];
  const problem = lines.length === 0 ? 'Enter NAME=value.' : lines.map(([, line]) => line.problem).find(Boolean);
  return problem === undefined
    ? { values: Object.fromEntries(lines.map(([name, { value }]) => [name, value])) }
    : { problem };
}
