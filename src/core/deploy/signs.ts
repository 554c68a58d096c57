/** Finds what an app's files show of the libraries that it uses. */
import type { FolderReader } from '../ports/tools';

export interface SentFiles {
  readonly folders: FolderReader;
  readonly folder: string;
  readonly names: readonly string[];
}

export interface Rule {
  readonly files: RegExp;
  /** Its first group is the name, unless `sign` is given. */
  readonly pattern: RegExp;
  readonly sign?: string;
}

export interface Sign {
  /** Follows "The app uses". */
  readonly sign: string;
  /** The file that shows it. */
  readonly source: string;
}

export const PACKAGE = /(?:^|\/)package\.json$/;
export const PYTHON = /(?:^|\/)(?:requirements(?:[^/]*|\/[^/]*)\.(?:txt|in)|pyproject\.toml|Pipfile|setup\.py)$/;

const GEMFILE = /(?:^|\/)Gemfile$/;

/** `names` are alternatives of a regular expression. */
export const inPackage = (names: string): Rule => ({
  files: PACKAGE,
  pattern: new RegExp(`"dependencies"\\s*:[^}]{0,50000}"(${names})"\\s*:`),
});
export const inPython = (names: string): Rule => ({
  files: PYTHON,
  pattern: new RegExp(`(?<![\\w.-])(${names})(?![\\w.-])`, 'i'),
});
export const inGemfile = (names: string): Rule => ({
  files: GEMFILE,
  pattern: new RegExp(`^gem[ (]+["'](${names})["']`, 'm'),
});

const MAX_FILES = 50;

/** The first rule that a file matches outside its comments. */
export async function findSign<Found extends Rule>(
  { folders, folder, names }: SentFiles,
  rules: readonly Found[],
): Promise<(Sign & { readonly rule: Found }) | undefined> {
  const own = names.filter((name) => !/(?:^|\/)(?:node_modules|site-packages|vendor)\//.test(name));
  for (const rule of rules) {
    for (const source of own.filter((name) => rule.files.test(name)).slice(0, MAX_FILES)) {
      const text = (await folders.readText(folder, source).catch(() => undefined)) ?? '';
      const comments = source.endsWith('go.mod') ? /^.*\/\/ indirect|^\s?\/\/.*/gm : /(?:^|\s)(?:#|\/\/).*/g;
      const found = rule.pattern.exec(text.replaceAll(comments, ''));
      if (found !== null) return { sign: rule.sign ?? found[1] ?? '', source, rule };
    }
  }
  return undefined;
}
