import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { hasCode, invalidInput, messageOf } from '../../model/errors';
import type { NewFiles } from '../templates/drafts';
import { findFallback } from '../templates/fallbacks';

/** The .dockerignore is written first: without it, a deploy of the new Dockerfile would send the secrets. */
export async function writeDraft(folder: string, draft: NewFiles): Promise<void> {
  const texts = { [draft.ignoreFile]: draft.dockerignore, [draft.file]: draft.dockerfile };
  for (const [name, text] of Object.entries(texts)) {
    if (text === undefined) continue;
    const file = path.join(folder, name);
    await writeFile(file, text, { flag: 'wx' }).catch((error: unknown) => {
      throw invalidInput(
        hasCode(error, 'EEXIST')
          ? `${file} already exists, and is not overwritten. Check it, then deploy again.`
          : `Can't write ${file}: ${messageOf(error)}. Check the folder's permissions.`,
      );
    });
  }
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
