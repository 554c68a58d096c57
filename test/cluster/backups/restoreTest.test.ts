/** The restore test, stored backups and the passphrase through the engine and the agents. The folder lab tests their rules. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync } from 'node:fs';
import { it } from 'node:test';
import { SCRATCH_FOLDER } from '../../../src/agent/backups/scratchServer';
import { backupPassphraseSecret } from '../../../src/core/model/secretKeys';
import { databaseCluster, sqlAsApp, sqlOn, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { stage } from '../rig/stage';
import { context, secretsOf } from '../rig/window';

it('A cluster proves its backups', { timeout: 900_000 }, async (t) => {
  const s3 = await startS3Server(await mountBackupPrograms());
  t.after(() => s3.stop());
  const cluster = await databaseCluster();
  const { id, operator } = cluster;
  t.after(() => operator.dispose());
  const { backups, databases } = operator;
  const app = 'my-archive';
  const bucket = s3.bucket('backups');
  const psql = (sql: string) => sqlAsApp(cluster, app, sql);
  const backUp = () => operator.ask(id, 'databases', 'backUpNow', {}, context);
  const history = async () => (await cluster.look()).database?.backups?.databases?.find((each) => each.app === app);
  await operator.apps.create(id, app, context);
  await databases.add(id, app, context);
  await psql('CREATE TABLE entries AS SELECT n, md5(n::text) FROM generate_series(1, 300000) n');
  await backups.setUp(id, bucket, context);
  const { primary, standbys } = await waitForDatabase(cluster);

  await t.test('unasked after the setup, on one standby', async () => {
    const test = await eventually(async () => (await history())?.restoreTest ?? assert.fail(), 180_000, 1_000);
    assert.deepEqual([test.outcome, test.rows], ['passed', 300_000], test.detail);
    const testers = [];
    for (const node of [primary, ...standbys])
      if ((await cluster.onNode(node, 'sudo', 'journalctl', '-u', 'deis-agent')).includes(`Restore test of ${app}`))
        testers.push(node);
    assert.ok(testers.length === 1 && testers[0] !== primary, testers.join());
  });

  await t.test('on request, and tells of a backup that does not restore', async () => {
    // Only the superuser may create this extension.
    await sqlOn(
      cluster,
      primary,
      'CREATE EXTENSION dblink SCHEMA public; CREATE TABLE public.odd (result public.dblink_pkey_results)',
      'app_my_archive',
    );
    await backUp();
    const reports: string[] = [];
    const tests = await backups.testRestore(id, { ...context, report: (text) => void reports.push(text) });
    const test = tests.find((each) => each.app === app);
    t.diagnostic(`${reports.join(', ')}. ${test?.detail}`);
    assert.deepEqual([test?.outcome, reports.includes(app)], ['failed', true]);
    await eventually(async () => assert.equal((await history())?.restoreTest?.outcome, 'failed'));
  });

  await t.test('leaves neither a server nor its files if the agent is killed', async () => {
    await sqlOn(cluster, primary, 'DROP EXTENSION dblink CASCADE', 'app_my_archive');
    await psql(`CREATE FUNCTION slow(int) RETURNS int IMMUTABLE LANGUAGE plpgsql
      AS $$ BEGIN IF current_setting('fsync') = 'off' THEN PERFORM pg_sleep(600); END IF; RETURN 1; END $$;
      CREATE INDEX ON entries (slow(n))`);
    await backUp();
    const killed = assert.rejects(backups.testRestore(id, context));
    // The restore builds each index in a procedure.
    const SESSIONS = "grep -ls 'deis_restore_tes[t] .* CALL' /proc/[0-9]*/cmdline || true";
    const sessionsOn = (node: string) => cluster.onNode(node, 'sudo', 'sh', '-c', SESSIONS);
    const tester = await eventually(async () => {
      for (const node of standbys) if ((await sessionsOn(node)) !== '') return node;
      return assert.fail('No standby builds the index.');
    }, 180_000);
    await cluster.onNode(tester, 'sudo', 'systemctl', 'kill', '--kill-whom=main', '--signal=KILL', 'deis-agent');
    await killed;
    await eventually(() => cluster.onNode(tester, 'sudo', 'test', '!', '-e', SCRATCH_FOLDER), 180_000);
    assert.equal(await sessionsOn(tester), '');
    assert.equal((await waitForDatabase(cluster)).primary, primary);
  });

  await t.test(
    "the passphrase is the cluster's, and the backup of a destroyed database can be downloaded",
    async () => {
      await secretsOf('data').store(backupPassphraseSecret(id), 'from before a change');
      const { passphrase } = bucket;
      assert.deepEqual(await backups.findPassphrase(id), { passphrase, isConfirmed: true, hasChanged: true });
      await databases.destroy(id, app, context);
      const backup = (await backups.list(id, context)).find((each) => each.app === app) ?? assert.fail();
      const file = `${mkdtempSync(`${stage.folder}/dumps-`)}/stored.dump`;
      assert.equal(await backups.download(id, { id: backup.id }, file, context), backup.bytes);
      assert.ok(/^PGDMP.*300000\t/s.test(readFileSync(file, 'latin1')), 'The file lacks the last row.');
      await eventually(async () => assert.equal(await history(), undefined));
      await operator.ask(id, 'databases', 'stopBackups', {}, context);
      assert.equal(await backups.readPassphrase(id), passphrase);
    },
  );

  await operator.apps.destroy(id, app, context);
});
