import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import type { GitClient, GitPush, GitState } from '../../core/ports/programs';
import { checkVersion, readGitFolder, runGitOrThrow } from './repository';
import { runGit, type GitResult, type GitRun } from './runGit';
import { makeSnapshot } from './snapshot';
import { HOST_ALIAS, writeSshFiles } from './sshFiles';
import { readHistory, sharesHistory } from './history';

const BRANCH = 'refs/heads/master';

/** `findProgram` resolves with the path of git, or with its name if it is on the PATH. */
export const createGitClient = (findProgram: () => Promise<string>): GitClient => ({
  read: async (folder, signal) => await read({ program: await findProgram(), folder, signal }),
  readHistory: async (folder, released, signal) =>
    await readHistory(released, { program: await findProgram(), folder, signal }),
  sharesHistory: async (folder, commits, signal) =>
    await sharesHistory(commits, { program: await findProgram(), folder, signal }),
  async listTracked(folder, signal) {
    const run = { program: await findProgram(), folder, signal };
    return (await runGitOrThrow(['ls-files', '-z', '--recurse-submodules'], run)).stdout.split('\0');
  },
  push: async (request, signal, write) =>
    await push(request, { program: await findProgram(), folder: request.folder, signal, write }),
});

async function read(run: GitRun): Promise<GitState> {
  await checkVersion(run);
  const gitFolder = await readGitFolder(run);
  if (gitFolder?.hasCommits !== true) return { hasCommits: false, changes: [] };
  const { stdout } = await runGitOrThrow(['status', '--porcelain', '-z', '--no-renames', '--', '.'], run);
  return {
    hasCommits: true,
    changes: stdout
      .split('\0')
      .filter((entry) => entry !== '')
      .map((entry) => entry.slice(3)),
  };
}

async function push(request: GitPush, { write, ...run }: GitRun & Required<Pick<GitRun, 'write'>>): Promise<number> {
  const { withChanges } = request;
  await checkVersion(run);
  const files = await mkdtemp(path.join(os.tmpdir(), 'deis-push-'));
  try {
    const gitFolder = await readGitFolder(run);
    const ssh = await writeSshFiles(files, request);
    const send = async (what: { commit: string; environment?: Readonly<Record<string, string>> }): Promise<GitResult> =>
      await runGit(pushArguments(request, what.commit), {
        ...run,
        write,
        environment: { ...what.environment, ...ssh },
      });
    if (gitFolder?.isWhole === true && !withChanges) {
      const result = await send({ commit: 'HEAD' });
      // deis-builder builds only what is new to it.
      if (result.exitCode !== 0 || !isUpToDate(result)) return result.exitCode;
      write('This commit has been deployed before. It is sent again as a new one.\n');
    }
    const what = withChanges || gitFolder?.hasCommits !== true ? 'files' : 'commit';
    return (await send(await makeSnapshot(run, { files, gitFolder, what }))).exitCode;
  } finally {
    // A cancelled git may still have files open.
    await rm(files, { recursive: true, force: true, maxRetries: 10 });
  }
}

/**
 * The address has the form of scp, which hardly any `url.….insteadOf` matches. Hooks of the repository are for its own remotes.
 */
const pushArguments = ({ repository }: GitPush, commit: string): string[] => [
  '-c',
  'push.gpgSign=false',
  '-c',
  'push.followTags=false',
  '-c',
  'push.recurseSubmodules=no',
  'push',
  '--porcelain',
  '--force',
  '--no-verify',
  `${HOST_ALIAS}:${repository}`,
  `${commit}:${BRANCH}`,
];

/** `--porcelain` writes a line for each branch, which begins with `=` if the server has it. */
const isUpToDate = ({ stdout }: GitResult): boolean => /^=\t/m.test(stdout);
