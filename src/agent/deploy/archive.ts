import { readFile, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import { formatSize } from '../../core/model/format';
import { decodeText } from '../../core/parse/text';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { LIMITS } from '../../protocol/rules';
import { runProgram } from '../system/program';
import { MINUTE, within } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';

const END = Buffer.alloc(1_024);

const cutOff = (): AgentError => new AgentError('interrupted', 'The upload was interrupted. Deploy again.');

/** Passes an archive on. tar itself accepts one that ends between two files, which would deploy a part of the app. */
async function* checked(body: Stream['body'], freeBytes: number, onChunk: () => void): AsyncGenerator<Buffer> {
  let bytes = 0;
  let tail = Buffer.alloc(0);
  for await (const chunk of body) {
    onChunk();
    bytes += chunk.length;
    if (bytes > LIMITS.archiveBytes)
      throw new AgentError(
        'invalidInput',
        `The folder is larger than ${formatSize(LIMITS.archiveBytes)}. List large files in .dockerignore.`,
      );
    // The files are stored twice: here, and in the builder's cache.
    if (2 * bytes + LIMITS.diskReserveBytes > freeBytes)
      throw new AgentError(
        'diskFull',
        `Not enough disk space for the build: ${formatSize(freeBytes)} free. List large files in .dockerignore, or destroy an app.`,
      );
    tail = Buffer.concat([tail, chunk.subarray(-END.length)]).subarray(-END.length);
    yield chunk;
  }
  if (bytes % 512 !== 0 || !tail.equals(END)) throw cutOff();
}

export async function unpackArchive(stream: Stream, folder: string, freeBytes: number): Promise<void> {
  // --touch: BuildKit treats a file as unchanged if its size and time match those in the last build.
  const tar = [
    'tar',
    '--extract',
    '--touch',
    '--no-same-owner',
    '--same-permissions',
    '--file=-',
    '--directory',
    folder,
  ];
  const said: string[] = [];
  const onLine = (text: string): void => {
    if (said.length < 10) said.push(text);
  };
  const code = await within({ ms: MINUTE, late: cutOff(), signal: stream.signal }, (signal, extend) =>
    runProgram(tar, { stdin: checked(stream.body, freeBytes, extend), signal, onLine }),
  );
  if (code !== 0) throw new AgentError('invalidInput', "The upload can't be unpacked. Send a plain tar archive.", said);
}

/** Undefined if the archive has no such file. A link may not lead to a file of the node. */
export async function readUnpacked(folder: string, name: string): Promise<string | undefined> {
  const file = await realpath(path.join(folder, name)).catch(reportIfUnexpected);
  if (file === undefined) return undefined;
  const stats = await stat(file);
  if (!file.startsWith(`${await realpath(folder)}${path.sep}`) || !stats.isFile())
    throw new AgentError('invalidInput', `${name} is not a file inside the folder. Replace it with a regular file.`);
  if (stats.size > LIMITS.textFileBytes)
    throw new AgentError('invalidInput', `${name} is ${stats.size} bytes, but the limit is ${LIMITS.textFileBytes}.`);
  return decodeText(await readFile(file));
}
