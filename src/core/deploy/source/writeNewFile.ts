import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { hasCode, invalidInput, messageOf } from '../../model/errors';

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
