/** In a monorepo, the paths of a Dockerfile often start at a folder above its own. Docker calls that folder the context. */
import { homedir } from 'node:os';
import path from 'node:path';
import { invalidInput } from '../../model/errors';
import type { DeploySource } from '../../ports/apps';
import type { FolderReader } from '../../ports/programs';
import { flagValue, listOf, mountOf, parseDockerfile, unquoted, wordsOf, type Instruction } from '../dockerfile/parse';

export interface NeededContext {
  readonly folder: string;
  /** The first instruction that needs it. */
  readonly line: number;
}

const MAX_LEVELS = 8;
const WILDCARD = /[*?[]/;
const WORKSPACE_FILES = ['package.json', 'go.work', 'go.mod', 'Cargo.toml', 'pyproject.toml'];

const relativePath = (from: string, to: string): string => path.relative(from, to).replaceAll(path.sep, '/');

/** The same source with the folder that is sent as its `folder`. @throws ClusterError invalidInput */
export async function fromContext(folders: FolderReader, source: DeploySource): Promise<DeploySource> {
  if (source.kind !== 'docker' || source.context === undefined) return source;
  const { context, ...rest } = source;
  const usual = (await folders.list(source.folder, '.')).find((name) => name.toLowerCase() === 'dockerfile');
  const dockerfile = relativePath(context, path.join(source.folder, source.dockerfile ?? usual ?? 'Dockerfile'));
  if (dockerfile.startsWith('../') || path.isAbsolute(dockerfile))
    throw invalidInput(`${context} does not contain the Dockerfile. Choose a folder above ${source.folder}.`);
  return { ...rest, folder: context, dockerfile };
}

/** The paths that an instruction takes from the context. Without `expand`, those with a variable are left out. */
export function sourcesOf(instruction: Instruction, expand?: (word: string) => string): string[] {
  const { name, rest, flags } = instruction;
  const isCopy = ['COPY', 'ADD'].includes(name) && flagValue(instruction, 'from') === undefined;
  const mounted = flags
    .map(mountOf)
    .filter((mount) => (mount?.get('type') ?? 'bind') === 'bind' && mount?.has('from') === false)
    .flatMap((mount) => mount?.get('source') ?? mount?.get('src') ?? []);
  const copied = isCopy ? (listOf(rest) ?? wordsOf(rest).map(unquoted)).slice(0, -1) : [];
  const paths = [...mounted, ...copied].filter((source) => !/^<<|^git@|:\/\//.test(source));
  return expand === undefined ? paths.filter((source) => !source.includes('$')) : paths.map(expand);
}

/** If a name has wildcards, only its start and its end are compared. As in Docker, `..` does not leave the folder. */
async function exists(folders: FolderReader, folder: string, source: string): Promise<boolean> {
  let parent = '.';
  for (const part of path.posix.join('/', source).split('/').filter(Boolean)) {
    const names = await folders.list(folder, parent).catch((): string[] => []);
    const [start = '', ...others] = part.split(/[*?[\]]/);
    if (others.length > 0) return names.some((name) => name.startsWith(start) && name.endsWith(others.at(-1) ?? ''));
    if (!names.includes(part)) return false;
    parent += `/${part}`;
  }
  return true;
}

/** The first instruction whose files are not in the folder. A wildcard beside other sources may match nothing. */
async function findUnmet(
  folders: FolderReader,
  folder: string,
  instructions: readonly Instruction[],
): Promise<Instruction | undefined> {
  for (const instruction of instructions) {
    const sources = sourcesOf(instruction);
    const found = await Promise.all(sources.map((source) => exists(folders, folder, source)));
    const isOptional = (source: string): boolean =>
      WILDCARD.test(source) && (found.includes(true) || source.endsWith('*'));
    if (sources.some((source, index) => found[index] === false && !isOptional(source))) return instruction;
  }
  return undefined;
}

const readInstructions = async (folders: FolderReader, folder: string): Promise<readonly Instruction[]> =>
  parseDockerfile((await folders.readText(folder, 'Dockerfile')) ?? '');

/** Whether the folder has all that its Dockerfile copies. */
export const hasAllSources = async (folders: FolderReader, folder: string): Promise<boolean> =>
  (await findUnmet(folders, folder, await readInstructions(folders, folder))) === undefined;

/**
 * The nearest folder above that has all that the Dockerfile copies, if the Dockerfile needs it or it is the `known` one. The search
 * ends at the top of the repository, and below the home folder.
 */
export async function findContext(
  folders: FolderReader,
  own: string,
  known?: string,
): Promise<NeededContext | undefined> {
  const instructions = await readInstructions(folders, own);
  const unmet = await findUnmet(folders, own, instructions);
  let folder = own;
  let names = await folders.list(own, '.');
  for (let level = 0; level < MAX_LEVELS && !names.includes('.git'); level++) {
    folder = path.dirname(folder);
    if ([homedir(), path.dirname(folder)].includes(folder)) break;
    names = await folders.list(folder, '.').catch(() => []);
    // After `COPY . .`, only a path such as apps/web in a later step shows that the whole workspace is meant.
    const below = relativePath(folder, own);
    const isWorkspace = level > 0 && WORKSPACE_FILES.some((name) => names.includes(name));
    const naming = instructions.find(({ rest }) => isWorkspace && rest.replaceAll('/usr/src/', '').includes(below));
    const line = (unmet ?? naming)?.line ?? (folder === known ? 1 : undefined);
    if (line !== undefined && (await findUnmet(folders, folder, instructions)) === undefined) return { folder, line };
  }
  return undefined;
}
