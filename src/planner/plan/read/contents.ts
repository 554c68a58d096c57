/** Reads what the files around one Dockerfile say about an app. */
import { ClusterError } from '../../../core/model/errors';
import { parseProcfile } from '../../../core/parse/procfile';
import type { FolderReader } from '../../../core/ports/programs';
import { EXAMPLE_FILE, readEnvVariables } from '../../../core/deploy/env/readEnvVariables';
import { NO_CODE, type Code } from '../../../core/deploy/project/facts/code';
import { readOtherHosts } from '../../../core/deploy/project/facts/otherHosts';
import { readPageTexts } from '../../facts/pageTexts';
import { openProject } from '../../../core/deploy/project/facts/project';
import { findReads, type Read } from '../../../core/deploy/project/facts/reads';
import { ENV_FILES } from '../../../core/deploy/source/publicVariables';
import { readServerFiles } from './proxies';
import { searchedWith } from '../../../core/deploy/project/facts/readOnce';
import type { Skipped } from './skipped';
import { exampleVariables, ownVariables, readAppJson, type Variable } from './variables';

export interface Contents {
  readonly code: Code;
  /** Its scripts, with the components of a front end. */
  readonly pageTexts: Code['texts'];
  /** For a member of a workspace: its path from the root, which is sent. */
  readonly inContext?: string;
  /** The folders of the members that it is built with. */
  readonly siblings?: readonly string[];
  /** Those whose version is outside a range with which they are listed. */
  readonly outOfRange?: readonly string[];
  readonly otherHosts?: Awaited<ReturnType<typeof readOtherHosts>>;
  readonly appJson?: ReturnType<typeof readAppJson> | undefined;
  readonly procfile: ReadonlyMap<string, string>;
  /** Of `.env` and the files that override it, which come first. */
  readonly ownVariables: readonly Variable[];
  readonly examples: readonly Variable[];
  readonly reads: readonly Read[];
  /** The .env files that .dockerignore lets into a build. */
  readonly sentEnvFiles: readonly string[];
  /** Of those that git ignores, a build gets only the public variables. */
  readonly ignoredFiles?: readonly string[] | undefined;
  /** By path, the texts that its Dockerfile copies into the configuration of a web server. */
  readonly serverFiles?: ReadonlyMap<string, string> | undefined;
  readonly skipped: readonly Skipped[];
}

export const NO_CONTENTS: Contents = {
  code: NO_CODE,
  pageTexts: new Map(),
  procfile: new Map(),
  ownVariables: [],
  examples: [],
  reads: [],
  sentEnvFiles: [],
  skipped: [],
};

/** The folder of a Dockerfile in its context: empty, or with a slash at its end. */
export const placeOf = (dockerfile = ''): string => dockerfile.slice(0, dockerfile.lastIndexOf('/') + 1);

/** As in a deploy, the files beside the Dockerfile come first. */
function findBeside({ files }: Code, place: string, file: string): string | undefined {
  if (files.includes(place + file)) return place + file;
  return files.includes('Dockerfile') ? undefined : file;
}

const findExample = ({ files }: Code, place: string): string | undefined =>
  files.find((file) => EXAMPLE_FILE.test(file.startsWith(place) ? file.slice(place.length) : file));

/** `dockerfile` is its name, and undefined if it is still to be written. */
export async function readContents(
  folders: FolderReader,
  folder: string,
  dockerfile: string | undefined,
  code: Code,
): Promise<Contents> {
  const place = placeOf(dockerfile);
  const project = await openProject(folders, folder);
  const skipped: Skipped[] = [...code.unread];
  async function read<T>(file: string | undefined, parse: (file: string, text: string) => T): Promise<T | undefined> {
    if (file === undefined || !code.files.includes(file)) return undefined;
    try {
      return parse(file, (await folders.readText(folder, file)) ?? '');
    } catch (error) {
      if (!ClusterError.is(error)) throw error;
      skipped.push({ kind: 'unreadableFile', source: file, problem: error.message });
      return undefined;
    }
  }

  const appJson = await read(findBeside(code, place, 'app.json'), readAppJson);
  const otherHosts = await readOtherHosts(project);
  skipped.push(
    ...[...(appJson?.invalid ?? []), ...otherHosts.leftOut].map((note): Skipped => ({ kind: 'note', ...note })),
  );
  const own: Variable[] = [];
  for (const file of ENV_FILES.toReversed())
    own.push(...ownVariables(file, (await read(file, readEnvVariables)) ?? new Map()));
  const examples = (await read(findExample(code, place), exampleVariables)) ?? [];
  const procfile = (await read(findBeside(code, place, 'Procfile'), (_, text) => parseProcfile(text))) ?? new Map();
  // A .dockerignore that is written with the Dockerfile excludes them.
  const getsIgnoreFile = dockerfile === undefined && !project.names.has('.dockerignore');
  const envFiles = getsIgnoreFile ? [] : code.files.filter((file) => /^\.env(?:\.local|\.prod\w*)?$/.test(file));
  const sentEnvFiles = await folders
    .withDockerfile(dockerfile)
    .selectSent(folder, envFiles)
    .catch(() => envFiles);
  const git =
    sentEnvFiles.length === 0
      ? undefined
      : await folders.translateGitignore(folder, { withExcludes: true }).catch(() => undefined);
  const { texts: pageTexts, unread } = await readPageTexts(project, code);
  skipped.push(...unread);
  const reads = findReads({
    texts: new Map([...code.texts, ...pageTexts]),
    searched: code.searched ?? searchedWith(folders),
  });
  const serverFiles = await readServerFiles(project, dockerfile === undefined ? '' : await project.read(dockerfile));
  return {
    code,
    serverFiles,
    pageTexts,
    otherHosts,
    appJson,
    procfile,
    ownVariables: own,
    examples,
    reads,
    sentEnvFiles,
    ignoredFiles: git?.names,
    skipped,
  };
}
