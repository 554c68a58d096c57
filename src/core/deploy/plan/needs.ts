/** Reads what the code in one folder needs. */
import { ClusterError } from '../../model/errors';
import { parseProcfile } from '../../parse/procfile';
import type { FolderReader } from '../../ports/programs';
import { listFiles, NO_CODE, readCode, type Code } from '../facts/code';
import { openImage, type Image } from '../facts/inImage';
import { readOtherHosts } from '../facts/otherHosts';
import { openProject } from '../facts/project';
import { findReads } from '../facts/reads';
import type { Note } from '../frameworks/framework';
import { recognize, type FrameworkLookup } from '../frameworks/frameworks';
import { EXAMPLE_FILE, exampleVariables, ownVariables, readAppJson, readValues, type Variable } from './variables';
import { ENV_FILES } from '../publicValues';

export interface Needs {
  readonly code: Code;
  readonly ask: FrameworkLookup;
  readonly image: Image;
  readonly otherHosts?: Awaited<ReturnType<typeof readOtherHosts>>;
  readonly appJson?: ReturnType<typeof readAppJson> | undefined;
  readonly procfile: ReadonlyMap<string, string>;
  /** The first that says something about a name counts. */
  readonly variables: readonly Variable[];
  /** The .env files that the Dockerfile copies. */
  readonly copiedFiles: readonly string[];
  readonly leftOut: readonly Note[];
}

export const NEEDS_OF_IMAGE: Needs = {
  code: NO_CODE,
  ask: recognize(NO_CODE),
  image: openImage(''),
  procfile: new Map(),
  variables: [],
  copiedFiles: [],
  leftOut: [],
};

/** `name` and `text` are those of the Dockerfile. It has no name if it is still to be written. */
export async function readNeeds(
  folders: FolderReader,
  folder: string,
  { name, text }: { readonly name: string | undefined; readonly text: string },
): Promise<Needs> {
  const place = name?.slice(0, name.lastIndexOf('/') + 1) ?? '';
  const project = await openProject(folders, folder);
  const code = await readCode(project, await listFiles(project, place), true);
  const { files } = code;
  const leftOut: Note[] = [];
  async function use<T>(
    source: string | undefined,
    parse: (source: string, text: string) => T,
  ): Promise<T | undefined> {
    if (source === undefined || !files.includes(source)) return undefined;
    try {
      return parse(source, ((await folders.readText(folder, source)) ?? '').replace(/^\uFEFF/, ''));
    } catch (error) {
      if (!ClusterError.is(error)) throw error;
      leftOut.push({ text: `This file: ${error.message}`, source });
      return undefined;
    }
  }
  // As in a deploy, the files beside the Dockerfile come first.
  const beside = (file: string): string | undefined =>
    files.includes(place + file) ? place + file : files.includes('Dockerfile') ? undefined : file;
  const ask = recognize(code, text);
  const image = openImage(text);
  const appJson = await use(beside('app.json'), readAppJson);
  const example = files.find((each) => EXAMPLE_FILE.test(each.startsWith(place) ? each.slice(place.length) : each));
  const otherHosts = await readOtherHosts(project);
  leftOut.push(...otherHosts.leftOut);
  const ofUser: Variable[] = [];
  for (const file of ENV_FILES.toReversed())
    ofUser.push(...((await use(file, (source, content) => ownVariables(source, readValues(source, content)))) ?? []));
  const variables = [
    ...(appJson?.variables ?? []),
    ...ofUser,
    ...((await use(example, exampleVariables)) ?? []),
    ...ask('requires').flatMap(({ value, source }) => value.map((each) => ({ name: each, source, isRequired: true }))),
    ...ask('reads').flatMap(({ value, source }) => value.map((each) => ({ name: each, source, isRead: true }))),
    ...findReads(code).map((read) => ({
      ...read,
      isRead: true,
      lacksDefault: read.lacksDefault && !image.sets(read.name),
    })),
  ];
  // A .dockerignore that is written with the Dockerfile excludes them.
  const isWritten = name === undefined && !project.names.has('.dockerignore');
  const own = files.filter((file) => !isWritten && /^\.env(?:\.local|\.prod\w*)?$/.test(file));
  const sent = await folders
    .withDockerfile(name)
    .selectSent(folder, own)
    .catch(() => own);
  return {
    code,
    ask,
    image,
    appJson,
    variables,
    leftOut,
    otherHosts,
    procfile: (await use(beside('Procfile'), (_, content) => parseProcfile(content))) ?? new Map(),
    copiedFiles: sent.filter((file) => image.copies(file)),
  };
}
