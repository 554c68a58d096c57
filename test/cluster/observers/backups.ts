import assert from 'node:assert/strict';
import type { BackupsRecord } from '../../../src/protocol/backups';
import { makeBackupDue, sqlAsApp, sqlOn, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import type { S3Server } from '../rig/s3Server';
import { visitNode } from '../rig/visitRouter';
import { context, keepingWork, type OpenCluster } from '../rig/window';
import { hostOf, PAGES, SHOP, SITE } from './apps';
import type { Observer } from './observer';

const RECORD_ONLY = '--format={{index .Spec.Labels "deis.record"}}';

const FILL = `CREATE TABLE orders (id serial PRIMARY KEY, body text); INSERT INTO orders (body) SELECT md5(n::text) FROM generate_series(1, 20000) n;
CREATE TABLE lines (order_id int REFERENCES orders, note text); INSERT INTO lines SELECT id, 'grüße' FROM orders WHERE id % 7 = 0;
CREATE SCHEMA archive; CREATE TABLE archive.marks (at bigint); CREATE TABLE archive.empty ()`;

/** Each table with a checksum of its rows. Visitors keep adding to `visits`, so its rows are counted apart. */
const CONTENTS = `SELECT name, CASE WHEN name <> 'public.visits' THEN query_to_xml('SELECT count(*), sum(hashtext(t::text)) FROM ' || name || ' t', false, true, '') END
FROM (SELECT schemaname || '.' || tablename AS name FROM pg_tables WHERE tableowner = 'app_${SHOP}') own ORDER BY name`;

/** After each outage, the new primary must take a backup unasked. At the end, the last one replaces a database that has lost all. */
export async function observeBackups(cluster: OpenCluster, s3: S3Server): Promise<Observer> {
  const { operator, id } = cluster;
  await sqlAsApp(cluster, SHOP, FILL);
  await operator.backups.setUp(id, s3.bucket('backups'), context);
  const inShop = async (sql: string) =>
    await sqlOn(cluster, (await waitForDatabase(cluster)).primary, sql, `app_${SHOP}`);
  const countVisits = async () => Number(await inShop('SELECT count(*) FROM visits'));
  let saved = { contents: '', visits: 0, at: 0 };

  return {
    promise: 'backups are taken and tested unasked, and the last one restores every table from the bucket',

    async after({ since }) {
      await inShop(`INSERT INTO archive.marks VALUES (${since})`);
      saved = { contents: await inShop(CONTENTS), visits: await countVisits(), at: Date.now() };
      await eventually(async () => makeBackupDue(cluster, (await waitForDatabase(cluster)).primary));
      await eventually(
        async () => {
          const { lastAt = 0, problem } = (await cluster.look()).database?.backups ?? {};
          assert.ok(lastAt > saved.at && problem === undefined, problem ?? 'No backup has been taken.');
        },
        // Backups have a low priority. On two cores at a load of 45, one takes over 200 s.
        360_000,
        2_000,
      );
      // The lock of an interrupted prune lasts 30 minutes. That is over before an hourly backup, but not before the next one here.
      const { primary } = await waitForDatabase(cluster);
      await eventually(
        async () => {
          const record = await cluster.onNode(primary, 'docker', 'config', 'inspect', RECORD_ONLY, 'deis.backups');
          const { prunedAt, expiry } = JSON.parse(record) as BackupsRecord;
          assert.ok(prunedAt > saved.at || expiry !== undefined, 'The deletion of expired backups has not ended.');
        },
        180_000,
        1_000,
      );
    },

    async atEnd() {
      assert.match(saved.contents, /archive\.empty.*archive\.marks.*public\.lines.*>2857<.*public\.orders.*>20000</s);
      // The test began soon after the setup. It is still running only if the last outage has interrupted it.
      await eventually(async () => {
        const tested = (await cluster.look()).database?.backups?.databases ?? [];
        const testOf = (name: string) => tested.find(({ app }) => app === name)?.restoreTest;
        assert.deepEqual([testOf(SHOP)?.outcome, testOf(SITE)?.outcome], ['passed', 'passed'], JSON.stringify(tested));
        assert.ok((testOf(SHOP)?.rows ?? 0) >= 22_857);
      }, 180_000);
      const backups = await operator.backups.list(id, context);
      assert.ok(backups.some(({ app }) => app === SITE));
      const newest = backups.find(({ app }) => app === SHOP) ?? assert.fail('The bucket has no backup of the shop.');
      await sqlAsApp(cluster, SHOP, 'DROP TABLE visits, lines, orders; DROP SCHEMA archive CASCADE');
      assert.equal(await inShop(CONTENTS), '');

      await operator.backups.restore(id, SHOP, { kind: 'backup', id: newest.id }, keepingWork);

      assert.equal(await inShop(CONTENTS), saved.contents);
      assert.ok((await countVisits()) >= saved.visits, 'Visits are missing.');
      // The sequence is restored too. A failover makes it skip up to 32 values.
      assert.match(await sqlAsApp(cluster, SHOP, 'INSERT INTO orders DEFAULT VALUES RETURNING id > 20000'), /^t$/m);
      const router = (await cluster.look()).nodes[0]?.privateAddress ?? '';
      await eventually(async () => assert.equal(await visitNode(router, hostOf(SHOP)), PAGES[SHOP]));
    },

    stop: () => s3.stop(),
  };
}
