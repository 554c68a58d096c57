/** Decides what a folder with a package.json is. */
import path from 'node:path';
import { expandScripts, packagesOf, readManifest, type Manifest } from '../code/manifest';
import { findFramework, lacksStart } from './nodeFrameworks';
import { misfit, type Misfit, type NodeApp, type Server } from '../code/outputs';
import { isPlain, type Project } from '../code/project';
import { PYTHON_COMMAND, readWebCommand } from './project';
import { isWorkspace } from './nodePackages';

export const ENTRIES = ['', 'src/', 'server/', 'backend/'].flatMap((folder) =>
  ['server', 'index', 'app', 'main'].flatMap((name) =>
    ['js', 'mjs', 'cjs', 'ts'].map((end) => `${folder}${name}.${end}`),
  ),
);
/** These listen on localhost only, or refuse other host names. */
const DEV_SERVER =
  /(?:^|[\s"'])(?:(?:react-scripts|craco|react-app-rewired|docusaurus) (?:--\S+ )?start|webpack --watch|(?:ng|nx|vue-cli-service|gatsby|webpack) serve|(?:next|nux[ti]|astro|remix|react-router|vitepress|rsbuild|turbo|turbo run) (?:dev|preview)|gatsby develop|(?:vite|parcel)(?! build)|webpack-dev-server|live-server|lite-server|browser-sync|\S*eleventy --serve)(?![^\s"'])/;
/** For a project that builds static files, these commands add nothing. `next start` even refuses an export. */
const FILE_SERVER = /(?:^|\s)(?:next start|react-router-serve|remix-serve|serve|http-server|sirv)(?![^\s@])/;
/** A command that runs the project's own code. */
const OWN_CODE = /\b(?:node|nodemon|tsx|ts-node|bun) /;
const LISTENS = /\.listen\(|\bcreateServer\(|\bserve\(/;
/** Code for the browser listens too, as in `history.listen()`, but it imports none of these. */
const IMPORTS_SERVER = /["'](?:node:\w+|https?|express|fastify|koa|hono)["']/;
const SERVER_PACKAGES = ['express', 'fastify', 'koa', 'hono', '@hapi/hapi', '@nestjs/core'];
const LIBRARY_FIELDS = ['exports', 'types', 'files', 'bin', 'peerDependencies'];

/** By the command that starts or builds them. */
const NOT_FOR_NODE: Readonly<Record<string, RegExp>> = {
  'an Electron app': /(?:^|\s)electron\b/,
  'a React Native app': /\b(?:expo|react-native) start/,
  'a Cloudflare Worker': /\bwrangler (?:dev|deploy|pages)/,
};

/** Undefined: package.json only lists tools or libraries for other files. */
export async function findNodeApp(project: Project, manifest: Manifest): Promise<NodeApp | undefined> {
  const web = await readWebCommand(project);
  if (PYTHON_COMMAND.test(web ?? '') || /php|\b(?:bundle|java)\s/.test(web ?? '')) return undefined;
  const start = web === undefined ? findStartScript(manifest) : { line: web };
  const line = expandScripts(start?.line ?? '', manifest);
  const build = manifest.scripts['build'];
  const [other] = Object.entries(NOT_FOR_NODE).find(([, sign]) => sign.test(`${line} ${build ?? ''}`)) ?? [];
  if (other !== undefined) return misfit(other);
  const isRoot = await isWorkspace(project, manifest);
  if (
    !isRoot &&
    Object.values(packagesOf(manifest)).some((from) => /^(?:workspace:|catalog:|(?:file:|link:)?\.\.\/)/.test(from))
  )
    return misfit(
      'a package that depends on packages outside its folder',
      "Deploy the workspace's root with a start script that runs this package, or add a Dockerfile that copies them too.",
    );

  const framework = await findFramework(project, manifest);
  const isSite = framework !== undefined && 'outputs' in framework;
  const isFiles = isSite || (build === undefined && project.names.has('index.html'));
  const isReplaced = DEV_SERVER.test(line) || (isFiles && FILE_SERVER.test(line) && !OWN_CODE.test(line));
  const isNextRefused = line.includes('next start') && framework !== undefined && !('line' in framework);
  if (web !== undefined && (DEV_SERVER.test(line) || isNextRefused))
    return misfit(
      "an app whose Procfile starts a server that can't serve its build",
      'Remove the web line, then deploy again.',
    );
  if (start !== undefined && (web !== undefined || !(isReplaced || isNextRefused))) return start;
  if (framework !== undefined && !isSite && !isRoot) return framework;
  const entry = await findEntry(project, manifest, isSite);
  if (entry !== undefined) return entry;
  if (isRoot) {
    const buildsItself = /^(?:tsc[ \w-]*&& )?(?:vite|next|nuxt|astro|ng|react-scripts) build[^&]*$/.test(build ?? '');
    return (
      (buildsItself ? framework : undefined) ??
      misfit('the root of a workspace', "In the root's package.json, add a start script that runs one server.")
    );
  }
  return framework ?? (await findPlainBuild(project, manifest));
}

function findStartScript({ scripts }: Manifest): Server | undefined {
  const script = ['start:prod', 'start'].find((name) => name in scripts);
  return script === undefined ? undefined : { line: scripts[script]?.trim() ?? '', script };
}

const isLibrary = (manifest: Manifest): boolean => LIBRARY_FIELDS.some((field) => field in manifest);

async function findEntry(project: Project, manifest: Manifest, isSite: boolean): Promise<Server | Misfit | undefined> {
  // Beside a page or a build, such a file may be for the browser.
  const mustListen = 'build' in manifest.scripts || project.names.has('index.html') || isLibrary(manifest);
  for (const file of [path.posix.normalize(manifest.main), ...ENTRIES].filter(isPlain)) {
    const text = await project.read(file);
    const mayServe = !mustListen && text !== '' && !/^(?:export |module\.exports|exports\.)/m.test(text);
    if (!LISTENS.test(text) && !mayServe) continue;
    const folder = path.posix.dirname(file);
    if (isSite && folder === 'src' && !IMPORTS_SERVER.test(text)) continue;
    if (folder !== '.' && manifest.workspaces === undefined && (await readManifest(project, folder)) !== undefined)
      return misfit(`a project with a separate server in ${folder}`, 'To deploy both as one app, add a Dockerfile.');

    if (/\bBun\.|["'](?:bun|elysia)["':]/.test(text)) return { line: `bun ${file}` };
    return file.endsWith('.ts') ? lacksStart('a TypeScript app') : { line: `node ${file}` };
  }
  return undefined;
}

/** For a project without a server and without a known framework. */
async function findPlainBuild(project: Project, manifest: Manifest): Promise<NodeApp | undefined> {
  if (SERVER_PACKAGES.some((name) => name in manifest.dependencies)) return lacksStart('a Node app');
  const uses = (...names: string[]): boolean => names.some((name) => name in packagesOf(manifest));
  const isBundled = uses('vite', 'parcel', 'html-webpack-plugin', '@rsbuild/core');
  const listed = await Promise.all(['.', 'public', 'src', 'app', 'dist'].map((folder) => project.list(folder)));
  const pages = new Set(listed.flat().filter((name) => name.endsWith('.html')));
  if (pages.size === 0 && isLibrary(manifest)) return misfit('a Node library or tool', 'Deploy an app that uses it.');
  if (!('build' in manifest.scripts))
    return isBundled ? misfit('a site that has to be built', 'Add a build script to package.json.') : undefined;
  if (pages.size === 0 && !uses('html-webpack-plugin', '@rsbuild/core')) return lacksStart('a Node project');
  // A build of styles or scripts alone leaves the page where it is.
  return { isSinglePage: pages.size <= 1, outputs: !isBundled && project.names.has('index.html') ? ['.'] : [] };
}
