/** Decides what the image of a Node project has. */
import path from 'node:path';
import type { Code } from '../../core/deploy/project/facts/code';
import type { Outline } from '../facts/folder';
import { expandScripts, packagesOf, type Manifest } from '../../core/deploy/project/facts/manifest';
import { fileRunBy } from '../../core/deploy/project/facts/node';
import { isPlain, isPlainPath } from '../../core/deploy/project/facts/project';
import { BUILT_ROOTS } from '../facts/sites';
import { listedForNode, recognize, type FrameworkLookup } from '../../core/deploy/project/frameworks/frameworks';
import type { BuiltSite, Server, Site } from '../../core/deploy/project/frameworks/outputs';
import { callsBun } from './commands';
import type { Misfit } from './misfit';
import { findNodeApp, type NodeFolder } from './nodeApp';
import { chooseBuild, type NodeBuild } from './nodeBuild';
import { chooseStart, type Start } from './nodeStart';
import { findPort } from './ports';
import { isSetupName } from '../facts/tableFiles';

export interface NodeSiteRecipe extends Site {
  readonly kind: 'nodeSite';
  readonly build: NodeBuild;
  /** The first of these folders that has a page after the build is served. They may have wildcards. */
  readonly outputs: readonly string[];
}

export interface NodeServerRecipe {
  readonly kind: 'nodeServer';
  readonly build: NodeBuild;
  /** Commands after the build. */
  readonly afterBuild: readonly string[];
  /** Which of the project's packages the image has. `bundled`: only those that the build has put into its output. */
  readonly packages: 'all' | 'forProduction' | 'bundled' | 'none';
  /** A command calls Bun, which is not the package manager. */
  readonly needsBun: boolean;
  /** The lines that the frameworks need in the last stage. */
  readonly running: readonly string[];
  readonly port: number;
  readonly command: readonly string[];
  /** The command is a copy of a script in package.json. */
  readonly isCopyOfScript: boolean;
  /** The file that is run as it is sent, without a build. */
  readonly entry: string | undefined;
  readonly usesExpress: boolean;
}

export function chooseNode(outline: Outline, ownCode: Code): NodeServerRecipe | NodeSiteRecipe | Misfit | undefined {
  const { node, names, member } = outline;
  const code = member?.builtCode ?? ownCode;
  if (node === undefined) return names.has('package.json') ? { misfit: 'invalidManifest' } : undefined;
  const folder = { ...outline, node };
  const app = findNodeApp(folder);
  if (app === undefined || 'misfit' in app) return app;
  if ('line' in app) return chooseServer(folder, code, app);
  const build = chooseBuild(folder, code, recognize(code), true);
  return { ...app, kind: 'nodeSite', build, outputs: listOutputs(app, build) };
}

function listOutputs({ outputs }: BuiltSite, { member }: NodeBuild): string[] {
  // A member may build into another folder of its workspace.
  const isUsable = (folder: string): boolean =>
    isPlain(folder.replace(/^\./, '')) || (member !== undefined && isPlainPath(folder));
  const named = outputs.map((folder) => path.posix.normalize(folder ?? '.')).filter(isUsable);
  return [...new Set([...named, 'dist/*/browser', ...BUILT_ROOTS, 'public', outputs.includes('.') ? '.' : 'dist/*'])];
}

const migrationScripts = ({ scripts }: Manifest): string[] =>
  Object.entries(scripts).flatMap(([name, line]) =>
    name.includes('migrat') || (isSetupName(name) && /^(?:npx )?(?:tsx|ts-node) /.test(line)) ? line : [],
  );

function choosePackages(
  { node: { manifest, isWorkspace }, web, commands, member }: NodeFolder,
  { manager }: NodeBuild,
  { file }: Start,
  ask: FrameworkLookup,
): NodeServerRecipe['packages'] {
  const listed = { ...(member && packagesOf(member.atRoot.node.manifest)), ...packagesOf(manifest) };
  if (Object.keys(listed).length === 0 && !isWorkspace && !member?.siblings.length) return 'none';
  // Any other command may be a tool for development, such as tsx. So may the tool of the migration.
  if (file === undefined || commands.length + ask('migration').length + migrationScripts(manifest).length > 0)
    return 'all';
  // The Procfile's command replaces the image's, and may call the package manager.
  const isDirect = web === undefined || web.startsWith('node ');
  if (isDirect && listedForNode((node) => node.bundledServer).includes(path.posix.normalize(file))) return 'bundled';
  if (member !== undefined) return 'all';
  return manager.name === 'npm' && Object.keys(manifest.devDependencies).length > 0 ? 'forProduction' : 'all';
}

/** Whether the start, a declared command or a migration calls Bun, itself or through a script. */
function runsBun({ node: { manifest }, web = '', commands }: NodeFolder, start: Start): boolean {
  const lines = [start.words.join(' '), web, ...commands, ...migrationScripts(manifest)];
  return lines.some((line) => callsBun(`${line} ${expandScripts(line, manifest)}`));
}

function chooseServer(folder: NodeFolder, code: Code, server: Server): NodeServerRecipe {
  const { manifest, started, entries } = folder.node;
  const ask = recognize(code);
  const build = chooseBuild(folder, code, ask, false);
  const start = chooseStart(server, manifest, code);
  const line = expandScripts(server.line, manifest);
  const packages = choosePackages(folder, build, start, ask);
  const file = path.posix.normalize(start.file ?? fileRunBy(server.line) ?? manifest.main);
  const text = started.get(file) ?? entries.find((entry) => entry.file === file)?.text ?? '';
  const envFile = /--env-file[= ]([\w.][\w./-]*)/.exec(line)?.[1];
  const needs = listedForNode((node) => node.forStart?.(line));
  const isBuilt = build.script !== undefined;
  return {
    kind: 'nodeServer',
    build,
    afterBuild: [
      ...(envFile === undefined ? [] : [`touch ${envFile}`]),
      ...(isBuilt ? needs.map(({ afterBuild }) => afterBuild) : []),
    ],
    packages,
    needsBun: build.manager.name !== 'bun' && runsBun(folder, start),
    running: [...needs.map(({ running }) => running), ...ask('build').flatMap(({ value }) => value.running ?? [])],
    port: findPort([server.line, text, ...entries.map((entry) => entry.text)], 3000),
    command: start.words,
    isCopyOfScript: server.script !== undefined && !start.words.includes('npm'),
    entry: !isBuilt && isPlain(file) ? file : undefined,
    usesExpress: 'express' in manifest.dependencies,
  };
}
