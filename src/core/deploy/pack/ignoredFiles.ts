/** What would leak stays on this computer: an .env file that git does not track, and all that git ignores in a generated static site. */
import path from 'node:path';
import { isPublicName } from '../../model/apps/buildVariables';
import { joinNames } from '../../model/format';
import { parseEnvFile } from '../../parse/envFile';
import type { DeployTools, PackedFolder } from '../../ports/programs';
import { findUses, namesOf } from '../dockerfile/buildVariables';
import { placesIn } from '../dockerfile/inImage';
import { flagValue, type Instruction } from '../dockerfile/parse';
import { findStage, readStages, type Stage } from '../dockerfile/stages';
import { isEnvFile } from '../env/envFileNames';
import { sourcesOf } from '../source/buildContext';
import { findGeneratedSite } from './generatedSite';

/** A written Dockerfile relies on these files, also where git ignores them. */
export const NEEDED =
  /^(?:Procfile|Pipfile|package\.json|package-lock\.json|npm-shrinkwrap\.json|pnpm-lock\.yaml|bun\.lockb|(?:bun|yarn|uv|poetry|Pipfile)\.lock|requirements\.txt|pyproject\.toml|go\.(?:mod|sum))$/;
export const BUILT_FILES =
  /\.(?:\*|html|css|[cm]?js|json|map|wasm|xml|txt|svg|png|jpe?g|gif|webp|avif|ico|pdf|woff2?|ttf|mp[34]|webm)$/;

export interface WithoutIgnored {
  readonly packed: PackedFolder;
  /** The .env files that the build does not get. */
  readonly envFiles: readonly string[];
  /** For the build's output. */
  readonly notes: readonly string[];
}

/** `a/b/c`, `a/b` and `a`. */
const withParents = (name: string): string[] =>
  name.split('/').map((_, end, parts) => parts.slice(0, end + 1).join('/'));

/** The paths that an instruction names. Among wildcards and variables, only those count that spell .env, as `.env*` does. */
const listCopied = (stage: Stage, step: Instruction): string[] =>
  sourcesOf(step, (word) => stage.expand(word)).filter(
    (source) => !/[*?$]/.test(source) || /\.en[v[][^/]*$/.test(source),
  );

function matching(paths: readonly string[]): (name: string) => boolean {
  const patterns = paths
    .map((each) => path.posix.resolve('/', each).slice(1))
    .map((each) => each.replaceAll(/\[(.)\]/g, '$1').split(/(?:[*?]|\$\{[^}]*\}|\$\w+)+/))
    .map((parts) => new RegExp(`^${parts.map((part) => part.replaceAll(/\W/g, '\\$&')).join('[^/]*')}$`));
  return (name) => patterns.some((pattern) => pattern.test(name));
}

/** Whether a stage takes the file from another by its name, as `COPY --from=build /app/.env .` does. */
const isHandedOn = (stages: readonly Stage[], file: string): boolean =>
  stages.some((stage) =>
    stage.instructions.some((step) => {
      const name = flagValue(step, 'from');
      const from = name === undefined ? undefined : findStage(stages, name);
      if (from === undefined) return false;
      const isNamed = matching(listCopied(stage, { ...step, flags: [] }));
      return placesIn(stages, from, file).some((place) => isNamed(place.slice(1)));
    }),
  );

interface Build {
  readonly packed: PackedFolder;
  readonly instructions: readonly Instruction[];
  /** False: the platform passes no public variables to an ARG. */
  readonly getsArguments?: boolean;
}

/**
 * A build that has no ARG for the public variables of a file reads them from the file itself. So it gets a file with only their lines, and
 * with those that they refer to. Undefined: it needs none.
 */
