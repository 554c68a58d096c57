import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { hasCode, invalidInput, messageOf } from '../../model/errors';
import type { NewFiles } from '../templates/drafts';
import { findFallback } from '../templates/fallbacks';

/** @throws ClusterError invalidInput if the file exists */
export async function writeNewFile(folder: string, name: string, text: string): Promise<void> {
  const file = path.join(folder, name);
  await writeFile(file, text, { flag: 'wx' }).catch((error: unknown) => {
    throw invalidInput(
      hasCode(error, 'EEXIST')
        ? `${file} already exists, and is not overwritten. Check it, then deploy again.`
        : `Can't write ${file}: ${messageOf(error)}. Check the folder's permissions.`,
    );
  });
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
