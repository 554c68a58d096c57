import * as v from 'valibot';
import { runProgram } from '../system/program';
import type { Commit } from '../../core/model/deploys/commit';
import { parseCommit } from '../../core/parse/gitCommit';
import { CommitId, CommitSchema } from '../../protocol/deploy/commit';

/** The header of a commit ends long before this. */
const MAX_LINES = 100;

/** What the hook knows of a push. */
export const PushHistory = v.object({
  head: CommitSchema,
  /** Those of the expected commits that are in its history. */
  ancestors: v.array(CommitId),
  isShallow: v.boolean(),
  /** It has only the app's folder, as with `git subtree push`, so its commits are not those of the repository. */
  isSubtree: v.optional(v.boolean()),
  /** The push has `-o force`. */
  isForced: v.boolean(),
  /** The push has `-o erase-data`. */
  erasesData: v.optional(v.boolean()),
});
export type PushHistory = v.InferOutput<typeof PushHistory>;

export const isShallowPush = (): boolean => 'GIT_SHALLOW_FILE' in process.env;

export const readPushOptions = (): string[] =>
  Object.entries(process.env).flatMap(([name, value = '']) => (/^GIT_PUSH_OPTION_\d/.test(name) ? value : []));

async function readHead(repository: string, id: string): Promise<Commit> {
  const lines: string[] = [];
  const onLine = (line: string): void => {
    if (lines.length < MAX_LINES) lines.push(line);
  };
  await runProgram(['git', `--git-dir=${repository}`, 'cat-file', 'commit', id], { onLine });
  return parseCommit(id, lines.join('\n'));
}

/** Runs in the hook, whose environment has the push's options. */
export async function readHistory(
  repository: string,
  commit: string,
  expected: readonly Commit[],
): Promise<PushHistory> {
  const ancestors = [];
  for (const other of new Set(expected.map(({ id }) => id)))
    if ((await runProgram(['git', `--git-dir=${repository}`, 'merge-base', '--is-ancestor', other, commit])) === 0)
      ancestors.push(other);
  const head = await readHead(repository, commit);
  const options = readPushOptions();
  return {
    head,
    ancestors,
    isShallow: isShallowPush(),
    isForced: options.includes('force'),
    erasesData: options.includes('erase-data'),
  };
}
