import path from 'node:path';
import { textsAt } from './documents';
import { readManifest, type Manifest } from './manifest';
import { readPins } from './pins';
import { readAll, type Project } from './project';

/** What a folder with a valid package.json has. */
export interface NodeFacts {
  readonly manifest: Manifest;
  /** The major version of Node that a file such as .nvmrc names. */
  readonly pinned: string | undefined;
  /** By package, the versions that the lock files have, as a range. */
  readonly locked: ReadonlyMap<string, string>;
  /** package-lock.json lacks an optional package that another one names, such as fsevents. */
  readonly lacksOptional: boolean;
  readonly isWorkspace: boolean;
  readonly pnpm: PnpmFacts;
  /** By name, the JSON files at the top, and files such as `vite.config.ts` without their comments. */
  readonly configs: ReadonlyMap<string, string>;
  /** The files that may be the server, the likeliest first. */
  readonly entries: readonly Entry[];
  /** By name, the texts of the files that a script or the Procfile gives to Node or Bun. */
  readonly started: ReadonlyMap<string, string>;
  /** The names of the HTML files in the usual folders. */
  readonly pages: ReadonlySet<string>;
}

export interface PnpmFacts {
  /** The first digit of the version of its lock file. */
  readonly lockFormat: string | undefined;
  /** The lock file names a patch by its hash alone, as it does since pnpm 11. */
  readonly hasBarePatch: boolean;
  /** The version that has filled node_modules. */
  readonly inUse: string | undefined;
  /** The project says which packages may run their install scripts. */
  readonly listsBuilds: boolean;
}

export interface Entry {
  readonly file: string;
  readonly text: string;
  /** It is in a subfolder that has a package.json too. */
  readonly hasOwnManifest: boolean;
}

const ENTRIES = ['', 'src/', 'server/', 'backend/'].flatMap((folder) =>
  ['server', 'index', 'app', 'main'].flatMap((name) =>
    ['js', 'mjs', 'cjs', 'ts'].map((end) => `${folder}${name}.${end}`),
  ),
);
const CONFIG = /\.config\.[cm]?[jt]s$|(?<!-lock)\.json$/;
const MAX_FILES = 100;

export const withoutEnvFile = (line: string): string => line.replaceAll(/ --env-file[= ]\S+/g, '');

/** The file of a command such as `node server.js`. */
export function fileRunBy(line: string): string | undefined {
  const file = /^(?:node|bun) ([\w./-]+)$/.exec(line)?.[1];
  return file === undefined ? undefined : path.posix.normalize(file);
}

/** The text of a file such as `vite.config.ts`. */
export const configOf = ({ configs }: NodeFacts, tool: string): string =>
  [...configs].find(([name]) => name.replace(/\.[cm]?[jt]s$/, '') === `${tool}.config`)?.[1] ?? '';

const withoutComments = (text: string): string =>
  text.replaceAll(/("[^"\n]*"|'[^'\n]*'|`[^`]*`)|\/\/.*|\/\*[^]*?(?:\*\/|$)/g, '$1');

async function readEntries(project: Project, { main }: Manifest): Promise<Entry[]> {
  const entries = [];
  for (const [file, text] of await readAll(project, [path.posix.normalize(main), ...ENTRIES])) {
    const folder = path.posix.dirname(file);
    entries.push({ file, text, hasOwnManifest: folder !== '.' && (await readManifest(project, folder)) !== undefined });
  }
  return entries;
}

/** Lock files are too large for a parser that runs with each plan. */
const LOCKED = {
  'package-lock.json': /"(?:node_modules\/)?([@\w./-]+)": ?\{\s*"version": ?"([\d.]+)"/gm,
  'pnpm-lock.yaml': /^ {2}'?\/?((?:@[\w.-]+\/)?[\w.-]+)[@/](\d[\d.]*)/gm,
  'yarn.lock': /^"?(@?[\w./-]+)@.*\r?\n {2}version:? "?([\d.]+)/gm,
  'bun.lock': /^ {4}"[^"\n]+": \["(@?[\w./-]+)@([\d.]+)"/gm,
};

async function readLocked(project: Project): Promise<NodeFacts['locked']> {
  const ranges = new Map<string, string>();
  for (const [file, pattern] of Object.entries(LOCKED))
    for (const [, name = '', version = ''] of (await project.read(file)).matchAll(pattern)) {
      const others = ranges.get(name);
      ranges.set(name, others === undefined ? version : `${others} || ${version}`);
    }
  return ranges;
}

function lacksOptional(lock: string): boolean {
  const namesIn = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name = '']) => name);
  const locked = new Set(namesIn(lock, /node_modules\/((?:@[\w.-]+\/)?[\w.-]+)": ?\{/g));
  const lists = namesIn(lock, /"optionalDependencies": ?\{([^{}]*)\}/g);
  return namesIn(lists.join(), /"([^"]+)": ?"/g).some((name) => !locked.has(name));
}

async function readPnpm(project: Project): Promise<PnpmFacts> {
  const lock = await project.read('pnpm-lock.yaml');
  const settings = (await project.read('pnpm-workspace.yaml')) + (await project.read('package.json'));
  return {
    lockFormat: /^lockfileVersion: ['"]?(\d)/m.exec(lock)?.[1],
    hasBarePatch: /^patchedDependencies:\r?\n {2}\S+: \w+\r?$/m.test(lock),
    inUse: /packageManager"?: "?pnpm@(\d+\.\d+\.\d+)/.exec(await project.read('node_modules/.modules.yaml'))?.[1],
    listsBuilds: /\b(?:allowBuilds|(?:only|never|ignored)BuiltDependencies)\b/.test(settings),
  };
}

/** `web` is the Procfile's command. */
export async function readNode(project: Project, web = ''): Promise<NodeFacts | undefined> {
  const manifest = project.names.has('package.json') ? await readManifest(project) : undefined;
  if (manifest === undefined) return undefined;
  const configs = await readAll(project, [...project.names].filter((name) => CONFIG.test(name)).slice(0, MAX_FILES));
  const started = [web, ...Object.values(manifest.scripts)].flatMap(
    (line) => fileRunBy(withoutEnvFile(line.trim())) ?? [],
  );
  const listed = await Promise.all(['.', 'public', 'src', 'app', 'dist'].map((folder) => project.list(folder)));
  return {
    manifest,
    pinned: (await readPins(project, 'node'))[0]?.version ?? /^\d+/.exec(textsAt(manifest, 'volta.node')[0] ?? '')?.[0],
    locked: await readLocked(project),
    lacksOptional: lacksOptional(await project.read('package-lock.json')),
    isWorkspace: manifest.workspaces !== undefined || /^packages:/m.test(await project.read('pnpm-workspace.yaml')),
    pnpm: await readPnpm(project),
    configs: new Map([...configs].map(([name, text]) => [name, name.endsWith('.json') ? text : withoutComments(text)])),
    entries: await readEntries(project, manifest),
    started: await readAll(project, started.slice(0, MAX_FILES)),
    pages: new Set(listed.flat().filter((name) => name.endsWith('.html'))),
  };
}
