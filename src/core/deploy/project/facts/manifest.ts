import * as v from 'valibot';
import { parseJson } from '../../../parse/reply';
import type { Project } from './project';

const Texts = v.fallback(v.record(v.string(), v.fallback(v.string(), '')), {});
const Manifest = v.looseObject({
  name: v.fallback(v.string(), ''),
  main: v.fallback(v.string(), ''),
  homepage: v.fallback(v.string(), ''),
  packageManager: v.fallback(v.string(), ''),
  devEngines: v.optional(v.unknown()),
  workspaces: v.optional(v.unknown()),
  scripts: Texts,
  engines: Texts,
  dependencies: Texts,
  devDependencies: Texts,
  peerDependencies: v.optional(Texts),
});
/** A package.json. */
export type Manifest = v.InferOutput<typeof Manifest>;

const MAX_SCRIPT_DEPTH = 3;
const MAX_COMMAND = 2000;

export async function readManifest(project: Project, folder = '.'): Promise<Manifest | undefined> {
  const parsed = v.safeParse(Manifest, parseJson(await project.read(`${folder}/package.json`)));
  return parsed.success ? parsed.output : undefined;
}

export const packagesOf = (manifest: Manifest): Record<string, string> => ({
  ...manifest.dependencies,
  ...manifest.devDependencies,
});

/** The command with the text of the scripts that it calls. It is for recognizing tools, not for running. */
export function expandScripts(line: string, manifest: Pick<Manifest, 'scripts'>, depth = MAX_SCRIPT_DEPTH): string {
  const scripts = new Map(Object.entries(manifest.scripts));
  const expanded = line
    .slice(0, MAX_COMMAND)
    .replaceAll(/\b(?:npm|pnpm|yarn|bun) (?:run )?([\w:-]+)/g, (call, name: string) => scripts.get(name) ?? call);
  return depth === 0 ? line : expandScripts(expanded.slice(0, MAX_COMMAND), manifest, depth - 1);
}

/** The value of `key: 'value'` or `key = 'value'` in a configuration. */
export const optionOf = (config: string, key: string): string | undefined =>
  new RegExp(`\\b${key}["']?\\s*[:=]\\s*["'\`]([^"'\`]*)`).exec(config)?.[1];
