import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createRandom } from '../../../faults/random.mjs';
import { RedisNodes } from './fakes/redisNodes';

async function start(test: TestContext) {
  const cluster = new RedisNodes(test, createRandom(1), 3);
  await cluster.pass(20);
  const primary = cluster.primary ?? assert.fail();
  return { cluster, primary, replica: cluster.nodes.find((node) => node !== primary) ?? assert.fail() };
}

describe('A Redis that is no longer a cache', () => {
  for (const role of ['replica', 'primary'] as const)
    it(`is not reached past the relay, also if the agent of a ${role} is down`, async (test) => {
      const { cluster, [role]: node } = await start(test);
      cluster.editStore({ isCache: true });
      await cluster.pass(5);
      assert.ok(cluster.bypassesRelay(node));
      cluster.killAgent(node);
      cluster.editStore({ isCache: false });
      await cluster.pass(20);
      assert.ok(!cluster.bypassesRelay(node));
      const before = cluster.acknowledged.length;
      await cluster.pass(2);
      assert.ok(cluster.acknowledged.length > before);
    });
});

describe('The relay', () => {
  for (const [when, edited, expected] of [
    ['goes on when the agent restarts', undefined, ['start']],
    ['restarts when a new agent has another program for it', /relay\.cjs$/, ['stop', 'start']],
    ['restarts when a new agent has another unit for it', /relay-.*\.service$/, ['stop', 'start']],
  ] as const)
    it(when, async (test) => {
      const { cluster, primary } = await start(test);
      cluster.killAgent(primary);
      for (const file of primary.files.keys()) if (edited?.test(file)) primary.files.set(file, 'former');
      primary.commands.length = 0;
      cluster.startAgent(primary);
      await cluster.pass(3);
      const verbs = primary.commands.flatMap((line) => /^systemctl (\w+) .*redis-relay/.exec(line)?.[1] ?? []);
      // A start does nothing to a unit that runs.
      assert.deepEqual(verbs, expected);
    });
});
