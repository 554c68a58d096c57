import { readFile, readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { ClusterError } from '../../core/model/errors';
import { decodeText } from '../../core/parse/decodeText';
import { isMissing, invalid, unreadable } from './folderErrors';

const MAX_BYTES = 1024 * 1024;

export const DOCKERFILE = 'Dockerfile';

export interface TextFile {
  /** As the folder spells it. */
  readonly name: string;
  readonly content: Buffer;
}

/** Follows a link. Like Docker, it takes `dockerfile` for a missing `Dockerfile`. Undefined if the folder has no such file. */
export async function readTextFile(folder: string, wanted: string): Promise<TextFile | undefined> {
  for (const name of wanted === DOCKERFILE ? await listDockerfiles(folder) : [wanted]) {
    const content = await read(path.join(folder, name));
    if (content !== undefined) return { name, content: withoutUtf16(content) };
  }
  return undefined;
}

/** From the listing, because Windows and macOS open a file by any spelling. */
async function listDockerfiles(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch((error: unknown) => {
    if (isMissing(error)) return [];
    throw unreadable(folder, error);
  });
  return names
    .filter((name) => name.toLowerCase() === 'dockerfile')
    .sort((a, b) => Number(b === DOCKERFILE) - Number(a === DOCKERFILE));
}

async function read(file: string): Promise<Buffer | undefined> {
  try {
    const found = await stat(file);
    if (!found.isFile()) return undefined;
    if (found.size > MAX_BYTES) throw invalid(`${file} is larger than 1 MB.`);
    return await readFile(file);
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw ClusterError.is(error) ? error : unreadable(file, error);
  }
}

/** Only UTF-16 has zero bytes. Other files stay as they are, also if they are not UTF-8. */
const withoutUtf16 = (content: Buffer): Buffer => (content.includes(0) ? Buffer.from(decodeText(content)) : content);
