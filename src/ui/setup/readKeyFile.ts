import { readFile, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import path from 'node:path';
import { ClusterError } from '../../core/model/errors';
import { decodeText } from '../../core/parse/decodeText';

/** A private key is a few KB. A larger file was chosen by mistake. */
const MAX_KEY_BYTES = 64 * 1024;

/** Reads a key file. `~/` is the home directory. @throws ClusterError keyUnusable */
export async function readKeyFile(given: string): Promise<string> {
  const file = given.replace(/^~(?=[/\\])/, homedir());
  if (!path.isAbsolute(file)) throw unusable(`"${given}" is not an absolute path. Start the path with / or ~/.`);
  try {
    const facts = await stat(file);
    if (facts.isDirectory()) throw unusable(`${file} is a folder. Choose a key file.`);
    if (!facts.isFile()) throw unusable(`${file} is not a regular file. Choose a key file.`);
    if (facts.size > MAX_KEY_BYTES) throw unusable(`${file} is too large for a private key. Choose another file.`);
    return decodeText(await readFile(file));
  } catch (error) {
    throw ClusterError.is(error) ? error : unusable(describe(file, error));
  }
}

const unusable = (message: string): ClusterError => new ClusterError(message, { code: 'keyUnusable' });

function describe(file: string, error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
  switch (code) {
    case 'ENOENT':
    case 'ENOTDIR':
      return `${file} does not exist. Choose another file.`;
    case 'EACCES':
    case 'EPERM':
      return `No permission to read ${file}. Change its permissions, or choose another file.`;
    default:
      return `Can't read ${file} (${code}). Choose another file.`;
  }
}
