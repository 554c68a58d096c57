import type { Backup, Bucket } from '../model/backups';
import type { Restores } from './restores';
import type { Run } from './step';

/** Where a bucket is optional, the default is the cluster's own. A call with a bucket may reject with wrongPassphrase. */
export interface Backups extends Restores {
  /** Takes a first backup, and only then replaces the cluster's settings. */
  setUp(run: Run, bucket: Bucket): Promise<void>;
  /** The backups of all clusters that use the bucket, newest first. */
  list(run: Run, bucket?: Bucket): Promise<readonly Backup[]>;
  dump(run: Run, app: string, write: (chunk: Buffer) => void): Promise<void>;
}
