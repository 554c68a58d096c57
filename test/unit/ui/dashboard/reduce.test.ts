import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { fittingRange, momentAt, reduceTo, type Reduced } from '../../../../src/ui/dashboard/reduce';

const MINUTE = 60;
const DAY = 24 * 60 * MINUTE;
const NOW = Date.UTC(2026, 11, 22, 8, 5) / 1000;

describe('The values of the dashboard', () => {
  const reduce = (...measured: (readonly [time: number, percent: number])[]): Reduced => {
    const values = measured.map(([, percent]) => percent);
    const node = { name: 'deis-1', state: 'ready', memory: values, swap: values, disk: values, load: values };
    return reduceTo('24 hours', { now: NOW * 1000, times: measured.map(([time]) => time), nodes: [node] });
  };
  const last = (reduced: Reduced) => {
    const { time, isLast, nodes } = momentAt(reduced, reduced.times.length - 1);
    return [time, isLast, nodes[0]?.memory];
  };

  it('The charts of the dashboard have the highest value of each ten minutes, and the current one at their end', () => {
    const reduced = reduce([NOW - 20 * MINUTE, 50], [NOW - 19 * MINUTE, 70], [NOW - 18 * MINUTE, 60], [NOW, 40]);

    assert.deepEqual(reduced.nodes[0]?.memory.slice(-4), [70, null, 40, 40]);
    assert.deepEqual(reduced.times.slice(-2), [NOW - 5 * MINUTE, NOW]);
    assert.deepEqual(last(reduced), [NOW, true, 40]);
  });

  it('The dashboard shows the last values with their own time when nothing was measured since, and the charts end there', () => {
    const yesterday = NOW - DAY + 60 * MINUTE;
    const reduced = reduce([yesterday, 50]);

    assert.deepEqual(last(reduced), [yesterday, true, 50]);
    assert.deepEqual(reduced.nodes[0]?.memory.slice(-2), [null, null]);
    assert.equal(reduced.nodes[0].memory.length, reduced.times.length);
  });

  const history = (...minutesAgo: number[]) => {
    const values = minutesAgo.map((_, i) => i + 1);
    const node = { name: 'deis-1', memory: values, swap: values, disk: values, load: values };
    return { now: NOW * 1000, times: minutesAgo.map((minutes) => NOW - minutes * MINUTE), nodes: [node] };
  };

  it('The dashboard opens on the shortest time that shows all values, from 15 minutes up', () => {
    const opened = [[], [2, 0], [40, 0], [300], [1000, 0], [3000], [50_000, 0]].map((ago) =>
      fittingRange(history(...ago)),
    );

    assert.deepEqual(opened, ['15 minutes', '15 minutes', '1 hour', '6 hours', '24 hours', '7 days', '30 days']);
  });

  it('The lines go on between samples that are five minutes apart, and break at a longer pause', () => {
    const { nodes } = reduceTo('15 minutes', history(17, 12, 5, 0));

    assert.deepEqual(nodes[0]?.memory, [1, 1, 2, null, null, null, null, null, null, 3, 3, 3, 3, 3, 4, 4]);
  });

  it('The dashboard has no last values before the first sample', () => {
    assert.deepEqual(last(reduce()), [undefined, true, null]);
  });
});
