import { describeDamage } from '../../parse/text';
import { DeployFailure, type DockerfileProblem } from '../../model/deploys/deployFailure';
import { parseJson } from '../../parse/reply';

export interface HereDocument {
  /** The word that ends it. */
  readonly name: string;
  /** Includes the closing line. Empty if the closing line is missing. */
  readonly lines: readonly string[];
}

/** An instruction of a Dockerfile. */
export interface Instruction {
  /** Where it begins, from 1. */
  readonly line: number;
  /** Where it ends, with its here-documents. */
  readonly lastLine: number;
  readonly name: string;
  /** Without line breaks, for messages. */
  readonly text: string;
  /** Such as `--platform=linux/amd64`, between the name and the arguments. */
  readonly flags: readonly string[];
  /** What follows the flags, with continued lines joined as Docker joins them. */
  readonly rest: string;
  readonly hereDocuments: readonly HereDocument[];
}

export type Words = Pick<Instruction, 'flags' | 'rest'>;

const SKIPPED = /^\s*(?:#|$)/;
const DIRECTIVE = /^\s*#\s*(syntax|check|escape)\s*=\s*(.*)$/i;
const QUOTED_OR_SPACE = /\\.|"(?:\\.|[^"\\])*"|'[^']*'|\s+/g;

export const linesOf = (text: string): string[] => text.split(/\r?\n/);

/** The character that continues a line. Directives count only at the top of the file. */
export function escapeOf(text: string): string {
  for (const line of linesOf(text)) {
    const [, name, value] = DIRECTIVE.exec(line) ?? [];
    if (name === undefined) break;
    if (name.toLowerCase() === 'escape' && value?.trim() === '`') return '`';
  }
  return '\\';
}

/** Splits at spaces outside quotes. The quotes stay. */
export const wordsOf = (text: string): string[] =>
  text
    .replaceAll(QUOTED_OR_SPACE, (token) => (token.trim() === '' ? '\n' : token))
    .split('\n')
    .filter((word) => word !== '');

