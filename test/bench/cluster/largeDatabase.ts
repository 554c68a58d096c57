/** The data is larger than the part of the log that the primary keeps for its standbys. It needs 15 GB of disk. */
import assert from 'node:assert/strict';
import { databaseCluster, sqlAsApp, waitForDatabase } from '../../cluster/rig/database';
import { mountBackupPrograms, startS3Server } from '../../cluster/rig/s3Server';
import { context } from '../../cluster/rig/window';
import { startWriters } from '../../cluster/rig/writers';
import { timedCases } from './timedCases';

const APP = 'archive';
const ROWS = 1_200_000;
const MAX_AGENT_MB = 200;

const s3 = await startS3Server(await mountBackupPrograms());
const cluster = await databaseCluster('large', 3);
const { id, operator } = cluster;
const writers = await startWriters(cluster);
const cases = timedCases('a database of over 1 GB');
const psql = (sql: string) => sqlAsApp(cluster, APP, sql);
const checksum = () => psql('SELECT count(*), sum(hashtext(body)) FROM pages');
const step = (name: string, work: () => Promise<unknown>) =>
  cases.step(name, async (note) => {
    const start = Date.now();
    await work();
    await writers.check();
    note(`The longest pause of another database was ${writers.pauseSince(start)} s.`);
  });
await operator.apps.create(id, APP, context);
await operator.databases.add(id, APP, context);

await step('is written in one transaction', async () => {
  await psql(`CREATE TABLE pages AS SELECT n, repeat(md5(n::text), 32) AS body FROM generate_series(1, ${ROWS}) n`);
  await psql('ALTER TABLE pages ADD PRIMARY KEY (n)');
  assert.match(await psql("SELECT pg_table_size('pages') > 2 ^ 30"), /^t$/m);
});

await step('is backed up and restored', async () => {
  const original = await checksum();
  await operator.backups.setUp(id, s3.bucket('backups'), context);
  await psql('TRUNCATE pages');
  const backup = (await operator.backups.list(id, context)).find(({ app }) => app === APP) ?? assert.fail();
  await operator.backups.restore(id, APP, { kind: 'backup', id: backup.id }, context);
  assert.equal(await checksum(), original);
  const { primary } = await waitForDatabase(cluster);
  const peak = "awk '/VmHWM/ { print int($2 / 1024) }' /proc/$(systemctl show -P MainPID deis-agent)/status";
  const agentMb = Number(await cluster.onNode(primary, 'sudo', 'sh', '-c', peak));
  cases.rows.push({ name: "the agent's peak memory meanwhile", value: agentMb, unit: 'MB', limit: MAX_AGENT_MB });
});

await step('is copied to a new node', () => operator.members.add(id, context));

cases.printAndExit();
