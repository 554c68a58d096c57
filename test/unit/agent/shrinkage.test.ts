import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findShrinkage } from '../../../src/agent/backups/shrinkage';
import { DAY, HOUR, MB } from '../../../src/core/model/measures';

/** The sizes are in megabytes, oldest first. Gives the loss, and the position of the backup to restore. */
function judge(sizes: readonly number[], stepMs = HOUR) {
  const found = findShrinkage(sizes.map((size, index) => ({ bytes: size * MB, takenAt: index * stepMs })).reverse());
  return found && [found.percent, found.completeAt / stepMs];
}
const times = (count: number, ...sizes: number[]): number[] => Array<number[]>(count).fill(sizes).flat();

describe('A database has lost most of its size', () => {
  it('from the first backup after a DELETE, until it is restored', () => {
    assert.deepEqual(judge([98, 100, 99, 10]), [90, 2]);
    assert.deepEqual(judge([98, 100, 99, 10, 11, 12]), [88, 2]);
    assert.equal(judge([98, 100, 99, 10, 11, 99]), undefined);
  });

  it('also if the rows go over several hours, or soon after an import', () => {
    assert.deepEqual(judge([100, 80, 60, 40]), [60, 0]);
    assert.deepEqual(judge([0.001, 0.4, 0.02]), [95, 1]);
  });

  it('for ten days, also after a month without backups', () => {
    assert.deepEqual(judge([100, ...times(11, 10)], DAY), [90, 0]);
    assert.equal(judge([100, ...times(12, 10)], DAY), undefined);
    assert.deepEqual(judge([100, 10], 30 * DAY), [90, 0]);
  });

  it('but not if it is new, grows, loses less than half, is tiny, or is emptied again and again', () => {
    for (const sizes of [[], [5], [1, 10, 100], [100, 51], [0.04, 0.002], times(3, 100, 1)])
      assert.equal(judge(sizes), undefined, sizes.join());
  });
});
