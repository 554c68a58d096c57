/** Shows shared folders in the Explorer, at `deis-folder://CLUSTER/APP/PATH`. */
import { Readable } from 'node:stream';
import * as vscode from 'vscode';
import type { FolderOperations } from '../../core/folders/folderOperations';
import { ClusterError } from '../../core/model/errors';
import { formatSize } from '../../core/model/format';
import type { FolderEntry } from '../../core/model/data/folders';
import type { FileChange, FileOfApp } from '../../core/ports/folders';
import type { LazyOperator } from '../lazyOperator';

export const FOLDER_SCHEME = 'deis-folder';
/** VS Code keeps a whole file in memory. */
const MAX_BYTES = 100 * 2 ** 20;
/** Visitors may have uploaded these files, so VS Code must not take settings or tasks from them. */
const HIDDEN = /^\.vscode(?:\/|$)/i;

export const uriOf = (clusterId: string, app: string): vscode.Uri =>
  vscode.Uri.from({ scheme: FOLDER_SCHEME, authority: clusterId, path: `/${app}` });

export function fileOf({ path }: vscode.Uri): FileOfApp {
  const [app = '', ...names] = path.split('/').filter((part) => part !== '');
  return { app, name: names.join('/') };
}

const typeOf = ({ kind }: FolderEntry): vscode.FileType =>
  ({ file: vscode.FileType.File, folder: vscode.FileType.Directory, other: vscode.FileType.SymbolicLink })[kind];

export class FolderFileSystem implements vscode.FileSystemProvider {
  readonly #changes = new vscode.EventEmitter<vscode.FileChangeEvent[]>();
  readonly onDidChangeFile = this.#changes.event;

  constructor(private readonly operator: Pick<LazyOperator, 'get'>) {}

  /** A bucket announces no changes. Refresh Explorer reads it again. */
  watch(): vscode.Disposable {
    return vscode.Disposable.from();
  }

  async stat(uri: vscode.Uri): Promise<vscode.FileStat> {
    const [entry] = await this.#list(uri, false);
    if (entry === undefined) throw vscode.FileSystemError.FileNotFound(uri);
    return { type: typeOf(entry), size: entry.bytes, ctime: entry.changedAt, mtime: entry.changedAt };
  }

  async readDirectory(uri: vscode.Uri): Promise<[string, vscode.FileType][]> {
    const isTop = fileOf(uri).name === '';
    const entries = (await this.#list(uri, true)).filter(({ name }) => !(isTop && HIDDEN.test(name)));
    return entries.map((entry) => [entry.name, typeOf(entry)]);
  }

  async readFile(uri: vscode.Uri): Promise<Uint8Array> {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const write = (chunk: Buffer): void => {
      chunks.push(chunk);
      if ((bytes += chunk.length) > MAX_BYTES)
        throw new Error(
          `The file is larger than ${formatSize(MAX_BYTES)}. Right-click it, and choose Copy from Shared Folder instead.`,
        );
    };
    await this.#use(uri, (folders, file, signal) => folders.read(uri.authority, { ...file, write }, signal));
    return Buffer.concat(chunks);
  }

  async writeFile(
    uri: vscode.Uri,
    content: Uint8Array,
    options: { create: boolean; overwrite: boolean },
  ): Promise<void> {
    if (!options.create) await this.stat(uri);
    if (!options.overwrite) await this.#refuseExisting(uri);
    const open = (): Readable => Readable.from([Buffer.from(content)]);
    await this.#use(uri, (folders, file, signal) =>
      folders.write(uri.authority, { ...file, bytes: content.length, open }, signal),
    );
    this.#changes.fire([{ type: vscode.FileChangeType.Changed, uri }]);
  }

  createDirectory(uri: vscode.Uri): Promise<void> {
    return this.#change(uri, { kind: 'makeFolder' }, vscode.FileChangeType.Created);
  }

  async delete(uri: vscode.Uri, { recursive }: { recursive: boolean }): Promise<void> {
    if (
      !recursive &&
      (await this.stat(uri)).type === vscode.FileType.Directory &&
      (await this.#list(uri, true)).length > 0
    )
      throw vscode.FileSystemError.NoPermissions('The folder is not empty.');
    await this.#change(uri, { kind: 'remove' }, vscode.FileChangeType.Deleted);
  }

  async rename(from: vscode.Uri, to: vscode.Uri, { overwrite }: { overwrite: boolean }): Promise<void> {
    if (from.authority !== to.authority || fileOf(from).app !== fileOf(to).app)
      throw vscode.FileSystemError.NoPermissions("Files can't be moved to another app. Copy them instead.");
    if (!overwrite) await this.#refuseExisting(to);
    await this.#change(from, { kind: 'rename', to: fileOf(to).name }, vscode.FileChangeType.Deleted);
    this.#changes.fire([{ type: vscode.FileChangeType.Created, uri: to }]);
  }

  async #refuseExisting(uri: vscode.Uri): Promise<void> {
    const found = await this.stat(uri).catch((error: unknown) => {
      if (!(error instanceof vscode.FileSystemError) || error.code !== 'FileNotFound') throw error;
    });
    if (found !== undefined) throw vscode.FileSystemError.FileExists(uri);
  }

  #list(uri: vscode.Uri, isListing: boolean): Promise<readonly FolderEntry[]> {
    return this.#use(uri, (folders, file, signal) => folders.list(uri.authority, { ...file, isListing }, signal));
  }

  async #change(uri: vscode.Uri, change: FileChange, type: vscode.FileChangeType): Promise<void> {
    await this.#use(uri, (folders, file, signal) => folders.change(uri.authority, { ...file, change }, signal));
    this.#changes.fire([{ type, uri }]);
  }

  async #use<T>(
    uri: vscode.Uri,
    work: (folders: FolderOperations, file: FileOfApp, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const file = fileOf(uri);
    if (file.app === '' || HIDDEN.test(file.name)) throw vscode.FileSystemError.FileNotFound(uri);
    try {
      return await work((await this.operator.get()).apps.folders, file, new AbortController().signal);
    } catch (error) {
      throw ClusterError.is(error, 'notFound') ? vscode.FileSystemError.FileNotFound(uri) : error;
    }
  }
}
