/** Finds the folders that may be the front end or the API of a site. */
import path from 'node:path';
import { ClusterError } from '../../../core/model/errors';
import type { FolderReader } from '../../../core/ports/programs';
import { MAX_FOLDERS, readOutline, readSubfolders, type Outline, type Subfolder } from '../../facts/folder';
import { expandScripts, packagesOf } from '../../../core/deploy/project/facts/manifest';
import { isPlain, openProject } from '../../../core/deploy/project/facts/project';
import { isStatic } from '../../recipe/recipes';
import type { Alternative, Context, ContextReader } from './contexts';
import { readRoutes, type Routes } from './routes';
import { isBesideTheSite, OTHER_SERVER, recipeOf, sideByName, sideOf, type Side } from './sides';
import { searchForProxy, type ProxySearch } from './serverFiles';

export interface AppFolder {
  /** Its path in the open folder, which is itself `TOP`. */
  readonly name: string;
  readonly outline: Outline;
  readonly side: Side | undefined;
  readonly isStatic: boolean;
  readonly routes: Routes;
  readonly context: Context;
  /** It is read only for static front ends in a subfolder. */
  readonly alternative: Alternative | undefined;
}

export interface AppFolders {
  /** The open folder is the first. */
  readonly read: readonly AppFolder[];
  /** The names of all subfolders that have a project, except for the packages that those share. */
  readonly projects: readonly string[];
  /** Whether the configuration of a web server passes requests on, anywhere in the open folder. */
  readonly proxy?: ProxySearch;
}

export const TOP = '.';
export const NO_APP_FOLDERS: AppFolders = { read: [], projects: [] };
const MAX_READ = 10;

/** Such code belongs to the open folder's app if that has the list of packages for it. */
const LANGUAGES = [
  { source: /\.py$/, list: /^(?:requirements\.txt|pyproject\.toml|Pipfile|setup\.py)$/ },
  { source: /\.[jt]s$/, list: /^package\.json$/ },
  { source: /\.php$/, list: /^composer\.json$/ },
];

function hasApp(folder: string, names: readonly string[], atTop: readonly string[]): boolean {
  const has = (files: readonly string[], pattern: RegExp): boolean => files.some((file) => pattern.test(file));
  if (has(names, OTHER_SERVER)) return true;
  if (sideByName(folder) === 'frontEnd') return has(names, /\.html$|^pubspec\.yaml$/);
  return (
    /^(?:back-?end|server)$/i.test(folder) &&
    LANGUAGES.some(({ source, list }) => has(names, source) && !has(atTop, list))
  );
}

/** Plain front ends and servers in other languages have none of the files by which `readSubfolders` goes. */
async function readAdditionalFolders(
  folders: FolderReader,
  top: string,
  { paths }: Outline,
  known: readonly Subfolder[],
) {
  const found: Subfolder[] = [];
  const possible = paths.filter((name) => isPlain(name) && !/\.[a-z]|node_modules|vendor/.test(name));
  for (const name of possible.slice(0, 3 * MAX_FOLDERS)) {
    const overlaps = (other: Subfolder) => `${name}/`.startsWith(`${other.name}/`) || other.name.startsWith(`${name}/`);
    if ([...known, ...found].some(overlaps)) continue;
    const names = await folders.list(top, name).catch((): string[] => []);
    if (hasApp(name, names, paths))
      found.push({ name, ...(await readOutline(await openProject(folders, path.join(top, name)))) });
  }
  return found;
}

/** A front end may depend on its API for its types, so a package with a start script is still an app. */
function isSharedPackage({ name, node }: Subfolder, all: readonly Subfolder[]): boolean {
  if (node === undefined || 'start' in node.manifest.scripts || node.pages.size > 0) return false;
  const isUsed = all.some((other) => other.node && node.manifest.name in packagesOf(other.node.manifest));
  const isLibrary = node.manifest['types'] !== undefined && isBesideTheSite(name);
  return (isUsed || isLibrary) && !/^apps\/|(?:server|backend)$/.test(name);
}

/** A front end at the top may have a start script for a server below them, whose packages no script installs. */
function startsOtherServer({ node, paths }: Outline): boolean {
  if (node === undefined || node.isWorkspace || node.pages.size === 0) return false;
  const { start = '', build = '', postinstall = '' } = node.manifest.scripts;
  const foldersIn = (line: string): string[] =>
    expandScripts(line, node.manifest)
      .split(/[^\w.-]+/)
      .filter((word) => paths.includes(`${word}/package.json`));
  return foldersIn(start).length > 0 && foldersIn(`${build} ${postinstall}`).length === 0;
}

/** The server of a subfolder with its own package.json is not that of the folder. */
export function withoutOtherServers<T extends Outline>(outline: T): T {
  const { node } = outline;
  if (node === undefined) return outline;
  const entries = node.entries.filter((each) => !each.hasOwnManifest);
  const scripts = Object.entries(node.manifest.scripts).filter(
    ([name]) => name !== 'start' || !startsOtherServer(outline),
  );
  return {
    ...outline,
    node: { ...node, entries, manifest: { ...node.manifest, scripts: Object.fromEntries(scripts) } },
  };
}

async function readAll(folders: FolderReader, contexts: ContextReader, own: Context): Promise<AppFolders> {
  const top = own.folder;
  const outline = own.dockerfile === undefined ? own.project : await readOutline(await openProject(folders, top));
  const listed = own.dockerfile === undefined ? own.subfolders : await readSubfolders(folders, top, outline);
  const all = [...listed, ...(await readAdditionalFolders(folders, top, outline, listed))];
  const projects = all.filter((each) => !isSharedPackage(each, all));
  const wanted = projects
    .filter((each) => !isBesideTheSite(each.name) && (each.names.has('Dockerfile') || sideOf(each.name, each)))
    .sort((a, b) => Number(sideByName(a.name) === undefined) - Number(sideByName(b.name) === undefined));
  const names = projects.map(({ name }) => name);
  if (wanted.length === 0 && sideOf(TOP, outline) !== 'frontEnd') return NO_APP_FOLDERS;
  const read: AppFolder[] = [];
  for (const each of [{ ...withoutOtherServers(outline), name: TOP }, ...wanted.slice(0, MAX_READ)]) {
    const { name } = each;
    const recipe = recipeOf(each);
    const context = name === TOP ? own : await contexts.read(name, 'Dockerfile');
    const routes = await readRoutes(await openProject(folders, context.folder), name === TOP ? names : []);
    const side = sideOf(name, each);
    const hasStaticPages = recipe !== undefined && isStatic(recipe);
    const alternative = hasStaticPages && name !== TOP ? await contexts.readAlternative(context) : undefined;
    read.push({ name, outline: each, side, isStatic: hasStaticPages, routes, context, alternative });
  }
  const ignored = new Set((await folders.translateGitignore(top).catch(() => undefined))?.names);
  return { read, projects: names, proxy: await searchForProxy(await openProject(folders, top), ignored) };
}

/** A subfolder that can't be read does not keep the open folder's own app from being deployed. */
export const readAppFolders = (folders: FolderReader, contexts: ContextReader, own: Context): Promise<AppFolders> =>
  readAll(folders, contexts, own).catch((error: unknown) => {
    if (!ClusterError.is(error)) throw error;
    return NO_APP_FOLDERS;
  });
