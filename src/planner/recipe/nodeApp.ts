/** Decides what a folder with a package.json is: a server, a site that is built, or neither. */
import path from 'node:path';
import type { Outline } from '../facts/folder';
import { expandScripts, packagesOf, type Manifest } from '../../core/deploy/project/facts/manifest';
import type { Entry, NodeFacts } from '../../core/deploy/project/facts/node';
import { isPlainPath } from '../../core/deploy/project/facts/project';
import { FRAMEWORKS } from '../../core/deploy/project/frameworks/frameworks';
import { lacksStart, type BuiltSite, type Output, type Server } from '../../core/deploy/project/frameworks/outputs';
import { buildsOneSite, isDevServer, onlyServesFiles, refusesSites, runsPython } from './commands';
import type { Misfit } from './misfit';

export type NodeFolder = Outline & { readonly node: NodeFacts };
type NodeApp = Server | BuiltSite | Misfit;

const LISTENS = /\.listen\(|\bcreateServer\(|\bserve\(/;
/** Code for the browser listens too, as in `history.listen()`, but it imports none of these. */
const IMPORTS_SERVER = /["'](?:node:\w+|https?|express|fastify|koa|hono)["']/;
export const SERVER_PACKAGES = ['express', 'fastify', 'koa', 'hono', '@hapi/hapi', '@nestjs/core'];
const LIBRARY_FIELDS = ['exports', 'types', 'files', 'bin', 'peerDependencies'];

/** By the command that starts or builds them. */
const NOT_FOR_NODE: Readonly<Record<string, RegExp>> = {
  'an Electron app': /(?:^|\s)electron\b/,
  'a React Native app': /\b(?:expo|react-native) start/,
  'a Cloudflare Worker': /\bwrangler (?:dev|deploy|pages)/,
};

const isLibrary = (manifest: Manifest): boolean => LIBRARY_FIELDS.some((field) => field in manifest);
const isSite = (output: Output | undefined): boolean => output !== undefined && 'outputs' in output;
const startsOtherLanguage = (web = ''): boolean => runsPython(web) || /php|\b(?:bundle|java)\s/.test(web);

/** Undefined: package.json only lists tools or libraries for other files. */
export function findNodeApp(folder: NodeFolder): NodeApp | undefined {
  const { web, node } = folder;
  if (startsOtherLanguage(web)) return undefined;
  const start = web === undefined ? findStartScript(node.manifest) : { line: web };
  const line = expandScripts(start?.line ?? '', node.manifest);
  const misfit = findOtherRuntime(line, node.manifest) ?? findOutsidePackages(folder);
  if (misfit !== undefined) return misfit;
  const output = findOutput(node);
  if (web !== undefined) return canServe(line, output) ? start : { misfit: 'devServerInProcfile' };
  if (start !== undefined && canServe(line, output) && !isNeedlessFileServer(line, folder, output)) return start;
  return findWithoutStart(folder, output);
}

function findStartScript({ scripts }: Manifest): Server | undefined {
  const script = ['start:prod', 'start'].find((name) => name in scripts);
  return script === undefined ? undefined : { line: scripts[script]?.trim() ?? '', script };
}

function findOtherRuntime(line: string, { scripts }: Manifest): Misfit | undefined {
  const [what] = Object.entries(NOT_FOR_NODE).find(([, sign]) => sign.test(`${line} ${scripts['build'] ?? ''}`)) ?? [];
  return what === undefined ? undefined : { misfit: 'noTemplate', what };
}

function findOutsidePackages({ node: { manifest, isWorkspace }, isMember, member }: NodeFolder): Misfit | undefined {
  const needed = member === undefined ? [] : [member.own, ...member.siblings];
  if (needed.some(({ folder }) => !isPlainPath(folder))) return { misfit: 'unusualMemberFolder' };
  if (isMember === true) return undefined;
  const isOutside = (from: string): boolean => /^(?:workspace:|catalog:|(?:file:|link:)?\.\.\/)/.test(from);
  return !isWorkspace && Object.values(packagesOf(manifest)).some(isOutside)
    ? { misfit: 'outsidePackages' }
    : undefined;
}

/** What the project's framework builds. Undefined: it has no build, or none by a known framework. */
function findOutput(project: NodeFacts): Output | undefined {
  const { manifest } = project;
  if (manifest.scripts['build'] === undefined) return undefined;
  const build = expandScripts(manifest.scripts['build'], manifest);
  const isNamed = (sign: string): boolean => sign in packagesOf(manifest) || build.startsWith(`${sign} `);
  const framework = FRAMEWORKS.find(
    ({ sign, node }) => node?.output !== undefined && (node.builds?.(project, build) ?? isNamed(String(sign))),
  );
  return framework?.node?.output?.(project, build);
}

const canServe = (line: string, output: Output | undefined): boolean =>
  !isDevServer(line) && !(refusesSites(line) && output !== undefined && !('line' in output));

/** nginx serves static files with less memory. */
function isNeedlessFileServer(line: string, { names, node }: NodeFolder, output: Output | undefined): boolean {
  const isPlainPage = !('build' in node.manifest.scripts) && names.has('index.html');
  return (isSite(output) || isPlainPage) && onlyServesFiles(line);
}

function findWithoutStart(folder: NodeFolder, output: Output | undefined): NodeApp | undefined {
  const { isWorkspace, manifest, entries } = folder.node;
  if (output !== undefined && !isSite(output) && !isWorkspace) return output;
  const entry = entries.find((each) => isServerFile(each, folder, isSite(output)));
  if (entry !== undefined) return startOf(entry, manifest);
  if (!isWorkspace) return output ?? findPlainBuild(folder);
  return output !== undefined && buildsOneSite(manifest.scripts['build'] ?? '') ? output : { misfit: 'workspaceRoot' };
}

function isServerFile({ file, text }: Entry, { names, node, isMember }: NodeFolder, hasSite: boolean): boolean {
  if (hasSite && path.posix.dirname(file) === 'src' && !IMPORTS_SERVER.test(text)) return false;
  // Beside a page or a build, such a file may be for the browser. In a workspace, it may be a shared package.
  const mustListen =
    isMember === true || 'build' in node.manifest.scripts || names.has('index.html') || isLibrary(node.manifest);
  return LISTENS.test(text) || (!mustListen && !/^(?:export |module\.exports|exports\.)/m.test(text));
}

function startOf({ file, text, hasOwnManifest }: Entry, { workspaces }: Manifest): Server | Misfit {
  if (hasOwnManifest && workspaces === undefined) return { misfit: 'separateServer', folder: path.posix.dirname(file) };
  if (/\bBun\.|["'](?:bun|elysia)["':]/.test(text)) return { line: `bun ${file}` };
  return file.endsWith('.ts') ? lacksStart('a TypeScript app') : { line: `node ${file}` };
}

/** For a project without a server and without a known framework. */
function findPlainBuild({ names, isMember, node: { manifest, pages } }: NodeFolder): NodeApp | undefined {
  if (SERVER_PACKAGES.some((name) => name in manifest.dependencies)) return lacksStart('a Node app');
  const uses = (...packages: string[]): boolean => packages.some((name) => name in packagesOf(manifest));
  const isBundled = uses('vite', 'parcel', 'html-webpack-plugin', '@rsbuild/core');
  if (pages.size === 0 && (isLibrary(manifest) || (isMember === true && !isBundled))) return { misfit: 'library' };
  if (!('build' in manifest.scripts)) return isBundled ? { misfit: 'noBuildScript' } : undefined;
  if (pages.size === 0 && !uses('html-webpack-plugin', '@rsbuild/core')) return lacksStart('a Node project');
  // A build of styles or scripts alone leaves the page where it is.
  return { isSinglePage: pages.size <= 1, outputs: !isBundled && names.has('index.html') ? ['.'] : [] };
}
