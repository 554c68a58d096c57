/** The checks of backups. They apply the same rules as the Backups row. */
import {
  describeShrinkage,
  findBackupTrouble,
  findWithoutRoom,
  listTested,
  warnOfRoom,
  type BackupStatus,
  type DatabaseBackups,
} from '../../core/model/data/backups';
import type { Agent } from '../apps/agent';
import { findOutgrowing } from '../backups/restoreRoom';
import { describeBackups } from '../backups/settings';
import { DAY, HOUR, MINUTE } from '../system/timing';
import type { Check } from './alarms';
import { plainName } from './messages';

/** A backup that planned work has interrupted is repeated within this time. */
const BACKUP_RETRY_MS = 15 * MINUTE;
/** A skipped restore test is repeated within this time. */
const TEST_RETRY_MS = DAY + 2 * HOUR;
const SEE_TOOLTIP = 'The tooltip of the Backups row has the cause.';

function checkLastBackup(status: BackupStatus, maintainedAt = 0): Check {
  const state = findBackupTrouble(status, Date.now());
  const problem = state && {
    cause: state === 'failing' ? 'The last backup has failed.' : 'The backups are overdue.',
    advice: 'Run Back Up Now to try again and see the cause.',
  };
  const mayBeInterrupted = Math.abs(Date.now() - maintainedAt) < BACKUP_RETRY_MS;
  // A cluster that has been off catches up by itself.
  const extraDelayMs = mayBeInterrupted || state === 'overdue' ? BACKUP_RETRY_MS : 0;
  return { kind: 'backup', subject: '', problem, extraDelayMs };
}

function checkExpiry({ expiryProblem }: BackupStatus): Check {
  const problem = { cause: 'Expired backups have not been deleted from the bucket for a day.', advice: SEE_TOOLTIP };
  return { kind: 'expiry', subject: '', problem: expiryProblem === undefined ? undefined : problem };
}

/** A test that was skipped or has not run says nothing about an earlier problem. */
function checkTest({ app, restoreTest }: DatabaseBackups): Check[] {
  const { outcome = 'skipped' } = restoreTest ?? {};
  const advice = `${SEE_TOOLTIP} Correct it, then choose Back Up Now and Test Restore Now on that row.`;
  const backup = `The newest backup of ${plainName(app)}`;
  const failed = { cause: `${backup} could not be restored in a test.`, advice };
  const gaps = { cause: `${backup} was restored in a test with all rows, but without some other objects.`, advice };
  const about = { subject: app, isSuspended: outcome === 'skipped' };
  return [
    { ...about, kind: 'restoreTest', problem: outcome === 'failed' ? failed : undefined },
    {
      ...about,
      kind: 'restoreGaps',
      problem: outcome === 'incomplete' ? gaps : undefined,
      ...(outcome === 'failed' && { isSuspended: true }),
    },
  ];
}

const checkSize = ({ app, shrinkage }: DatabaseBackups): Check => ({
  kind: 'shrinkage',
  subject: app,
  problem: shrinkage && describeShrinkage(plainName(app), shrinkage),
});

/** One alarm stands for all databases, because they share the disks. If they have room now, one skipped test is no problem yet. */
function checkRoom(status: BackupStatus, areSizesKnown: boolean): Check {
  const names = findWithoutRoom(status).map(plainName);
  const about = { kind: 'restoreRoom', subject: '' } as const;
  return names.length > 0
    ? { ...about, problem: warnOfRoom(names), extraDelayMs: status.outgrowing === undefined ? TEST_RETRY_MS : 0 }
    : { ...about, problem: undefined, isSuspended: !areSizesKnown };
}

export function checkBackups(agent: Agent): Check[] {
  const { state } = agent.view.known;
  const outgrowing = findOutgrowing(agent);
  const status = describeBackups(state, outgrowing);
  if (status === undefined) return [];
  const { databases = [] } = status;
  return [
    checkLastBackup(status, state.alerts?.maintainedAt),
    checkExpiry(status),
    checkRoom(status, outgrowing !== undefined || state.databaseServer === undefined),
    ...listTested(status).flatMap(checkTest),
    ...databases.map(checkSize),
  ];
}
