import assert from 'node:assert/strict';
import type { AppBeforeRedis, RedisSnapshot } from '../../src/core/model/data/redis';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { Services } from '../../src/ui/calls/services';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { redisCommands } from '../../src/ui/redis/commands';
import { appTarget, readCall } from '../../src/ui/target';
import { appRedisRows } from '../../src/ui/redis/redisRows';
import { DEIS } from '../software';
import { answerBoxes, choosing } from './window';

const REDIS: RedisSnapshot = {
  app: 'shop',
  state: 'attached',
  memoryMb: 32,
  isCache: false,
  isCurrent: true,
  warnings: [],
  members: ['a', 'b', 'c'],
  primary: 'a',
  copies: ['a', 'b'],
  usedBytes: 30 * 2 ** 20,
};
const cluster = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'digitalocean',
  state: 'healthy',
  nodes: [],
  units: [],
  steps: [],
  software: { ...DEIS, hasRedis: true },
  platform: { state: 'complete' },
  redis: [REDIS],
} as unknown as ClusterSnapshot;

describe('The commands for Redis', () => {
  let done: unknown[];
  const stubs: { restore(): void }[] = [];
  function stub<T extends { restore(): void }>(made: T): T {
    stubs.unshift(made);
    return made;
  }
  beforeEach(() => (done = []));
  afterEach(() => stubs.splice(0).forEach((each) => each.restore()));

  const core = {
    redis: {
      plan: async (): Promise<AppBeforeRedis> => ({ app: 'shop', existing: 'kept', hasOwnVariable: true }),
      add: async (_id: string, _app: string, _context: unknown, choices: object) => done.push(choices),
      set: async (_id: string, _app: string, settings: object) => done.push(settings),
      destroy: async () => done.push('destroyed'),
    },
    snapshots: () => [cluster],
    onDidChange: () => ({ dispose: () => undefined }),
  };
  const operator = new LazyOperator(
    async () => core as unknown as Operator,
    async () => true,
  );
  const run = async (name: string, argument: unknown = appTarget(cluster, { name: 'shop' })) =>
    redisCommands[`deis.redis.${name}`]?.({ operator } as unknown as Services, readCall(argument));
  const ofShop = { cluster: cluster.id, app: 'shop' };

  it("Add Redis says what can be lost, and replaces the user's value only after a confirmation", async () => {
    const first = ['Add Redis', 'Use Existing Data'];
    const { shown } = stub(answerBoxes(...first, undefined, ...first, 'Replace'));
    await run('add');
    assert.equal(done.length, 0);
    await run('add');
    await run('add', { ...ofShop, memoryMb: 64 });
    assert.deepEqual(done, [
      { inherit: true, replace: true },
      { inherit: false, replace: false, memoryMb: 64 },
    ]);
    assert.match(shown[0]?.text ?? '', /shop on deis[^]*can be lost[^]*queues, sessions and caches/);
  });

  it('Redis Settings changes the limit, and warns before it makes a cache', async () => {
    stub(choosing('Memory Limit', 'Use as a Cache', 'Use as a Cache'));
    stub(answerBoxes('128', undefined, 'Use as a Cache'));
    for (let count = 0; count < 3; count++) await run('settings');
    await assert.rejects(run('settings', { ...ofShop, memoryMb: 1 }), /from 16 to 4096/);
    assert.deepEqual(done, [{ memoryMb: 128 }, { isCache: true }]);
  });

  it('Destroy Redis needs a confirmation from a program', async () => {
    await assert.rejects(run('destroy', ofShop), /confirmed/);
    await run('destroy', { ...ofShop, confirmed: true });
    assert.deepEqual(done, ['destroyed']);
  });

  it('the row shows the use and the copies, or offers Add Redis', () => {
    assert.match(
      `${appRedisRows(cluster, 'shop')[0]?.facts.description}`,
      /^nearly full · 30.* of 32 MB · 2 of 3 copies$/,
    );
    assert.equal(appRedisRows(cluster, 'site')[0]?.facts.command?.command, 'deis.redis.add');
  });
});
