import type { Bucket, TestedDatabase } from '../model/data/backups';
import type { Restores } from './restore';
import type { Run } from './step';

export interface StoredBackup {
  readonly id: string;
  /** If it is given, a backup of another database is refused. */
  readonly app?: string | undefined;
  readonly bucket?: Bucket | undefined;
}

/** Where a bucket is optional, the default is the cluster's own. A call with a bucket may reject with wrongPassphrase. */
export interface Backups extends Restores {
  /** Takes a first backup, and only then replaces the cluster's settings. A cluster's first setup includes the apps. */
  setUp(run: Run, bucket: Bucket): Promise<void>;
  /** Rejects with `locked` if the dump has given way to a migration. */
  dump(run: Run, app: string, write: (chunk: Buffer) => void): Promise<void>;
  readStored(run: Run, backup: StoredBackup, write: (chunk: Buffer) => void): Promise<void>;
  /** Restores each database's newest backup into scratch space. A test that fails is a result, not an error. */
  testRestore(run: Run): Promise<readonly TestedDatabase[]>;
  /** No `passphrase`: the cluster takes no backups. `isCurrent` is false if the node that answered has no quorum. */
  readPassphrase(run: Run): Promise<{ readonly passphrase?: string | undefined; readonly isCurrent: boolean }>;
}