function publicLinesOf(text: string, { instructions, getsArguments = true }: Build): string | undefined {
  const parsed = parseEnvFile(text, { skipsBareNames: true });
  if ('problem' in parsed || !instructions.some(({ name }) => name === 'RUN')) return undefined;
  const kept = new Set([...parsed.values.keys()].filter(isPublicName));
  for (const name of kept)
    for (const [, other = ''] of (parsed.values.get(name) ?? '').matchAll(/\$\{?(\w+)/g))
      if (parsed.values.has(other)) kept.add(other);
  const passed = getsArguments ? namesOf(findUses(instructions, [...kept].filter(isPublicName))) : [];
  if (passed.length === kept.size) return undefined;
  return parsed.lines.flatMap(({ name, written }) => (kept.has(name) ? `${name}=${written}\n` : [])).join('');
}

/** Undefined if git can't tell, so that the .gitignore files alone decide. A Mac without git offers to install it whenever it is called. */
async function listTracked(
  { folders, git }: DeployTools,
  folder: string,
  signal: AbortSignal,
): Promise<string[] | undefined> {
  if ((await folders.placeInRepository(folder)) === undefined) return [];
  return await git.listTracked(folder, signal).catch(() => undefined);
}

export async function withoutIgnoredFiles(
  tools: DeployTools,
  folder: string,
  build: Build,
  signal: AbortSignal,
): Promise<WithoutIgnored> {
  const { folders } = tools;
  const { packed, instructions } = build;
  const site = findGeneratedSite(instructions);
  const stages = readStages(instructions);
  const copied = stages.flatMap((stage) => stage.instructions.flatMap((step) => listCopied(stage, step)));
  const isCopied = matching(copied);
  const isNamed = matching([...copied, ...packed.broughtBack]);
  const candidates = packed.names.filter(
    (name) => isEnvFile(name) && !packed.isFolder(name) && !isCopied(name) && !isHandedOn(stages, name),
  );
  if (site === undefined && candidates.length === 0) return { packed, envFiles: [], notes: [] };

  // A name at the top tells whether git ignores a file wherever it is, or only with the folder of a build.
  const served = site?.root === undefined ? [] : packed.names.filter((name) => name.startsWith(site.root ?? ''));
  const unbuilt = served.filter((name) => !packed.isFolder(name) && !BUILT_FILES.test(name));
  const named = [...candidates, ...new Set(unbuilt.map((name) => path.posix.basename(name)))];
  const found = await folders.translateGitignore(folder, { withExcludes: true, named });
  const ignored = new Set(found.names);
  const listed = await listTracked(tools, folder, signal);
  const tracked = new Set(listed?.flatMap(withParents));
  const isIgnored = (name: string): boolean =>
    !tracked.has(name) && withParents(name).some((each) => ignored.has(each));
  const envFiles = candidates.filter((name) =>
    listed === undefined ? isIgnored(name) || found.isFolderIgnored === true : !tracked.has(name),
  );

  const isBuilt = site?.root !== undefined && isIgnored(`${site.root}index.html`);
  const isKept = (name: string): boolean =>
    /^(?:Dockerfile)?(?:\.dockerignore)?$/.test(name) ||
    NEEDED.test(name) ||
    withParents(name).some((each) => isNamed(each) && isIgnored(each) && (!isBuilt || `${each}/` !== site.root)) ||
    (isBuilt &&
      name.startsWith(site.root ?? '') &&
      (packed.isFolder(name) || BUILT_FILES.test(name) || !ignored.has(path.posix.basename(name))));
  const unpublished = site === undefined ? [] : packed.names.filter((name) => isIgnored(name) && !isKept(name));

  const contents = new Map<string, string | undefined>(unpublished.map((name) => [name, undefined]));
  for (const file of envFiles)
    contents.set(file, publicLinesOf((await folders.readText(folder, file).catch(() => '')) ?? '', build));
  const others = unpublished.filter((name) => !envFiles.includes(name) && !contents.has(path.posix.dirname(name)));
  return {
    packed: contents.size === 0 ? packed : await packed.replacing(contents),
    envFiles,
    notes: [
      envFiles.length > 0 &&
        `Git does not track ${joinNames(envFiles)}, so the build gets only the public variables, such as VITE_*. Set the others with Set App Configuration. To send a whole file, commit it, or name it in a COPY.`,
      others.length > 0 &&
        `Git ignores ${joinNames(others)}, so the site is built without that. To publish a file, commit it, or add !PATH as the last line of .dockerignore.`,
    ].filter((note) => note !== false),
  };
}
