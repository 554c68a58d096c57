/** Decides which kinds of app a folder without a Dockerfile is, and how each is built. */
import { NO_CODE, type Code } from '../../core/deploy/project/facts/code';
import type { Outline, Subfolder } from '../facts/folder';
import { packagesOf } from '../../core/deploy/project/facts/manifest';
import { PACKAGE_LISTS } from '../../core/deploy/project/facts/python';
import { BUILT_ROOTS, SITE_ROOTS } from '../facts/sites';
import { chooseGo, type GoRecipe } from './go';
import type { Misfit } from './misfit';
import { chooseNode, type NodeServerRecipe, type NodeSiteRecipe } from './node';
import { choosePython, type PythonRecipe } from './python';
import { chooseGeneratedSite, chooseSite, type SiteRecipe } from './site';

export type Recipe = GoRecipe | NodeServerRecipe | NodeSiteRecipe | PythonRecipe | SiteRecipe;

/** Rack and Laravel are started by these, so a package.json beside them only builds their front end. */
const OTHER_SERVERS = ['config.ru', 'artisan'];

/** Projects that have no template. They are recognized so that their source code is not published as a static site. */
const OTHER_APPS: Readonly<Record<string, RegExp>> = {
  'a Ruby app': /^config\.ru$/,
  'a Java or Kotlin project': /^(?:pom\.xml|build\.gradle|build\.gradle\.kts)$/,
  'a Rust project': /^Cargo\.toml$/,
  'a .NET project': /\.(?:[cf]sproj|slnx?)$/,
  'an Elixir project': /^mix\.exs$/,
  'a Deno project': /^deno\.jsonc?$/,
  'a Dart or Flutter project': /^pubspec\.yaml$/,
};

export const isRecipe = (found: Recipe | Misfit): found is Recipe => 'kind' in found;
export const isStatic = ({ kind }: Recipe): boolean => kind === 'site' || kind === 'nodeSite';

function findOtherApp({ names, paths }: Outline): Misfit | undefined {
  const file = paths.find((name) => /^composer\.json$|\.(?:php|phtml)$/i.test(name));
  if (file !== undefined) return { misfit: 'php', file };
  const [what] = Object.entries(OTHER_APPS).find(([, sign]) => [...names].some((name) => sign.test(name))) ?? [];
  return what === undefined ? undefined : { misfit: 'noTemplate', what };
}

/** Apps in other languages often have a package.json for their front end, so Node leads only if nothing else is listed. */
function chooseByLanguage(folder: Outline, code: Code): (Recipe | Misfit)[] {
  const node = chooseNode(folder, code);
  const python = choosePython(folder, code);
  const isPython = folder.python?.list !== undefined || PACKAGE_LISTS.some((name) => folder.names.has(name));
  return [chooseGo(folder, code), ...(isPython ? [python, node] : [node, python])].filter((one) => one !== undefined);
}

/** A member in another language, or one that is served as it is, needs nothing of its workspace. */
export const isBuiltWithNode = ({ kind }: Recipe): boolean => kind === 'nodeServer' || kind === 'nodeSite';

/** The likeliest first. The code changes how an app is built, but not whether it is one. */
export function chooseRecipes(folder: Outline, code: Code): (Recipe | Misfit)[] {
  const found = chooseByLanguage(folder, code);
  const recipes = found.filter(isRecipe);
  const servers = recipes.filter((recipe) => !isStatic(recipe));
  // The front end of an app does not work without its server.
  if (servers.length > 0 && !OTHER_SERVERS.some((name) => folder.names.has(name))) return servers;
  const other = findOtherApp(folder) ?? (recipes.length > 0 ? undefined : chooseGeneratedSite(folder));
  if (other !== undefined) return [other];
  if (found.length > recipes.length) return found;
  // Where there is a build, an index.html outside its output is only its source.
  const site = chooseSite(folder, recipes.length > 0 ? BUILT_ROOTS : SITE_ROOTS);
  return site === undefined ? recipes : [...recipes, site];
}

/** PHP in another subfolder than the usual one for pages may be just one of several apps. */
export function isAppInOtherLanguage(folder: Outline): boolean {
  const paths = folder.paths.filter((name) => /^(?:public\/)?[^/]+$/.test(name));
  return findOtherApp({ ...folder, paths }) !== undefined;
}

/** The subfolders that can be deployed by themselves. In an app in another language, a package.json only builds its front end. */
export function findAppsAmong(top: Outline, subfolders: readonly Subfolder[]): string[] {
  if (isAppInOtherLanguage(top)) return subfolders.flatMap(({ name, names }) => (names.has('Dockerfile') ? name : []));
  // Outside a workspace, a build would ask the registry for a neighbour.
  const neighbours = new Set(subfolders.map(({ node }) => node?.manifest.name));
  const needsNeighbour = ({ node, isMember }: Subfolder): boolean =>
    node !== undefined &&
    isMember !== true &&
    Object.keys(packagesOf(node.manifest)).some((name) => neighbours.has(name));
  const isApp = (folder: Subfolder): boolean =>
    folder.names.has('Dockerfile') || (!needsNeighbour(folder) && chooseRecipes(folder, NO_CODE).some(isRecipe));
  return subfolders.filter(isApp).map(({ name }) => name);
}
