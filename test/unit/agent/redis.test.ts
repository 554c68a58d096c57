import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  checkVariables,
  withDatabase,
  withoutReplacedVariables,
} from '../../../src/agent/apps/variables/databaseVariables';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import type { RedisCopy, Store } from '../../../src/agent/cluster/redisRecord';
import { MB, planBudget } from '../../../src/agent/limits/budget';
import type { NodeSeen } from '../../../src/agent/redis/plan';
import { planWithSentinels } from '../../../src/agent/redis/sentinelPlan';
import { isSentinelCurrent, sentinelSettings } from '../../../src/agent/redis/sentinelSettings';
import { serverSettings } from '../../../src/agent/redis/settings';
import { findRedisShortage, redisNodeMb, reservedMbOf, type RedisSnapshot } from '../../../src/core/model/data/redis';
import { withRedisForecast } from '../../../src/core/nodes/powerForecast';

const at = (number: number): string => `10.0.0.${number}`;
const members = [1, 2, 3, 4, 5].map(at);
const STORE: Store = {
  id: 'shop-1',
  app: 'shop',
  slot: 0,
  password: 'a',
  secret: 'b',
  memoryMb: 32,
  isCache: false,
  members,
  generation: 'second',
  elected: { address: at(1), runId: 'old' },
};

/** One stamp for each node. Undefined: the node does not answer. */
const nodesWith = (stamps: readonly (number | undefined)[], served?: RedisCopy['served']): NodeSeen[] =>
  stamps.map((stamp, index) => {
    const own = { generation: 'second', runId: `run${index + 1}`, stamp: stamp ?? 0, isPrimary: false };
    const report = { isInstalled: true, copies: { [STORE.id]: { own, served } } };
    return {
      address: at(index + 1),
      report: stamp === undefined ? undefined : report,
      isLeaving: false,
      knowsTerms: false,
    };
  });
const changesFor = (nodes: NodeSeen[], store = STORE) => planWithSentinels(store, nodes).map(({ change }) => change);
const SERVED = { primary: at(2), replicas: [], usedBytes: 0 };

describe('The election of a Redis primary where Sentinels find none', () => {
  it('takes the newest copy, not a former primary that is empty', () => {
    assert.deepEqual(changesFor(nodesWith([0, 7, 9, 8, 1])), [{ elected: { address: at(3), runId: 'run3' } }]);
  });

  it('passes over a node that is leaving, unless only that one has the last writes', () => {
    const elect = (stamps: number[], store = STORE) =>
      changesFor(
        nodesWith(stamps).map((node) => ({ ...node, isLeaving: node.address === at(1) })),
        store,
      );
    assert.deepEqual(elect([9, 8, 9, 9, 9]), [{ elected: { address: at(3), runId: 'run3' } }]);
    const fresh = { ...STORE, elected: undefined };
    assert.deepEqual(elect([0, 0, 0, 0, 0], fresh), [{ elected: { address: at(2), runId: 'run2' } }]);
    assert.deepEqual(elect([9, 8, 8, 8, 8]), [{ elected: { address: at(1), runId: 'run1' } }]);
  });

  it('needs a majority of copies that have data', () => {
    assert.deepEqual(changesFor(nodesWith([undefined, undefined, undefined, 8, 1])), []);
    assert.deepEqual(changesFor(nodesWith([undefined, undefined, 0, 8, 1])), []);
    assert.equal(changesFor(nodesWith([undefined, undefined, 2, 8, 1])).length, 1);
  });

  it('does not happen while any node reaches a primary, even one whose agent is down', () => {
    assert.deepEqual(changesFor(nodesWith([9, undefined, 9, 9, 9], SERVED)), []);
  });

  it('waits until the nodes have entered the last generation', () => {
    assert.deepEqual(changesFor(nodesWith([1, 2, 3, 4, 5]), { ...STORE, generation: 'third' }), []);
  });
});

