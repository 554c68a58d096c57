import assert from 'node:assert/strict';
import { once } from 'node:events';
import { it } from 'node:test';
import { Repository } from '../../../src/agent/backups/repository';
import { backUpNow, backUpWhenDue } from '../../../src/agent/backups/schedule';
import { storeSettings } from '../../../src/agent/backups/settings';
import { FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';

it('Back Up Now does not wait for an hourly backup whose bucket has gone', async (test) => {
  const cluster = new FakeCluster(test);
  const bucket = {
    url: 'https://s3.test/bucket',
    accessKeyId: 'KEY',
    secretAccessKey: 'SECRET',
    passphrase: 'a long passphrase',
  };
  await cluster.run(() =>
    storeSettings({ kind: 'backups', bucket, cluster: 'deis', lastAt: 0, triedAt: 0, prunedAt: 0 }),
  );
  await cluster.start();
  let isGone = false;
  test.mock.method(Repository.prototype, 'open', async () => assert.ok(!isGone, 'connection refused'));
  test.mock.method(Repository.prototype, 'unlock', async function (this: { signal: AbortSignal }) {
    isGone = true;
    await once(this.signal, 'abort');
    this.signal.throwIfAborted();
  });
  const hourly = assert.rejects(cluster.on(cluster.nodes[0], backUpWhenDue), /stopped for Back Up/);
  await cluster.until(() => isGone);

  await assert.rejects(
    cluster.run((agent) => backUpNow(agent, UNREAD_STREAM)),
    /connection refused/,
  );
  await hourly;
});
