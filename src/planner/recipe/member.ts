/** Decides what a member of a workspace installs and builds beside itself. */
import { packagesOf } from '../../core/deploy/project/facts/manifest';
import type { MemberFacts } from '../../core/deploy/project/facts/member';
import type { NodeFacts } from '../../core/deploy/project/facts/node';
import { listedSiblings, withDependencies, type Member } from '../../core/deploy/project/facts/workspace';
import { leavesPackagesAlone } from './commands';
import { chooseLists, LATE_HOOKS, manifestNeedsCode, type Lists, type Manager } from './nodePackages';
import { satisfies } from '../../core/deploy/project/facts/versions';

/** The folders are paths from the root. */
export interface MemberBuild {
  readonly folder: string;
  /** The members whose packages are installed, with those of the siblings that they list. Absent: all. */
  readonly installed: readonly string[] | undefined;
  /** The siblings that have a build script, in their order. */
  readonly builtFirst: readonly string[];
  /** The siblings that the registry could replace, because they are listed with a plain version and there is no lock file. */
  readonly unlocked: readonly string[];
}

/** Yarn can't both install a part of a workspace and check the lock file. A script of the root may need any member. */
function chooseInstalled({ own, siblings, atRoot }: MemberFacts, manager: Manager): Member[] | undefined {
  const hooks = LATE_HOOKS.flatMap((name) => atRoot.node.manifest.scripts[name] ?? []);
  const canSelect = ['npm', 'pnpm'].includes(manager.name) && hooks.every(leavesPackagesAlone);
  return canSelect ? [own, ...siblings] : undefined;
}

/** The ranges without a protocol such as `workspace:` with which the build's members list this sibling. */
const plainRangesOf = ({ manifest }: Member, { own, siblings }: MemberFacts): string[] =>
  [own, ...siblings]
    .flatMap((each) => Object.entries(packagesOf(each.manifest)))
    .flatMap(([name, range]) => (name === manifest.name && !range.includes(':') ? range : []));

export function findOutOfRange(facts: MemberFacts): string[] {
  function isOutOfRange(sibling: Member): boolean {
    const version = String(sibling.manifest['version']);
    return /^[\d.]+$/.test(version) && plainRangesOf(sibling, facts).some((range) => !satisfies(range, version));
  }
  return facts.siblings.filter(isOutOfRange).map(({ folder }) => folder);
}

export function chooseMemberBuild(facts: MemberFacts, manager: Manager): MemberBuild {
  const { own, siblings } = facts;
  const hasPlainVersion = (sibling: Member): boolean => plainRangesOf(sibling, facts).length > 0;
  const listed = withDependencies(facts, listedSiblings(facts, own));
  return {
    folder: own.folder,
    installed: chooseInstalled(facts, manager)
      ?.filter((member) => !listed.includes(member))
      .map(({ folder }) => folder),
    builtFirst: siblings.filter(({ manifest }) => 'build' in manifest.scripts).map(({ folder }) => folder),
    unlocked: manager.isLocked ? [] : siblings.filter(hasPlainVersion).map(({ folder }) => folder),
  };
}

/** A package manager runs the install scripts of members, and links their programs only if those exist. */
const needsCode = ({ manifest }: Member): boolean =>
  manifestNeedsCode(manifest) || 'bin' in manifest || LATE_HOOKS.some((name) => name in manifest.scripts);

/** The root's files that the installation needs, beside the package.json of each member. */
export function chooseListsOfRoot(facts: MemberFacts, manager: Manager, nodeVersion: string): Lists | undefined {
  const installed = chooseInstalled(facts, manager) ?? [facts.own, ...facts.others];
  return installed.some(needsCode) ? undefined : chooseLists(facts.atRoot, nodeVersion);
}

/** The root's lock file and package manager count, and so does its version of Node unless the member names one. */
export function withVersionsOfRoot(own: NodeFacts, root: NodeFacts): NodeFacts {
  const { packageManager, engines } = root.manifest;
  return {
    ...own,
    pinned: own.pinned ?? root.pinned,
    locked: root.locked,
    manifest: { ...own.manifest, packageManager, engines: { ...engines, ...own.manifest.engines } },
  };
}
