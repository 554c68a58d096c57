import { runProgram } from '../system/program';
import type { Commit, History } from '../../core/model/deploys/commit';
import { parseCommit } from '../../core/parse/gitCommit';
import { consentOf, DISMISS_OPTION, type Consent } from '../../core/model/gate';

/** The header of a commit ends long before this. */
const MAX_LINES = 100;

export const isShallowPush = (): boolean => 'GIT_SHALLOW_FILE' in process.env;

export const readPushOptions = (): string[] =>
  Object.entries(process.env).flatMap(([name, value = '']) => (/^GIT_PUSH_OPTION_\d/.test(name) ? value : []));

/** Runs in the hook, whose environment has the push's options. */
export function readConsent(): Consent {
  const options = readPushOptions();
  const start = `${DISMISS_OPTION}=`;
  const dismiss = options.flatMap((option) => (option.startsWith(start) ? option.slice(start.length) : []));
  return consentOf('push', (option) => options.includes(option), dismiss);
}

async function readHead(repository: string, id: string): Promise<Commit> {
  const lines: string[] = [];
  const onLine = (line: string): void => {
    if (lines.length < MAX_LINES) lines.push(line);
  };
  await runProgram(['git', `--git-dir=${repository}`, 'cat-file', 'commit', id], { onLine });
  return parseCommit(id, lines.join('\n'));
}

export async function readHistory(repository: string, commit: string, expected: readonly Commit[]): Promise<History> {
  const ancestors = [];
  for (const other of new Set(expected.map(({ id }) => id)))
    if ((await runProgram(['git', `--git-dir=${repository}`, 'merge-base', '--is-ancestor', other, commit])) === 0)
      ancestors.push(other);
  return { head: await readHead(repository, commit), ancestors, isShallow: isShallowPush() };
}
