import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { hasCode, invalidInput, messageOf } from '../../model/errors';
import type { NewFiles } from '../templates/drafts';

/** The .dockerignore is written first: without it, a deploy of the new Dockerfile would send the secrets. */
export async function writeDraft(folder: string, { dockerfile, dockerignore }: NewFiles): Promise<void> {
  for (const [name, text] of Object.entries({ '.dockerignore': dockerignore, Dockerfile: dockerfile })) {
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
