import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { lstat, mkdir, readFile } from 'node:fs/promises';
import { LFS_POINTER } from '../../core/deploy/source/unfetchedFiles';
import { formatSize } from '../../core/model/format';
import { AgentError } from '../errors';
import { LIMITS } from '../../protocol/rules';
import { mustRun } from '../system/program';
import { lines } from '../system/lines';
import { reportIfUnexpected } from '../system/unexpected';

const LFS_POINTER_BYTES = { least: 120, most: 1_024 };

/** Counts before anything is written: a small push can expand to a huge number of files. Resolves with the submodules. */
async function measure(repository: string, commit: string, freeBytes: number): Promise<string[]> {
  const words = [`--git-dir=${repository}`, '-c', 'core.quotePath=false', 'ls-tree', '-r', '-t', '-l', commit];
  const git = spawn('git', words, { stdio: ['ignore', 'pipe', 'ignore'] });
  const ended = once(git, 'close');
  const submodules: string[] = [];
  let entries = 0;
  let bytes = 0;
  for await (const line of lines(git.stdout)) {
    const [, type, size, name = ''] = /^\d+ (\w+) \w+ +(\S+)\t(.*)/.exec(line) ?? [];
    if (type === 'commit') submodules.push(name);
    entries += 1;
    bytes += Number(size) || 0;
    if (entries > LIMITS.commitFiles || bytes > LIMITS.archiveBytes) {
      const limit = entries > LIMITS.commitFiles ? `${LIMITS.commitFiles} files` : formatSize(LIMITS.archiveBytes);
      throw new AgentError('invalidInput', `The commit has more than ${limit}. Remove some, or use Deploy App.`);
    }
  }
  if ((await ended)[0] !== 0) throw new AgentError('invalidInput', "git can't read the commit. Run git fsck.");
  // The files are stored three times: here, in the agent's folder, and in the builder's cache.
  if (3 * (bytes + 4_096 * entries) + LIMITS.diskReserveBytes > freeBytes)
    throw new AgentError(
      'diskFull',
      `Not enough disk space for the build: ${formatSize(freeBytes)} free. Destroy an app.`,
    );
  return submodules;
}

/**
 * Writes a commit into a new folder, as a clone would have it. `git archive` would leave out what is marked export-ignore.
 * Resolves with the paths of its submodules, which are empty folders.
 */
export async function checkOut(
  repository: string,
  commit: string,
  folder: string,
  freeBytes: number,
): Promise<string[]> {
  const submodules = await measure(repository, commit, freeBytes);
  await mkdir(folder);
  await mustRun(['git', `--git-dir=${repository}`, `--work-tree=${folder}`, 'read-tree', '--reset', '-u', commit]);
  return submodules;
}

/** An app without these files could start and still be broken. `names` are those that .dockerignore lets through. */
export async function refuseMissingFiles(
  folder: string,
  names: readonly string[],
  submodules: readonly string[],
): Promise<void> {
  const refuse = (problem: string): never => {
    throw new AgentError('invalidInput', `${problem}. List it in .dockerignore, or use Deploy App.`);
  };
  for (const name of submodules) if (names.includes(name)) refuse(`git push does not send the submodule ${name}`);
  for (const name of names) {
    const stats = await lstat(`${folder}/${name}`).catch(reportIfUnexpected);
    if (stats?.isFile() !== true || stats.size < LFS_POINTER_BYTES.least || stats.size > LFS_POINTER_BYTES.most)
      continue;
    if ((await readFile(`${folder}/${name}`, 'latin1')).startsWith(LFS_POINTER))
      refuse(`git push does not send ${name}, which is in Git LFS`);
  }
}
