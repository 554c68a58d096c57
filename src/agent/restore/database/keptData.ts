/**
 * The databases that restores keep beside those of the apps. All that is known of them is in PostgreSQL's catalog, so any primary can go
 * on with them. The app's role owns them, but can't reach them through the proxy.
 */
import * as v from 'valibot';
import { UNDO_HOURS } from '../../../core/defaults/restore';
import { unlessAborted } from '../../../adapters/net/abort';
import { KEPT_ID, type KeptData } from '../../../core/model/data/restore';
import { catalogChanges, quoteText, readRows, runSql } from '../../database/sql';
import { AgentError } from '../../errors';
import { MINUTE, now, SECOND } from '../../system/timing';
import { reportIfUnexpected } from '../../system/unexpected';

export const SLOW = { timeoutMs: 5 * MINUTE };
/** DROP DATABASE waits for every session that is sending. One of them may feed this very restore, and ends only once its failure is told. */
const DROP_WAIT_MS = 5 * SECOND;
/** A DROP DATABASE that was interrupted leaves a database that can only be dropped. */
const IS_HALF_DROPPED = 'datconnlimit = -2';

export type Kept = Pick<KeptData, 'id' | 'kind' | 'keptAt' | 'bytes'> & { readonly owner: string };

const unfinished = new Set<string>();
let droppedAt = -Infinity;

export const sinceLastDrop = (): number => now() - droppedAt;

export const oidOf = (database: string): string =>
  `(SELECT oid FROM pg_database WHERE datname = ${quoteText(database)})`;

/** Newest first. */
export async function listKept(owner?: string): Promise<Kept[]> {
  const rows = await readRows(
    v.object({ id: v.string(), owner: v.string(), bytes: v.number() }),
    `SELECT datname AS id, pg_get_userbyid(datdba) AS owner, coalesce(pg_database_size(oid), 0) AS bytes FROM pg_database
      WHERE datname ~ ${quoteText(KEPT_ID.source)} AND NOT ${IS_HALF_DROPPED}
      ${owner === undefined ? '' : `AND pg_get_userbyid(datdba) = ${quoteText(owner)}`}`,
    SLOW,
  );
  return rows
    .map((row): Kept => {
      const [, kind, time] = KEPT_ID.exec(row.id) ?? [];
      return { ...row, kind: kind === 'loaded' ? 'loaded' : 'replaced', keptAt: Number(time) };
    })
    .sort((a, b) => b.keptAt - a.keptAt);
}

/** Without `id`, the data that was replaced last. */
export async function findKept(owner: string, id?: string): Promise<Kept> {
  const found = (await listKept(owner)).find((each) => (id === undefined ? each.kind === 'replaced' : each.id === id));
  if (found !== undefined) return found;
  throw new AgentError(
    'notFound',
    id === undefined
      ? `There is nothing to undo: the database was not restored in the last ${UNDO_HOURS} hours.`
      : `This database has no kept data ${id}. It was restored or deleted meanwhile, or is older than ${UNDO_HOURS} hours.`,
  );
}

/** The names tell the order, also if the clock of an earlier primary was ahead. */
export async function newKeptId(kind: Kept['kind'], owner: string): Promise<string> {
  const [newest] = await listKept(owner);
  return `deis_${kind}_${Math.max(Date.now(), (newest?.keptAt ?? 0) + 1)}`;
}

/** PostgreSQL refuses to drop a database that its owner has made a template. */
async function drop(database: string): Promise<void> {
  await runSql(
    `SELECT CASE WHEN datistemplate THEN format('ALTER DATABASE %I IS_TEMPLATE false', datname) END,
      format('DROP DATABASE %I WITH (FORCE)', datname) FROM pg_database WHERE datname = ${quoteText(database)} \\gexec`,
    SLOW,
  );
  droppedAt = now();
}

/** One that can't be dropped does not keep the others. */
export async function dropKept(ids: readonly string[]): Promise<void> {
  const failures: unknown[] = [];
  for (const id of ids) await catalogChanges(() => drop(id)).catch((error: unknown) => failures.push(error));
  if (failures.length > 0) throw failures[0];
}

/** Gives `fill` the name for a new database, which it must rename. If it fails or this node dies, the database is dropped. */
export async function withUnfinished<T>(fill: (database: string) => Promise<T>): Promise<T> {
  const database = `deis_restore_${Date.now()}`;
  unfinished.add(database);
  try {
    return await fill(database);
  } catch (error) {
    await unlessAborted(drop(database), AbortSignal.timeout(DROP_WAIT_MS)).catch(reportIfUnexpected);
    throw error;
  } finally {
    unfinished.delete(database);
  }
}

/** Removes what a restore left when its node died, and kept data that has expired. */
export async function dropLeftovers(time = Date.now()): Promise<void> {
  const broken = await runSql(`SELECT datname FROM pg_database
    WHERE datname ~ '^deis_restore_[0-9]+$' OR datname ~ ${quoteText(KEPT_ID.source)} AND ${IS_HALF_DROPPED}`);
  const abandoned = broken.filter((name) => !unfinished.has(name));
  const expired = (await listKept()).filter(({ keptAt }) => time - keptAt > UNDO_HOURS * 60 * MINUTE);
  await dropKept([...abandoned, ...expired.map(({ id }) => id)]);
}
