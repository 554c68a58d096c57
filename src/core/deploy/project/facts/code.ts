/** The files of an app that say what it needs. They are read once, so that the rules about them do no I/O. */
import { isInvalidManifest, listPackages, MANIFEST, namesInRequirement, type Package } from './packages';
import { parseDocument, entriesOf, valuesAt } from './documents';
import { LOCK_FILE, type Project } from './project';
import { walk, type Walked, type WalkRules } from '../../source/walk';

/** A file that was not read, or the first that lies beyond a limit. */
export type Unread = { readonly source: string } & (
  | { readonly kind: 'largeFile' | 'invalidFile' }
  | { readonly kind: 'manyFolders' | 'deepFolder' | 'manySources'; readonly limit: number }
);

export interface Code {
  /** Files and folders. */
  readonly files: readonly string[];
  /** Source code has lost its comments, but each line keeps its number. */
  readonly texts: ReadonlyMap<string, string>;
  readonly packages: readonly Package[];
  /** Of the package.json at the top. */
  readonly scripts: Readonly<Record<string, string>>;
  readonly unread: readonly Unread[];
  /** What `findReads` has found so far, in this code and in that of the plan's other apps. */
  readonly searched?: Map<string, unknown>;
}

export const NO_CODE: Code = { files: [], texts: new Map(), packages: [], scripts: {}, unread: [] };

export interface Sign {
  /** Follows "The app uses". */
  readonly sign: string;
  /** The file that shows it. */
  readonly source: string;
}

const SOURCE = /\.(?:py|[cm]?[jt]sx?|go|exs)$/;
/** The files that an app loads when it starts, and in which it usually reads its configuration. */
const CONFIGURATION_FILES = [
  /(?:^|\/)(?:settings|config)\/(?:base|common|prod|production|\w+\.config)\.(?:py|[cm]?[jt]s|go|exs)$/,
  /(?:^|\/)(?:settings|config|configuration|env|runtime)\.(?:py|[cm]?[jt]s|go|exs)$/,
  /(?:^|\/)(?:app|app\.module|main|server|index|__init__|worker|celery)\.(?:py|[cm]?[jt]s|go|exs)$/,
  /(?:^|\/)(?:db|database|data-source|knexfile)\.(?:py|[cm]?[jt]s|go|exs)$/,
  /(?:^|\/)(?:auth|jwt|token)[\w.-]{0,20}\.(?:py|[cm]?[jt]s|go|exs)$/,
  /(?:^|\/)(?:drizzle|prisma\d?)\.config\.\w+$/,
  /\.prisma$/,
  /^config\/(?:database\.yml|cable\.yml|routes\.rb)$/,
  /^config\/(?:initializers\/\w+|environments\/production)\.rb$/,
  /^bootstrap\/app\.php$/,
  /\/Media\.ts$/,
  /\.sh$/,
  /entrypoint$/,
];
export const CONFIGURATION = new RegExp(CONFIGURATION_FILES.map(({ source }) => source).join('|'));

/** Of PHP, only the files in which an app chooses its drivers, and queues or schedules work. */
const OF_PHP =
  /^(?:config\/(?:session|queue)|routes\/console|app\/(?:Console\/Kernel|(?:Jobs|Mail|Notifications|Listeners)\/.*))\.php$/;

const NOT_THE_APP =
  /\.|^(?:node_modules|site-packages|vendor|venv|tests?|__tests__|spec|e2e|docs?|examples?|dist|build|target|tmp|public|static|assets|locales?|templates|components|fixtures|generated)$/;
const NOT_FOR_PRODUCTION =
  /\.(?:test|spec|d)\.\w+$|_test\.go$|(?:^|\/)scripts\/.*\.(?:py|[cm]?[jt]s)$|^(?:playwright|cypress|jest|vitest)\.|(?:^|\/)(?:test\w*|conftest|dev|development|local)\.(?:py|exs)$/;
const LIMITS = { folders: 300, depth: 5, sources: 500, characters: 8_000_000 } as const;

/** The paths near the top. A folder with a Dockerfile of its own is another app, unless it is `place`. */
const listFiles = (project: Project, place: string) =>
  walk(project, {
    limits: LIMITS,
    enters: (name) => !NOT_THE_APP.test(name),
    skips: (folder, names) => !place.startsWith(folder) && names.includes('Dockerfile'),
  });

/** The first of these folders that has a wanted file in or below it. */
async function findWithFile(project: Project, folders: readonly string[], wanted: RegExp): Promise<string | undefined> {
  const waiting = folders.toReversed();
  for (let looks = 0; looks < LIMITS.folders && waiting.length > 0; looks++) {
    const folder = waiting.pop() ?? '';
    const names = await project.list(folder);
    if (names.some((name) => wanted.test(name))) return folder;
    for (const name of names) if (!NOT_THE_APP.test(name)) waiting.push(`${folder}${name}/`);
  }
  return undefined;
}

/** Where a walk has stopped before a wanted file. */
export async function findUnwalked(
  project: Project,
  { tooMany, tooDeep }: Walked,
  limits: WalkRules['limits'],
  wanted: RegExp,
): Promise<Unread[]> {
  const unread: Unread[] = [];
  const late = await findWithFile(project, tooMany, wanted);
  if (late !== undefined) unread.push({ kind: 'manyFolders', source: late, limit: limits.folders });
  const deep = await findWithFile(project, tooDeep, wanted);
  if (deep !== undefined) unread.push({ kind: 'deepFolder', source: deep, limit: limits.depth ?? 0 });
  return unread;
}

