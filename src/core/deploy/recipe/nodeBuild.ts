/** Decides how a Node project is built. */
import type { Code } from '../facts/code';
import { expandScripts, packagesOf, type Manifest } from '../facts/manifest';
import type { BuildWithoutPages, Cache } from '../frameworks/framework';
import { FRAMEWORKS, type FrameworkLookup } from '../frameworks/frameworks';
import { callsBun, leavesPackagesAlone } from './commands';
import { chooseDebianForNode, type DebianPackages } from './debian';
import type { NodeFolder } from './nodeApp';
import { chooseLists, chooseManager, type Lists, type Manager } from './nodePackages';
import { chooseNodeVersion } from './nodeVersion';
import { choosePlaceholders, isOfStore } from './placeholders';
import type { ImageVersion } from './versions';

export interface NodeBuild extends ImageVersion {
  readonly manager: Manager;
  /** A script calls Bun, which is not the package manager. */
  readonly needsBun: boolean;
  /** Absent: the installation needs the code. */
  readonly lists: Lists | undefined;
  readonly hasDevEngines: boolean;
  readonly placeholders: ReadonlyMap<string, string>;
  readonly debian: DebianPackages;
  /** The lines that the frameworks need before the build script. */
  readonly before: readonly string[];
  /** The name of the build script. */
  readonly script: string | undefined;
  readonly cache: Cache | undefined;
  /** What builds a server if that script fails to render a page. */
  readonly withoutPages: BuildWithoutPages | undefined;
  /** Whether it is built that way. A page that catches the error of the missing database would be published empty. */
  readonly skipsPages: boolean;
  /** The packages are complete before the code is copied. */
  readonly keepsPackages: boolean;
}

/** Heroku runs its own script in place of `build`. A server often builds its pages with it. */
const chooseScript = ({ scripts }: Manifest, isSite: boolean): string | undefined =>
  (isSite ? ['build'] : ['heroku-postbuild', 'build']).find((name) => name in scripts);

/** The texts of the scripts that run after the code is copied. */
function listScripts({ scripts }: Manifest, lists: Lists | undefined, script: string | undefined): string[] {
  const ofBuild = script === undefined ? [] : [`pre${script}`, script, `post${script}`];
  return [...(lists?.hooks ?? []), ...ofBuild].flatMap((name) => scripts[name] ?? []);
}

function chooseCache(line: string, manifest: Manifest, ask: FrameworkLookup): Cache | undefined {
  // A script can't delete a folder that has a mount in it.
  if (/\b(?:rm|rimraf|del|clean|ci|install)\b/.test(line)) return undefined;
  const listed = FRAMEWORKS.filter(({ sign }) => String(sign) in packagesOf(manifest));
  return [...ask('build').map(({ value }) => value), ...listed.map(({ node }) => node)].find((each) => each?.cache)
    ?.cache;
}

export function chooseBuild(folder: NodeFolder, code: Code, ask: FrameworkLookup, isSite: boolean): NodeBuild {
  const { manifest } = folder.node;
  const manager = chooseManager(folder);
  const image = chooseNodeVersion(folder.node, manager);
  const lists = chooseLists(folder, image.version);
  const script = chooseScript(manifest, isSite);
  const scripts = listScripts(manifest, lists, script);
  const line = scripts.map((each) => expandScripts(each, manifest)).join(' && ');
  const steps = ask('build').map(({ value }) => value);
  const before = steps.flatMap((step) => step.before ?? []);
  const libraries = steps.flatMap((step) => step.libraries ?? []);
  const withoutPages = isSite ? undefined : steps.find((step) => step.withoutPages)?.withoutPages;
  // A static site has nothing but its build, so a placeholder would be published.
  const placeholders = isSite ? new Map<string, string>() : choosePlaceholders(code, ask);
  return {
    ...image,
    manager,
    needsBun: manager.name !== 'bun' && callsBun([line, ...scripts, ''].join(' ')),
    lists,
    hasDevEngines: manifest.devEngines !== undefined,
    placeholders,
    debian: chooseDebianForNode(Object.keys(packagesOf(manifest)), libraries),
    before,
    script,
    cache: chooseCache(line, manifest, ask),
    withoutPages,
    skipsPages: withoutPages?.isReliable === true && [...placeholders.keys()].some(isOfStore),
    keepsPackages: lists !== undefined && !before.some((each) => each.includes('RUN')) && leavesPackagesAlone(line),
  };
}
