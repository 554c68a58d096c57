/** Decides how a Node project installs its packages. */
import { textsAt, valuesAt } from '../../core/deploy/project/facts/documents';
import { packagesOf, type Manifest } from '../../core/deploy/project/facts/manifest';
import type { PnpmFacts } from '../../core/deploy/project/facts/node';
import type { NodeFolder } from './nodeApp';
import { chooseVersion } from '../../core/deploy/project/facts/versions';

/** The first whose lock file the project has is taken, unless package.json names one. */
const LOCK_FILES = {
  npm: ['package-lock.json', 'npm-shrinkwrap.json'],
  pnpm: ['pnpm-lock.yaml'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock', 'bun.lockb'],
} as const;
type ManagerName = keyof typeof LOCK_FILES;
const MANAGERS = Object.keys(LOCK_FILES) as ManagerName[];

const SETTINGS_FILES = ['.npmrc', '.yarnrc', '.pnpmfile.cjs', '.pnpmfile.mjs', 'pnpm-workspace.yaml', 'bunfig.toml'];
/** The project's own scripts that run after its packages are installed, in their order. */
export const LATE_HOOKS = ['postinstall', 'prepare'];

/** The folder in which the package manager runs. For a member of a workspace, that is the root. */
type Installed = Pick<NodeFolder, 'names' | 'node'>;

export type Manager = { readonly isLocked: boolean } & (
  | { readonly name: 'npm'; readonly lacksOptional: boolean }
  | { readonly name: 'bun'; readonly version: string }
  | { readonly name: 'pnpm'; readonly version: string; readonly runsAllScripts: boolean }
  | { readonly name: 'yarn'; readonly isClassic: boolean }
);

/** What the installation needs, if it does not need the code. The next build then keeps the packages. */
export interface Lists {
  /** Their names may end with a wildcard. */
  readonly files: readonly string[];
  readonly hasPatches: boolean;
  /** The project's scripts that have to wait for the code. */
  readonly hooks: readonly string[];
}

/** By the format of the lock file, the versions that write it, the likeliest first. */
const PNPM_VERSIONS: Readonly<Record<string, readonly string[]>> = { 5: ['7', '6'], 6: ['8'] };

/** `range` is what package.json allows. */
function choosePnpm({ lockFormat = '', hasBarePatch, inUse = '', listsBuilds }: PnpmFacts, range: string) {
  if (/^\d+\.\d+\.\d+$/.test(range)) return { version: range, runsAllScripts: false };
  const major = inUse.replace(/\..*/, '');
  const ofFormat = PNPM_VERSIONS[lockFormat];
  const fitsLock = ofFormat?.includes(major) ?? (inUse !== '' && (lockFormat === '' || Number(major) >= 9));
  if (fitsLock && chooseVersion([major], range) !== undefined) return { version: inUse, runsAllScripts: false };
  const usual = ofFormat?.[0] ?? (hasBarePatch ? '11' : '10');
  const version = chooseVersion([usual, '11', '12', '9', '8'], range) ?? /\d+/.exec(range)?.[0] ?? usual;
  // pnpm 9 writes the same lock file as its successors, which skip the install scripts that it ran.
  const mayBeFrom9 = chooseVersion(['9'], range) !== undefined && !listsBuilds;
  return { version, runsAllScripts: mayBeFrom9 && Number(version) >= 10 };
}

export function chooseManager({ names, node }: Installed): Manager {
  const { packageManager, devEngines, engines } = node.manifest;
  const hasLock = (manager: ManagerName): boolean => LOCK_FILES[manager].some((file) => names.has(file));
  const [, pinned, version] = /^(\w+)@(\d[\d.]*)/.exec(packageManager) ?? [];
  const [forDevelopment] = valuesAt(devEngines, 'packageManager').flat();
  const named = pinned ?? textsAt(forDevelopment, 'name')[0];
  // No other manager finds the members that only pnpm-workspace.yaml lists.
  const isPnpmWorkspace = node.isWorkspace && node.manifest.workspaces === undefined;
  const name =
    MANAGERS.find((each) => each === named) ??
    MANAGERS.find((each) => hasLock(each) && (each === 'pnpm' || !isPnpmWorkspace)) ??
    MANAGERS.find((each) => /\d/.test(engines[each] ?? '')) ??
    (isPnpmWorkspace ? 'pnpm' : 'npm');
  const isLocked = hasLock(name);
  const range = textsAt(forDevelopment, 'version')[0] ?? engines[name] ?? '';
  switch (name) {
    case 'npm':
      return { name, isLocked, lacksOptional: node.lacksOptional };
    case 'bun':
      return { name, isLocked, version: version ?? '1' };
    case 'pnpm':
      return { name, isLocked, ...choosePnpm(node.pnpm, range), ...(version && { version, runsAllScripts: false }) };
    case 'yarn':
      return { name, isLocked, isClassic: version?.startsWith('1.') ?? !names.has('.yarnrc.yml') };
  }
}

export const manifestNeedsCode = (manifest: Manifest): boolean =>
  ['preinstall', 'install'].some((script) => script in manifest.scripts) ||
  Object.values(packagesOf(manifest)).some((from) => /^(?:file:|link:|\.)/.test(from));

const installationNeedsCode = ({ names, node: { manifest } }: Installed): boolean =>
  manifestNeedsCode(manifest) ||
  names.has('.yarnrc.yml') ||
  (names.has('.yarnrc') && names.has('.yarn')) ||
  (names.has('prisma') && !('prisma' in packagesOf(manifest)));

export function chooseLists(folder: Installed, nodeVersion: string): Lists | undefined {
  if (installationNeedsCode(folder)) return undefined;
  const { names, node } = folder;
  const hooks = LATE_HOOKS.filter((script) => script in node.manifest.scripts);
  // Postponing them takes `npm pkg`, which came with Node 16.
  if (hooks.length > 0 && Number(nodeVersion) < 16) return undefined;
  return {
    // With a wildcard, the step also passes if .dockerignore keeps the file out for its tokens.
    files: ['package.json', ...Object.values(LOCK_FILES).flat(), ...SETTINGS_FILES]
      .filter((file) => names.has(file))
      .map((file) => (SETTINGS_FILES.includes(file) ? `${file}*` : file)),
    hasPatches: names.has('patches'),
    hooks,
  };
}
