import { open, stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { pack, type Pack } from 'tar-stream';
import { type ClusterError, invalidInput } from '../../core/model/errors';

export interface ArchiveEntry {
  /** With slashes. */
  readonly name: string;
  readonly type: 'file' | 'directory' | 'symlink';
  /** On this computer. */
  readonly file: string;
  readonly target?: string;
  /** Sent in place of what the file has. */
  readonly content?: Buffer;
}

/** Windows has no such bits, and scripts would not start without them. */
const WINDOWS_MODE = 0o755;

/** The files are read one after the other, as fast as the archive is read. */
export function createArchive(entries: readonly ArchiveEntry[]): Readable {
  const archive = pack();
  const write = async (): Promise<void> => {
    for (const entry of entries) {
      if (archive.destroyed) return;
      await add(archive, entry);
    }
    archive.finalize();
  };
  write().catch((error: unknown) => archive.destroy(error instanceof Error ? error : new Error(String(error))));
  return Readable.from(archive, { objectMode: false });
}

async function add(archive: Pack, { name, type, file, target, content }: ArchiveEntry): Promise<void> {
  if (type === 'symlink') {
    archive.entry({ name, type, ...(target === undefined ? {} : { linkname: target }) });
    return;
  }
  const { mode, mtime } = await stat(file).catch(() => {
    throw changed(name);
  });
  const header = { name, type, mtime, mode: process.platform === 'win32' ? WINDOWS_MODE : mode & 0o7777 };
  if (type === 'directory') {
    archive.entry(header);
    return;
  }
  if (content !== undefined) {
    archive.entry(header, content);
    return;
  }
  const handle = await open(file).catch(() => {
    throw changed(name);
  });
  try {
    const { size } = await handle.stat();
    await new Promise<void>((resolve, reject) => {
      const sink = archive.entry({ ...header, size }, (error) => {
        if (error === null || error === undefined) resolve();
        else reject(changed(name));
      });
      if (size === 0) {
        sink.end(undefined);
        return;
      }
      // Only as much as the header says, even if the file grows meanwhile. A shorter file is an error of the sink.
      const source = handle.createReadStream({ start: 0, end: size - 1, autoClose: false });
      source.on('error', () => reject(changed(name)));
      source.pipe(sink);
    });
  } finally {
    await handle.close();
  }
}

const changed = (name: string): ClusterError =>
  invalidInput(`${name} changed or became unreadable during the upload. Deploy again.`);
