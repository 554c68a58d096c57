import path from 'node:path';
import type { GitIgnored } from '../../core/ports/programs';
import type { Draft } from './draft';
import { lines } from './text';
import { BUILT_FILES, NEEDED } from '../../core/deploy/pack/ignoredFiles';

/** `.git` is never sent, but `docker build` would take it. */
const IGNORED = ['.env*', '**/.env*', '**/*.env', '.git', '**/.git', 'node_modules', '**/node_modules'];
/** A line for files at every depth, by a name with an extension. */
const FOR_FILES = /^\*\*\/[^/]+\.[^/]+$/;

const holds = (name: string, entry: string): boolean => `${path.posix.normalize(entry)}/`.startsWith(`${name}/`);

export const isNeeded = (name: string, { entry }: Draft): boolean =>
  NEEDED.test(name) || (entry !== undefined && holds(name, entry));

/** The text of a new .dockerignore. */
export function ignoreList({ ignored, entry }: Draft, git: GitIgnored): string {
  const fromGit = [
    ...git.lines,
    ...git.names.filter((name) => NEEDED.test(name)).map((name) => `!${name}`),
    ...(entry === undefined ? [] : keepBuilt(path.posix.normalize(entry), git)),
  ];
  // Ours come last, so that no exception brings a secret back.
  const text = lines`
    ${fromGit.length > 0 && ['# From .gitignore', fromGit, '', '# Secrets and build output']}
    ${IGNORED}
    ${git.lines.some((line) => line.startsWith('!**')) && '**/node_modules/**'}
    ${ignored}
  `;
  return `${text}\n`;
}

/** If git ignores the entry, its folder was built on this computer and must be sent. Lines such as `*.pem` still apply inside it. */
function keepBuilt(entry: string, git: GitIgnored): string[] {
  if (!git.names.some((name) => holds(name, entry))) return [];
  const [folder = '', ...rest] = entry.split('/');
  if (rest.length === 0) return [`!${entry}`];
  const still = git.lines.filter((line) => FOR_FILES.test(line) && !BUILT_FILES.test(line));
  return [`!${folder}`, `!${folder}/**`, ...still.map((line) => `${folder}/${line}`)];
}
