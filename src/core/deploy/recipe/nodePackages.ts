/** Decides how a Node project installs its packages. */
import { textsAt, valuesAt } from '../facts/documents';
import { packagesOf } from '../facts/manifest';
import type { NodeFacts } from '../facts/node';
import type { NodeFolder } from './nodeApp';
import { chooseVersion } from './versions';

/** The first whose lock file the project has is taken, unless package.json names one. */
const LOCK_FILES = {
  npm: ['package-lock.json', 'npm-shrinkwrap.json'],
  pnpm: ['pnpm-lock.yaml'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock', 'bun.lockb'],
} as const;
type ManagerName = keyof typeof LOCK_FILES;
const MANAGERS = Object.keys(LOCK_FILES) as ManagerName[];

const SETTINGS_FILES = ['.npmrc', '.yarnrc', '.pnpmfile.cjs', 'pnpm-workspace.yaml', 'bunfig.toml'];
/** The project's own scripts that run after its packages are installed, in their order. */
const LATE_HOOKS = ['postinstall', 'prepare'];

export type Manager = { readonly isLocked: boolean } & (
  | { readonly name: 'npm' }
  | { readonly name: 'pnpm' | 'bun'; readonly version: string }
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

function choosePnpm({ pnpmLockFormat }: NodeFacts, range: string): string {
  const usual = pnpmLockFormat === '5' ? '7' : pnpmLockFormat === '6' ? '8' : '10';
  if (/^\d+\.\d+\.\d+$/.test(range)) return range;
  return chooseVersion([usual, '11', '12', '9', '8'], range) ?? /\d+/.exec(range)?.[0] ?? usual;
}

export function chooseManager({ names, node }: NodeFolder): Manager {
  const { packageManager, devEngines, engines } = node.manifest;
  const hasLock = (manager: ManagerName): boolean => LOCK_FILES[manager].some((file) => names.has(file));
  const [, pinned, version] = /^(\w+)@(\d[\d.]*)/.exec(packageManager) ?? [];
  const [forDevelopment] = valuesAt(devEngines, 'packageManager').flat();
  const named = pinned ?? textsAt(forDevelopment, 'name')[0];
  const name =
    MANAGERS.find((each) => each === named) ??
    MANAGERS.find(hasLock) ??
    MANAGERS.find((each) => /\d/.test(engines[each] ?? '')) ??
    'npm';
  const isLocked = hasLock(name);
  const range = textsAt(forDevelopment, 'version')[0] ?? engines[name] ?? '';
  switch (name) {
    case 'npm':
      return { name, isLocked };
    case 'bun':
      return { name, isLocked, version: version ?? '1' };
    case 'pnpm':
      return { name, isLocked, version: version ?? choosePnpm(node, range) };
    case 'yarn':
      return { name, isLocked, isClassic: version?.startsWith('1.') ?? !names.has('.yarnrc.yml') };
  }
}

function installationNeedsCode({ names, node: { manifest, isWorkspace } }: NodeFolder): boolean {
  const packages = packagesOf(manifest);
  return (
    isWorkspace ||
    ['preinstall', 'install'].some((script) => script in manifest.scripts) ||
    names.has('.yarnrc.yml') ||
    (names.has('prisma') && !('prisma' in packages)) ||
    Object.values(packages).some((from) => /^(?:file:|link:|\.)/.test(from))
  );
}

export function chooseLists(folder: NodeFolder): Lists | undefined {
  if (installationNeedsCode(folder)) return undefined;
  const { names, node } = folder;
  return {
    // With a wildcard, the step also passes if .dockerignore keeps the file out for its tokens.
    files: ['package.json', ...Object.values(LOCK_FILES).flat(), ...SETTINGS_FILES]
      .filter((file) => names.has(file))
      .map((file) => (SETTINGS_FILES.includes(file) ? `${file}*` : file)),
    hasPatches: names.has('patches'),
    hooks: LATE_HOOKS.filter((script) => script in node.manifest.scripts),
  };
}
