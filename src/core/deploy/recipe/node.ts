/** Decides what the image of a Node project has. */
import path from 'node:path';
import type { Code } from '../facts/code';
import type { Outline } from '../facts/folder';
import { expandScripts, packagesOf, type Manifest } from '../facts/manifest';
import { fileRunBy, type NodeFacts } from '../facts/node';
import { isPlain } from '../facts/project';
import { BUILT_ROOTS } from '../facts/sites';
import { listedForNode, recognize, type FrameworkLookup } from '../frameworks/frameworks';
import type { BuiltSite, Server, Site } from '../frameworks/outputs';
import { callsBun } from './commands';
import type { Misfit } from './misfit';
import { findNodeApp, type NodeFolder } from './nodeApp';
import { chooseBuild, type NodeBuild } from './nodeBuild';
import { chooseStart, type Start } from './nodeStart';
import { findPort } from './ports';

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
  /** Which of the project's packages the image has. */
  readonly packages: 'all' | 'forProduction' | 'none';
  /** Whether the app's commands call the package manager, and Bun beside it. */
  readonly needsManager: boolean;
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

export function chooseNode(outline: Outline, code: Code): NodeServerRecipe | NodeSiteRecipe | Misfit | undefined {
  const { node, names } = outline;
  if (node === undefined) return names.has('package.json') ? { misfit: 'invalidManifest' } : undefined;
  const folder = { ...outline, node };
  const app = findNodeApp(folder);
  if (app === undefined || 'misfit' in app) return app;
  if ('line' in app) return chooseServer(folder, code, app);
  const build = chooseBuild(folder, code, recognize(code), true);
  return { ...app, kind: 'nodeSite', build, outputs: listOutputs(app) };
}

function listOutputs({ outputs }: BuiltSite): string[] {
  const named = outputs
    .map((folder) => path.posix.normalize(folder ?? '.'))
    .filter((folder) => isPlain(folder.replace(/^\./, '')));
  return [...new Set([...named, 'dist/*/browser', ...BUILT_ROOTS, 'public', outputs.includes('.') ? '.' : 'dist/*'])];
}

const hasMigration = ({ scripts }: Manifest, ask: FrameworkLookup): boolean =>
  ask('migration').length > 0 || Object.keys(scripts).some((name) => name.includes('migrat'));

function choosePackages(
  { manifest, isWorkspace }: NodeFacts,
  { manager }: NodeBuild,
  start: Start,
  ask: FrameworkLookup,
): NodeServerRecipe['packages'] {
  if (Object.keys(packagesOf(manifest)).length === 0 && !isWorkspace) return 'none';
  // Any other command may be a tool for development, such as tsx. So may the tool of the migration.
  const needsTools = start.file === undefined || hasMigration(manifest, ask);
  const canPrune = manager.name === 'npm' && Object.keys(manifest.devDependencies).length > 0;
  return canPrune && !needsTools ? 'forProduction' : 'all';
}

function chooseServer(folder: NodeFolder, code: Code, server: Server): NodeServerRecipe {
  const { manifest, started, entries } = folder.node;
  const ask = recognize(code);
  const build = chooseBuild(folder, code, ask, false);
  const start = chooseStart(server, manifest, code);
  const line = expandScripts(server.line, manifest);
  const commands = [...start.words, line, folder.procfile].join(' ');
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
    packages: choosePackages(folder.node, build, start, ask),
    needsManager: new RegExp(`\\b${build.manager.name}x?\\b`).test(commands),
    needsBun: build.manager.name !== 'bun' && callsBun(commands),
    running: [...needs.map(({ running }) => running), ...ask('build').flatMap(({ value }) => value.running ?? [])],
    port: findPort([server.line, text, ...entries.map((entry) => entry.text)], 3000),
    command: start.words,
    isCopyOfScript: server.script !== undefined && !start.words.includes('npm'),
    entry: !isBuilt && isPlain(file) ? file : undefined,
    usesExpress: 'express' in manifest.dependencies,
  };
}
