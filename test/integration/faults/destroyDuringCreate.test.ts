import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { isCancelled } from '../../../src/core/model/errors';
import type { Operator } from '../../../src/core/operator';
import { onMessage } from '../../onMessage';
import { context } from '../core/window';
import { fails, NOTHING, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

/** Resolves at the first line of the progress that begins so. */
function creating(operator: Operator, beginning: string): { done: Promise<unknown>; there: Promise<string> } {
  let done: Promise<unknown> = Promise.resolve();
  const there = new Promise<string>((resolve, reject) => {
    const report = onMessage((message) => {
      if (message.startsWith(beginning)) resolve(operator.snapshots()[0]?.id ?? '');
    });
    done = operator.clusters.create(SMALL, { ...context(), report });
    done.catch(reject);
  });
  return { done, there };
}

describe('a destroy in the middle of a setup', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  for (const beginning of ['Create the tag', 'Create the droplets', 'Wait for etcd', 'Verify swap']) {
    it(`a destroy at "${beginning}" stops the create and leaves nothing`, async () => {
      const operator = await world.open();
      const { done, there } = creating(operator, beginning);
      const stopped = assert.rejects(done, isCancelled);
      await operator.clusters.destroy(await there, context());

      await stopped;
      assert.deepEqual(await world.holdings(), NOTHING);
      assert.deepEqual(operator.snapshots(), []);
      world.computer.close(operator);
    });
  }

  it('a destroy from another window is refused during a setup, and works when that window is closed', async () => {
    const first = await world.open();
    const second = await world.open();
    const { done, there } = creating(first, 'Wait for etcd');
    const stopped = assert.rejects(done, isCancelled);
    const id = await there;
    await first.speeds.change('practice', 1); // So that the create is still running.
    await fails(
      second.clusters.destroy(id, context()),
      'locked',
      new RegExp(`^Cluster ${SMALL.prefix} is busy: it is being set up.*cancel it`),
    );

    world.computer.close(first);
    await stopped;
    await second.speeds.change('practice', 'max');
    await second.clusters.destroy(id, context());
    assert.deepEqual(await world.holdings(), NOTHING);
  });
});
