import assert from 'node:assert/strict';
import { it } from 'node:test';
import { at } from '../../../practice/test/integration/support';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { fails, SMALL, World } from './world';

it('At the droplet limit, Replace Node works and Add Node names the limit', SUITE_LIMIT, async (t) => {
  const world = new World();
  t.after(() => world.dispose());
  const readStatus = async () => at(await world.call('GET', '/v2/account'), 'account.status');
  const operator = await world.open();
  await world.account(await world.ownAccount(), { dropletLimit: 3 });
  const { id } = await operator.clusters.create(SMALL, context());
  assert.equal(await readStatus(), 'warning');
  const old = await world.dropletId('small-2');

  await fails(operator.members.add(id, context()), 'preflightFailed', /changed\. Droplet limit reached: 3 of 3/);
  const { cluster } = await operator.members.replace(id, 'small-2', context());

  assert.notEqual(await world.dropletId('small-2'), old);
  assert.deepEqual(
    cluster.nodes.map(({ state }) => state),
    ['ready', 'ready', 'ready'],
  );
  await operator.clusters.destroy(id, context());
  assert.equal(await readStatus(), 'active');
});
