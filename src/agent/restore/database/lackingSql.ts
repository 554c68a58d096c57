/** The SQL files of an app's running release that restored data has not got. */
import { stepNumberOf } from '../../../core/deploy/sql/stepNames';
import { findOpenSql } from '../../apps/sql/laterSql';
import { entriesOf, findOpenFiles, READ_RECORD } from '../../apps/sql/sqlRecord';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { runSql } from '../../database/sql';
import { fallBackTo } from '../../system/unexpected';

/** Data that can't be read may be the very reason for the restore. */
export const readSqlLines = async (database: string): Promise<string[]> =>
  (await runSql(READ_RECORD, { database }).catch(fallBackTo([]))).slice(1);

/** Without the record of the current data, only its number tells that a file has probably run. */
const isStep = (file: string): boolean => stepNumberOf(file) !== undefined;

/** `current` and `restored` are the lines of the two records. A file that the current data has not got either is no loss. */
export function findLackingSql(
  app: Pick<AppRecord, 'tableHashes'> | undefined,
  current: readonly string[],
  restored: readonly string[],
): string[] {
  const before = entriesOf(current);
  const files = Object.entries(app?.tableHashes ?? {}).map(([file, hash]) => ({
    file,
    hash,
    codeHash: before.get(file)?.codeHash,
  }));
  const { added } = findOpenFiles(restored, files, app?.tableHashes);
  return added.filter((file) => (before.size === 0 ? isStep(file) : before.get(file)?.state === 'ran'));
}

/** For an app that Restore Cluster brings back, whose database may have been saved before its last release. */
export async function findLackingSteps(app: AppRecord, data: ReleaseData): Promise<string[]> {
  const files = Object.entries(app.tableHashes ?? {}).map(([file, hash]) => ({ file, hash }));
  const open = files.length < 2 ? undefined : await findOpenSql(app, data, files);
  return open === undefined || open.isEmpty === true ? [] : open.added.filter(isStep);
}
