import path from 'node:path';
import * as v from 'valibot';
import { parseJson } from '../parse/reply';
import {
  command,
  findPort,
  isPlain,
  listenNote,
  portLines,
  readWebCommand,
  shellCommand,
  textOf,
  type Project,
  type Template,
} from './project';
import { serverLines } from './site';
import { chooseVersion } from './versions';

/** The release with long-term support comes first. */
const VERSIONS = ['24', '22', '26', '20', '18', '16', '25', '23', '21', '19', '17', '14'];

const Texts = v.fallback(v.record(v.string(), v.fallback(v.string(), '')), {});
const Manifest = v.object({
  main: v.fallback(v.string(), ''),
  packageManager: v.fallback(v.string(), ''),
  workspaces: v.optional(v.unknown()),
  scripts: Texts,
  engines: Texts,
  dependencies: Texts,
  devDependencies: Texts,
});
type Manifest = v.InferOutput<typeof Manifest>;

const ENTRIES = ['', 'src/'].flatMap((folder) =>
  ['server', 'index', 'app', 'main'].flatMap((name) =>
    ['js', 'mjs', 'cjs', 'ts'].map((end) => `${folder}${name}.${end}`),
  ),
);
/** A start script that is for development: the build makes static files. */
const DEV_SERVER =
  /^(?:react-scripts start|ng serve|vite|astro dev|parcel|vue-cli-service serve|gatsby develop|webpack)\b/;
/** Frameworks whose build makes a server, but that have no start script. */
const BUILT_SERVERS = {
  nuxt: '.output/server/index.mjs',
  '@sveltejs/adapter-node': 'build/index.js',
  '@astrojs/node': 'dist/server/entry.mjs',
};
const INSTALL_SCRIPTS = ['preinstall', 'install', 'postinstall', 'prepare'];

interface Manager {
  readonly name: 'npm' | 'pnpm' | 'yarn';
  /** Puts it in the image. */
  readonly setup: readonly string[];
  readonly install: string;
}

export const node: Template = async (project) => {
  const parsed = v.safeParse(Manifest, parseJson((await project.read('package.json')).replace(/^\uFEFF/, '')));
  if (!parsed.success) return undefined;
  const manifest = parsed.output;
  const start = await findStart(project, manifest);
  const hasBuild = manifest.scripts['build'] !== undefined;
  if (start === undefined && !hasBuild) return undefined;

  const pinned = (await project.read('.nvmrc')) || (await project.read('.node-version'));
  const range = manifest.engines['node'] ?? '';
  const version = chooseVersion(VERSIONS, `${range} ${pinned}`) ?? chooseVersion(VERSIONS, range) ?? '24';
  const manager = await findManager(project, manifest);
  const build = [
    `FROM node:${version}-slim AS build`,
    ...manager.setup,
    'WORKDIR /app',
    ...installLines(project, manifest, manager),
    hasBuild && `RUN ${manager.name} run build`,
  ];
  const ignored = ['.next', '.nuxt', '.output', '.svelte-kit'];
  if (start === undefined) {
    const dockerfile = textOf(
      ...build,
      'RUN for site in dist/*/browser dist build out _site public; do [ -f $site/index.html ] && exec cp -r $site /site; done; \\',
      '  echo "The build made no index.html. For a server, add a start script to package.json and a new Dockerfile."; exit 1',
      '',
      ...serverLines('COPY --from=build /site /www', 'index.html'),
    );
    const notes = ['The build makes static files. A path without a file gets `index.html`, with the status 404.'];
    return { kind: 'static files built with Node', dockerfile, ignored, notes };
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
  const dockerfile = textOf(
    ...build,
    // Any other command may be a tool for development, such as tsx.
    isDirect &&
      manager.name === 'npm' &&
      Object.keys(manifest.devDependencies).length > 0 &&
      'RUN npm prune --omit=dev',
    '',
    `FROM node:${version}-slim`,
    ...(new RegExp(`\\b${manager.name}\\b`).test(`${start.line} ${await project.read('Procfile')}`)
      ? manager.setup
      : []),
    'COPY --from=build --chown=node:node /app /app',
    'WORKDIR /app',
    'USER node',
    'ENV NODE_ENV=production HOST=0.0.0.0',
    ...portLines(port),
    isDirect
      ? command('node', file)
      : start.script === undefined
        ? shellCommand(start.line)
        : command('npm', 'run', start.script),
  );
  return { kind: 'Node', dockerfile, ignored, notes: [listenNote(port)] };
};

/** Undefined: the app is no server. */
async function findStart(
  project: Project,
  { scripts, main, dependencies, devDependencies }: Manifest,
): Promise<{ readonly line: string; readonly script?: string } | undefined> {
  const web = await readWebCommand(project);
  if (web !== undefined) return { line: web };
  const hasBuild = scripts['build'] !== undefined;
  for (const script of ['start:prod', 'start']) {
    const line = scripts[script]?.trim();
    if (line !== undefined && !(hasBuild && DEV_SERVER.test(line))) return { line, script };
  }
  const built = Object.entries(BUILT_SERVERS).find(([name]) => name in dependencies || name in devDependencies);
  if (built !== undefined && hasBuild) return { line: `node ${built[1]}` };
  // Beside a page or a build, such a file may be for the browser.
  const mustListen = hasBuild || project.names.has('index.html');
  for (const file of [path.posix.normalize(main), ...ENTRIES].filter(
    (name) => isPlain(name) && !name.endsWith('.ts'),
  )) {
    const text = await project.read(file);
    if (mustListen ? text.includes('.listen(') : text !== '') return { line: `node ${file}` };
  }
  return undefined;
}

async function findManager(project: Project, { packageManager }: Manifest): Promise<Manager> {
  const { names } = project;
  const [, named, version] = /^(\w+)@(\d[\d.]*)/.exec(packageManager) ?? [];
  const uses = (name: string, lock: string): boolean =>
    names.has(lock) && (named === undefined ? !names.has('package-lock.json') : named === name);
  if (uses('pnpm', 'pnpm-lock.yaml')) {
    const format = /^lockfileVersion: '?(\d)/.exec(await project.read('pnpm-lock.yaml'))?.[1];
    const setup = [`RUN npm install --global pnpm@${version ?? (format === '5' ? 7 : format === '6' ? 8 : 10)}`];
    return { name: 'pnpm', setup, install: 'pnpm install --frozen-lockfile' };
  }
  if (uses('yarn', 'yarn.lock')) {
    const isFirst = version?.startsWith('1.') ?? !names.has('.yarnrc.yml');
    // Images up to Node 25 have Yarn 1 already, later ones have neither.
    const setup = isFirst
      ? ['RUN npm install --global --force yarn@1']
      : ['ENV YARN_NODE_LINKER=node-modules', 'RUN npm install --global --force corepack'];
    return { name: 'yarn', setup, install: `yarn install ${isFirst ? '--frozen-lockfile' : '--immutable'}` };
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
    Object.values({ ...manifest.dependencies, ...manifest.devDependencies }).some((from) =>
      /^(?:file:|link:|\.)/.test(from),
    );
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
  return [`COPY ${files.filter((name) => names.has(name)).join(' ')} ./`, `RUN ${install}`, 'COPY . .'];
}
