/** The restore test on real nodes. The folder backups/lab tests its rules. */
import assert from 'node:assert/strict';
import { SCRATCH_FOLDER } from '../../../../src/agent/backups/scratchServer';
import { sqlOn, waitForDatabase } from '../../rig/database';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { backUp } from '../cluster';
import { APP, ORDERS, type Orders } from './orders';

export async function testsUnasked({ cluster, primary, standbys, addedAt, history }: Orders) {
  const test = await eventually(async () => (await history())?.restoreTest ?? assert.fail(), 120_000, 1_000);
  assert.deepEqual([test.outcome, test.rows], ['passed', ORDERS], test.detail);
  const readJournal = ['sudo', 'journalctl', '-u', 'deis-agent', `--since=@${Math.floor(addedAt / 1000)}`];
  const testers = [];
  for (const node of [primary, ...standbys])
    if ((await cluster.onNode(node, ...readJournal)).includes(`Restore test of ${APP}`)) testers.push(node);
  assert.equal(testers.length, 1);
  assert.notEqual(testers[0], primary);
}

export async function reportsBadBackup({ cluster, primary, history }: Orders) {
  const asSuperuser = (sql: string) => sqlOn(cluster, primary, sql, `app_${APP}`);
  // Only the superuser may create this extension.
  await asSuperuser(
    'CREATE EXTENSION dblink SCHEMA public; CREATE TABLE public.odd (result public.dblink_pkey_results)',
  );
  await backUp(cluster).finally(() => asSuperuser('DROP EXTENSION dblink CASCADE'));
  const reports: string[] = [];
  const report = (text: string) => void reports.push(text);
  const [test] = await cluster.operator.backups.testRestore(cluster.id, { ...context, report });
  assert.equal(test?.outcome, 'failed');
  assert.ok(reports.includes(APP));
  await eventually(async () => assert.equal((await history())?.restoreTest?.outcome, 'failed'), 30_000);
}

export async function tidiesAfterKill({ cluster, primary, standbys, sql }: Orders) {
  await sql(`CREATE FUNCTION slow(int) RETURNS int IMMUTABLE LANGUAGE plpgsql
      AS $$ BEGIN IF current_setting('fsync') = 'off' THEN PERFORM pg_sleep(600); END IF; RETURN 1; END $$;
      CREATE INDEX ON orders (slow(id))`);
  await backUp(cluster);
  const killed = assert.rejects(cluster.operator.backups.testRestore(cluster.id, context));
  // The restore builds each index in a procedure.
  const SESSIONS = "grep -ls 'deis_restore_tes[t] .* CALL' /proc/[0-9]*/cmdline || true";
  const sessionsOn = (node: string) => cluster.onNode(node, 'sudo', 'sh', '-c', SESSIONS);
  const tester = await eventually(async () => {
    for (const node of standbys) if ((await sessionsOn(node)) !== '') return node;
    return assert.fail('No standby builds the index.');
  }, 90_000);
  await cluster.onNode(tester, 'sudo', 'systemctl', 'kill', '--kill-whom=main', '--signal=KILL', 'deis-agent');
  await killed;
  await eventually(() => cluster.onNode(tester, 'sudo', 'test', '!', '-e', SCRATCH_FOLDER), 90_000);
  assert.equal(await sessionsOn(tester), '');
  assert.equal((await waitForDatabase(cluster)).primary, primary);
}
