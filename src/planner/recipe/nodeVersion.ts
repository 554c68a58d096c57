/** Chooses the version of Node: the one that the project pins, or the newest with long-term support that its packages support. */
import { packagesOf } from '../../core/deploy/project/facts/manifest';
import type { NodeFacts } from '../../core/deploy/project/facts/node';
import type { Manager } from './nodePackages';
import { chooseVersion, MAX_RANGE, reaches, type ImageVersion } from '../../core/deploy/project/facts/versions';

/** The default comes first. */
const VERSIONS = ['24', '22', '26', '20', '18', '16', '25', '23', '21', '19', '17', '14'];
const OLDEST_IMAGE = 12;

/** By version of Node, the oldest first: the first releases of packages that work on a later one. */
const FIRST_RELEASES: readonly (readonly [string, Readonly<Record<string, string>>])[] = [
  // Their webpack uses a hash that the OpenSSL of Node 17 refuses.
  ['16', { webpack: '4.47', 'react-scripts': '5', '@angular/core': '13' }],
  // It is written against V8's own interface, which changes with each version.
  ['18', { 'better-sqlite3': '8' }],
  ['20', { 'better-sqlite3': '9.5' }],
  ['22', { 'better-sqlite3': '11.2' }],
];

/** By version of pnpm, the newest first: the oldest Node on which it starts. */
const NODE_FOR_PNPM = [
  [12, 18],
  [11, 22],
  [9, 18],
  [8, 16],
] as const;
const NODE_FOR_YARN_4 = 18;

function oldestFor(manager: Manager, { manifest }: NodeFacts): number {
  if (/^yarn@[4-9]/.test(manifest.packageManager)) return NODE_FOR_YARN_4;
  if (manager.name !== 'pnpm') return OLDEST_IMAGE;
  return NODE_FOR_PNPM.find(([pnpm]) => Number.parseInt(manager.version) >= pnpm)?.[1] ?? OLDEST_IMAGE;
}

function newestSupported({ manifest, locked }: NodeFacts): string[] {
  const packages = { ...packagesOf(manifest) };
  // Vue CLI builds with whichever webpack the lock file has.
  if ('@vue/cli-service' in packages) packages['webpack'] ??= '*';
  // With this option, the owner runs webpack 4 on a later Node already.
  const isPatched = Object.values(manifest.scripts).some((line) => line.includes('--openssl-legacy-provider'));
  const isHeld = ([name, release]: [string, string]): boolean =>
    name in packages && [packages[name], locked.get(name)].some((range = '') => !reaches(range, release));
  return FIRST_RELEASES.slice(isPatched ? 1 : 0)
    .filter(([, releases]) => Object.entries(releases).some(isHeld))
    .map(([version]) => version);
}

function chooseForProject(project: NodeFacts): ImageVersion {
  const { manifest, pinned = '' } = project;
  const range = manifest.engines['node']?.slice(0, MAX_RANGE) ?? '';
  if (Number(pinned) >= OLDEST_IMAGE && chooseVersion([pinned], range) !== undefined)
    return { version: pinned, isVersionMet: true };
  const later = range.match(/(?<![\d.])\d\d(?!\d)/g)?.filter((major) => Number(major) > 26) ?? [];
  const usual = chooseVersion([...VERSIONS, ...later], range);
  const version = chooseVersion(newestSupported(project), range) ?? usual ?? '24';
  const isVersionMet = usual !== undefined && pinned === '';
  return { version, isVersionMet, ...(isVersionMet && version !== usual && { reason: 'oldPackages' }) };
}

export function chooseNodeVersion(project: NodeFacts, manager: Manager): ImageVersion {
  const image = chooseForProject(project);
  const oldest = oldestFor(manager, project);
  return Number(image.version) >= oldest
    ? image
    : { version: `${oldest}`, isVersionMet: true, tooOldForManager: image.version };
}