describe('The members of a Redis with Sentinels', () => {
  it('follow those of the swarm one at a time', () => {
    assert.deepEqual(changesFor(nodesWith([9, 9, 9], SERVED)), [{ members: [1, 2, 3, 5].map(at) }]);
    assert.deepEqual(changesFor(nodesWith([9, 9, 9, 9, 9, 0, 0], SERVED)), [{ members: [...members, at(6)] }]);
  });

  it('shrink to the first node of Recover Quorum only after the other survivors have had time to join', () => {
    const plans = planWithSentinels(STORE, nodesWith([3])).map(({ change, afterMs }) => [change, afterMs]);
    assert.deepEqual(plans, [[{ members: [at(1)] }, 60_000]]);
  });

  it('take writes only as a majority, so that one side of a split stops', () => {
    const copiesNeeded = [3, 4, 5, 7, 9].map((count) => {
      const store = { ...STORE, members: Array.from({ length: count }, (_, index) => at(index + 1)) };
      return 1 + Number(/^min-replicas-to-write (\d+)$/m.exec(serverSettings(store, at(1)))?.[1]);
    });
    assert.deepEqual(copiesNeeded, [2, 3, 3, 4, 5]);
  });

  it('are the only ones that a Sentinel knows afterwards, which keeps its primary and its votes', () => {
    const old = sentinelSettings(STORE, at(2), '')
      .replace(`monitor second ${at(1)}`, `monitor second ${at(3)}`)
      .replaceAll(/(epoch(?: second)?) 0/g, '$1 4');
    const smaller = { ...STORE, members: members.slice(1) };
    assert.deepEqual([isSentinelCurrent(old, STORE, at(2)), isSentinelCurrent(old, smaller, at(2))], [true, false]);
    const next = sentinelSettings(smaller, at(2), old);
    assert.ok(isSentinelCurrent(next, smaller, at(2)) && !next.includes(at(1)));
    assert.match(
      next,
      /current-epoch 4\n.*monitor second 10\.0\.0\.3 [^]*config-epoch second 4\n.*leader-epoch second 4/,
    );
    assert.match(sentinelSettings({ ...STORE, generation: 'third' }, at(2), old), /epoch 0\n.*third 10\.0\.0\.1 /);
  });
});

describe('Redis in the rest of the cluster', () => {
  const redis: RedisSnapshot = {
    app: 'shop',
    state: 'attached',
    memoryMb: 32,
    isCache: false,
    isCurrent: true,
    warnings: [],
    members,
    primary: at(1),
    copies: members.slice(0, 3),
  };

  it('keeps a node whose copy is needed for writes', () => {
    const votes = { members: 5, membersUpAfter: 4, remainingTolerance: 1, breaksQuorum: false, sentence: 'Fine.' };
    assert.equal(withRedisForecast(votes, [at(2)], [redis]).breaksQuorum, true);
    assert.match(withRedisForecast(votes, [at(5)], [redis]).sentence, /^Fine\. .*3 of 5 copies, and can spare none/);
    assert.match(findRedisShortage([redis], at(2), true) ?? '', /needs 3 current copies on other nodes, and has 2/);
    assert.equal(findRedisShortage([redis], at(5), true), undefined);
  });

  it('says before its primary is powered off that a cache may lose writes', () => {
    const votes = { members: 5, membersUpAfter: 4, remainingTolerance: 1, breaksQuorum: false, sentence: 'Fine.' };
    const forecast = (isCache: boolean) => withRedisForecast(votes, [at(1)], [{ ...redis, copies: members, isCache }]);
    assert.match(forecast(true).sentence, /may lose its last writes\.$/);
    assert.match(forecast(false).sentence, /45 seconds\.$/);
    const two = ['cafe', 'staging'].map((app) => ({ ...redis, app, copies: members }));
    assert.match(withRedisForecast(votes, [at(1)], two).sentence, /cafe, staging lose their primaries, so their/);
  });

  it('takes twice its limit and a little more from the apps', () => {
    const node = { kind: 'droplet', members: 5, memory: 470 * MB, available: 0, availableSwap: 0, tasks: 9 } as const;
    assert.equal(planBudget(node).memory - planBudget({ ...node, redisMb: reservedMbOf(redis) }).memory, 96 * MB);
  });

  it('leaves an app 100 MB on a node of 512 MB', () => {
    const node = { kind: 'droplet', members: 5, memory: 464 * MB, available: 0, availableSwap: 0, tasks: 9 } as const;
    assert.ok(planBudget({ ...node, redisMb: reservedMbOf(redis) }).memory >= 100 * MB);
    assert.ok(redisNodeMb({ redis: [redis] }) <= 512);
  });

  it('gives its URL to every release, and no other value takes its place', () => {
    const app = { name: 'shop', redis: { url: 'redis://ours' } } as AppRecord;
    const own = { config: { REDIS_URL: 'redis://own', A: '1' } };
    assert.deepEqual(withDatabase({ redis: {} }, own).config, own.config);
    assert.deepEqual(withoutReplacedVariables(app, own).config, { A: '1' });
    assert.deepEqual(withDatabase(app, { config: {} }).config, { REDIS_URL: 'redis://ours' });
    assert.throws(() => checkVariables(app, { config: {} }, own.config), /run Destroy Redis first/);
  });
});
