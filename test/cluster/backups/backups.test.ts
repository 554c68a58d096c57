/** Backups through the engine and the agents. The folder lab tests the kinds of dumps, and newCluster.test.ts the loss of a cluster. */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { it } from 'node:test';
import { encodeRequest, STREAM_COMMAND } from '../../../src/protocol';
import { databaseCluster, makeBackupDue, sqlAsApp, sqlOn, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { stage } from '../rig/stage';
import { context, storageOf } from '../rig/window';

it('Backups of a cluster', { timeout: 900_000 }, async (t) => {
  const s3 = await startS3Server(await mountBackupPrograms());
  t.after(() => s3.stop());
  const cluster = await databaseCluster();
  const { id, operator } = cluster;
  t.after(() => operator.dispose());
  const { backups, databases } = operator;
  const app = 'my-ledger';
  const bucket = s3.bucket('backups');
  const folder = mkdtempSync(`${stage.folder}/dumps-`);
  const psql = (sql: string) => sqlAsApp(cluster, app, sql);
  const rows = () => psql('SELECT count(*), sum(hashtext(body)) FROM entries');
  const status = async () => (await cluster.look()).database?.backups;
  const list = async () => (await backups.list(id, context)).filter((backup) => backup.app === app);
  await operator.apps.create(id, app, context);
  await databases.add(id, app, context);
  await psql('CREATE TABLE entries AS SELECT md5(n::text) AS body FROM generate_series(1, 300000) n');
  const original = await rows();
  const { primary } = await waitForDatabase(cluster);
  assert.match(original, /300000/);

  await t.test('a download needs no bucket and can be restored, and a cancelled one keeps the old file', async () => {
    const path = `${folder}/ledger.dump`;
    await backups.download(id, app, path, context);
    const cancel = new AbortController();
    await assert.rejects(backups.download(id, app, path, { signal: cancel.signal, report: () => cancel.abort() }));
    assert.deepEqual(readdirSync(folder), ['ledger.dump']);
    await psql('TRUNCATE entries');
    assert.deepEqual(await backups.restore(id, app, { kind: 'file', path }, context), []);
    assert.equal(await rows(), original);
  });

  const loadText = async (sql: string): Promise<string> => {
    const path = `${folder}/text.sql`;
    writeFileSync(path, sql);
    const loaded = await backups.loadRestore(id, app, { source: { kind: 'file', path }, title: 'a text' }, context);
    assert.ok('id' in loaded);
    return loaded.id;
  };
  const review = (kept: string) => operator.ask(id, 'databases', 'reviewRestore', { app, id: kept }, context);
  const finish = (kept: string, basis: string) =>
    operator.ask(id, 'databases', 'finishRestore', { app, id: kept, basis }, context);
  const listKept = async () => (await operator.ask(id, 'databases', 'listKeptData', { app }, context)).kept;

  await t.test('a loaded dump locks nothing, and a release makes its review out of date', async () => {
    const empty = await loadText('CREATE TABLE entries (body text);');
    const { before, after, basis } = await review(empty);
    assert.deepEqual([before?.rows, after.rows, await rows()], [300_000, 0, original]);
    await operator.apps.setConfig(id, app, { MOTTO: 'meanwhile' }, context);
    assert.deepEqual([await finish(empty, basis), await rows()], [{ isSwitched: false }, original]);
    await operator.ask(id, 'databases', 'deleteKeptData', { ids: [empty] }, context);
    await assert.rejects(review(empty), /has no kept data/);
  });

  await t.test("a program's restores, and those of release 0.3.0, delete only the data that they name", async () => {
    const path = `${folder}/empty.sql`;
    writeFileSync(path, 'CREATE TABLE entries (body text);');
    const deleteKept = (await listKept()).map((kept) => kept.id);
    const notes = await backups.restore(id, app, { kind: 'file', path }, context, { deleteKept });
    assert.match(notes.join(), /has no rows, and the data that it replaced has 300,000 rows/);
    const sql = "CREATE TABLE entries AS SELECT 'one' AS body;";
    const request = encodeRequest('restoreDatabase', { app, source: { kind: 'file', bytes: sql.length } });
    const send = ['sh', '-c', `printf %s "$0" | ${STREAM_COMMAND.join(' ')}`, request + sql];
    assert.match(await cluster.onNode(primary, ...send), /"event":"done","result":\{"notes":\[\]\}/);
    const kept = await listKept();
    assert.deepEqual(
      kept.map(({ contents }) => contents?.rows),
      [0, 300_000],
    );
    await backups.restore(id, app, { kind: 'undo', id: kept[1]?.id }, context);
    assert.deepEqual([await rows(), (await listKept()).length], [original, 2]);
  });

  await t.test('a large file that fails early is refused with its cause', async () => {
    const path = `${folder}/bad.sql`;
    writeFileSync(path, `CREATE EXTENSION postgis;\nCREATE TABLE places (at geometry);\n${'SELECT 1;\n'.repeat(2e6)}`);
    await assert.rejects(
      backups.restore(id, app, { kind: 'file', path }, context),
      /line 2 .*geometry.*postgis.*not changed/,
    );
    truncateSync(path, 2 ** 43); // The file is sparse.
    await assert.rejects(backups.restore(id, app, { kind: 'file', path }, context), /no room/);
  });

  await t.test('settings are kept only after a first backup, and the next one is taken unasked', async () => {
    await assert.rejects(
      backups.setUp(id, { ...bucket, secretAccessKey: 'wrong' }, context),
      /Check the address, the key/,
    );
    assert.equal(await status(), undefined);
    await backups.setUp(id, bucket, context);
    assert.deepEqual([(await status())?.url, await backups.readPassphrase(id)], [bucket.url, bucket.passphrase]);
    await psql('TRUNCATE entries');
    const since = Date.now();
    await makeBackupDue(cluster, primary);
    await eventually(async () => assert.ok(((await status())?.lastAt ?? 0) > since), 120_000, 2_000);
    const [, first] = await list();
    await backups.restore(id, app, { kind: 'backup', id: first?.id ?? '' }, context);
    assert.deepEqual([await rows(), (await status())?.problem], [original, undefined]);
  });

  await t.test('a restore whose primary dies loses nothing, and the next primary goes on', async () => {
    const waiting = await loadText("CREATE TABLE entries AS SELECT 'waited' AS body;");
    const { basis } = await review(waiting);
    const path = `${folder}/slow.sql`;
    writeFileSync(path, 'CREATE TABLE entries (body text); SELECT pg_sleep(300);');
    const failing = assert.rejects(backups.restore(id, app, { kind: 'file', path }, context));
    const SLEEPING = "SELECT usename FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
    await eventually(async () => assert.equal(await sqlOn(cluster, primary, SLEEPING), 'app_my_ledger'));
    await operator.nodes.power(id, primary, 'power_off', context);
    const [next] = await Promise.all([waitForDatabase(cluster, 4), failing]).finally(() =>
      operator.nodes.power(id, primary, 'power_on', context),
    );
    assert.equal(await rows(), original);
    await operator.ask(id, 'databases', 'backUpNow', {}, context);
    assert.equal((await list()).length, 3);
    const LEFT = "SELECT datname FROM pg_database WHERE datname ~ '^deis_restore'";
    await eventually(async () => assert.equal(await sqlOn(cluster, next.primary, LEFT), ''), 120_000, 2_000);
    await eventually(async () => assert.deepEqual(await finish(waiting, basis), { isSwitched: true }), 120_000, 2_000);
    assert.match(await psql('TABLE entries'), /waited/);
    await backups.restore(id, app, { kind: 'undo' }, context);
    assert.equal(await rows(), original);
  });

  await t.test('a bucket that is gone shows as a problem, and no log has a secret', async () => {
    s3.stop();
    await assert.rejects(operator.ask(id, 'databases', 'backUpNow', {}, context), /connection refused/);
    assert.match((await status())?.problem ?? '', /connection refused/);
    const logs =
      readFileSync(`${storageOf('data')}/engine.log`, 'utf8') +
      (await cluster.onNode(primary, 'sudo', 'journalctl', '-n', '9999'));
    assert.ok(!logs.includes(bucket.secretAccessKey) && !logs.includes(bucket.passphrase));
    await operator.ask(id, 'databases', 'stopBackups', {}, context);
    assert.equal(await status(), undefined);
  });

  await databases.destroy(id, app, context);
  await operator.apps.destroy(id, app, context);
});
