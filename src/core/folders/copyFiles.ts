/** Copies files and folders between this computer and a shared folder. Each file arrives whole or not at all, so a copy can be repeated. */
import { randomUUID } from 'node:crypto';
import { closeSync, createReadStream, openSync, writeFileSync } from 'node:fs';
import { lstat, mkdir, readdir, rename, stat } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import { FOLDER_LIMITS } from '../defaults/folders';
import { refuse } from '../model/apps/appRules';
import { ignoring, invalidInput } from '../model/errors';
import { formatSize, joinNames } from '../model/format';
import type { OperationContext } from '../model/cluster/requests';
import { fileNameProblem, isSqliteName, NO_SQLITE, type FolderEntry } from '../model/data/folders';
import type { SharedFolders } from '../ports/folders';
import type { Run } from '../ports/step';
import { onOpenFile, removeFile } from '../steps/atomicFile';
import { isStorable, WrittenPaths } from './localNames';

const MAX_FILES = 100_000;

export interface CopyRequest {
  readonly app: string;
  /** They keep their names. The empty name is all that the shared folder has. */
  readonly sources: readonly string[];
  /** The folder that gets them. */
  readonly into: string;
  /** Is asked once, if files exist already. False cancels the copy. */
  readonly mayReplace: (names: readonly string[]) => Promise<boolean>;
}

/** `skipped` are links, special files, and names that this computer can't store. */
export interface Copied {
  readonly files: number;
  readonly bytes: number;
  readonly skipped: readonly string[];
}

interface Item {
  kind: FolderEntry['kind'];
  readonly bytes: number;
  readonly from: string;
  readonly to: string;
}

interface Copier {
  readonly members: SharedFolders;
  readonly run: Run;
  readonly report: OperationContext['report'];
}

const inside = (folder: string, name: string): string =>
  folder === '' || name === '' ? folder + name : `${folder}/${name}`;

/** Appends the contents of each folder to the list. */
async function expand(
  items: Item[],
  { run, report }: Copier,
  childrenOf: (item: Item) => Promise<Item[]>,
): Promise<Item[]> {
  for (const item of items) {
    run.signal.throwIfAborted();
    if (item.kind !== 'folder') continue;
    report(`Reading ${item.from}`);
    for (const child of await childrenOf(item)) items.push(child);
    if (items.length > MAX_FILES)
      throw invalidInput(`A copy can have at most ${MAX_FILES} files. Copy fewer at a time.`);
  }
  return items;
}

async function transfer(
  items: readonly Item[],
  { run, report }: Copier,
  copy: (item: Item, advance: (bytes: number) => void) => Promise<unknown>,
): Promise<Copied> {
  const count = () => {
    const files = items.filter(({ kind }) => kind === 'file');
    return { files: files.length, bytes: files.reduce((sum, each) => sum + each.bytes, 0) };
  };
  const { files, bytes } = count();
  let done = 0;
  let number = 0;
  for (const item of items.filter(({ kind }) => kind !== 'other')) {
    run.signal.throwIfAborted();
    if (item.kind === 'file') number += 1;
    const advance = (more: number): void => {
      done += more;
      const step = `File ${number} of ${files}, ${formatSize(done)} of ${formatSize(bytes)}`;
      report(step, Math.min(1, (done + number) / (bytes + files + 1)));
    };
    advance(0);
    await copy(item, advance);
  }
  return { ...count(), skipped: items.flatMap(({ kind, from }) => (kind === 'other' ? from : [])) };
}

