/** Saves the databases and uploads of an app's processes on this computer. */
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { mkdir, mkdtemp } from 'node:fs/promises';
import path from 'node:path';
import { isStorable } from '../folders/localNames';
import { commandFailed, hasCode, isCancelled, messageOf } from '../model/errors';
import { formatSize } from '../model/format';
import type { DataReceiver } from '../ports/checks';

export interface SavedData {
  /** A new folder, with one inside it for each process. */
  readonly folder: string;
  readonly files: number;
  /** What may be missing or damaged. */
  readonly warnings: readonly string[];
}

/** A name that this computer can't store is changed, because the original is about to be erased. */
function localName(name: string): string {
  if (isStorable(name) && !/^\.{0,2}$/.test(name)) return name;
  return `_${name.replaceAll(/[^\p{L}\p{N}.-]|\.$/gu, '_')}`;
}

/** Most disks of Windows and macOS take two names that differ in case for one. */
function create(file: string): number {
  const { dir, name, ext } = path.parse(file);
  mkdirSync(dir, { recursive: true });
  for (let number = 1; ; number++) {
    try {
      return openSync(number === 1 ? file : path.join(dir, `${name} (${number})${ext}`), 'wx');
    } catch (error) {
      if (!hasCode(error, 'EEXIST')) throw error;
    }
  }
}

/** @throws ClusterError commandFailed if the copy is incomplete */
export async function saveData(
  { app, into, report }: { readonly app: string; readonly into: string; readonly report: (text: string) => void },
  read: (receiver: DataReceiver) => Promise<void>,
): Promise<SavedData> {
  await mkdir(into, { recursive: true });
  const folder = await mkdtemp(path.join(into, `${app}-data-`));
  const warnings: string[] = [];
  let files = 0;
  let bytes = 0;
  let file: number | undefined;
  const close = (): void => {
    if (file !== undefined) closeSync(file);
    file = undefined;
  };
  try {
    await read({
      begin(name) {
        close();
        file = create(path.join(folder, ...name.split('/').map(localName)));
        files += 1;
      },
      // Writing at once makes the connection wait for a slow disk.
      write(chunk) {
        if (file !== undefined) writeFileSync(file, chunk);
        bytes += chunk.length;
        report(`File ${files}, ${formatSize(bytes)} so far`);
      },
      warn: (text) => void warnings.push(text),
    });
  } catch (error) {
    if (isCancelled(error)) throw error;
    throw commandFailed(`The copy in ${folder} is incomplete. ${messageOf(error)}`);
  } finally {
    close();
  }
  return { folder, files, warnings };
}
