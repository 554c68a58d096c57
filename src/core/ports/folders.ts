import type { Readable } from 'node:stream';
import type { FolderBucket, FolderEntry } from '../model/data/folders';
import type { Run } from './step';

export interface FolderRequest {
  readonly app: string;
  readonly path: string;
  /** `volume`: a Docker volume of this computer. `backups`: their bucket and key. `same`: where the app's folder is now. */
  readonly storage:
    { readonly kind: 'volume' | 'backups' | 'same' } | { readonly kind: 'bucket'; readonly bucket: FolderBucket };
  /** The app may get files that are there already. */
  readonly inherit: boolean;
  /** The id of the image that a deploy is about to release. A new folder gets its files. */
  readonly prepared?: string | undefined;
}

/** `existing`: nothing was changed, because this place has files already, or another cluster has added it. */
export interface AddedFolder {
  readonly existing?: string | undefined;
  readonly warnings: readonly string[];
}

/** `localApps` have files on this computer. `locations` are the addresses of the folders in buckets. */
export interface FolderStorage {
  readonly localApps: readonly string[];
  readonly locations: readonly string[];
}

/** `name` is a path inside the app's folder, such as `photos/cat.jpg`. The empty name is the folder itself. */
export interface FileOfApp {
  readonly app: string;
  readonly name: string;
}

export type FileChange = { readonly kind: 'makeFolder' | 'remove' } | { readonly kind: 'rename'; readonly to: string };

/** A missing file is the error `notFound`. */
export interface SharedFolders {
  add(run: Run, request: FolderRequest): Promise<AddedFolder>;
  /** `deleteFiles` never concerns a bucket. */
  remove(run: Run, request: { readonly app: string; readonly deleteFiles: boolean }): Promise<void>;
  readStorage(run: Run): Promise<FolderStorage>;
  /** Without `isListing`, the one entry is the file itself. The listing of a bucket takes links for files. */
  list(run: Run, file: FileOfApp & { readonly isListing: boolean }): Promise<readonly FolderEntry[]>;
  read(run: Run, file: FileOfApp & { readonly write: (chunk: Buffer) => void }): Promise<void>;
  /** Creates missing folders. An old file stays unless all `bytes` arrive. */
  write(run: Run, file: FileOfApp & { readonly bytes: number; readonly open: () => Readable }): Promise<void>;
  change(run: Run, file: FileOfApp & { readonly change: FileChange }): Promise<void>;
}
