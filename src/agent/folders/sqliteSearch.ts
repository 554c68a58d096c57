/** Finds SQLite databases in a shared folder by their first bytes, as on a process's disk. A name such as `app.db` needs no read. */
import { isSqliteName, type FolderEntry } from '../../core/model/data/folders';
import type { FolderRecord } from '../../protocol/folders';
import { sourceOf } from '../apps/containers/folderMount';
import { walk, withFile } from '../checks/containerFiles';
import { HEAD_BYTES, isSqlite } from '../checks/dataRules';
import { listObjects, readStart, type LocatedBucket } from './bucket';
import { MAX_NAMES } from './contents';

/** For one search, because a provider may bill each request. */
const MAX_READS = 10;
/** A search takes turns between two listings. */
const MAX_FILES = 2 * MAX_NAMES;

/** A database consists of pages of at least 512 bytes, so its size rules out nearly every other file. */
const hasWholePages = (bytes: number): boolean => bytes > 0 && bytes % 512 === 0;

async function searchLocalFolder(root: string): Promise<boolean> {
  const area = { root, mountedAt: '' };
  for await (const name of walk(area, { entries: MAX_FILES, ofFolder: MAX_NAMES }, () => false)) {
    const isDatabase = await withFile(
      area,
      name,
      (file) => hasWholePages(file.size) && isSqlite(file.read(0, HEAD_BYTES)),
    );
    if (isDatabase === true || isSqliteName(name)) return true;
  }
  return false;
}

/** In a large bucket, it takes turns between the first files and the top level. */
export class SqliteSearch {
  #isFlat = false;
  #found = { first: false, top: false };
  /** By size and name: whether a file that was read is a database. */
  readonly #judged = new Map<string, boolean>();

  constructor(private readonly folder: FolderRecord) {}

  /** Undefined if the bucket does not tell. */
  async run(): Promise<boolean | undefined> {
    const { bucket } = this.folder;
    if (bucket === undefined) return await searchLocalFolder(sourceOf(this.folder));
    const isFlat = this.#isFlat;
    this.#isFlat = false;
    const { refusal, entries, next } = await listObjects(bucket, { isFlat });
    if (refusal !== undefined) return undefined;
    const isFound = entries.some(({ name }) => isSqliteName(name)) || (await this.#readFiles(bucket, entries));
    if (isFound === undefined) return undefined;
    this.#isFlat = !isFlat && next !== undefined;
    this.#found = isFlat ? { ...this.#found, top: isFound } : { first: isFound, top: this.#isFlat && this.#found.top };
    return this.#found.first || this.#found.top;
  }

  /** The newest come first, because a database in use keeps changing. */
  async #readFiles(bucket: LocatedBucket, entries: readonly FolderEntry[]): Promise<boolean | undefined> {
    const keyOf = ({ bytes, name }: FolderEntry): string => `${bytes} ${name}`;
    for (const old of [...this.#judged.keys()].slice(0, -MAX_FILES)) this.#judged.delete(old);
    const unread = entries.filter((file) => hasWholePages(file.bytes) && !this.#judged.has(keyOf(file)));
    for (const file of unread.sort((a, b) => b.changedAt - a.changedAt).slice(0, MAX_READS)) {
      const start = await readStart(bucket, file.name, HEAD_BYTES);
      if (start === undefined) return undefined;
      this.#judged.set(keyOf(file), isSqlite(Buffer.from(start)));
    }
    return entries.some((file) => this.#judged.get(keyOf(file)));
  }
}
