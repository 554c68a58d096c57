/** The keys of a Redis go through a backup, its test and Restore Cluster. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Bucket } from '../../../../src/core/model/data/backups';
import { eventually } from '../../rig/eventually';
import { valkeyCli } from '../../rig/redis';
import { context, type OpenCluster } from '../../rig/window';
import { backUp, subtestsOf } from '../cluster';

const APP = 'jobs';
const CACHE = 'pages';

/** The list is larger than one command may be, and the filler takes the rest of the memory. */
const WRITE = String.raw`FUNCTION LOAD "#!lua name=own\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}"
SELECT 15
SET session "gr\xc3\xbc\xc3\x9fe\r\n\x00" EXAT 4000000000
XADD events 1-1 kind mail
XGROUP CREATE events workers 0
XREADGROUP GROUP workers first STREAMS events >
SELECT 0
EVAL "for n = 1, 9000 do redis.call('RPUSH', 'waiting', n .. string.rep('x', 1000)) end" 0
${Array.from({ length: 50 }, (_, n) => `SETRANGE filler${n} 200000 x`).join('\n')}`;
const READ = `DBSIZE
LLEN waiting
EVAL_RO "return redis.sha1hex(redis.call('LINDEX', 'waiting', -1))" 0
FCALL_RO one 0
SELECT 15
GET session
EXPIRETIME session
XPENDING events workers`;

/** The cluster must back up its apps to `bucket`. */
export async function restoresRedis(t: TestContext, cluster: OpenCluster, bucket: Bucket): Promise<void> {
  const { operator, id } = cluster;
  const { apps, redis, clusterRestores } = operator;
  const step = subtestsOf(t, cluster);
  const cli = (commands: string) => valkeyCli(cluster, APP, commands);
  for (const app of [APP, CACHE]) {
    await apps.create(id, app, context);
    await redis.add(id, app, context, { memoryMb: 16, isCache: app === CACHE });
  }
  await valkeyCli(cluster, CACHE, 'SET page cached');
  assert.match(await cli(WRITE), /OOM/);
  const saved = await cli(READ);
  assert.match(saved, /^\d+\n9000\n\w{40}\n1\n[^]*4000000000[^]*first/);
  await backUp(cluster);
  const source = { bucket, id: (await clusterRestores.list(id, bucket, context))[0]?.id ?? assert.fail() };

  async function destroyAndRestore(isOldClusterGone: boolean, keepsRedis: boolean): Promise<string> {
    await apps.destroy(id, APP, context);
    if (!keepsRedis) await redis.destroy(id, APP, context);
    const [app] = (await clusterRestores.restore(id, { ...source, apps: [APP], isOldClusterGone }, context)).apps;
    return `${app?.outcome}: ${app?.notes.join(' ')}`;
  }

  await step('the restore test counts the keys, and a cache has none in the backup', async () => {
    const test = (await operator.backups.testRestore(id, context)).find(({ app }) => app === 'Redis');
    assert.deepEqual([test?.outcome, test?.keys], ['passed', parseInt(saved) + 2], test?.detail);
    await eventually(async () => assert.equal((await cluster.look()).backups?.redis?.restoreTest?.keys, test?.keys));
  });

  await step('a Redis that has keys is not overwritten', async () => {
    await cli('DEL waiting\nSET newer yes');
    assert.match(await destroyAndRestore(true, true), /^restored: .*has keys, so those of the backup were not loaded/);
    assert.equal(await cli('GET newer\nLLEN waiting'), 'yes\n0');
  });

  await step('a full Redis comes back with all its keys, and with its limit', async () => {
    assert.equal(await destroyAndRestore(false, false), 'restored: ');
    assert.equal(await cli(READ), saved);
    assert.match(await cli('INFO memory'), /maxmemory_human:16.00M/);
  });

  await step("a rehearsal's jobs never run in a later restore", async () => {
    assert.match(await destroyAndRestore(true, true), /^skipped: A rehearsal has left the Redis of jobs/);
  });

  await apps.destroy(id, CACHE, context);
  for (const app of [APP, CACHE]) await redis.destroy(id, app, context);
}
