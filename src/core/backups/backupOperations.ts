import { randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import type { Ask } from '../operations/ask';
import type { OperatorParts } from '../operations/operatorParts';
import { findPassphrase, storePassphrase, type FoundPassphrase } from '../access/backupPassphrase';
import type { Backup, Bucket, TestedDatabase } from '../model/backups';
import { ClusterError } from '../model/errors';
import { formatSize } from '../model/format';
import type { OperationContext } from '../model/requests';
import type { Backups, StoredBackup } from '../ports/backups';
import type { Run } from '../ports/step';
import { cannot, checked } from '../model/backupInput';
import { createRestoreOperations, type RestoreOperations } from '../restore/restoreOperations';

/** `Backups` says what the calls of the same names do. */
export interface BackupOperations extends RestoreOperations {
  /** Asks the cluster. If that does not tell, it is this computer's copy. */
  findPassphrase(clusterId: string, signal?: AbortSignal): Promise<FoundPassphrase | undefined>;
  readPassphrase(clusterId: string): Promise<string | undefined>;
  /** The cluster's present passphrase, or a new one. */
  suggestPassphrase(clusterId: string, signal?: AbortSignal): Promise<string>;
  setUp(clusterId: string, bucket: Bucket, context: OperationContext): Promise<void>;
  list(clusterId: string, context: OperationContext, bucket?: Bucket): Promise<readonly Backup[]>;
  /** Saves a new dump of the database with this id, or a stored one. Resolves with its size. Only a complete dump replaces a file. */
  download(clusterId: string, source: string | StoredBackup, file: string, context: OperationContext): Promise<number>;
  testRestore(clusterId: string, context: OperationContext): Promise<readonly TestedDatabase[]>;
}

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
    await rename(part, file).catch(cannot('write', file));
    return bytes;
  } finally {
    await rm(part, { force: true });
  }
}

export function createBackupOperations({ deps, runner }: OperatorParts, ask: Ask): BackupOperations {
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
    findPassphrase: find,
    readPassphrase: async (id) => (await find(id))?.passphrase,
    suggestPassphrase: async (id, signal) =>
      (await find(id, signal))?.passphrase ??
      randomBytes(15)
        .toString('hex')
        .replaceAll(/.{5}\B/g, '$&-'),

    setUp: (id, bucket, context) =>
      change(id, context, async (backups, run) => {
        await backups.setUp(run, checked(bucket));
        await storePassphrase(deps.secrets, id, bucket.passphrase);
      }),
    list: async (id, context, bucket) =>
      (await ask(id, 'databases', 'listBackups', { bucket: bucket && checked(bucket) }, context)).backups,

    download: (id, source, file, context) =>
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
    testRestore: (id, context) => change(id, context, (backups, run) => backups.testRestore(run)),
  };
}
