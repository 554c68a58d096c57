import type { Agent } from '../agent';
import { askDatabase, connectionOf } from '../sql/emptyDatabase';
import type { AppRecord } from '../../cluster/appRecord';
import { urlsOf } from '../../cluster/databaseLinks';
import { readNodeKind } from '../../limits/budget';
import type { Stream } from '../../stream';
import { fallBackTo } from '../../system/unexpected';

/** A table gets its first page with its first row. The statistics would not do, because a failover resets them. */
const HAS_ROWS = `SET lock_timeout = '1s'; SELECT EXISTS (SELECT FROM pg_catalog.pg_class JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
  WHERE CASE WHEN relkind = 'r' AND nspname <> 'information_schema' AND nspname !~ '^pg_' THEN pg_catalog.pg_relation_size(pg_class.oid) > 0 END)`;

const hasRows = async (url: string): Promise<boolean> =>
  (await askDatabase(connectionOf(url), HAS_ROWS).catch(fallBackTo<string[]>([]))).at(-1) === 't';

/** For each deploy on real servers. It never fails one. */
export async function warnOfMissingBackups({ view }: Agent, stream: Stream, app: AppRecord): Promise<void> {
  const { backups, cluster } = view.known.state;
  const isDismissed = cluster?.production?.dismissed.includes('backups') === true;
  if (backups !== undefined || isDismissed || readNodeKind() === 'local') return;
  if ((await Promise.all([...urlsOf(app).values()].map(hasRows))).includes(true))
    stream.send({
      event: 'warning',
      text: `The database of ${app.name} has rows, but no backup. Run Set Up Backups in VS Code, or dismiss Backups under "Ready for production" there.`,
    });
}