/** Undefined: `mayReplace` has declined. */
export async function copyIn(
  copier: Copier,
  { app, sources, into, mayReplace }: CopyRequest,
): Promise<Copied | undefined> {
  const { members, run } = copier;
  const itemOf = async (from: string, folder: string, read: typeof stat | typeof lstat): Promise<Item> => {
    const found = await read(from);
    const kind = found.isFile() ? 'file' : found.isDirectory() ? 'folder' : 'other';
    return { from, to: inside(folder, path.basename(from)), kind, bytes: found.size };
  };
  const items = await expand(
    await Promise.all(sources.map((from) => itemOf(from, into, stat))),
    copier,
    async ({ from, to }) => Promise.all((await readdir(from)).map((name) => itemOf(path.join(from, name), to, lstat))),
  );
  const files = items.filter(({ kind }) => kind === 'file');
  for (const { from, to, bytes } of files) {
    refuse(fileNameProblem(to));
    if (bytes > FOLDER_LIMITS.fileBytes)
      throw invalidInput(
        `${from} is larger than ${formatSize(FOLDER_LIMITS.fileBytes)}, which is the limit. Leave it out.`,
      );
  }
  const databases = files.flatMap(({ to }) => (isSqliteName(to) ? to : []));
  if (databases.length > 0)
    throw invalidInput(`Nothing was copied, because of ${joinNames(databases, 3)}. ${NO_SQLITE}`);

  const present = new Set<string>();
  for (const name of [into, ...items.flatMap(({ kind, to }) => (kind === 'folder' ? to : []))]) {
    if (name !== into && !present.has(name)) continue;
    for (const entry of (await members.list(run, { app, name, isListing: true }).catch(ignoring('notFound'))) ?? [])
      present.add(inside(name, entry.name));
  }
  const replaced = files.flatMap(({ to }) => (present.has(to) ? to : []));
  if (replaced.length > 0 && !(await mayReplace(replaced))) return undefined;
  return await transfer(items, copier, ({ kind, from, to: name, bytes }, advance) => {
    if (kind === 'folder') return members.change(run, { app, name, change: { kind: 'makeFolder' } });
    async function* chunks(): AsyncGenerator<Buffer> {
      for await (const chunk of createReadStream(from) as AsyncIterable<Buffer>) {
        advance(chunk.length);
        yield chunk;
      }
    }
    return members.write(run, { app, name, bytes, open: () => Readable.from(chunks()) });
  });
}

/** Undefined: `mayReplace` has declined. */
export async function copyOut(
  copier: Copier,
  { app, sources, into, mayReplace }: CopyRequest,
): Promise<Copied | undefined> {
  const { members, run } = copier;
  const itemOf = (from: string, folder: string, { kind, bytes }: FolderEntry): Item => {
    const name = path.posix.basename(from);
    return { from, to: path.join(folder, name), kind: isStorable(name) ? kind : 'other', bytes };
  };
  const tops: Item[] = [];
  for (const name of sources)
    for (const entry of await members.list(run, { app, name, isListing: false })) tops.push(itemOf(name, into, entry));
  const items = await expand(tops, copier, async ({ from, to }) =>
    (await members.list(run, { app, name: from, isListing: true })).map((entry) =>
      itemOf(inside(from, entry.name), to, entry),
    ),
  );
  const replaced: string[] = [];
  for (const { kind, to } of items) if (kind === 'file' && (await lstat(to).catch(() => undefined))) replaced.push(to);
  if (replaced.length > 0 && !(await mayReplace(replaced))) return undefined;
  await mkdir(into, { recursive: true });
  const written = new WrittenPaths();
  const leftOut = new Set<string>();
  return await transfer(items, copier, async (item, advance) => {
    const { kind, from: name, to, bytes } = item;
    if (leftOut.has(path.posix.dirname(name)) || !(await written.claim(to))) {
      leftOut.add(name);
      item.kind = 'other';
      return;
    }
    if (kind === 'folder') {
      await mkdir(to, { recursive: true });
      return;
    }
    const partial = path.join(path.dirname(to), `.deis-download-${randomUUID()}`);
    const file = openSync(partial, 'wx');
    let got = 0;
    // Writing at once makes the connection wait for a slow disk.
    const write = (chunk: Buffer): void => {
      writeFileSync(file, chunk);
      got += chunk.length;
      advance(chunk.length);
    };
    try {
      const reading = members.read(run, { app, name, write }).finally(() => closeSync(file));
      const [{ status }] = await Promise.allSettled([reading]);
      // The listing of a bucket takes a link for a file with the size of its text.
      if (status === 'rejected' || got !== bytes) {
        const [found] = await members.list(run, { app, name, isListing: false }).catch(() => []);
        if (found !== undefined && found.kind !== 'file') item.kind = 'other';
      }
      if (item.kind === 'file') await reading.then(() => onOpenFile(() => rename(partial, to)));
    } finally {
      await removeFile(partial);
    }
  });
}
