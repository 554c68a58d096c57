import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Journal } from '../../../../src/core/model/cluster/journal';
import { clusterRow } from '../../../../src/ui/tree/clusterRow';
import { describeState } from '../../../../src/ui/words';
import { SPEC } from '../../../samples';
import { Bench } from './bench';

describe('A cluster whose destroy has failed', () => {
  const bench = new Bench();
  bench.renewForEachTest();
  const problem = 'This cluster is partly deleted. Run Destroy Cluster again to finish.';
  const journal = { isDestroying: true, reservedIpRequest: {}, nodes: [], steps: [], spec: SPEC } as unknown as Journal;

  it('begins its rows with what is billed, and advises no repair of what was deleted', async () => {
    await bench.watch({ spec: { ...SPEC, installPlatform: false }, journal, problem });

    const row = clusterRow(bench.cluster);
    const [first] = row.children();
    assert.equal(row.facts.description, 'partly deleted, still billed');
    assert.equal(describeState(bench.cluster), 'partly deleted, still billed');
    assert.match(first?.facts.label ?? '', /^Partly deleted, still billed/);
    assert.equal(first?.facts.command?.command, 'deis.cluster.destroy');
    assert.equal(bench.cluster.problem, problem);
  });

  it('is not called billed when its droplets are gone', async () => {
    await bench.watch({ spec: { ...SPEC, installPlatform: false }, journal, problem });
    bench.world.droplets.length = 0;
    await bench.nextLook();

    assert.equal(clusterRow(bench.cluster).facts.description, 'partly deleted');
  });
});
