import { stat } from 'node:fs/promises';
import { TIME_LIMITS } from '../../core/git/alias';
import { invalidInput } from '../../core/model/errors';
import type { Repository, UserRepositories } from '../../core/ports/programs';
import { checkVersion, readPrefix, runGitOrThrow } from './repository';
import { runGit, type GitRun } from './runGit';

/** `findProgram` resolves with the path of git, or with its name if it is on the PATH. */
export const createRepositories = (findProgram: () => Promise<string>): UserRepositories => ({
  read: async (folder, signal) => await read({ program: await findProgram(), folder, signal }),

  async setRemote(folder, name, url, signal) {
    const run = { program: await findProgram(), folder, signal };
    if ((await read(run)).remotes.has(name)) {
      // It fails if there is none.
      await runGit(['config', '--unset-all', `remote.${name}.pushurl`], run);
      await runGitOrThrow(['config', '--replace-all', `remote.${name}.url`, url], run);
    } else await runGitOrThrow(['remote', 'add', name, url], run);
    // There is nothing to fetch, and `git fetch --all` would fail.
    await runGitOrThrow(['config', `remote.${name}.skipFetchAll`, 'true'], run);
    return await addTimeLimits(run);
  },
});

/** OpenSSH's program at the start of a command. Other programs, such as plink, would refuse its options. */
const OPENSSH = /^(?:(?:\S*[/\\])?ssh(?:\.exe)?|(["'])[^"']*[/\\]ssh(?:\.exe)?\1)(?:\s|$)/i;

/** Without them, a push waits for hours if its node dies. git has no such setting for one remote, so they apply to the repository. */
async function addTimeLimits(run: GitRun): Promise<{ lacksTimeLimits: boolean }> {
  const own = (await runGit(['config', 'core.sshCommand'], run)).stdout;
  // The user's own value may be inherited, and a copy would hide her later changes. Ours would also take the place of GIT_SSH.
  if (own === '' && !('GIT_SSH' in process.env))
    await runGitOrThrow(['config', 'core.sshCommand', `ssh ${TIME_LIMITS}`], run);
  return { lacksTimeLimits: OPENSSH.test(own.trim()) && !/ServerAliveInterval/i.test(own) };
}

async function read(run: GitRun): Promise<Repository> {
  const { folder } = run;
  if ((await stat(folder).catch(() => undefined))?.isDirectory() !== true)
    throw invalidInput(`${folder} is not a folder. Choose the folder of the app.`);
  await checkVersion(run);
  const prefix = await readPrefix(run);
  if (prefix === undefined) throw invalidInput(`${folder} is not a git repository. Run git init there, and commit.`);
  if (prefix !== '')
    throw invalidInput(
      `${folder} is only a part of a repository, but git push sends the whole repository. Choose the repository's root folder, or use Deploy App.`,
    );
  const branch = (await runGit(['symbolic-ref', '--short', '--quiet', 'HEAD'], run)).stdout.trim();
  const { stdout } = await runGit(['config', '-z', '--get-regexp', String.raw`^remote\..*\.(push)?url$`], run);
  const remotes = new Map<string, string[]>();
  for (const [, name = '', url = ''] of stdout.matchAll(/remote\.([^\n]*)\.(?:url|pushurl)\n([^\0]*)\0/g))
    remotes.set(name, [...(remotes.get(name) ?? []), url]);
  return { ...(branch !== '' && { branch }), remotes };
}
