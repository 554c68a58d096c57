/** How the Dockerfile of a Node project installs its packages. */
import type { Project } from '../code/project';
import { valuesAt, textsAt } from '../code/documents';
import { type Manifest, packagesOf } from '../code/manifest';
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

export interface Manager {
  readonly name: ManagerName;
  /** The Dockerfile lines that install the package manager. */
  readonly setup: readonly string[];
  readonly install: string;
}

export const installBun = (version = '1'): string => `RUN npm install --global bun@${version}`;

function choosePnpm(lockFile: string, range: string): string {
  const format = /^lockfileVersion: '?(\d)/.exec(lockFile)?.[1];
  const usual = format === '5' ? '7' : format === '6' ? '8' : '10';
  if (/^\d+\.\d+\.\d+$/.test(range)) return range;
  return chooseVersion([usual, '11', '12', '9', '8'], range) ?? /\d+/.exec(range)?.[0] ?? usual;
}

export async function findManager(
  project: Project,
  { packageManager, devEngines, engines }: Manifest,
): Promise<Manager> {
  const hasLock = (manager: ManagerName): boolean => LOCK_FILES[manager].some((file) => project.names.has(file));
  const [, pinned, version] = /^(\w+)@(\d[\d.]*)/.exec(packageManager) ?? [];
  const [forDevelopment] = valuesAt(devEngines, 'packageManager').flat();
  const named = pinned ?? textsAt(forDevelopment, 'name')[0];
  const name =
    MANAGERS.find((each) => each === named) ??
    MANAGERS.find(hasLock) ??
    MANAGERS.find((each) => /\d/.test(engines[each] ?? '')) ??
    'npm';
  const frozen = (flag = '--frozen-lockfile'): string => `${name} install${hasLock(name) ? ` ${flag}` : ''}`;
  switch (name) {
    case 'npm':
      return { name, setup: [], install: hasLock(name) ? 'npm ci' : 'npm install' };
    case 'bun':
      return { name, setup: [installBun(version)], install: frozen() };
    case 'pnpm': {
      const range = textsAt(forDevelopment, 'version')[0] ?? engines[name] ?? '';
      const chosen = version ?? choosePnpm(await project.read('pnpm-lock.yaml'), range);
      return { name, setup: [`RUN npm install --global pnpm@${chosen}`], install: frozen() };
    }
    case 'yarn':
      // Images up to Node 25 have Yarn 1 already, later ones have neither.
      return (version?.startsWith('1.') ?? !project.names.has('.yarnrc.yml'))
        ? { name, setup: ['RUN npm install --global --force yarn@1'], install: frozen() }
        : {
            name,
            setup: ['ENV YARN_NODE_LINKER=node-modules', 'RUN npm install --global --force corepack'],
            install: frozen('--immutable'),
          };
  }
}

export const isWorkspace = async (project: Project, manifest: Manifest): Promise<boolean> =>
  manifest.workspaces !== undefined || /^packages:/m.test(await project.read('pnpm-workspace.yaml'));

export interface Installation {
  /** The lines that need only the lists of packages, so that the next build keeps their result. Empty if that is not possible. */
  readonly early: readonly string[];
  /** The lines that copy the code and finish the installation. */
  readonly late: readonly string[];
  /** The scripts that those run. */
  readonly hooks: readonly string[];
}

export async function planInstallation(
  project: Project,
  manifest: Manifest,
  { name, install }: Manager,
): Promise<Installation> {
  const { names } = project;
  const packages = packagesOf(manifest);
  const allowNpm =
    manifest.devEngines === undefined
      ? []
      : ['# With this field, npm and npx would refuse to run here.', 'RUN npm pkg delete devEngines --force'];
  const needsCode =
    (await isWorkspace(project, manifest)) ||
    ['preinstall', 'install'].some((script) => script in manifest.scripts) ||
    names.has('.yarnrc.yml') ||
    (names.has('prisma') && !('prisma' in packages)) ||
    Object.values(packages).some((from) => /^(?:file:|link:|\.)/.test(from));
  if (needsCode) return { early: [], late: ['COPY . .', `RUN ${install}`, ...allowNpm], hooks: [] };

  // With a wildcard, the step also passes if .dockerignore keeps the file out for its tokens.
  const copied = ['package.json', ...Object.values(LOCK_FILES).flat(), ...SETTINGS_FILES]
    .filter((file) => names.has(file))
    .map((file) => (SETTINGS_FILES.includes(file) ? `${file}*` : file));
  const hooks = LATE_HOOKS.filter((script) => script in manifest.scripts);
  const postponeHooks = [
    "# The project's own scripts need its code, so they run later.",
    `RUN npm pkg delete --force ${hooks.map((script) => `scripts.${script}`).join(' ')}`,
  ];
  return {
    early: [
      `COPY ${copied.join(' ')} ./`,
      ...(names.has('patches') ? ['COPY patches patches'] : []),
      ...(hooks.length === 0 ? [] : postponeHooks),
      `RUN ${install}`,
    ],
    late: ['COPY . .', ...allowNpm, ...hooks.map((script) => `RUN ${name} run ${script}`)],
    hooks,
  };
}
