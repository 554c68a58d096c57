import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Operator } from '../../../../src/core/operator';
import { context, Harness } from '../../fakes/harness';
import { SPEC } from '../../../samples';

describe('Finished setup', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false }));
  });
  afterEach(() => harness.dispose());

  const states = (of = operator): Set<string> => new Set(of.snapshots()[0]?.steps.map(({ state }) => state));

  it('A finished setup stays finished when a later Resume Setup fails, and the error is shown as a problem', async () => {
    const { cloud } = harness.world;
    cloud.droplets.splice(2, 1);

    await assert.rejects(operator.clusters.resume(id, context()));

    for (const shown of [operator, (await harness.open()).operator]) {
      assert.deepEqual([...states(shown)], ['done']);
      assert.match(shown.snapshots()[0]?.problem ?? '', /^Resume Setup failed at ".+": .*deis-3/);
    }
  });

  it('While Resume Setup runs on a finished cluster, its nodes and quorum are still shown', async () => {
    const { observer, operator: window } = await harness.open();
    const seen = new Set<string | undefined>();
    observer.onTrack = ({ activity }) => void seen.add(activity);

    await window.clusters.resume(id, context());

    assert.deepEqual([...seen], [undefined]);
  });

  it('A finished setup stays finished when a later Resume Setup is cancelled twice', async () => {
    for (let time = 0; time < 2; time += 1) {
      const cancel = new AbortController();
      harness.world.cloud.onCall = () => cancel.abort();
      await assert.rejects(operator.clusters.resume(id, context(cancel)));
      assert.deepEqual([...states()], ['done']);
      assert.equal(operator.snapshots()[0]?.problem, undefined);
    }
  });
});
