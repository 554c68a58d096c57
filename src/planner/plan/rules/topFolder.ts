/** What the open folder has to do with the apps in its subfolders. */
import path from 'node:path';
import { parseDockerfile, type Instruction } from '../../../core/deploy/dockerfile/parse';
import { expandScripts } from '../../../core/deploy/project/facts/manifest';
import { SERVER_PACKAGES } from '../../recipe/nodeApp';
import type { AppFolder } from '../read/appFolders';
import { recipeOf, sideByName, type Side } from '../read/sides';
import type { Build } from './builds';

const RUNS_SEVERAL =
  /\b(?:concurrently|npm-run-all|run-p|turbo|lerna|nx)\b|--(?:parallel|workspaces|recursive)|pnpm -r| & /;
const RUNS_MEMBER = /--filter|--workspace|\byarn workspace| -[wF] /;
const INSTALLS = /\b(?:install|npm (?:ci|i))\b/;
const MIN_TEMPLATES = 3;

/** A file beside the folder, such as `server.js`, is not that folder. Its package.json alone is not its code. */
const mentions = (text: string, { name }: AppFolder): boolean =>
  text
    .split(/[\s"'=,;&()[\]]+/)
    .some(
      (word) => `/${word}/`.includes(`/${name}/`) && !/\/package[\w*-]{0,6}\.json$|^\/(?!app\/|usr\/src\/)/.test(word),
    );

function scriptsOf({ outline: { node } }: AppFolder, ...names: string[]): string {
  return names.map((name) => (node ? expandScripts(node.manifest.scripts[name] ?? '', node.manifest) : '')).join('\n');
}

const buildScriptsOf = (top: AppFolder): string =>
  scriptsOf(top, 'install', 'postinstall', 'prebuild', 'build', 'heroku-postbuild');

const serves = ({ routes }: AppFolder, frontEnd: AppFolder): boolean =>
  routes.servedFolders.has(path.posix.basename(frontEnd.name));

/** Such a server has pages of its own, and a front end beside it only adds scripts and styles. */
export const hasTemplates = ({ outline }: AppFolder): boolean =>
  outline.paths.filter((name) => /^(?:templates|views)\/(?!.*\.(?:py|go|[jt]s)$)/.test(name)).length >= MIN_TEMPLATES;

/** The arguments of the instructions that name the folders of a build. */
function stepsOf(dockerfile: string): string {
  const namesFolder = ({ name, rest, flags }: Instruction): boolean =>
    (/^(?:COPY|ADD|WORKDIR|CMD|ENTRYPOINT)$/.test(name) && !flags.join().includes('--from')) ||
    /\bcd |--(?:prefix|cwd)\b/.test(rest);
  return parseDockerfile(dockerfile)
    .filter(namesFolder)
    .map(({ rest }) => rest)
    .join('\n');
}

/** Whether the image of the open folder has the app of this subfolder. */
export function isIncluded(folder: AppFolder, top: AppFolder, { text }: Build, all: readonly AppFolder[]): boolean {
  if (mentions(`${buildScriptsOf(top)} ${stepsOf(text)}`, folder)) return true;
  const needsNoStep = recipeOf(folder.outline)?.kind === 'site' || top.outline.node?.isWorkspace === true;
  return needsNoStep && all.some((server) => server !== folder && serves(server, folder));
}

/** The server's own Dockerfile builds this front end too, as that of a workspace's member can. */
export const isBuiltInto = (frontEnd: AppFolder, server: AppFolder, { text }: Build): boolean =>
  frontEnd.isStatic && frontEnd !== server && serves(server, frontEnd) && mentions(stepsOf(text), frontEnd);

/** Its scripts install and build all of it, and start one server that also serves the front end. */
function joinsSubfolders(top: AppFolder, subfolders: readonly AppFolder[]): boolean {
  const scripts = buildScriptsOf(top);
  const isInstalled = top.outline.node?.isWorkspace === true || INSTALLS.test(scripts);
  const isServed = (frontEnd: AppFolder): boolean =>
    (scripts.includes('build') || recipeOf(frontEnd.outline)?.kind === 'site') &&
    subfolders.some((server) => server !== frontEnd && serves(server, frontEnd));
  return (
    isInstalled && (subfolders.length === 1 || subfolders.filter(({ side }) => side === 'frontEnd').every(isServed))
  );
}

/** A Dockerfile could be written for the open folder, but that only has scripts or a manual for the apps below it. */
export function onlyLeadsToSubfolders(top: AppFolder, subfolders: readonly AppFolder[]): boolean {
  const recipe = recipeOf(top.outline);
  const named = subfolders.map(({ name }) => sideByName(name));
  if (recipe?.kind === 'site')
    return named.includes('server') && (recipe.root === 'docs' || named.includes('frontEnd'));
  if (recipe?.kind !== 'nodeServer') return false;
  const start = `${top.outline.web ?? ''} ${scriptsOf(top, 'start:prod', 'start')}`;
  const { entries = [], pages = new Set() } = top.outline.node ?? {};
  const hasOwnCode = entries.length + pages.size > 0;
  if (RUNS_SEVERAL.test(start) && subfolders.length > 1) return !hasOwnCode;
  const startsSubfolder = RUNS_MEMBER.test(start) || subfolders.some((each) => mentions(start, each));
  return startsSubfolder && !hasOwnCode && !joinsSubfolders(top, subfolders);
}

/** What the open folder has, although no Dockerfile can be written for it. */
export function findUnbuiltSide({ outline: { node, python, go } }: AppFolder): Side | undefined {
  if (node !== undefined && node.pages.size > 0) return 'frontEnd';
  const hasServer = node !== undefined && SERVER_PACKAGES.some((name) => name in node.manifest.dependencies);
  return hasServer || (python?.list ?? go) !== undefined ? 'server' : undefined;
}
