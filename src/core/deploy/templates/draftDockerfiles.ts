import path from 'node:path';
import type { FolderReader } from '../../ports/programs';
import { misfit, type Misfit } from '../code/outputs';
import { isPlain, openProject, type Project } from '../code/project';
import { go } from './go';
import { node } from './node';
import type { Draft } from './project';
import { PACKAGE_LISTS, python } from './python';
import { BUILT_ROOTS, site, SITE_ROOTS } from './site';
import { isNeeded, ignoreList } from './ignoreList';
import { joinNames } from '../../model/format';
import { type Manifest, readManifest, packagesOf } from '../code/manifest';

/** The files that a folder lacks for a deploy. */
export interface NewFiles extends Pick<Draft, 'kind' | 'source' | 'dockerfile' | 'notes'> {
  /** Absent: the folder has one. */
  readonly dockerignore?: string;
  /** What the folder's own .dockerignore lets into the image, but should not. */
  readonly letIn: readonly string[];
}

/** Rack and Laravel are started by these, so a package.json beside them only builds their pages. */
const OTHER_SERVERS = ['config.ru', 'artisan'];
const MAX_FOLDERS = 100;
/** How other hosts are told to serve a static site. */
const SERVER_FILES = ['.htaccess', '_redirects', '_headers', 'netlify.toml', 'vercel.json', 'static.json'];

/** One for each kind of app that the folder may be, the likeliest first. */
export async function draftDockerfiles(folders: FolderReader, folder: string): Promise<NewFiles[]> {
  const project = await openProject(folders, folder);
  const drafts = (await recognize(project)).filter((one) => 'dockerfile' in one);
  if (drafts.length === 0) return [];
  const git = await folders.translateGitignore(folder);
  const hasList = ['.dockerignore', 'Dockerfile.dockerignore'].some((name) => project.names.has(name));
  const unwanted = new Set([...(await listUnwanted(project)), ...git.names]);
  const letIn = hasList ? await folders.selectSent(folder, [...unwanted]) : [];
  const serverNotes = noteServerFiles(await listPaths(project));
  return drafts.map((draft) => ({
    kind: draft.kind,
    source: draft.source,
    dockerfile: draft.dockerfile,
    notes: [...draft.notes, ...(draft.isStatic === true ? serverNotes : [])],
    letIn: letIn.filter((name) => !isNeeded(name, draft)),
    ...(hasList ? {} : { dockerignore: ignoreList(draft, git) }),
  }));
}

function noteServerFiles(paths: readonly string[]): string[] {
  const found = SERVER_FILES.filter((name) => paths.some((one) => one === name || one.endsWith(`/${name}`)));
  if (found.length === 0) return [];
  const names = found.map((name) => `\`${name}\``).join(', ');
  return [
    `nginx does not read ${names}. Add the redirects, headers and passwords that you need to its configuration in the Dockerfile.`,
  ];
}

/** For a folder that gets no draft: what it is, and what to do. Undefined: nothing in it was recognized. */
export async function explainNoDraft(folders: FolderReader, folder: string): Promise<string | undefined> {
  const project = await openProject(folders, folder);
  const reason = (await recognize(project)).find((one) => 'reason' in one)?.reason;
  const apps = await findAppsBelow(folders, folder, project);
  if (apps.length === 0) return reason;
  return `${reason ?? 'Its apps are in subfolders.'} These folders can be deployed by themselves: ${joinNames(apps, MAX_FOLDERS)}. Right-click one, and choose Deploy App.`;
}

const APP_FILES = ['Dockerfile', 'package.json', ...PACKAGE_LISTS, 'go.mod', 'manage.py'];

/** The subfolders, up to two levels down, that have a Dockerfile or would get one. */
async function findAppsBelow(folders: FolderReader, top: string, project: Project): Promise<string[]> {
  const paths = (await listPaths(project)).filter((name) => isPlain(name) && !/\.|node_modules|vendor/.test(name));
  const members = new Map<string, { names: readonly string[]; manifest: Manifest | undefined }>();
  for (const name of paths.slice(0, 3 * MAX_FOLDERS)) {
    const names = members.has(path.posix.dirname(name)) ? [] : await project.list(name);
    if (APP_FILES.some((file) => names.includes(file)))
      members.set(name, { names, manifest: await readManifest(project, name) });
  }
  // In a workspace of npm or Yarn, a neighbour looks like a published package.
  const neighbours = new Set([...members.values()].map(({ manifest }) => manifest?.['name']));
  const apps: string[] = [];
  for (const [name, { names, manifest }] of [...members].slice(0, MAX_FOLDERS)) {
    const needsNeighbour =
      manifest !== undefined && Object.keys(packagesOf(manifest)).some((each) => neighbours.has(each));
    const drafts = needsNeighbour ? [] : await recognize(await openProject(folders, path.join(top, name)));
    if (names.includes('Dockerfile') || drafts.some((one) => 'dockerfile' in one)) apps.push(name);
  }
  return apps;
}

