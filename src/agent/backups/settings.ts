/** The cluster's record of its bucket and its last backups. How long backups are kept is in `core/backups/retention.ts`. */
import type { NodeStatus, Result } from '../../protocol';
import { BackupsRecord } from '../../protocol/backups';
import type { Agent } from '../apps/agent';
import { readState, type State } from '../cluster/state';
import { createRecord, update } from '../cluster/recordStore';
import { ignoreMissing, removeFromDocker } from '../docker/api';
import { AgentError } from '../errors';
import { DAY } from '../system/timing';

const NAME = 'deis.backups';

/** A time far in the future is from a wrong clock, and must not stop the backups. */
export const hasPassed = (ms: number, since: number | undefined, time = Date.now()): boolean =>
  since === undefined || Math.abs(time - since) >= ms;

export async function readSettings(): Promise<BackupsRecord> {
  const { backups } = await readState();
  if (backups === undefined)
    throw new AgentError('notFound', 'The cluster has no backup bucket. Run Set Up Backups first.');
  return backups;
}

export async function storeSettings(record: BackupsRecord): Promise<void> {
  if (!(await createRecord(NAME, record))) await update(NAME, BackupsRecord, () => record);
}

/** Changes nothing, and resolves with undefined, if the backups have been stopped or moved to another bucket since `of` was read. */
export async function updateSettings(
  of: BackupsRecord,
  edit: (record: BackupsRecord) => Partial<BackupsRecord> | undefined,
): Promise<BackupsRecord | undefined> {
  const isSame = (record?: BackupsRecord): boolean => record?.bucket.url === of.bucket.url;
  const stored = await update(NAME, BackupsRecord, (record) => {
    const changes = isSame(record) ? edit(record) : undefined;
    return changes === undefined ? record : { ...record, ...changes };
  }).catch(ignoreMissing);
  return isSame(stored) ? stored : undefined;
}

export const removeSettings = (): Promise<void> => removeFromDocker(`/configs/${NAME}`);

export async function readBackupPassphrase({ view }: Agent): Promise<Result<'backupPassphrase'>> {
  const { backups } = view.hasQuorum ? await readState() : view.known.state;
  return { passphrase: backups?.bucket.passphrase, isCurrent: view.hasQuorum };
}

export function describeBackups({ backups }: State, outgrowing: string[] = []): NodeStatus['backups'] {
  if (backups === undefined) return undefined;
  const { bucket, lastAt, problem, expiry, databases, apps } = backups;
  return {
    url: bucket.url,
    lastAt,
    problem,
    includesApps: apps !== undefined,
    // Mostly it is the lock of an interrupted backup, which ends by itself.
    expiryProblem: expiry !== undefined && hasPassed(DAY, expiry.firstAt) ? expiry.problem : undefined,
    ...(outgrowing.length > 0 && { outgrowing }),
    ...(apps?.hasRedis === true && { redis: { restoreTest: apps.restoreTest } }),
    databases: databases?.map(({ app, lastAt, problem, restoreTest, shrinkage }) => ({
      app,
      lastAt,
      problem,
      restoreTest,
      ...(shrinkage && { shrinkage }),
    })),
  };
}
