import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { LessonStep } from '../../../src/core/lesson/reachedSteps';
import type { Operator } from '../../../src/core/operator';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { SMALL, World } from '../faults/world';

const FIVE = { ...SMALL, prefix: 'lesson', instances: 5, routerMeshSize: 5 };

describe('The steps of the guide on a cluster of five', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let id: string;
  before(async () => {
    ({ operator, id } = await world.openReady(FIVE, { practiceSpeed: 60 }));
    operator.watch();
  });
  after(() => world.dispose());

  /** Resolves when the step is reached. Returns the steps that were reached with it. */
  async function reached(step: LessonStep, before: ReadonlySet<LessonStep>): Promise<LessonStep[]> {
    await new Promise<void>((resolve) => {
      const check = (): void => {
        if (!operator.lessons.reached().has(step)) return;
        subscription.dispose();
        resolve();
      };
      const subscription = operator.onDidChange(check);
      check();
    });
    return [...operator.lessons.reached()].filter((each) => !before.has(each));
  }

  const powerOff = (node: string, breakQuorum = false): Promise<void> =>
    operator.nodes.power(id, node, 'power_off', context(), { breakQuorum });

  it('the guide marks its steps for two nodes off, a third node off and the repair one after the other', async () => {
    const start = operator.lessons.reached();
    assert.deepEqual([...start], ['create']);

    await powerOff('lesson-5');
    await powerOff('lesson-4');
    assert.deepEqual(await reached('powerOff', start), ['powerOff']);

    const two = operator.lessons.reached();
    await powerOff('lesson-3', true);
    assert.deepEqual(await reached('thirdOff', two), ['thirdOff']);

    const three = operator.lessons.reached();
    for (const node of ['lesson-3', 'lesson-4', 'lesson-5'])
      await operator.nodes.power(id, node, 'power_on', context());
    assert.deepEqual(await reached('repair', three), ['repair']);
  });

  it('the guide marks its step for a split network, and then the one for the destroy', async () => {
    const start = operator.lessons.reached();
    const ids = await Promise.all([1, 2, 3, 4, 5].map((number) => world.dropletId(`lesson-${number}`)));
    await operator.faults.start('practice', { kind: 'network-split', groups: [ids.slice(0, 3), ids.slice(3)] });
    assert.deepEqual(await reached('split', start), ['split']);

    await operator.faults.end('practice');
    const split = operator.lessons.reached();
    await operator.clusters.destroy(id, context());
    assert.deepEqual(await reached('destroy', split), ['destroy']);
  });
});
