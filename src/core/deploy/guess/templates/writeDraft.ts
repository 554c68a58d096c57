/** Drafts and writes a missing Dockerfile. A deploy with a deis.jsonc may use this, but nothing of a plan. */
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { FolderReader } from '../../../ports/programs';
import { writeNewFile } from '../../source/writeNewFile';
import { readFolder } from '../facts/folder';
import { draftsOf, type NewFiles } from './drafts';
import { findFallback } from './fallbacks';

/** The likeliest draft. Undefined if none can be written for the folder. */
export const draftDockerfile = async (folders: FolderReader, folder: string): Promise<NewFiles | undefined> =>
  draftsOf(await readFolder(folders, folder))[0];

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
