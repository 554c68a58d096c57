import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { invalidInput } from '../../core/model/errors';
import { checkLimits } from '../folder/folderLimits';
import { listFiles, runGitOrThrow, type GitFolder } from './repository';
import type { GitRun } from './runGit';

const AUTHOR = { NAME: 'Deis: Cheap Cluster', EMAIL: 'vscode@localhost' };

interface SnapshotOptions {
  /** A temporary folder. */
  readonly files: string;
  /** Undefined: the folder is in no repository. */
  readonly gitFolder: GitFolder | undefined;
  /** The files as they are now, or as they were committed last. */
  readonly what: 'files' | 'commit';
}

export interface Snapshot {
  readonly commit: string;
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * Makes a commit without changing the folder or its repository: index and new objects are in the temporary folder. `.gitignore` is
 * respected.
 */
export async function makeSnapshot(run: GitRun, { files, gitFolder, what }: SnapshotOptions): Promise<Snapshot> {
  const environment = await prepare(run, files, gitFolder);
  const inside = { ...run, environment };
  const tree =
    what === 'files' ? await writeTree(inside, gitFolder) : `HEAD:${gitFolder?.prefix.replace(/\/$/, '') ?? ''}`;
  const parent = gitFolder?.isWhole === true ? ['-p', 'HEAD'] : [];
  const { stdout } = await runGitOrThrow(
    ['-c', 'commit.gpgSign=false', 'commit-tree', '-m', 'Deployed from VS Code', ...parent, tree],
    { ...inside, environment: { ...environment, ...identity() } },
  );
  return { commit: stdout.trim(), environment };
}

async function prepare(run: GitRun, files: string, gitFolder: GitFolder | undefined): Promise<Record<string, string>> {
  if (gitFolder === undefined) {
    const repository = path.join(files, 'repository');
    await runGitOrThrow(['init', '--quiet', '--bare', '--template=', repository], run);
    return { GIT_DIR: repository, GIT_WORK_TREE: run.folder };
  }
  const { stdout } = await runGitOrThrow(['rev-parse', '--git-path', 'objects'], run);
  const objects = path.join(files, 'objects');
  await mkdir(path.join(objects, 'info'), { recursive: true });
  const repositoryObjects = path.resolve(run.folder, stdout.replace(/\r?\n$/, ''));
  await writeFile(path.join(objects, 'info', 'alternates'), `${repositoryObjects}\n`);
  return { GIT_INDEX_FILE: path.join(files, 'index'), GIT_OBJECT_DIRECTORY: objects };
}

async function writeTree(run: GitRun, gitFolder: GitFolder | undefined): Promise<string> {
  // Knows the files that are committed although .gitignore names them.
  if (gitFolder?.hasCommits === true) await runGitOrThrow(['read-tree', 'HEAD'], run);
  await checkSize(run);
  await runGitOrThrow(
    ['-c', 'core.safecrlf=false', '-c', 'advice.addEmbeddedRepo=false', 'add', '--all', '--', '.'],
    run,
  );
  const prefix = gitFolder === undefined || gitFolder.prefix === '' ? [] : [`--prefix=${gitFolder.prefix}`];
  return (await runGitOrThrow(['write-tree', ...prefix], run)).stdout.trim();
}

async function checkSize(run: GitRun): Promise<void> {
  const names = await listFiles(run);
  if (names.length === 0) {
    throw invalidInput(`${run.folder} has no files to deploy.`);
  }
  await checkLimits(run.folder, names, '.gitignore');
}

/** git refuses to commit without a name. */
const identity = (): Record<string, string> =>
  Object.fromEntries(
    ['AUTHOR', 'COMMITTER'].flatMap((role) =>
      Object.entries(AUTHOR).map(([part, value]) => [`GIT_${role}_${part}`, value]),
    ),
  );
