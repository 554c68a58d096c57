/** The bench `databaseLoad` has the heavier cases. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { POSTGRES_PROGRAMS } from '../../../../src/protocol/database/server';
import { sqlAsApp, sqlOn, waitForDatabase } from '../../rig/database';
import { stage } from '../../rig/stage';
import { context, type OpenCluster } from '../../rig/window';
import { addWriterDatabase, WRITER_URL } from '../../rig/writers';
import { subtestsOf } from '../cluster';

const PSQL = `${POSTGRES_PROGRAMS}/psql -XqAt ${WRITER_URL}`;
const LARGE_RESULT = "COPY (SELECT repeat('x', 1000) FROM generate_series(1, 60000)) TO STDOUT";

export async function testLargeData(t: TestContext, cluster: OpenCluster) {
  const { operator, id } = cluster;
  const step = subtestsOf(t, cluster);
  const { primary, standbys } = await waitForDatabase(cluster);
  await addWriterDatabase(cluster);

  await step('every node knows the older names of time zones', async () => {
    for (const node of [primary, ...standbys])
      await sqlOn(cluster, node, "SET timezone = 'Asia/Calcutta'; SET timezone = 'Europe/Kiev'");
  });

  await step('a client that pauses for 40 s gets all of 60 MB', async () => {
    const script = `${PSQL} -c "$0" 2>&1 | (sleep 40; wc -l)`;
    assert.equal(await cluster.onNode(standbys[0] ?? '', 'sudo', 'sh', '-c', script, LARGE_RESULT), '60000');
  });

  await step('the log for standbys and the files of a sort may grow with the free disk', async () => {
    for (const limit of ['max_slot_wal_keep_size', 'temp_file_limit'])
      assert.equal(
        await sqlOn(cluster, primary, `SELECT pg_size_bytes(current_setting('${limit}')) > 2 ^ 30`),
        't',
        limit,
      );
  });

  await step('a row that needs more memory than a query may have is dumped', async () => {
    await operator.apps.create(id, 'huge', context);
    await operator.databases.add(id, 'huge', context);
    const row = "SELECT convert_to(repeat('x', n << 20), 'UTF8') FROM generate_series(70, 70) n";
    await sqlAsApp(cluster, 'huge', `CREATE TABLE huge AS ${row}`);
    const file = `${mkdtempSync(`${stage.folder}/dumps-`)}/huge.dump`;
    // Its 140 MB of text are compressed to about a thousandth.
    assert.ok((await operator.backups.download(id, 'huge', file, context)) > 100_000);
  });
}
