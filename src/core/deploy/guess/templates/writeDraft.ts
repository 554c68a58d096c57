/** Drafts and writes a missing Dockerfile. A deploy with a deis.jsonc may use this, but nothing of a plan. */
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { FolderReader } from '../../../ports/programs';
import { writeNewFile } from '../../source/writeNewFile';
import { readFolder, type Folder } from '../facts/folder';
import { draftsOf, type NewFiles } from './drafts';
import { findFallback } from './fallbacks';

/** The name of a Dockerfile that is written beside the user's. */
export const SECOND_DOCKERFILE = 'Dockerfile.production';

/** It has its own ignore file, so the user's build stays as it is. That repeats the user's lines, as a member's does anyway. */
export function draftSecondDockerfile(project: Folder, ignored: string): NewFiles | undefined {
  const [draft] = draftsOf({ ...project, letIn: undefined });
  // The lines of a member's own ignore file would be lost.
  if (draft?.dockerignore === undefined) return undefined;
  const { dockerignore, ...rest } = draft;
  const second = { ...rest, file: SECOND_DOCKERFILE, ignoreFile: `${SECOND_DOCKERFILE}.dockerignore` };
  if (project.names.has(second.ignoreFile)) return second;
  const isRepeated = project.member !== undefined && draft.ignoreFile !== '.dockerignore';
  return { ...second, dockerignore: isRepeated ? dockerignore : `${ignored}\n${dockerignore}`.trimStart() };
}

/** The text of the ignore file of the user's own Dockerfile. */
export const readOwnIgnoreFile = async (folders: FolderReader, folder: string): Promise<string> =>
  (await folders.readText(folder, 'Dockerfile.dockerignore')) ??
  (await folders.readText(folder, '.dockerignore')) ??
  '';

/** The likeliest draft. Undefined if none of that name can be written for the folder. */
export async function draftDockerfile(
  folders: FolderReader,
  folder: string,
  name = 'Dockerfile',
): Promise<NewFiles | undefined> {
  if (name === SECOND_DOCKERFILE)
    return draftSecondDockerfile(await readFolder(folders, folder), await readOwnIgnoreFile(folders, folder));
  return name === 'Dockerfile' ? draftsOf(await readFolder(folders, folder))[0] : undefined;
}

/** The .dockerignore is written first: without it, a deploy of the new Dockerfile would send the secrets. */
export async function writeDraft(folder: string, draft: NewFiles): Promise<void> {
  if (draft.dockerignore !== undefined) await writeNewFile(folder, draft.ignoreFile, draft.dockerignore);
  await writeNewFile(folder, draft.file, draft.dockerfile);
}

export interface WrittenDraft {
  readonly folder: string;
  readonly draft: NewFiles;
}

/**
 * After a build of the draft has failed with these lines, writes the Dockerfile that may mend that, and resolves with the reason.
 * Undefined: there is none, or the user has changed the file.
 */
export async function writeFallback(
  { folder, draft }: WrittenDraft,
  lastLines: readonly string[],
): Promise<string | undefined> {
  const file = path.join(folder, draft.file);
  const fallback = findFallback(draft, lastLines);
  if (fallback === undefined || (await readFile(file, 'utf8').catch(() => '')) !== draft.dockerfile) return undefined;
  await writeFile(file, fallback.dockerfile);
  return fallback.reason;
}

/** `file` is the path under which the user knows it. */
export function describeWriting(file: string, { draft: { kind, packages, warnings } }: WrittenDraft): string {
  const list = packages?.list ? `, from the packages in ${packages.list}` : '';
  return [`Write ${file} for ${kind}${list}`, ...warnings].join('. ');
}