export const unquoted = (word: string): string => word.replaceAll(/(["'])(.*?)\1/g, '$2');

/** The arguments of `["a", "b"]`. Undefined for any other text. */
export function listOf(text: string): string[] | undefined {
  const value = parseJson(text);
  return Array.isArray(value) && value.every((word) => typeof word === 'string') ? value : undefined;
}

/** Reads the instructions in the order in which a build counts its steps. */
export function parseDockerfile(text: string): Instruction[] {
  const lines = linesOf(text);
  const escape = escapeOf(text);
  const instructions: Instruction[] = [];
  for (let next = 0; next < lines.length;) {
    const line = next + 1;
    if (SKIPPED.test(lines[next] ?? '')) {
      next += 1;
      continue;
    }
    const parts: string[] = [];
    for (let continues = true; continues && next < lines.length; next++) {
      const part = (lines[next] ?? '').trimEnd();
      if (SKIPPED.test(part)) continue;
      continues = part.endsWith(escape);
      parts.push(continues ? part.slice(0, -1) : part);
    }
    const { name, flags, rest } = split(parts.join('').trim());
    const hereDocuments: HereDocument[] = [];
    for (const { word, isIndented, isSpaced } of ['RUN', 'COPY', 'ADD'].includes(name) ? findOpenings(rest) : []) {
      const isEnd = (one: string): boolean => (isIndented ? one.replace(/^\t+/, '') : one) === word;
      const body = lines.slice(next, next + 1 + lines.slice(next).findIndex(isEnd));
      if (body.length > 0 || !isSpaced) hereDocuments.push({ name: word, lines: body });
      next += body.length;
    }
    const shown = parts.map((part) => part.trim()).join(' ');
    instructions.push({ line, lastLine: next, name, text: shown.trim(), flags, rest, hereDocuments });
  }
  return instructions;
}

function split(joined: string): Pick<Instruction, 'name' | 'flags' | 'rest'> {
  const [name = '', ...words] = wordsOf(joined);
  const end = words.findIndex((word) => !word.startsWith('--'));
  const flags = words.slice(0, end < 0 ? undefined : end);
  const rest = [name, ...flags].reduce((left, word) => left.slice(word.length).trimStart(), joined);
  return { name: name.toUpperCase(), flags, rest };
}

/** A `<<` in a command. */
export interface Opening {
  /** The position of the character after `<<` or `<<-`. */
  readonly index: number;
  readonly word: string;
  /** `<<-`: tabs before each line don't count. */
  readonly isIndented: boolean;
  /** `<< EOF`. */
  readonly isSpaced: boolean;
}

const TOKEN = /\\.|"(?:\\.|[^"\\])*"|'[^']*'|\(\(|[()]|<{2,}-?/g;

/** Each `<<` outside quotes. Within `((…))` it shifts a number. */
function findDoubleSigns(command: string): (Opening & { readonly isShift: boolean })[] {
  const found = [];
  let depth = 0;
  for (const { 0: token, index } of command.matchAll(TOKEN)) {
    if (token === '((' || (token === '(' && depth > 0)) depth += token.length;
    if (token === ')' && depth > 0) depth -= 1;
    if (!/^<<-?$/.test(token) || !/(?:^|\s)\d*$/.test(command.slice(Math.max(0, index - 8), index))) continue;
    const after = command.slice(index + token.length, index + 300);
    const word = unquoted(/\S+/.exec(after)?.[0] ?? '').replaceAll('\\', '');
    const facts = { isIndented: token.endsWith('-'), isSpaced: /^\s/.test(after), isShift: depth > 0 };
    found.push({ index: index + token.length, word, ...facts });
  }
  return found;
}

export const findOpenings = (command: string): Opening[] =>
  listOf(command) === undefined ? findDoubleSigns(command).filter(({ isShift, word }) => !isShift && word !== '') : [];

export const findShifts = (command: string): Opening[] => findDoubleSigns(command).filter(({ isShift }) => isShift);

/** The value of `--from=build`. */
export const flagValue = ({ flags }: Instruction, name: string): string | undefined =>
  flags
    .map(unquoted)
    .findLast((flag) => flag.startsWith(`--${name}=`))
    ?.slice(name.length + 3);

/** The options of `--mount=type=cache,target=/a`, by their names in lower case. Undefined for another flag. */
export function mountOf(flag: string): Map<string, string | undefined> | undefined {
  if (!flag.startsWith('--mount=')) return undefined;
  const options = unquoted(flag).slice('--mount='.length).split(',');
  return new Map(
    options.map((option) => option.split(/=(.*)/s)).map(([key = '', value]) => [key.toLowerCase(), value]),
  );
}

/** The image or the stage that FROM names. */
export const baseImageOf = ({ name, rest }: Instruction): string | undefined =>
  name === 'FROM' ? wordsOf(rest)[0] : undefined;

/** Finds what no build accepts. */
export function findProblem(instructions: readonly Instruction[]): DockerfileProblem | undefined {
  const first = instructions.find(({ name }) => name !== 'ARG') ?? instructions[0];
  if (first === undefined) return { line: 1, message: 'it is empty' };
  for (const { line, text, hereDocuments } of instructions) {
    const damage = describeDamage([text, ...hereDocuments.flatMap(({ lines }) => lines)].join('\n'));
    if (damage !== undefined) return { line, message: `it ${damage}` };
  }
  if (first.text.includes('\r'))
    return { line: first.line, message: 'it ends with CR alone. Save the file with LF line endings' };
  if (first.name !== 'FROM') return { line: first.line, message: 'the first instruction must be FROM' };
  for (const { line, hereDocuments } of instructions) {
    const open = hereDocuments.find(({ lines }) => lines.length === 0);
    if (open !== undefined) return { line, message: `no line "${open.name.slice(0, 40)}" ends the here-document` };
  }
  return undefined;
}

/** A build that failed. `line` is the line of the Dockerfile, from 1. */
export class BuildFailure extends DeployFailure {
  constructor(message: string, line?: number, problems: readonly DockerfileProblem[] = []) {
    super(message, { code: 'buildFailed' }, { step: 'build', line, problems });
  }
}

export const lineFailure = ({ line, message }: DockerfileProblem): BuildFailure =>
  new BuildFailure(`Line ${line} of the Dockerfile: ${message}.`, line);
