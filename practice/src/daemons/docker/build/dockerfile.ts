/** One instruction, its continuation lines joined. */
export interface Instruction {
  /** In capitals. */
  readonly name: string;
  readonly flags: readonly string[];
  /** All that stands behind name and flags. */
  readonly rest: string;
  /** From 1, where it begins. */
  readonly line: number;
}

/** Docker refuses the whole file before the first step. */
export class DockerfileError extends Error {}

export const errorAt = (line: number, message: string): DockerfileError =>
  new DockerfileError(`Dockerfile parse error line ${line}: ${message}`);

/** Those of Docker 1.10; the two of 1.12 are taken too. */
const INSTRUCTIONS: ReadonlySet<string> = new Set([
  'ADD',
  'ARG',
  'CMD',
  'COPY',
  'ENTRYPOINT',
  'ENV',
  'EXPOSE',
  'FROM',
  'HEALTHCHECK',
  'LABEL',
  'MAINTAINER',
  'ONBUILD',
  'RUN',
  'SHELL',
  'STOPSIGNAL',
  'USER',
  'VOLUME',
  'WORKDIR',
]);

const NEEDS_ARGUMENT: Readonly<Record<string, string>> = {
  FROM: 'FROM requires exactly one argument',
  ENV: 'ENV requires at least one argument',
  LABEL: 'LABEL requires at least one argument',
  EXPOSE: 'EXPOSE requires at least one argument',
  VOLUME: 'VOLUME requires at least one argument',
  WORKDIR: 'WORKDIR requires exactly one argument',
  USER: 'USER requires exactly one argument',
  MAINTAINER: 'MAINTAINER requires exactly one argument',
  ARG: 'ARG requires exactly one argument definition',
  STOPSIGNAL: 'STOPSIGNAL requires exactly one argument',
  ONBUILD: 'ONBUILD requires at least one argument',
  RUN: 'RUN requires at least one argument',
};

/** @throws DockerfileError with the line that is wrong. */
export function parseDockerfile(text: string): readonly Instruction[] {
  const lines = text.replace(/^\uFEFF/, '').split(/\r?\n/);
  const escape = (lines[0] ?? '').replace(/\s/g, '').toLowerCase() === '#escape=`' ? '`' : '\\';
  const instructions = joinLines(lines, escape).map(({ text: whole, line }) => parseInstruction(whole, line));
  const [first] = instructions;
  if (first === undefined) throw new DockerfileError('The Dockerfile (Dockerfile) cannot be empty');
  if (first.name !== 'FROM') throw errorAt(first.line, 'Please provide a source image with `from` prior to commit');
  return instructions;
}

/** Comments and empty lines count for nothing, between continued lines too. */
export function joinLines(
  lines: readonly string[],
  escape: string,
): readonly { readonly text: string; readonly line: number }[] {
  const whole: { text: string; line: number }[] = [];
  let open: { text: string; line: number } | undefined;
  for (const [index, raw] of lines.entries()) {
    const bare = raw.trim();
    if (bare === '' || bare.startsWith('#')) continue;
    const isContinued = bare.endsWith(escape);
    const part = isContinued ? raw.trimEnd().slice(0, -1) : raw;
    open = open === undefined ? { text: part.trimStart(), line: index + 1 } : { ...open, text: open.text + part };
    if (isContinued) continue;
    whole.push(open);
    open = undefined;
  }
  return open === undefined ? whole : [...whole, open];
}

const FLAG = /^--(\w\S*)\s*/;

