import { randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import type { SendRequest } from '../operations/ask';
import type { OperatorParts } from '../operations/operatorParts';
import { findPassphrase, storePassphrase } from '../access/backupPassphrase';
import type { Bucket } from '../model/data/backups';
import { cannot, checked } from '../model/data/backupInput';
import { ClusterError } from '../model/errors';
import { formatSize } from '../model/format';
import type { OperationContext } from '../model/cluster/requests';
import type { Backups, StoredBackup } from '../ports/backups';
import type { Run } from '../ports/step';
import { createRestoreOperations } from '../restore/restoreOperations';
import { onOpenFile, removeFile } from '../steps/atomicFile';

/** `Backups` says what the calls of the same names do. */
export type BackupOperations = ReturnType<typeof createBackupOperations>;

/** A dump that has given way starts again, and then waits for the migration. */
const DUMP_TRIES = 3;

async function save(
  file: string,
  context: OperationContext,
  read: (write: (chunk: Buffer) => void) => Promise<void>,
): Promise<number> {
  const part = `${file}.${randomBytes(4).toString('hex')}.part`;
  const handle = await open(part, 'wx', 0o600).catch(cannot('write', file));
  let bytes = 0;
  // The write is synchronous, so that a slow disk slows the download instead of filling the memory.
  const write = (chunk: Buffer): void => {
    appendFileSync(handle.fd, chunk);
    context.report(formatSize((bytes += chunk.length)));
  };
  try {
    await read(write)
      .then(() => handle.sync())
      .finally(() => handle.close());
    await onOpenFile(() => rename(part, file)).catch(cannot('write', file));
    return bytes;
  } finally {
    await removeFile(part);
  }
}

export function createBackupOperations({ deps, runner }: OperatorParts, ask: SendRequest) {
  const change = <T>(
    id: string,
    context: OperationContext,
    work: (backups: Backups, run: Run) => Promise<T>,
  ): Promise<T> =>
    runner
      .use(id, 'databases', context, ({ backups }, run) => work(backups, run))
      .finally(() => deps.observer.refresh(id));
  const find = (id: string, signal?: AbortSignal) => findPassphrase({ deps, runner }, id, signal);

  return {
    ...createRestoreOperations({ deps, runner }),
    /** Asks the cluster. If that does not tell, it is this computer's copy. */
    findPassphrase: find,
    readPassphrase: async (id: string) => (await find(id))?.passphrase,
    /** The cluster's present passphrase, or a new one. */
    suggestPassphrase: async (id: string, signal?: AbortSignal) =>
      (await find(id, signal))?.passphrase ??
      randomBytes(15)
        .toString('hex')
        .replaceAll(/.{5}\B/g, '$&-'),

    setUp: (id: string, bucket: Bucket, context: OperationContext) =>
      change(id, context, async (backups, run) => {
        await backups.setUp(run, checked(bucket));
        await storePassphrase(deps.secrets, id, bucket.passphrase);
      }),
    list: async (id: string, context: OperationContext, bucket?: Bucket) =>
      (await ask(id, 'databases', 'listBackups', { bucket: bucket && checked(bucket) }, context)).backups,

    /** Saves a new dump of the database with this id, or a stored one. Resolves with its size. Only a complete dump replaces a file. */
    download: (id: string, source: string | StoredBackup, file: string, context: OperationContext) =>
      runner.use(id, 'databases', context, async ({ backups }, run) => {
        if (typeof source !== 'string') {
          const stored = { ...source, bucket: source.bucket && checked(source.bucket) };
          return await save(file, context, (write) => backups.readStored(run, stored, write));
        }
        for (let tries = 1; ; tries++) {
          try {
            return await save(file, context, (write) => backups.dump(run, source, write));
          } catch (error) {
            if (!ClusterError.is(error, 'locked') || tries === DUMP_TRIES) throw error;
            context.report('Starting again after a migration');
          }
        }
      }),
    testRestore: (id: string, context: OperationContext) =>
      change(id, context, (backups, run) => backups.testRestore(run)),
  };
}
