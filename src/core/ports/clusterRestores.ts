import type { Bucket } from '../model/backups';
import type { ClusterBackup, FoundCluster } from '../model/restoreCluster';
import type { Run } from './step';

/** A backup of the apps. */
export interface ClusterSource {
  readonly bucket: Bucket;
  readonly id: string;
}

type OfApp = ClusterSource & { readonly app: string };

/** The steps of Restore Cluster. None of them writes to the backups, and each can be repeated. */
export interface ClusterRestores {
  /** Those of all clusters that use the bucket, newest first. */
  listClusterBackups(run: Run, bucket: Bucket): Promise<readonly ClusterBackup[]>;
  readClusterBackup(run: Run, source: ClusterSource): Promise<FoundCluster>;
  /** Creates the app, paused, with its domains, certificates and shared folder. Resolves with notes on what it lacks. */
  beginApp(run: Run, request: OfApp & { readonly hasHttps: boolean }): Promise<readonly string[]>;
  /** Stores the configuration. With `starts`, it also releases the image, and requests the first page. */
  finishApp(
    run: Run,
    request: OfApp & { readonly starts: boolean },
  ): Promise<{ readonly notes: readonly string[]; readonly status?: number | undefined }>;
  /** Without `app`, it ends the pause of all apps. */
  endPause(run: Run, clusterName: string, app?: string): Promise<void>;
}
