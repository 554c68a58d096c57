import * as v from 'valibot';
import { runProgram } from '../system/program';

export const CommitId = v.pipe(v.string(), v.regex(/^[\da-f]{7,64}$/));

/** What the hook knows of a push. */
export const PushHistory = v.object({
  commit: CommitId,
  /** Those of the expected commits that are in its history. */
  ancestors: v.array(CommitId),
  isShallow: v.boolean(),
  /** The push has `-o force`. */
  isForced: v.boolean(),
});
export type PushHistory = v.InferOutput<typeof PushHistory>;

export const isShallowPush = (): boolean => 'GIT_SHALLOW_FILE' in process.env;

export const readPushOptions = (): string[] =>
  Object.entries(process.env).flatMap(([name, value = '']) => (/^GIT_PUSH_OPTION_\d/.test(name) ? value : []));

/** Runs in the hook, whose environment has the push's options. */
export async function readHistory(
  repository: string,
  commit: string,
  expected: readonly string[],
): Promise<PushHistory> {
  const ancestors = [];
  for (const other of new Set(expected))
    if ((await runProgram(['git', `--git-dir=${repository}`, 'merge-base', '--is-ancestor', other, commit])) === 0)
      ancestors.push(other);
  return { commit, ancestors, isShallow: isShallowPush(), isForced: readPushOptions().includes('force') };
}
