/** The data is larger than the part of the log that the primary keeps for its standbys. It needs 15 GB of disk. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { databaseCluster, deletingData, sqlAsApp, waitForDatabase } from '../rig/database';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { context } from '../rig/window';
import { startWriters } from '../rig/writers';

const APP = 'archive';
const ROWS = 1_200_000;
const MAX_AGENT_MB = 200;

it('A database of more than 1 GB, while clients write to another', { timeout: 1_800_000 }, async (t) => {
  const s3 = await startS3Server(await mountBackupPrograms());
  t.after(() => s3.stop());
  const cluster = await databaseCluster('large', 3);
  const { id, operator } = cluster;
  const writers = await startWriters(cluster);
  t.after(async () => {
    writers.stop();
    await operator.clusters.destroy(id, deletingData).finally(() => operator.dispose());
  });
  const psql = (sql: string) => sqlAsApp(cluster, APP, sql);
  const checksum = () => psql('SELECT count(*), sum(hashtext(body)) FROM pages');
  const step = (name: string, work: () => Promise<unknown>) =>
    t.test(name, async (test) => {
      const start = Date.now();
      await work();
      await writers.check();
      test.diagnostic(`The longest pause was ${writers.pauseSince(start)} s.`);
    });
  await operator.apps.create(id, APP, context);
  await operator.databases.add(id, APP, context);

  await step('is written in one transaction', async () => {
    await psql(`CREATE TABLE pages AS SELECT n, repeat(md5(n::text), 32) AS body FROM generate_series(1, ${ROWS}) n`);
    await psql('ALTER TABLE pages ADD PRIMARY KEY (n)');
    assert.match(await psql("SELECT pg_table_size('pages') > 2 ^ 30"), /^t$/m);
  });

  await step('is backed up and restored without being held in memory', async () => {
    const original = await checksum();
    await operator.backups.setUp(id, s3.bucket('backups'), context);
    await psql('TRUNCATE pages');
    const backup = (await operator.backups.list(id, context)).find(({ app }) => app === APP) ?? assert.fail();
    await operator.backups.restore(id, APP, { kind: 'backup', id: backup.id }, context);
    assert.equal(await checksum(), original);
    const { primary } = await waitForDatabase(cluster);
    const peak = "awk '/VmHWM/ { print int($2 / 1024) }' /proc/$(systemctl show -P MainPID deis-agent)/status";
    const agentMb = Number(await cluster.onNode(primary, 'sudo', 'sh', '-c', peak));
    t.diagnostic(`The agent used at most ${agentMb} MB.`);
    assert.ok(agentMb > 0 && agentMb < MAX_AGENT_MB);
  });

  await step('is copied to a new node', () => operator.members.add(id, context));
});
