import path from 'node:path';
import { BUILD_HEAP, PUBLIC_VALUE_LINES } from '../../model/buildValues';
import { expandScripts, packagesOf, readManifest, type Manifest } from '../code/manifest';
import { ENTRIES, findNodeApp } from './nodeApp';
import { listFiles, readCode } from '../code/code';
import { recognize } from '../frameworks/frameworks';
import { checkPlaceholders, orWithoutDatabase, placeholderLines } from './placeholders';
import { misfit, type BuiltSite } from '../code/outputs';
import { isPlain, type Project } from '../code/project';
import { command, findPort, HEADER_BYTES, listenNote, portLines, shellCommand, textOf, type Template } from './project';
import { BUILT_ROOTS } from './site';
import { routesNote, serverLines } from './staticServer';
import { chooseVersion, readPin, unmetVersionNote } from './versions';

/** The release with long-term support comes first. */
const VERSIONS = ['24', '22', '26', '20', '18', '16', '25', '23', '21', '19', '17', '14'];

const INSTALL_SCRIPTS = ['preinstall', 'install', 'postinstall', 'prepare'];

/** The default is for older agents and other builders. */
const HEAP_LINES = [
  "# Node's own heap limit is too low on a small server. The cluster sets this value to what a build may use.",
  `ARG ${BUILD_HEAP}=1536`,
  `ENV NODE_OPTIONS=--max-old-space-size=$${BUILD_HEAP}`,
];

interface Manager {
  readonly name: 'npm' | 'pnpm' | 'yarn';
  /** The Dockerfile lines that install the package manager. */
  readonly setup: readonly string[];
  readonly install: string;
}

export const node: Template = async (project) => {
  if (!project.names.has('package.json')) return undefined;
  const manifest = await readManifest(project);
  if (manifest === undefined) return misfit('a Node project whose package.json is not valid', 'Correct that file.');
  const start = await findNodeApp(project, manifest);
  if (start === undefined || 'reason' in start) return start;
  // Heroku runs its own script in place of `build`. A server often builds its pages with it.
  const buildScript = ('outputs' in start ? ['build'] : ['heroku-postbuild', 'build']).find(
    (name) => name in manifest.scripts,
  );
  const hasBuild = buildScript !== undefined;

  const pinned = (await readPin(project, 'node'))?.version ?? '';
  const range = manifest.engines['node'] ?? '';
  const fitting = chooseVersion(VERSIONS, `${range} ${pinned}`);
  const version = fitting ?? chooseVersion(VERSIONS, range) ?? '24';
  const versionNotes = fitting === undefined ? [unmetVersionNote('Node', version)] : [];
  const manager = await findManager(project, manifest);
  const code = await readCode(project, await listFiles(project), true);
  const ask = recognize(code);
  // A static site has nothing but its build, so a placeholder would be published.
  const placeholders = 'outputs' in start ? [] : placeholderLines(code, ask);
  const steps = ask('build').map(({ value }) => value);
  const setup = steps.flatMap((step) => step.setup ?? []);
  const fallback = placeholders.length === 0 ? undefined : steps.find((step) => step.withoutDatabase)?.withoutDatabase;
  const build = [
    `FROM node:${version}-slim AS build`,
    ...setup,
    ...manager.setup,
    'WORKDIR /app',
    ...HEAP_LINES,
    ...placeholders,
    ...installLines(project, manifest, manager),
    ...steps.flatMap((step) => step.before ?? []),
    ...(hasBuild ? [...PUBLIC_VALUE_LINES, ...orWithoutDatabase(`${manager.name} run ${buildScript}`, fallback)] : []),
    ...(placeholders.length === 0 ? [] : checkPlaceholders),
  ];
  const ignored = ['.next', '.nuxt', '.output', '.svelte-kit'];
  if ('outputs' in start) {
    const dockerfile = textOf(...build, ...siteLines(start));
    const notes = [
      ...versionNotes,
      start.outputs.includes('.')
        ? 'Unless the build puts an `index.html` into a folder such as `dist`, every file that is sent becomes public.'
        : 'The build produces static files.',
      routesNote(start),
    ];
    return { kind: 'static files built with Node', dockerfile, ignored, notes, isStatic: true };
  }

  // The image has no .env file, and Node would end without it.
  const file = /^node ([\w./-]+)$/.exec(start.line.replaceAll(/ --env-file[= ]\S+/g, ''))?.[1];
  const sources = [file, manifest.main, ...ENTRIES]
    .filter((name) => name !== undefined)
    .map((name) => path.posix.normalize(name));
  const port = findPort(
    [start.line, ...(await Promise.all(sources.filter(isPlain).map((name) => project.read(name))))],
    3000,
  );
  // Without npm between them, the app gets the signal to stop, and needs less memory.
  const isDirect = file !== undefined && manifest.scripts[`pre${start.script ?? ''}`] === undefined;
  const line = expandScripts(start.line, manifest);
  const hasMigration =
    ask('migration').length > 0 || Object.keys(manifest.scripts).some((name) => name.includes('migrat'));
  const envFile = /--env-file[= ]([\w.][\w./-]*)/.exec(line)?.[1];
  const dockerfile = textOf(
    ...build,
    envFile !== undefined && `RUN touch ${envFile}`,
    // Next.js leaves these files out of its standalone server.
    hasBuild &&
      line.includes('.next/standalone') &&
      'RUN mkdir -p public && cp -r public .next/standalone/ && cp -r .next/static .next/standalone/.next/',
    // Any other command may be a tool for development, such as tsx. So may the tool of the migration.
    isDirect &&
      !hasMigration &&
      manager.name === 'npm' &&
      Object.keys(manifest.devDependencies).length > 0 &&
      'RUN npm prune --omit=dev',
    '',
    `FROM node:${version}-slim`,
    ...setup,
    ...(new RegExp(`\\b${manager.name}\\b`).test(`${start.line} ${line} ${await project.read('Procfile')}`)
      ? manager.setup
      : []),
    'COPY --from=build --chown=node:node /app /app',
    'WORKDIR /app',
    'USER node',
    'ENV NODE_ENV=production HOST=0.0.0.0 PATH=/app/node_modules/.bin:$PATH',
    `ENV NODE_OPTIONS=--max-http-header-size=${HEADER_BYTES}`,
    line.includes('.next/standalone') && 'ENV HOSTNAME=0.0.0.0',
    ...steps.flatMap((step) => step.running ?? []),
    ...portLines(port),
    isDirect
      ? command('node', file)
      : start.script === undefined
        ? shellCommand(start.line)
        : command('npm', 'run', start.script),
  );
  const notes = [
    ...versionNotes,
    listenNote(port),
    ...('express' in manifest.dependencies ? ["Express recognizes HTTPS only with `app.set('trust proxy', 1)`."] : []),
  ];
  const entry = hasBuild || !isPlain(sources[0] ?? '') ? undefined : sources[0];
  return { kind: 'Node', dockerfile, ignored, notes, entry };
};

