/** Backups with Debian's PostgreSQL, restic and Swift. ../backups.test.ts does the same on clusters. */
import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { KEPT_BACKUPS } from '../../../../src/core/defaults/backups';
import { Repository } from '../../../../src/agent/backups/repository';
import { runSql } from '../../../../src/agent/database/sql';
import { startS3Server } from '../../rig/s3Server';
import { addDatabase, DEADLINE, query, restoreFrom } from './lab';
import { connect, CONTENT, content, custom, root, sessionAppears, shop } from './shop';

const s3 = await startS3Server(root);
after(s3.stop);
await restoreFrom(shop, custom);

describe('a bucket', () => {
  const bucket = s3.bucket('backups/of/shop');
  const repository = new Repository(bucket, DEADLINE);
  const ours = { cluster: 'deis', tag: 'one' };
  const namesake = { cluster: 'deis', tag: 'two' };

  it('names a wrong key, address or passphrase', async () => {
    await repository.openOrCreate();
    const open = (change: object) => new Repository({ ...bucket, ...change }, DEADLINE).openOrCreate();
    await Promise.all([
      assert.rejects(open({ secretAccessKey: 'wrong' }), /signature.*Check the address, the key/),
      assert.rejects(open({ url: bucket.url.replace('http:', 'https:') }), /can't use https:/),
      assert.rejects(open(s3.bucket('mistyped')), /bucket does not exist/),
      assert.rejects(open({ passphrase: 'another passphrase' }), /use a different passphrase/),
    ]);
  });

  it('gets no snapshot from an interrupted backup, and restores the one before', async () => {
    await repository.backUp('shop', shop.name, namesake);
    const blocker = connect('BEGIN; LOCK notes');
    await sessionAppears("query = 'LOCK notes;'");
    const WAITING = "application_name ^@ 'pg_dump' AND wait_event_type = 'Lock'";
    const failing = assert.rejects(repository.backUp('shop', shop.name, ours), /pg_dump failed/);
    await sessionAppears(WAITING);
    await runSql(`SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE ${WAITING}`);
    await failing;
    const cancel = new AbortController();
    const killed = assert.rejects(new Repository(bucket, cancel.signal).backUp('shop', shop.name, ours));
    await sessionAppears(WAITING);
    cancel.abort();
    await Promise.all([killed, blocker.end()]);

    const [backup, ...others] = await repository.list();
    assert.ok(backup?.app === 'shop' && backup.bytes > 0 && others.length === 0);
    const copy = await addDatabase('app_copy');
    await restoreFrom(copy, repository.readDump(backup));
    assert.equal(await query(copy, CONTENT), content);
  });

  it("expires only the cluster's own snapshots of the same database", async () => {
    Object.assign(KEPT_BACKUPS, { newest: 1, hours: 0, days: 0, months: 0 });
    await repository.unlock();
    for (const app of ['shop.cache', 'shop', 'shop']) await repository.backUp(app, shop.name, ours);
    const [newest, , ...older] = await repository.list();
    await repository.expire(ours);
    await repository.prune();
    assert.deepEqual(await repository.list(), [newest, ...older]);
    assert.equal(older[0]?.app, 'shop.cache');
  });
});
