import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import { PassThrough } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { CONTENTS_FILE, parseContents, type Contents } from '../../../src/agent/backups/contents';
import { testRedis } from '../../../src/agent/backups/redisTest';
import { saveApps } from '../../../src/agent/backups/saveApps';
import { createAppRecord, updateApp } from '../../../src/agent/cluster/appRecord';
import { updateRedis } from '../../../src/agent/cluster/redisRecord';
import { encode } from '../../../src/agent/redis/client';
import { describeApp } from '../../../src/agent/restore/cluster/findApps';
import { REDIS_PORTS } from '../../../src/protocol/redis';
import { FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';

/** The apps shop and blog each have a Redis. That of blog works. */
async function start(test: TestContext, { hasPrimary = true, memoryMb = 32 }) {
  const cluster = new FakeCluster(test);
  const [node] = cluster.nodes;
  const connect = test.mock.method(net, 'connect', ({ port }: net.TcpNetConnectOpts) => {
    const socket = new PassThrough();
    socket.end(hasPrimary || port !== REDIS_PORTS.proxy ? `+OK\r\n${encode(['bind', node.address])}` : '');
    return Object.assign(socket, { setTimeout: () => undefined, write: () => true });
  });
  syncBuiltinESMExports();
  test.after(() => {
    connect.mock.restore();
    syncBuiltinESMExports();
  });
  await cluster.start();
  node.freeBytes = 1e9;
  const common = { password: 'abc', secret: 'def', isCache: false, members: [], generation: 'first' };
  const stores = [
    { ...common, id: 'shop-1', app: 'shop', slot: 0, memoryMb },
    { ...common, id: 'blog-1', app: 'blog', slot: 1, memoryMb: 32 },
  ];
  await cluster.run(async () => {
    for (const { app } of stores) {
      await createAppRecord(app);
      await updateApp(app, (record) => ({ ...record, redis: { url: 'redis://ours' } }));
    }
    await updateRedis((record) => ({ ...record, stores }));
  });
  const saved: Contents[] = [];
  const repository = { backUpApps: async () => void saved.push(parseContents(node.files.get(CONTENTS_FILE) ?? '')) };
  const save = () => cluster.run(() => saveApps(repository, { cluster: 'old', tag: 'a' }, UNREAD_STREAM.signal));
  return { save, saved };
}

describe('The backup of apps with a Redis', () => {
  it('says that it has keys to test', async (test) => {
    assert.deepEqual(await (await start(test, {})).save(), { hasRedis: true });
  });

  it('does not pass its restore test if it lacks those keys', async (test) => {
    const { save, saved } = await start(test, { hasPrimary: false });
    await assert.rejects(save());
    const [{ apps, ...rest } = assert.fail()] = saved;
    const text = JSON.stringify({ ...rest, apps: apps.filter(({ name }) => name === 'shop') });
    const repository = { open: () => undefined, listApps: () => [{ id: 'a' }], readFile: () => [Buffer.from(text)] };
    const { outcome, detail } = await testRedis(repository as never, { cluster: 'old', tag: 'a' }, test.signal);
    assert.equal(outcome, 'failed');
    assert.match(detail ?? '', /lacks the keys of the Redis of shop/);
  });

  for (const [when, trouble, code] of [
    ['has no primary', { hasPrimary: false }, 'busy'],
    ['finds no room on the disk', { memoryMb: 1024 }, 'failed'],
  ] as const)
    it(`saves all else if one ${when}, and both the backup and a restore say what is missing`, async (test) => {
      const { save, saved } = await start(test, trouble);
      await assert.rejects(save(), { code, message: /Redis of shop were not saved.*All else was saved/ });
      const [contents = assert.fail('Nothing was saved.')] = saved;
      const [blog, shop = assert.fail()] = contents.apps;
      assert.deepEqual([blog?.redis?.hasSnapshot, shop.redis?.hasSnapshot], [true, false]);
      const backup = { id: 'aaaaaaaa', cluster: 'old', takenAt: 100 };
      const { notes } = describeApp({ apps: [], domains: [] }, contents, shop, { backup, dumps: [], isNewest: true });
      assert.match(notes.join(), /Redis of shop starts empty.*An earlier backup may have them/);
    });
});
