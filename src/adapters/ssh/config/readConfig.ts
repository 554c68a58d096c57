import { readdir, realpath } from 'node:fs/promises';
import path from 'node:path';
import { invalidInput } from '../../../core/model/errors';
import { expandPath, readLines, type SshUser } from './sshUser';
import { matchesPattern } from './patterns';

/** As in OpenSSH. */
const MAX_DEPTH = 16;
const MAX_FILES = 1_000;
const MAX_MIB = 1;
const MAX_LINES = 100_000;

/** One line of ssh_config(5). */
export interface ConfigLine {
  /** In lower case. */
  readonly keyword: string;
  readonly words: readonly string[];
  /** `FILE, line 3`. */
  readonly where: string;
  /** Of `Include`: the lines of each file. */
  readonly included?: readonly (readonly ConfigLine[])[];
}

/** Reads `~/.ssh/config` with all that it includes. Runs nothing. @throws ClusterError invalidInput */
export async function readConfig(user: SshUser): Promise<ConfigLine[]> {
  const folder = path.join(user.home, '.ssh');
  let files = 0;
  let lines = 0;

  async function read(file: string, parents: readonly string[], from: string): Promise<ConfigLine[]> {
    const real = await realpath(file).catch(() => file);
    if (parents.includes(real)) throw invalidInput(`${from}: ${file} includes itself. Change this Include.`);
    if (parents.length > MAX_DEPTH) throw invalidInput(`${from}: Include is nested more than ${MAX_DEPTH} deep.`);
    const found: ConfigLine[] = [];
    for (const [index, text] of (await readLines(file, MAX_MIB)).entries()) {
      const line = parseLine(text, `${file}, line ${index + 1}`);
      if (line === undefined) continue;
      if (++lines > MAX_LINES) throw invalidInput(`${line.where}: the configuration has more than ${MAX_LINES} lines.`);
      found.push(line.keyword === 'include' ? { ...line, included: await include(line, [...parents, real]) } : line);
    }
    return found;
  }

  async function include({ words, where }: ConfigLine, parents: readonly string[]): Promise<ConfigLine[][]> {
    const included: ConfigLine[][] = [];
    for (const word of words) {
      const found = await findFiles(path.resolve(folder, expandPath(word, user, {}, where)), MAX_FILES);
      files += found.length;
      if (files > MAX_FILES) throw invalidInput(`${where}: more than ${MAX_FILES} files are included.`);
      for (const file of found) included.push(await read(file, parents, where));
    }
    return included;
  }

  return await read(path.join(folder, 'config'), [], '');
}

/** Unknown keywords are no error: a newer OpenSSH may know them. */
function parseLine(text: string, where: string): ConfigLine | undefined {
  // An editor on Windows, or `cat` of its files, leaves byte-order marks and end-of-file characters.
  const line = text
    .replaceAll(/[\u200b\ufeff]/g, '')
    .replaceAll('\u001a', '')
    .trim();
  if (line === '' || line.startsWith('#')) return undefined;
  const [, name, rest = ''] = /^([a-z][\w-]*)(?:\s*=|\s|$)(.*)$/is.exec(line) ?? [];
  if (name === undefined) throw invalidInput(`${where} is not a keyword with a value. Correct it, or begin it with #.`);
  const keyword = name.toLowerCase();
  const words = splitWords(rest);
  // These are read by a shell, with other rules for quotes.
  if (words === undefined && keyword.endsWith('command')) return { keyword, words: [rest], where };
  if (words === undefined) throw invalidInput(`${where}: a quote is not closed.`);
  return { keyword, words, where };
}

/** As OpenSSH's argv_split. Undefined if a quote is not closed. */
function splitWords(text: string): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let quote: string | undefined;
  for (let at = 0; at < text.length; at += 1) {
    const letter = text.charAt(at);
    const next = text.charAt(at + 1);
    if (word === undefined && letter === '#') break;
    if (quote === undefined && /\s/.test(letter)) {
      if (word !== undefined) words.push(word);
      word = undefined;
      continue;
    }
    word ??= '';
    if (letter === '\\' && (/['"\\]/.test(next) || (quote === undefined && next === ' '))) word += text.charAt(++at);
    else if (letter === quote) quote = undefined;
    else if (quote === undefined && /['"]/.test(letter)) quote = letter;
    else word += letter;
  }
  if (quote !== undefined) return undefined;
  return word === undefined ? words : [...words, word];
}

/** The paths that an absolute glob(7) pattern stands for, sorted. Stops when there are more than `limit`. */
export async function findFiles(pattern: string, limit: number): Promise<string[]> {
  const { root } = path.parse(pattern);
  let found = [root];
  for (const part of pattern.slice(root.length).split(path.sep)) {
    const next: string[] = [];
    for (const folder of found) {
      const names = /[*?[]/.test(part) ? await namesLike(folder, part) : [part];
      next.push(...names.slice(0, limit + 1).map((name) => path.join(folder, name)));
      if (next.length > limit) return next;
    }
    found = next;
  }
  return found;
}

async function namesLike(folder: string, part: string): Promise<string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => (part.startsWith('.') || !name.startsWith('.')) && matchesGlob(name, part)).sort();
}

/** Adds `[a-z]` and `[!a-z]` to the wildcards. */
function matchesGlob(name: string, pattern: string): boolean {
  const [, before = '', not, set = '', after = ''] = /^([^[]*)\[([!^]?)([^\]]+)\](.*)$/.exec(pattern) ?? [];
  if (not === undefined) return matchesPattern(name, pattern);
  const ranges = [...set.matchAll(/(.)-(.)|./g)].map(([one, from = one, to = one]) => ({ from, to }));
  return name
    .split('')
    .some(
      (letter, at) =>
        ranges.some(({ from, to }) => from <= letter && letter <= to) === (not === '') &&
        matchesPattern(name.slice(0, at), before) &&
        matchesGlob(name.slice(at + 1), after),
    );
}
