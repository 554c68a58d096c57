import { createHash } from 'node:crypto';
import os from 'node:os';
import type { History } from '../../core/model/deploys/commit';
import { parseCommit } from '../../core/parse/gitCommit';
import { runGitOrThrow } from './repository';
import { runGit, type GitRun } from './runGit';

/** Git must neither lock the user's index nor fetch what a partial clone lacks. */
const READ_ONLY = { GIT_OPTIONAL_LOCKS: '0', GIT_NO_LAZY_FETCH: '1' };
const MAX_COMPARED = 1_000;

async function listCommits(range: string, count: number, run: GitRun) {
  const { stdout } = await runGit(['rev-list', `--max-count=${count}`, '--format=%ct %at %ae', range, '--'], run);
  return [...stdout.matchAll(/^(\d+) (.*)/gm)].map(([, time, authorship]) => ({ time: Number(time), authorship }));
}

/** Whether HEAD has a later version of the commit. Amending and rebasing keep a commit's author and the author's date. */
async function hasRewritten(id: string, run: GitRun): Promise<boolean> {
  const [old] = await listCommits(id, 1, run);
  if (old === undefined) return false;
  const later = await listCommits(`${id}..HEAD`, MAX_COMPARED, run);
  return later.some(({ authorship, time }) => authorship === old.authorship && time >= old.time);
}

async function findAncestor(id: string, run: GitRun): Promise<string[]> {
  const { exitCode } = await runGit(['merge-base', '--is-ancestor', id, 'HEAD'], run);
  return exitCode === 0 || (await hasRewritten(id, run)) ? [id] : [];
}

export async function readHistory(released: string | undefined, given: GitRun): Promise<History> {
  const run = { ...given, environment: READ_ONLY };
  const read = async (...args: string[]): Promise<string> => (await runGitOrThrow(args, run)).stdout;
  const facts = await read('rev-parse', 'HEAD', '--is-shallow-repository', '--show-toplevel');
  const [id = '', isShallow, top = ''] = facts.split(/\r?\n/);
  const [text, changes, ancestors] = await Promise.all([
    read('cat-file', 'commit', id),
    read('status', '--porcelain', '--untracked-files=normal', '--', '.'),
    released === undefined ? [] : findAncestor(released, run),
  ]);
  // The host name is left out, because a Mac changes it with its network.
  const clone = createHash('sha256').update(`${os.homedir()}\n${top}`).digest('hex').slice(0, 12);
  return {
    head: { ...parseCommit(id, text), clone, hasChanges: changes !== '' },
    ancestors,
    isShallow: isShallow === 'true',
  };
}

/** Rejects if the folder has no commit. */
export async function sharesHistory(commits: readonly string[], given: GitRun): Promise<'yes' | 'no' | 'unknown'> {
  const run = { ...given, environment: READ_ONLY };
  const { stdout: facts } = await runGitOrThrow(['rev-parse', '--is-shallow-repository', 'HEAD'], run);
  const { stdout } = await runGit(['rev-list', '--no-walk', '--ignore-missing', ...commits, '--'], run);
  const known = stdout.match(/^[\da-f]+/gm) ?? [];
  if (known.length === 0) return 'unknown';
  if ((await runGit(['merge-base', 'HEAD', ...known], run)).exitCode === 0) return 'yes';
  return facts.startsWith('true') ? 'unknown' : 'no';
}
