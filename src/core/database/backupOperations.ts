import { randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import type { OperatorParts } from '../operations/operatorParts';
import type { Backup, Bucket } from '../model/backups';
import { formatSize } from '../model/format';
import type { OperationContext } from '../model/requests';
import { backupPassphraseSecret } from '../model/secretKeys';
import type { Backups } from '../ports/backups';
import type { Run } from '../ports/step';
import { cannot, checked } from './backupInput';
import { createRestoreOperations, type RestoreOperations } from './restoreOperations';

/** `Backups` says what the calls of the same names do. */
export interface BackupOperations extends RestoreOperations {
  /** Undefined if this computer does not have it. */
  readPassphrase(clusterId: string): Promise<string | undefined>;
  /** The cluster's present passphrase, or a new one. */
  suggestPassphrase(clusterId: string): Promise<string>;
  setUp(clusterId: string, bucket: Bucket, context: OperationContext): Promise<void>;
  list(clusterId: string, context: OperationContext, bucket?: Bucket): Promise<readonly Backup[]>;
  /** Saves a new dump, and resolves with its size. An existing file is replaced only by a complete dump. */
  download(clusterId: string, app: string, file: string, context: OperationContext): Promise<number>;
}

export function createBackupOperations({ deps, runner }: OperatorParts): BackupOperations {
  const change = <T>(
    id: string,
    context: OperationContext,
    work: (backups: Backups, run: Run) => Promise<T>,
  ): Promise<T> =>
    runner
      .use(id, 'databases', context, ({ backups }, run) => work(backups, run))
      .finally(() => deps.observer.refresh(id));
  const readPassphrase = (id: string): Promise<string | undefined> => deps.secrets.get(backupPassphraseSecret(id));

  return {
    ...createRestoreOperations({ deps, runner }),
    readPassphrase,
    suggestPassphrase: async (id) =>
      (await readPassphrase(id)) ??
      randomBytes(15)
        .toString('hex')
        .replaceAll(/.{5}\B/g, '$&-'),

    setUp: (id, bucket, context) =>
      change(id, context, async (backups, run) => {
        await backups.setUp(run, checked(bucket));
        await deps.secrets.store(backupPassphraseSecret(id), bucket.passphrase);
      }),
    list: (id, context, bucket) =>
      runner.use(id, 'databases', context, ({ backups }, run) => backups.list(run, bucket && checked(bucket))),

    async download(id, app, file, context) {
      const part = `${file}.${randomBytes(4).toString('hex')}.part`;
      const handle = await open(part, 'wx', 0o600).catch(cannot('write', file));
      let bytes = 0;
      // The write is synchronous, so that a slow disk slows the download instead of filling the memory.
      const write = (chunk: Buffer): void => {
        appendFileSync(handle.fd, chunk);
        context.report(formatSize((bytes += chunk.length)));
      };
      try {
        await runner
          .use(id, 'databases', context, ({ backups }, run) => backups.dump(run, app, write))
          .then(() => handle.sync())
          .finally(() => handle.close());
        await rename(part, file).catch(cannot('write', file));
        return bytes;
      } finally {
        await rm(part, { force: true });
      }
    },
  };
}