async function recognize(project: Project): Promise<(Draft | Misfit)[]> {
  // Apps in other languages often have a package.json for their pages, so Node leads only if nothing else is listed.
  const isPython = PACKAGE_LISTS.some((name) => project.names.has(name));
  const templates = isPython ? [go, python, node] : [go, node, python];
  const found = (await Promise.all(templates.map((template) => template(project)))).filter((one) => one !== undefined);
  const drafts = found.filter((one) => 'dockerfile' in one);
  const servers = drafts.filter(({ isStatic }) => isStatic !== true);
  // The pages of an app don't work without its server.
  if (servers.length > 0 && !OTHER_SERVERS.some((name) => project.names.has(name))) return servers;
  const other = findOtherApp(project, await listPaths(project));
  if (other !== undefined) return [other];
  const generator = drafts.length > 0 ? undefined : await findGenerator(project);
  if (generator !== undefined) return [(await site(project, [generator.output])) ?? generator];
  if (found.length > drafts.length) return found;
  // Where there is a build, an index.html outside its output is only its source.
  const files = await site(project, drafts.length > 0 ? BUILT_ROOTS : SITE_ROOTS);
  return files === undefined ? drafts : [...drafts, files];
}

/** At the top and one folder below. */
async function listPaths(project: Project): Promise<string[]> {
  const inner = [...project.names].filter((name) => !/^(?:\.|node_modules$)/.test(name)).slice(0, MAX_FOLDERS);
  const below = await Promise.all(inner.map(async (name) => (await project.list(name)).map((one) => `${name}/${one}`)));
  return [...project.names, ...below.flat()];
}

/** `.env` is always listed, because the user may create it later. */
const listUnwanted = async (project: Project): Promise<string[]> =>
  ['.env', ...(await listPaths(project))].filter(
    (name) =>
      /(?:^|\/)(?:\.env[^/]*|[^/]*\.env|node_modules)$/.test(name) && !/\.(?:example|sample|template)$/.test(name),
  );

/** Projects that have no template. They are recognized so that their source code is not published as a static site. */

const APPS: Readonly<Record<string, RegExp>> = {
  'a Ruby app': /^config\.ru$/,
  'a Java or Kotlin project': /^(?:pom\.xml|build\.gradle|build\.gradle\.kts)$/,
  'a Rust project': /^Cargo\.toml$/,
  'a .NET project': /\.(?:[cf]sproj|slnx?)$/,
  'an Elixir project': /^mix\.exs$/,
  'a Deno project': /^deno\.jsonc?$/,
  'a Dart or Flutter project': /^pubspec\.yaml$/,
};

const GENERATORS = [
  { name: 'Jekyll', sign: /^_(?:layouts|posts|includes)$/, output: '_site' },
  { name: 'Hugo', sign: /^(?:hugo\.(?:toml|ya?ml|json)|archetypes)$/, output: 'public' },
  { name: 'MkDocs', sign: /^mkdocs\.ya?ml$/, output: 'site' },
];

/** `paths`: the names at the top and one folder below. */
export function findOtherApp({ names }: Project, paths: readonly string[]): Misfit | undefined {
  const php = paths.find((name) => /^composer\.json$|\.(?:php|phtml)$/i.test(name));
  if (php !== undefined) return misfit(`a PHP app${isPlain(php) ? ` (see ${php})` : ''}`);
  const [kind] = Object.entries(APPS).find(([, sign]) => [...names].some((name) => sign.test(name))) ?? [];
  return kind === undefined ? undefined : misfit(kind);
}

/** `output` is the folder with the finished pages. */
export async function findGenerator(project: Project): Promise<(Misfit & { readonly output: string }) | undefined> {
  // Front matter means that Jekyll takes the page's layout from a theme.
  const names = (await project.read('index.html')).startsWith('---') ? ['_layouts'] : project.names;
  const found = GENERATORS.find(({ sign }) => [...names].some((name) => sign.test(name)));
  if (found === undefined) return undefined;
  const { name, output } = found;
  return { ...misfit(`the source of a ${name} site`, `Build it into ${output}, then deploy again.`), output };
}
