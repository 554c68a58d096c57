import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { evaluatePeriods } from '../../../../src/core/dashboard/availability';
import { parseLine } from '../../../../src/core/dashboard/sample';
import { describeHistory } from '../../../../src/ui/dashboard/data';
import { clusterOf, unit } from '../quorum/cluster';

describe('The routers in a stored history', () => {
  // Version 0.9.0 wrote the first two lines.
  const lines = ['[60,0,{},["router/3"],[]]', '[120,60,{},[],["router/3"]]', '[180,60,{},[],["router/deis-1"]]'];
  const samples = lines.flatMap((line) => parseLine(line) ?? []);
  const cluster = clusterOf({}, { units: [unit('deis-router@3.service', 'deis-5')] });

  it('get no node that the history does not name', () => {
    const { targets } = describeHistory(cluster, samples, {}, 200_000);
    assert.deepEqual(
      targets.map(({ name, periods }) => [name, periods.length]),
      [
        ['Router 3', 2],
        ['Router on deis-1', 1],
      ],
    );
  });

  it('are not called still down when the last sample is old', () => {
    const endAt = (now: number): string | undefined => {
      const { targets, lastAt } = describeHistory(cluster, samples, {}, now);
      return evaluatePeriods(targets[1]?.periods ?? [], 0, lastAt).outages[0]?.end;
    };
    assert.deepEqual([endAt(200_000), endAt(3_600_000)], ['lasting', 'unknown']);
  });
});
