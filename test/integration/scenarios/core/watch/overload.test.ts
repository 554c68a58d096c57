import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Computer } from '../../../../../src/core/ports/provider';
import { Bench } from '../../../../unit/core/watch/bench';

const bench = new Bench();
const FOUR_UP = '4 of 5 etcd members are up; 1 more may fail';

describe('Overloaded nodes', () => {
  bench.renewForEachTest();

  async function hangAfter(cpuFiles: () => string): Promise<void> {
    bench.world.node('deis-2').cpuFiles = cpuFiles;
    await bench.watch();
    await bench.world.time.advance(60_000);
    assert.equal(
      bench.cluster.summary,
      '5 of 5 etcd members are up; 2 may fail',
      'a busy node that answers is healthy',
    );
    bench.world.node('deis-2').ssh = 'mute';
    await bench.nextLook();
  }

  it('a high load is named when the node stops answering, until the measurement is old', async () => {
    await hangAfter(() => '72.10 40.00 9.00 70/900 4242\n0-1\n');
    assert.equal(bench.cluster.summary, `${FOUR_UP}; deis-2 is overloaded`);
    assert.match(bench.node('deis-2').problem ?? '', /overloaded/);

    await bench.world.time.advance(11 * 60_000);
    assert.equal(bench.cluster.summary, FOUR_UP);
  });

  it('the same load is not blamed on a node with many processors', async () => {
    await hangAfter(() => '72.10 40.00 9.00 70/900 4242\n0,2-63\n');
    assert.equal(bench.cluster.summary, FOUR_UP);
  });

  it('a CPU quota that is used up is named although the load is low', async () => {
    let periods = 0;
    await hangAfter(() => `0.10 0.10 0.10 1/90 42\n0-1\nnr_periods ${(periods += 150)}\nnr_throttled ${periods - 5}\n`);
    assert.equal(bench.cluster.summary, `${FOUR_UP}; deis-2 is overloaded`);
    assert.match(bench.node('deis-2').problem ?? '', /CPU quota/);
  });

  it('throttling that has ended is not blamed', async () => {
    let periods = 9_000;
    await hangAfter(() => `nr_periods ${(periods += 150)}\nnr_throttled 9000\n`);
    assert.equal(bench.cluster.summary, FOUR_UP);
  });

  it('this computer is named if none of its nodes can report a load any more', async (t) => {
    let load = 0.5;
    const provider = { ...bench.world.provider(), computer: { loadPerProcessor: () => load } as Computer };
    t.mock.method(bench.world, 'provider', () => provider);
    await bench.watch();
    load = 36;
    bench.world.nodes.forEach((node) => (node.ssh = 'mute'));
    await bench.nextLook();

    assert.equal(bench.cluster.summary, 'None of the 5 nodes answers; this computer is overloaded');
  });
});
