/** Reads all that decides how a folder without a Dockerfile is built. The steps after this one do no I/O. */
import path from 'node:path';
import { parseProcfile } from '../../core/parse/procfile';
import type { FolderReader, GitIgnored } from '../../core/ports/programs';
import { readWholeCode, type Code } from '../../core/deploy/project/facts/code';
import { readCommands } from './commands';
import { readGo, type GoFacts } from './go';
import { readMember, type MemberFacts } from '../../core/deploy/project/facts/member';
import { readNode, type NodeFacts } from '../../core/deploy/project/facts/node';
import { isPlain, isPlainPath, openProject, type Project } from '../../core/deploy/project/facts/project';
import { PACKAGE_LISTS, readPython, type PythonFacts } from '../../core/deploy/project/facts/python';
import { withPackagesOf } from '../../core/deploy/project/facts/pythonLists';
import { readSites, type SiteFacts } from './sites';
import { findWorkspaceRoot, listMembers } from '../../core/deploy/project/facts/workspace';

/** Enough to tell which kinds of app a folder is. */
export interface Outline {
  /** The names at its top. */
  readonly names: ReadonlySet<string>;
  /** Those, and the names one folder below. */
  readonly paths: readonly string[];
  /** The Procfile's command for `web`. */
  readonly web: string | undefined;
  /** The other commands that its files declare. */
  readonly commands: readonly string[];
  readonly node: NodeFacts | undefined;
  readonly python: PythonFacts | undefined;
  readonly go: GoFacts | undefined;
  readonly sites: readonly SiteFacts[];
  /** A workspace above it lists it. */
  readonly isMember?: boolean;
  /** What it is then built with. Only `readFolder` reads that. */
  readonly member?: MemberFacts;
}

/** What decides which files of a folder are sent. */
interface Upload {
  readonly git: GitIgnored;
  /** The secrets, packages and files ignored by git that the folder's own .dockerignore lets in. Undefined: it has none. */
  readonly letIn: readonly string[] | undefined;
}

export interface Folder extends Outline, Upload {
  readonly code: Code;
  readonly member?: MemberFacts & Upload;
}

export interface Subfolder extends Outline {
  /** Its path in the folder. */
  readonly name: string;
}

export const MAX_FOLDERS = 100;
export const MEMBER_IGNORE_FILE = 'Dockerfile.dockerignore';
const APP_FILES = ['Dockerfile', 'package.json', ...PACKAGE_LISTS, 'go.mod', 'manage.py'];

export async function readOutline(project: Project): Promise<Omit<Outline, 'member'>> {
  const { names } = project;
  const inner = [...names].filter((name) => !/^(?:\.|node_modules$)/.test(name)).slice(0, MAX_FOLDERS);
  const below = await Promise.all(inner.map(async (name) => (await project.list(name)).map((one) => `${name}/${one}`)));
  const web = /\S.*/.exec(parseProcfile(await project.read('Procfile')).get('web') ?? '')?.[0];
  const [commands, node, python, go, sites] = await Promise.all([
    readCommands(project),
    readNode(project, web),
    readPython(project),
    readGo(project),
    readSites(project),
  ]);
  return { names, paths: [...names, ...below.flat()], web, commands, node, python, go, sites };
}

/** `.env` is always listed, because the user may create it later. */
const listUnwanted = ({ paths }: Outline): string[] =>
  ['.env', ...paths].filter(
    (name) =>
      /(?:^|\/)(?:\.env[^/]*|[^/]*\.env|node_modules)$/.test(name) && !/\.(?:example|sample|template)$/.test(name),
  );

/** The root is sent, with an ignore file that only this member's Dockerfile uses. */
async function readUploadOfRoot(folders: FolderReader, outline: Outline, { root, own }: MemberFacts): Promise<Upload> {
  const git = await folders.translateGitignore(root, { named: ['.env'] });
  const unwanted = new Set(['.env', ...listUnwanted(outline).map((name) => `${own.folder}/${name}`), ...git.names]);
  const letIn = outline.names.has(MEMBER_IGNORE_FILE)
    ? await folders.withDockerfile(`${own.folder}/Dockerfile`).selectSent(root, [...unwanted])
    : undefined;
  return { git, letIn };
}

/** @throws ClusterError invalidInput */
export async function readFolder(folders: FolderReader, folder: string): Promise<Folder> {
  const project = await openProject(folders, folder);
  const outline = await readOutline(project);
  const code = withPackagesOf(outline.python?.list, await readWholeCode(project));
  // A folder without any project's files may be a home folder, which is too large to walk.
  const hasProject = (outline.node ?? outline.python ?? outline.go ?? outline.sites[0]) !== undefined;
  if (!hasProject) return { ...outline, code, git: { lines: [], names: [] }, letIn: undefined };
  const git = await folders.translateGitignore(folder, { named: ['.env'] });
  const hasList = ['.dockerignore', 'Dockerfile.dockerignore'].some((name) => project.names.has(name));
  const unwanted = new Set([...listUnwanted(outline), ...git.names]);
  const own = { ...outline, code, git, letIn: hasList ? await folders.selectSent(folder, [...unwanted]) : undefined };
  const member = await readMember(folders, folder, code);
  if (member === undefined) return own;
  return { ...own, isMember: true, member: { ...member, ...(await readUploadOfRoot(folders, outline, member)) } };
}

/** The subfolders, up to two levels down, that have a Dockerfile or a list of packages, and all members of its workspace. */
export async function readSubfolders(folders: FolderReader, top: string, { paths }: Outline): Promise<Subfolder[]> {
  const members = (await listMembers(await openProject(folders, top))).map(({ folder }) => folder).filter(isPlainPath);
  const nearTop = paths.filter((name) => isPlain(name) && !/\.|node_modules|vendor/.test(name));
  const found = new Map<string, Subfolder>();
  for (const name of new Set([...nearTop.slice(0, 3 * MAX_FOLDERS), ...members])) {
    const names = found.has(path.posix.dirname(name)) ? [] : await folders.list(top, name).catch((): string[] => []);
    if (found.size >= MAX_FOLDERS || !APP_FILES.some((file) => names.includes(file))) continue;
    const folder = path.join(top, name);
    const isMember = (await findWorkspaceRoot(folders, folder)) !== undefined;
    found.set(name, { name, isMember, ...(await readOutline(await openProject(folders, folder))) });
  }
  return [...found.values()];
}
