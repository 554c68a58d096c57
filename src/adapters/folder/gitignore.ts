/**
 * Translates .gitignore files into lines of a .dockerignore. Docker can't say all that git can: it has no pattern for folders only, and
 * its exceptions reach into excluded folders. So the result is compared with the files that exist, and corrected by name.
 */
import { homedir } from 'node:os';
import path from 'node:path';
import { invalidInput } from '../../core/model/errors';
import { describeDamage } from '../../core/parse/text';
import type { FolderReader, GitIgnored } from '../../core/ports/programs';
import { parseDockerignore, type Verdict } from './dockerignore';
import { compilePattern } from './ignorePattern';
import { findRepository, listEntries } from './links';

const MAX_ENTRIES = 200_000;
const MAX_LINE = 400;

interface Rule {
  /** In Docker's syntax, from the top of the repository. */
  readonly pattern: string;
  readonly isException: boolean;
  readonly isForFolders: boolean;
  readonly matches: (name: string) => boolean;
}

interface Entry {
  readonly name: string;
  readonly isFolder: boolean;
  readonly isIgnored: boolean;
  readonly below: readonly Entry[];
}

/** Without backslashes, which separate folders on Windows. */
const literal = (name: string): string => name.replaceAll(/[*?[#! ]/g, '[$&]').replaceAll(/[\\^`\p{Cc}]/gu, '?');

function translateSegment(segment: string): string {
  if (/^\*{2,}$/.test(segment)) return '**';
  return segment.replaceAll(/\[!|\[[^\]]*\]|\\.|\*+|[ !^`]/gu, (token) => {
    if (token.startsWith('[')) return token.replace('[!', '[^');
    return token.startsWith('*') ? '*' : literal(token.replace(/^\\/, ''));
  });
}

/** `base` is the file's folder with its last slash, or empty. */
function parseGitignore(text: string, base: string): Rule[] {
  return text
    .split(/\r\n?|\n/)
    .filter((line) => !line.startsWith('#') && line.length <= MAX_LINE && describeDamage(line) === undefined)
    .flatMap((line) => {
      const written = line.replace(/^!/, '').replace(/(?<!\\)\s+$/, '');
      const name = written.replace(/\/$/, '');
      const segments = (name.includes('/') ? name.replace(/^\//, '') : `**/${name}`).split('/');
      // Such a line matches nothing in git, but Docker would clean it into one that does.
      if (segments.some((segment) => /^\.{0,2}$/.test(segment))) return [];
      const pattern = (literal(base) + segments.map(translateSegment).join('/')).replace(/^#/, '[#]');
      try {
        const facts = { isException: line.startsWith('!'), isForFolders: name !== written };
        return [{ pattern, ...facts, ...compilePattern(pattern) }];
      } catch (error) {
        // git skips an invalid pattern too.
        if (error instanceof SyntaxError) return [];
        throw error;
      }
    });
}

const findRule = (rules: readonly Rule[], name: string, isFolder: boolean): Rule | undefined =>
  rules.findLast((rule) => (isFolder || !rule.isForFolders) && rule.matches(name));

/** The way from the top of the folder's repository down to it. `above` are the rules that still apply there. */
async function descend(folder: string, readText: FolderReader['readText']) {
  const repository = findRepository(path.resolve(folder));
  const top = repository ?? path.resolve(folder);
  const readRules = async (base: string): Promise<Rule[]> =>
    parseGitignore((await readText(top, `${base}.gitignore`)) ?? '', base);
  let prefix = '';
  let above: Rule[] = [];
  let isTracked = repository !== undefined;
  for (const part of path.relative(top, folder).split(path.sep).filter(Boolean)) {
    above.push(...(await readRules(prefix)));
    // A folder that git ignores, such as dist, is deployed on purpose.
    if (findRule(above, prefix + part, true)?.isException === false) {
      above = [];
      isTracked = false;
    }
    prefix += `${part}/`;
  }
  return { top, prefix, above, isTracked, isFolderIgnored: repository !== undefined && !isTracked, readRules };
}

export async function placeInRepository(
  folder: string,
  readText: FolderReader['readText'],
): Promise<string | undefined> {
  const { top, prefix, isTracked } = await descend(folder, readText);
  // A repository in the home folder is for the user's settings.
  return isTracked && top !== homedir() ? prefix : undefined;
}

/** What git ignores on this computer alone. The global file counts at its usual places, and where ~/.gitconfig names it. */
async function readExcludes(top: string, readText: FolderReader['readText']): Promise<Rule[]> {
  const config = process.env['XDG_CONFIG_HOME'] ?? path.join(homedir(), '.config');
  const settings = await readText(homedir(), '.gitconfig').catch(() => undefined);
  const named = /^[ \t]*excludesfile[ \t]*=[ \t]*"?([^"\r\n]+)/im.exec(settings ?? '')?.[1]?.trim();
  const files = [
    ...(named === undefined ? [] : [path.resolve(homedir(), named.replace(/^~\//, ''))]),
    path.join(config, 'git/ignore'),
    path.join(homedir(), '.gitignore_global'),
    path.join(top, '.git/info/exclude'),
  ];
  const texts = await Promise.all(
    files.map((file) => readText(path.dirname(file), path.basename(file)).catch(() => undefined)),
  );
  return parseGitignore(texts.join('\n'), '');
}

export async function translateGitignore(
  folder: string,
  readText: FolderReader['readText'],
  withExcludes = false,
  named: readonly string[] = [],
): Promise<GitIgnored> {
  const { top, prefix, above: ofRepository, isFolderIgnored, readRules } = await descend(folder, readText);
  const above = [...(withExcludes ? await readExcludes(top, readText) : []), ...ofRepository];
  const all = [...above];
  const reopening = new Set<Rule>();
  const names: string[] = [];
  let count = 0;
  async function walk(base: string, inherited: readonly Rule[]): Promise<Entry[]> {
    // The deploy reports a folder that can't be read.
    const found = await listEntries(path.join(top, base)).catch(() => []);
    if ((count += found.length) > MAX_ENTRIES)
      throw invalidInput(`${folder} has more than ${MAX_ENTRIES} files and folders. Choose the folder of one app.`);
    const own = found.some(({ name }) => name === '.gitignore') ? await readRules(base) : [];
    all.push(...own);
    const rules = [...inherited, ...own];
    const entries: Entry[] = [];
    for (const one of found.filter(({ name }) => name !== '.git' && name !== 'node_modules')) {
      const name = base + one.name;
      const isFolder = one.type.isDirectory();
      const rule = findRule(rules, name, isFolder);
      const isIgnored = rule?.isException === false;
      if (isIgnored) names.push(name.slice(prefix.length));
      if (isFolder && rule?.isException === true) reopening.add(rule);
      const below = isFolder && !isIgnored ? await walk(`${name}/`, rules) : [];
      entries.push({ name: one.name, isFolder, isIgnored, below });
    }
    return entries;
  }
  const entries = await walk(prefix, above);
  for (const file of named) {
    const places = file.split('/').map((_, index, parts) => parts.slice(0, index + 1).join('/'));
    const ignored = places.find((place) => findRule(all, prefix + place, place !== file)?.isException === false);
    if (ignored !== undefined && !names.includes(ignored)) names.push(ignored);
  }
  const lines = toLines(all, reopening, literal(prefix));
  const corrections = correct(entries, parseDockerignore(lines.join('\n'), '.gitignore', '/'), '');
  return { lines: [...lines, ...corrections], names, ...(isFolderIgnored && { isFolderIgnored }) };
}

/** `reopening`: the exceptions that bring a folder back. */
function toLines(rules: readonly Rule[], reopening: ReadonlySet<Rule>, prefix: string): string[] {
  const lines: string[] = [];
  for (const rule of rules) {
    const pattern = rule.pattern.startsWith(prefix)
      ? rule.pattern.slice(prefix.length).replace(/^#/, '[#]')
      : /(?:^|\/)(\*\*\/.+)/.exec(prefix.startsWith(rule.pattern.split('**')[0] ?? '') ? rule.pattern : '')?.[1];
    // `!*/` only lets git look into folders. In Docker it would bring back every file.
    if (pattern === undefined || (rule.isException && rule.isForFolders && pattern.endsWith('*'))) continue;
    // Docker brings back all that is in the folder, so the earlier lines for every depth are repeated.
    const repeated = reopening.has(rule) ? lines.filter((line) => /^!?\*\*\/[^/]*$/.test(line)) : [];
    lines.push(
      (rule.isException ? '!' : '') + pattern,
      ...repeated.map((line) => line.replace('**/', () => `${pattern}/**/`)),
    );
  }
  return lines;
}

function correct(entries: readonly Entry[], parent: Verdict, base: string): string[] {
  return entries.flatMap(({ name, isFolder, isIgnored, below }) => {
    const verdict = parent.of(name);
    const line = base + literal(name);
    if (isIgnored && !verdict.isIgnored) return [line];
    // Docker skips a line for a folder that is excluded already, so this one names its content.
    if (isIgnored) return isFolder && verdict.maySendBelow() ? [`${line}/**`] : [];
    return isFolder ? correct(below, verdict, `${line}/`) : verdict.isIgnored ? [`!${line}`] : [];
  });
}