function siteLines(site: BuiltSite): string[] {
  const named = site.outputs
    .map((folder) => path.posix.normalize(folder ?? '.'))
    .filter((folder) => isPlain(folder.replace(/^\./, '')));
  const last = site.outputs.includes('.') ? ['.'] : ['dist/*'];
  const folders = [...new Set([...named, 'dist/*/browser', ...BUILT_ROOTS, 'public', ...last])];
  return [
    `RUN for site in ${folders.join(' ')}; do \\`,
    '    if [ -f $site/index.html ] || [ -f $site/200.html ]; then exec cp -r $site /site; fi; \\',
    '  done; echo "The build made no index.html in these folders. Add its output folder to this step."; exit 1',
    '',
    ...serverLines('COPY --from=build /site /www', site),
  ];
}

async function findManager(project: Project, { packageManager }: Manifest): Promise<Manager> {
  const { names } = project;
  const [, named, version] = /^(\w+)@(\d[\d.]*)/.exec(packageManager) ?? [];
  const uses = (name: string, lock: string): boolean =>
    named === undefined ? names.has(lock) && !names.has('package-lock.json') : named === name;
  if (uses('pnpm', 'pnpm-lock.yaml')) {
    const format = /^lockfileVersion: '?(\d)/.exec(await project.read('pnpm-lock.yaml'))?.[1];
    const setup = [`RUN npm install --global pnpm@${version ?? (format === '5' ? 7 : format === '6' ? 8 : 10)}`];
    return { name: 'pnpm', setup, install: `pnpm install${names.has('pnpm-lock.yaml') ? ' --frozen-lockfile' : ''}` };
  }
  if (uses('yarn', 'yarn.lock')) {
    const isFirst = version?.startsWith('1.') ?? !names.has('.yarnrc.yml');
    // Images up to Node 25 have Yarn 1 already, later ones have neither.
    const setup = isFirst
      ? ['RUN npm install --global --force yarn@1']
      : ['ENV YARN_NODE_LINKER=node-modules', 'RUN npm install --global --force corepack'];
    const frozen = isFirst ? ' --frozen-lockfile' : ' --immutable';
    return { name: 'yarn', setup, install: `yarn install${names.has('yarn.lock') ? frozen : ''}` };
  }
  const hasLock = names.has('package-lock.json') || names.has('npm-shrinkwrap.json');
  return { name: 'npm', setup: [], install: hasLock ? 'npm ci' : 'npm install' };
}

/** Packages are installed before the rest is copied, so that the next build keeps them, unless their installation needs the rest. */
function installLines({ names }: Project, manifest: Manifest, { install }: Manager): string[] {
  const needsRest =
    manifest.workspaces !== undefined ||
    INSTALL_SCRIPTS.some((name) => name in manifest.scripts) ||
    ['pnpm-workspace.yaml', '.yarnrc.yml', 'patches', 'prisma'].some((name) => names.has(name)) ||
    Object.values(packagesOf(manifest)).some((from) => /^(?:file:|link:|\.)/.test(from));
  if (needsRest) return ['COPY . .', `RUN ${install}`];
  const files = [
    'package.json',
    'package-lock.json',
    'npm-shrinkwrap.json',
    'pnpm-lock.yaml',
    'yarn.lock',
    '.npmrc',
    '.yarnrc',
  ];
  // With a wildcard, the step also passes if .dockerignore keeps the file out for its tokens.
  const copied = files.filter((name) => names.has(name)).map((name) => (name.startsWith('.') ? `${name}*` : name));
  return [`COPY ${copied.join(' ')} ./`, `RUN ${install}`, 'COPY . .'];
}