export function parseInstruction(text: string, line: number): Instruction {
  const [, word = '', behind = ''] = /^(\S+)\s*([\s\S]*)$/.exec(text.trim()) ?? [];
  const name = word.toUpperCase();
  if (!INSTRUCTIONS.has(name)) throw errorAt(line, `Unknown instruction: ${name}`);
  const flags: string[] = [];
  let rest = behind;
  for (let flag = FLAG.exec(rest); flag !== null; flag = FLAG.exec(rest)) {
    flags.push(flag[1] ?? '');
    rest = rest.slice(flag[0].length);
  }
  const known = name === 'HEALTHCHECK' ? /^(?:interval|timeout|retries)=/ : undefined;
  const unknown = flags.find((flag) => known?.test(flag) !== true);
  if (unknown !== undefined) throw errorAt(line, `Unknown flag: ${unknown.replace(/=.*$/, '')}`);
  if (rest === '' && NEEDS_ARGUMENT[name] !== undefined) throw errorAt(line, NEEDS_ARGUMENT[name]);
  if (name === 'FROM' && /\s/.test(rest)) throw errorAt(line, NEEDS_ARGUMENT['FROM'] ?? '');
  if ((name === 'COPY' || name === 'ADD') && (jsonWords(rest) ?? rest.split(/\s+/)).length < 2) {
    throw errorAt(line, `${name} requires at least two arguments`);
  }
  return { name, flags, rest, line };
}

/** `["a", "b"]`; undefined for everything else, which Docker takes as plain text. */
export function jsonWords(text: string): readonly string[] | undefined {
  if (!text.startsWith('[')) return undefined;
  try {
    const value: unknown = JSON.parse(text);
    return Array.isArray(value) && value.every((each) => typeof each === 'string') ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Words of ENV, LABEL and the like: blanks in quotes or behind a backslash do not end them. Single quotes can't be escaped. */
export function splitWords(text: string): readonly string[] {
  const words: string[] = [];
  let word = '';
  let quote = '';
  for (let at = 0; at < text.length; at += 1) {
    const letter = text[at] ?? '';
    if (quote === '' && /\s/.test(letter)) {
      if (word !== '') words.push(word);
      word = '';
      continue;
    }
    word += letter;
    if (letter === '\\' && quote !== "'") word += text[(at += 1)] ?? '';
    else if (letter === quote) quote = '';
    else if (quote === '' && (letter === '"' || letter === "'")) quote = letter;
  }
  return word === '' ? words : [...words, word];
}

/** Takes quotes away and puts variables in, as Docker does it. */
export function expand(word: string, variables: Readonly<Record<string, string>>): string {
  const valueOf = (name: string, operator: string | undefined, other: string | undefined): string => {
    const value = variables[name] ?? '';
    if (operator === ':-') return value === '' ? expand(other ?? '', variables) : value;
    if (operator === ':+') return value === '' ? '' : expand(other ?? '', variables);
    return value;
  };
  const variable = /\$(?:\{(\w+)(:[-+]|)([^}]*)\}|(\w+))/y;
  let result = '';
  let isQuoted = false;
  for (let at = 0; at < word.length;) {
    const letter = word[at] ?? '';
    variable.lastIndex = at;
    const found = letter === '$' ? variable.exec(word) : null;
    if (found !== null) {
      result += valueOf(found[1] ?? found[4] ?? '', found[2], found[3]);
      at = variable.lastIndex;
    } else if (letter === "'" && !isQuoted) {
      const end = word.indexOf("'", at + 1);
      result += word.slice(at + 1, end < 0 ? undefined : end);
      at = end < 0 ? word.length : end + 1;
    } else if (letter === '"') {
      isQuoted = !isQuoted;
      at += 1;
    } else if (letter === '\\' && at + 1 < word.length) {
      const next = word[at + 1] ?? '';
      result += isQuoted && !['"', '$', '\\'].includes(next) ? `\\${next}` : next;
      at += 2;
    } else {
      result += letter;
      at += 1;
    }
  }
  return result;
}

/** `K=V K2="V 2"`, or `K all the rest`. */
export function assignments(
  { name, rest, line }: Instruction,
  variables: Readonly<Record<string, string>>,
): readonly (readonly [string, string])[] {
  const words = splitWords(rest);
  if (words[0]?.includes('=') !== true) {
    const [, key = '', value] = /^(\S+)\s+([\s\S]+)$/.exec(rest) ?? [];
    if (value === undefined) throw errorAt(line, `${name} must have two arguments`);
    return [[expand(key, variables), expand(value, variables)]];
  }
  return words.map((word) => {
    const equals = word.indexOf('=');
    if (equals < 0) {
      throw errorAt(line, `Syntax error - can't find = in "${word}". Must be of the form: name=value`);
    }
    return [expand(word.slice(0, equals), variables), expand(word.slice(equals + 1), variables)];
  });
}
