/** Starts a PostgreSQL with the database of a former host, and an empty one for the app `my-shop`. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { after } from 'node:test';
import { runSql, SOCKET_ENV } from '../../../../src/agent/database/sql';
import { runProgram } from '../../../../src/agent/system/program';
import { POSTGRES_PROGRAMS } from '../../../../src/protocol/database/server';
import { eventually } from '../../rig/eventually';
import { mountBackupPrograms } from '../../rig/s3Server';
import { addDatabase, DEADLINE, dump, query, startPostgres, stopPostgres } from './lab';

export const root = await mountBackupPrograms();
await startPostgres(root);
after(stopPostgres);

export const former = await addDatabase('former');
export const shop = await addDatabase('app_my-shop');
await runSql(readFileSync('test/cluster/backups/lab/source.sql', 'utf8'), { database: former.name });
export const CONTENT = `SELECT to_json(notes) FROM notes; SELECT to_json(quoted()), counted(), lo_get(4711), obj_description('notes'::regclass);
SELECT count(*) FROM grouped, owners; SELECT last_value FROM notes_id_seq;
SELECT relforcerowsecurity FROM pg_class WHERE relname = 'notes'`;
export const content = await query(former, CONTENT);
export const plain = String(await dump(former));
export const custom = await dump(former, '-Fc');

export const sideDatabases = (kind: string) =>
  runSql(`SELECT datname FROM pg_database WHERE datname ~ '^deis_${kind}'`);
export const sessionAppears = (condition: string) =>
  eventually(
    async () => assert.notDeepEqual(await runSql(`SELECT pid FROM pg_stat_activity WHERE ${condition}`), []),
    60_000,
    50,
  );

/** A session of the app that stays open. */
export function connect(sql: string) {
  const stdin = new PassThrough();
  stdin.write(`${sql};\n`);
  const env = { ...SOCKET_ENV, PGUSER: shop.name, PGPASSWORD: shop.password };
  const exit = runProgram([`${POSTGRES_PROGRAMS}/psql`], { stdin, env, signal: DEADLINE });
  return { end: () => (stdin.end('SELECT 1;\n'), exit) };
}
