/** Finds the workspace of npm, pnpm, Yarn or Bun that a folder is a member of, and the other members. */
import { homedir } from 'node:os';
import path from 'node:path';
import type { FolderReader } from '../../../ports/programs';
import { parseDocument, textsAt } from './documents';
import { packagesOf, readManifest, type Manifest } from './manifest';
import { openProject, type Project } from './project';
import { onceFor } from './readOnce';

export interface Member {
  /** Its path from the root, such as `apps/web`. */
  readonly folder: string;
  readonly manifest: Manifest;
}

/** A workspace, as one of its members sees it. */
export interface Workspace {
  /** An absolute path. */
  readonly root: string;
  readonly own: Member;
  readonly others: readonly Member[];
}

const LIMITS = { depth: 4, patterns: 200, folders: 1000 } as const;

/** `{apps,packages}/*` gives two patterns. */
function expandBraces(pattern: string): string[] {
  const [start = '', choices = '', end = ''] = pattern.split(/[{}]/);
  return choices.split(',').map((choice) => start + choice + end);
}

/** The folders that the root lists, and those that it excludes. Each pattern is split at its slashes. */
async function readPatterns(root: Project) {
  const ofPnpm = textsAt(parseDocument('pnpm-workspace.yaml', await root.read('pnpm-workspace.yaml')), 'packages');
  const manifest = await readManifest(root);
  const ofManifest = [...textsAt(manifest, 'workspaces'), ...textsAt(manifest, 'workspaces.packages')];
  const all = (ofPnpm.length > 0 ? ofPnpm : ofManifest).flatMap(expandBraces).slice(0, LIMITS.patterns);
  const split = (pattern: string): string[] => pattern.split(/[/\\]/).filter((part) => part !== '' && part !== '.');
  return {
    listed: all.filter((pattern) => !pattern.startsWith('!')).map(split),
    excluded: all.filter((pattern) => pattern.startsWith('!')).map((pattern) => split(pattern.slice(1))),
  };
}

type Patterns = Awaited<ReturnType<typeof readPatterns>>;

/** If the pattern has wildcards, only its start and its end are compared. */
function matchesName(pattern: string, name: string): boolean {
  const [start = '', ...rest] = pattern.split('*');
  return rest.length === 0 ? name === start : name.startsWith(start) && name.endsWith(rest.at(-1) ?? '');
}

function matches(pattern: readonly string[], names: readonly string[]): boolean {
  if (pattern.length > 2 * LIMITS.depth) return false;
  const [part, ...rest] = pattern;
  const [name, ...below] = names;
  if (part === '**') return matches(rest, names) || (name !== undefined && matches(pattern, below));
  if (part === undefined || name === undefined) return part === name;
  return matchesName(part, name) && matches(rest, below);
}

const isListed = ({ listed, excluded }: Patterns, names: readonly string[]): boolean =>
  listed.some((pattern) => matches(pattern, names)) && !excluded.some((pattern) => matches(pattern, names));

const mayListBelow = ({ listed }: Patterns, names: readonly string[]): boolean =>
  listed.some(
    (pattern) =>
      (pattern.length > names.length || pattern.includes('**')) && matches(pattern.slice(0, names.length), names),
  );

/** Empty if the folder is not the root of a workspace. */
export async function listMembers(root: Project): Promise<Member[]> {
  const patterns = await readPatterns(root);
  const members: Member[] = [];
  const waiting: string[][] = [[]];
  for (const parent of waiting) {
    const inside = (await root.list(parent.join('/'))).filter((name) => !/^\.|^node_modules$/.test(name));
    for (const names of inside.slice(0, LIMITS.folders).map((name) => [...parent, name])) {
      const folder = names.join('/');
      const manifest = isListed(patterns, names) ? await readManifest(root, folder) : undefined;
      if (manifest !== undefined) members.push({ folder, manifest });
      const hasRoom = names.length < LIMITS.depth && waiting.length < LIMITS.folders;
      if (hasRoom && mayListBelow(patterns, names)) waiting.push(names);
    }
  }
  return members;
}

/** The folders above one that has a package.json, the nearest first. They end at the top of the repository, and below the home folder. */
async function* listAbove(folders: FolderReader, member: string): AsyncGenerator<[folder: string, project: Project]> {
  const open = (folder: string) => openProject(folders, folder).catch(() => undefined);
  let folder = path.resolve(member);
  let project = await open(folder);
  if (project?.names.has('package.json') !== true) return;
  for (let level = 0; level < LIMITS.depth && !project.names.has('.git'); level++) {
    folder = path.dirname(folder);
    project = [homedir(), path.dirname(folder)].includes(folder) ? undefined : await open(folder);
    if (project === undefined) return;
    yield [folder, project];
  }
}

/** The nearest folder above that lists this one. */
export async function findWorkspaceRoot(folders: FolderReader, member: string): Promise<string | undefined> {
  for await (const [folder, project] of listAbove(folders, member))
    if (isListed(await readPatterns(project), path.relative(folder, member).split(path.sep))) return folder;
  return undefined;
}

async function findInvalidList(root: Project): Promise<string | undefined> {
  const ofPnpm = 'pnpm-workspace.yaml';
  if (parseDocument(ofPnpm, await root.read(ofPnpm)) === undefined) return ofPnpm;
  const isInvalid =
    (await root.read('package.json')).includes('"workspaces"') && (await readManifest(root)) === undefined;
  return isInvalid ? 'package.json' : undefined;
}

/** The path of a file in or above the folder that would list the members of a workspace, if it could be read. */
export async function findInvalidWorkspace(folders: FolderReader, top: string): Promise<string | undefined> {
  for await (const [folder, project] of listAbove(folders, top)) {
    const file = await findInvalidList(project);
    if (file !== undefined) return path.relative(top, path.join(folder, file)).replaceAll(path.sep, '/');
  }
  return await findInvalidList(await openProject(folders, top));
}

/** Undefined if the folder is not a member of one. */
export async function readWorkspace(folders: FolderReader, member: string): Promise<Workspace | undefined> {
  const root = await findWorkspaceRoot(folders, member);
  if (root === undefined) return undefined;
  const members = await onceFor(folders, ['members', root], async () => listMembers(await openProject(folders, root)));
  const own = members.find(({ folder }) => path.join(root, folder) === path.resolve(member));
  return own && { root, own, others: members.filter((each) => each !== own) };
}

/** The other members that this one lists. npm and Yarn 1 write such a dependency like one on a published package. */
export function listedSiblings({ others }: Pick<Workspace, 'others'>, { manifest }: Member): Member[] {
  const listed = { ...manifest.peerDependencies, ...packagesOf(manifest) };
  return others.filter((other) => Object.hasOwn(listed, other.manifest.name));
}

/** These members and all that they list, each after its own dependencies. */
export function withDependencies(workspace: Pick<Workspace, 'others'>, members: readonly Member[]): Member[] {
  const seen = new Set<Member>();
  function visit(member: Member): Member[] {
    if (seen.has(member)) return [];
    seen.add(member);
    return [...listedSiblings(workspace, member).flatMap(visit), member];
  }
  return members.flatMap(visit);
}

/** A reader with which a path may leave the member's folder, as `../../packages/db` does, but not the root. */
export function readerOfWorkspace(folders: FolderReader, { root }: Workspace): FolderReader {
  const fromRoot = (folder: string, name: string): string => path.relative(root, path.join(folder, name));
  return {
    ...folders,
    list: (folder, name) => folders.list(root, fromRoot(folder, name)),
    readText: (folder, name, maxMb) => folders.readText(root, fromRoot(folder, name), maxMb),
  };
}