/** All that a plan reads of a project. `place` is the folder of its Dockerfile. */
export async function readWholeCode(project: Project, place = ''): Promise<Code> {
  const walked = await listFiles(project, place);
  const code = await readCode(project, walked.names, true);
  return { ...code, unread: [...code.unread, ...(await findUnwalked(project, walked, LIMITS, SOURCE))] };
}

function findUnread({ unreadable }: Project, wanted: readonly string[], texts: Code['texts']): Unread[] {
  const unread: Unread[] = [];
  for (const source of unreadable)
    if (texts.has(source) || LOCK_FILE.test(source)) unread.push({ kind: 'largeFile', source });
  for (const [source, text] of texts) if (isInvalidManifest(source, text)) unread.push({ kind: 'invalidFile', source });
  const next = wanted.find((file) => !texts.has(file));
  if (next !== undefined) unread.push({ kind: 'manySources', source: next, limit: texts.size });
  return unread;
}

export function withoutComments(file: string, text: string): string {
  if (/\.(?:json|toml)$|Pipfile$/.test(file)) return text;
  if (file.endsWith('go.mod')) return text.replaceAll(/\/\/(?! indirect).*/g, '');
  const comments = /\.(?:[cm]?[jt]sx?|vue|svelte|astro|go|php|prisma|gradle|kts)$/.test(file)
    ? /(?<=^|\s)\/\/.*|^[ \t]{0,80}\/\*[^]*?(?:\*\/|$(?![^]))/gm
    : /(?<=^|\s)#.*|"""[^]*?(?:"""|$(?![^]))/gm;
  return text.replaceAll(comments, (comment) => comment.replaceAll(/.+/g, ''));
}

/** `go get` marks a module as indirect until `go mod tidy` runs, even if the app imports it. */
function withoutUnusedModules(goMod: string, texts: Code['texts']): string {
  const imports = new Set(
    [...texts].flatMap(([file, text]) => (file.endsWith('.go') ? (text.match(/"[\w-]+\.[\w./~-]+"/g) ?? []) : [])),
  );
  const imported = [...imports].join('');
  return goMod.replaceAll(/^[ \t]*(?:require )?(\S+) .*\/\/ indirect.*/gm, (line, name: string) =>
    imported.includes(`"${name}"`) || imported.includes(`"${name}/`) ? line : '',
  );
}

/** `isWhole`: also the source files that are no configuration. */
export async function readCode(project: Project, all: readonly string[], isWhole: boolean): Promise<Code> {
  const files = all.filter((name) => !/(?:^|\/)(?:node_modules|site-packages|vendor)\//.test(name));
  const wanted = [MANIFEST, CONFIGURATION, ...(isWhole ? [OF_PHP, SOURCE] : [])].flatMap((kind) =>
    files.filter((name) => kind.test(name) && !NOT_FOR_PRODUCTION.test(name)),
  );
  const texts = new Map<string, string>();
  let characters = 0;
  for (const file of [...new Set(wanted)].slice(0, LIMITS.sources)) {
    if (characters > LIMITS.characters) break;
    const text = await project.read(file);
    characters += text.length;
    texts.set(file, withoutComments(file, text.replaceAll('\r\n', '\n')));
  }
  for (const [file, text] of texts) if (file.endsWith('go.mod')) texts.set(file, withoutUnusedModules(text, texts));
  const installed = (await project.read('Dockerfile')).match(/\bpip3? install [^\n&;]*/g) ?? [];
  const scripts = valuesAt(parseDocument('package.json', texts.get('package.json') ?? ''), 'scripts').flatMap(
    entriesOf,
  );
  return {
    files,
    texts,
    unread: findUnread(project, wanted, texts),
    scripts: Object.fromEntries(scripts.map(([name, line]) => [name, typeof line === 'string' ? line : ''])),
    packages: [
      ...[...texts].flatMap(([file, text]) => (MANIFEST.test(file) ? listPackages(file, text) : [])),
      ...installed
        .flatMap((line) => line.split(' ').flatMap(namesInRequirement))
        .map((name) => ({ name, source: 'Dockerfile', isForDevelopment: false })),
    ],
  };
}

/** `names` have spaces between them. */
export function findPackage(
  { packages }: Code,
  names: string,
  alsoForDevelopment = false,
): (Package & Sign) | undefined {
  const wanted = new Set(names.split(' '));
  const found = packages.find(
    ({ name, isForDevelopment }) => wanted.has(name) && (alsoForDevelopment || !isForDevelopment),
  );
  return found && { ...found, sign: found.name };
}

/** The first match in each such file. `sign` is the pattern's first group, and `place` is the file with the line. */
export const findText = ({ texts }: Code, files: RegExp, pattern: RegExp): (Sign & { readonly place: string })[] =>
  [...texts].flatMap(([source, text]) => {
    const found = files.test(source) ? pattern.exec(text) : null;
    if (found === null) return [];
    return { sign: found[1] ?? '', source, place: `${source}:${text.slice(0, found.index).split('\n').length}` };
  });

/** The major version that the project asks for. NaN: it names none. */
export const majorOf = (code: Code, name: string): number =>
  Number(/^[\s^~=>v]*(\d+)/.exec(findPackage(code, name, true)?.range ?? '')?.[1]);

/** Says so if the project asks for a newer major version of the package than `newest`. */
export function caveatOfVersion(code: Code, name: string, newest: number): string | undefined {
  const major = majorOf(code, name);
  return major > newest ? `${name} ${major} is newer than the versions that the extension knows` : undefined;
}
