/** Reads what a member of a workspace is built with: the root's files, and the code of its siblings. */
import path from 'node:path';
import type { FolderReader } from '../../../ports/programs';
import { readCode, readWholeCode, type Code } from './code';
import { readNode, type NodeFacts } from './node';
import { LOCK_FILE, openProject, type Project } from './project';
import { onceFor, searchedWith } from './readOnce';
import {
  listedSiblings,
  readerOfWorkspace,
  readWorkspace,
  withDependencies,
  type Member,
  type Workspace,
} from './workspace';

export interface MemberFacts extends Workspace {
  readonly atRoot: { readonly names: ReadonlySet<string>; readonly node: NodeFacts };
  /** The members that its build needs, each after its own dependencies. */
  readonly siblings: readonly Member[];
  /** Its code with theirs. All paths start at the member, as in `../../packages/db/index.ts`. */
  readonly builtCode: Code;
  /** The same without the servers of which it takes only types. */
  readonly loadedCode: Code;
  /** The texts of the `.dockerignore` files. */
  readonly ignored: { readonly atRoot: string; readonly own: string };
}

const MAX_READ_SIBLINGS = 30;
/** Their schema and migrations may be at the root, in files and folders that have the tool's name. */
const DATABASE_TOOLS = ['prisma', 'drizzle'];

const IMPORT = /\b(?:from|import|require) ?\(?["']([@\w][^"'\n]{0,200})["']/g;
const TYPE_IMPORT = /\bimport type\b[^"']{0,500}["']/g;
const PATH_UPWARDS = /["'`]\/?(\.\.\/[\w@./-]{1,200})/g;

const isIn = (name: string, parent: string): boolean => `${name}/`.startsWith(`${parent}/`);

/** The members that the code imports or reaches by a path. With npm and Yarn 1, that works even if package.json does not list them. */
function findUsedSiblings({ own, others }: Workspace, { texts }: Code): Member[] {
  const imported = new Set<string>();
  const reached = new Set<string>();
  for (const [file, whole] of texts) {
    // A tool's configuration may name a sibling as the place for its output.
    if (/\.json$|\.config\.\w+$/.test(file)) continue;
    const text = whole.replaceAll(TYPE_IMPORT, '');
    for (const [, name = ''] of text.matchAll(IMPORT)) imported.add(name);
    for (const [, way = ''] of text.matchAll(PATH_UPWARDS)) reached.add(path.posix.join(own.folder, file, '..', way));
  }
  return others.filter(
    ({ folder, manifest }) =>
      [...imported].some((name) => isIn(name, manifest.name)) || [...reached].some((name) => isIn(name, folder)),
  );
}

/** The code of another folder of the workspace, with paths that start at the member. */
function seenFrom(own: Member, folder: string, code: Code): Code {
  const way = path.posix.relative(`/${own.folder}`, `/${folder}`);
  return {
    files: code.files.map((file) => `${way}/${file}`),
    texts: new Map([...code.texts].map(([file, text]) => [`${way}/${file}`, text])),
    packages: code.packages.map((each) => ({ ...each, source: `${way}/${each.source}` })),
    unread: code.unread.map((each) => ({ ...each, source: `${way}/${each.source}` })),
    scripts: {},
  };
}

function joinCode(own: Code, others: readonly Code[]): Code {
  const all = [own, ...others];
  return {
    ...own,
    files: all.flatMap(({ files }) => files),
    texts: new Map(all.flatMap(({ texts }) => [...texts])),
    packages: all.flatMap(({ packages }) => packages),
    unread: all.flatMap(({ unread }) => unread),
  };
}

/** Each member can load the root's packages. Only those count that the code names, because the rest are for other members. */
async function withCodeOfRoot(root: Project, own: Member, code: Code): Promise<Code> {
  const mentions = (word: string): boolean => [...code.texts.values()].some((text) => text.includes(word));
  const tools = DATABASE_TOOLS.filter(mentions);
  const isOfTool = (name: string): boolean => tools.some((tool) => name.startsWith(tool));
  const files = ['package.json'];
  for (const name of [...root.names].filter(isOfTool))
    files.push(name, ...(await root.list(name)).map((inner) => `${name}/${inner}`));
  const ofRoot = await readCode(root, files, false);
  const packages = ofRoot.packages.filter(
    ({ name }) => isOfTool(name) || mentions(`'${name}'`) || mentions(`"${name}"`),
  );
  return joinCode(code, [seenFrom(own, '', { ...ofRoot, packages })]);
}

const hasLockFile = ({ names }: Project): boolean => [...names].some((name) => LOCK_FILE.test(name));

/** `code` is the folder's own. Undefined: it is not a member, or it has the only lock file and needs no sibling. */
export async function readMember(folders: FolderReader, folder: string, code: Code): Promise<MemberFacts | undefined> {
  const workspace = await readWorkspace(folders, folder);
  if (workspace === undefined) return undefined;
  const { own } = workspace;
  const [root, project] = await Promise.all([openProject(folders, workspace.root), openProject(folders, folder)]);
  const node = await readNode(root);
  const listed = listedSiblings(workspace, own);
  const used = findUsedSiblings(workspace, code);
  const siblings = withDependencies(workspace, [...listed, ...used]);
  if (node === undefined || (siblings.length === 0 && hasLockFile(project) && !hasLockFile(root))) return undefined;

  const codes = new Map<Member, Code>();
  for (const sibling of siblings.slice(0, MAX_READ_SIBLINGS)) {
    const place = path.join(workspace.root, sibling.folder);
    const whole = await onceFor(folders, ['code', place], async () =>
      readWholeCode(await openProject(readerOfWorkspace(folders, workspace), place)),
    );
    codes.set(sibling, seenFrom(own, sibling.folder, whole));
  }
  function codeWith(members: readonly Member[]): Promise<Code> {
    const ofMembers = members.flatMap((member) => codes.get(member) ?? []);
    return withCodeOfRoot(root, own, joinCode({ ...code, searched: searchedWith(folders) }, ofMembers));
  }
  const libraries = listed.filter(({ manifest }) => !('start' in manifest.scripts));
  return {
    ...workspace,
    atRoot: { names: root.names, node },
    siblings,
    builtCode: await codeWith(siblings),
    loadedCode: await codeWith(withDependencies(workspace, [...libraries, ...used])),
    ignored: { atRoot: await root.read('.dockerignore'), own: await project.read('.dockerignore') },
  };
}
