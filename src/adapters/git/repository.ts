import { type ClusterError, invalidInput } from '../../core/model/errors';
import { runGit, type GitResult, type GitRun } from './runGit';

/** The first version that reads GIT_SSH_COMMAND. */
const MIN_VERSION = [2, 3] as const;

/** The part of a repository that a folder is. */
export interface GitFolder {
  /** Empty for the whole repository, else `folder/in/it/`. */
  readonly prefix: string;
  /** The last commit contains the folder. */
  readonly hasCommits: boolean;
  /** The commits can be pushed as they are: the folder is a whole repository, with its whole history. */
  readonly isWhole: boolean;
}

/** @throws ClusterError invalidInput if git is missing, broken or too old */
export async function checkVersion(run: GitRun): Promise<void> {
  const { stdout, stderr, exitCode } = await runGit(['--version'], run);
  const [, major, minor] = /git version (\d{1,4})\.(\d{1,4})/.exec(stdout) ?? [];
  if (exitCode !== 0 || major === undefined) {
    throw invalidInput(`git does not work on this computer: ${(stderr || stdout).trim().slice(0, 300) || 'no answer'}`);
  }
  if (Number(major) < MIN_VERSION[0] || (Number(major) === MIN_VERSION[0] && Number(minor) < MIN_VERSION[1])) {
    throw invalidInput(`git ${major}.${minor ?? 0} is too old: version ${MIN_VERSION.join('.')} or later is needed.`);
  }
}

/** The folder's place in its repository. Undefined if it is in none. */
export async function readPrefix(run: GitRun): Promise<string | undefined> {
  const found = await runGit(['rev-parse', '--show-prefix'], { ...run, environment: { LC_ALL: 'C' } });
  if (found.exitCode !== 0) {
    // Also said of a repository that belongs to another user: git then names the setting to change.
    if (/not a git repository/i.test(found.stderr)) return undefined;
    throw gitFailed(found);
  }
  return found.stdout.replace(/\r?\n$/, '');
}

/** Undefined if the folder is in no repository, or its repository ignores all of it, as it may `dist`. */
export async function readGitFolder(run: GitRun): Promise<GitFolder | undefined> {
  const prefix = await readPrefix(run);
  if (prefix === undefined) return undefined;
  const hasCommits = (await runGit(['rev-parse', '--verify', '--quiet', `HEAD:${prefix}`], run)).exitCode === 0;
  if (!hasCommits && prefix !== '' && (await listFiles(run)).length === 0) return undefined;
  return { prefix, hasCommits, isWhole: hasCommits && prefix === '' && !(await lacksHistory(run)) };
}

/**
 * Servers refuse the commits of a shallow clone. A partial clone would first have to load old files from its origin, which the
 * environment of a push does not allow.
 */
async function lacksHistory(run: GitRun): Promise<boolean> {
  const { stdout } = await runGit(['rev-parse', '--is-shallow-repository'], run);
  if (stdout.trim() === 'true') return true;
  const names = String.raw`^(extensions\.partialclone|remote\..*\.promisor)$`;
  return (await runGit(['config', '--get-regexp', names], run)).exitCode === 0;
}

/** The files of the folder that git does not ignore. */
export async function listFiles(run: GitRun): Promise<string[]> {
  const listed = await runGitOrThrow(['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', '.'], run);
  return listed.stdout.split('\0').filter((name) => name !== '');
}

/** Runs a command that must succeed. @throws ClusterError invalidInput with what git says */
export async function runGitOrThrow(args: readonly string[], run: GitRun): Promise<GitResult> {
  const result = await runGit(args, run);
  if (result.exitCode !== 0) throw gitFailed(result);
  return result;
}

function gitFailed({ stderr }: GitResult): ClusterError {
  const reason = stderr.trim().split('\n').slice(0, 4).join(' ').slice(0, 500);
  return invalidInput(`git can't read the folder: ${reason || 'it gave no reason'}`);
}
