import type { Handlers } from '../apps/agent';
import { downloadBackup, dumpDatabase, listBackups } from './backupStreams';
import { backUpNow, includeAppsInBackups, setUpBackups, stopBackups } from './schedule';
import { readBackupPassphrase } from './settings';
import { findRestoreTester, testRestore } from './testSchedule';

export const BACKUP_HANDLERS = {
  setUpBackups,
  backUpNow,
  includeAppsInBackups,
  stopBackups,
  backupPassphrase: readBackupPassphrase,
  findRestoreTester,
  testRestore,
  listBackups,
  downloadBackup,
  dumpDatabase,
} satisfies Partial<Handlers>;
