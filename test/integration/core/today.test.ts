import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { Computer, context } from './window';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('what is sold today, in the practice cloud', SUITE_LIMIT, () => {
  const computer = new Computer();
  after(() => computer.dispose());

  it('Today’s catalogue runs the platform on five Debian nodes, and a cluster of 2016 stays unchanged', async () => {
    const operator = await computer.open();
    const bare = { ...PRACTICE_SPEC, prefix: 'old', instances: 3, routerMeshSize: 3, installPlatform: false };
    const old = await operator.clusters.create({ ...bare, openPorts: false }, context());
    const provider = 'practice-today';
    const { chosen, baseTitle } = operator.clusters.suggest(provider, await operator.clusters.choices(provider), {});

    const cluster = await operator.clusters.create({ ...PRACTICE_SPEC, ...chosen, provider }, context());

    assert.equal(baseTitle, 'Debian 13');
    assert.equal(cluster.nodes.filter(({ state }) => state === 'ready').length, 5);
    await operator.clusters.destroy(cluster.id, context());
    assert.deepEqual(await operator.account.listBilled(provider), []);
    await operator.refresh(old.id);
    assert.deepEqual(
      operator.snapshots().map(({ id, state }) => [id, state]),
      [[old.id, 'healthy']],
    );
  });
});
