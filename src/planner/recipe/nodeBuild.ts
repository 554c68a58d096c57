/** Decides how a Node project is built. */
import type { Code } from '../../core/deploy/project/facts/code';
import { expandScripts, packagesOf, type Manifest } from '../../core/deploy/project/facts/manifest';
import type { BuildWithoutPages, Cache } from '../../core/deploy/project/frameworks/framework';
import { FRAMEWORKS, type FrameworkLookup } from '../../core/deploy/project/frameworks/frameworks';
import { callsBun, leavesPackagesAlone } from './commands';
import { chooseDebianForNode, type DebianPackages } from './debian';
import { chooseListsOfRoot, chooseMemberBuild, withVersionsOfRoot, type MemberBuild } from './member';
import type { NodeFolder } from './nodeApp';
import { chooseLists, chooseManager, type Lists, type Manager } from './nodePackages';
import { chooseNodeVersion } from './nodeVersion';
import { choosePlaceholders, isOfStore } from './placeholders';
import type { ImageVersion } from '../../core/deploy/project/facts/versions';

export interface NodeBuild extends ImageVersion {
  readonly manager: Manager;
  /** Present if it is built from the root of its workspace. */
  readonly member: MemberBuild | undefined;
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

/** Heroku runs its own script in place of `build`. A server often builds its front end with it. */
const chooseScript = ({ scripts }: Manifest, isSite: boolean): string | undefined =>
  (isSite ? ['build'] : ['heroku-postbuild', 'build']).find((name) => name in scripts);

/** The texts of the scripts that run after the code is copied. */
function listScripts({ node, member }: NodeFolder, lists: Lists | undefined, script: string | undefined): string[] {
  const withHooks = (name: string): string[] => [`pre${name}`, name, `post${name}`];
  const textsOf = ({ scripts }: Manifest, names: readonly string[]) => names.flatMap((name) => scripts[name] ?? []);
  return [
    ...textsOf((member?.atRoot.node ?? node).manifest, lists?.hooks ?? []),
    ...(member?.siblings ?? []).flatMap(({ manifest }) => textsOf(manifest, withHooks('build'))),
    ...textsOf(node.manifest, script === undefined ? [] : withHooks(script)),
  ];
}

function chooseInstallation(folder: NodeFolder) {
  const { node, member } = folder;
  const manager = chooseManager(member?.atRoot ?? folder);
  const image = chooseNodeVersion(member ? withVersionsOfRoot(node, member.atRoot.node) : node, manager);
  if (member !== undefined) return { manager, image, lists: chooseListsOfRoot(member, manager, image.version) };
  return { manager, image, lists: node.isWorkspace ? undefined : chooseLists(folder, image.version) };
}

/** A static site has nothing but its build, so a placeholder would be published. Only a sibling's tools may need a store's address. */
function chooseSitePlaceholders({ member }: NodeFolder, all: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return new Map(member === undefined ? [] : [...all].filter(([name]) => isOfStore(name)));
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
  const { member } = folder;
  const { manager, image, lists } = chooseInstallation(folder);
  const packages = [folder.node, ...(member?.siblings ?? [])].flatMap((each) => Object.keys(packagesOf(each.manifest)));
  const script = chooseScript(manifest, isSite);
  const scripts = listScripts(folder, lists, script);
  const line = scripts.map((each) => expandScripts(each, manifest)).join(' && ');
  const steps = ask('build').map(({ value }) => value);
  const before = steps.flatMap((step) => step.before ?? []);
  const libraries = steps.flatMap((step) => step.libraries ?? []);
  const withoutPages = isSite ? undefined : steps.find((step) => step.withoutPages)?.withoutPages;
  const forServer = choosePlaceholders(code, ask);
  const placeholders = isSite ? chooseSitePlaceholders(folder, forServer) : forServer;
  return {
    ...image,
    manager,
    member: member && chooseMemberBuild(member, manager),
    needsBun: manager.name !== 'bun' && callsBun([line, ...scripts, ''].join(' ')),
    lists,
    hasDevEngines: (member?.atRoot ?? folder).node.manifest.devEngines !== undefined,
    placeholders,
    debian: chooseDebianForNode(packages, libraries),
    before,
    script,
    cache: chooseCache(line, manifest, ask),
    withoutPages,
    skipsPages: withoutPages?.isReliable === true && [...placeholders.keys()].some(isOfStore),
    keepsPackages: lists !== undefined && !before.some((each) => each.includes('RUN')) && leavesPackagesAlone(line),
  };
}
