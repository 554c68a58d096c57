import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { context } from '../core/window';
import { fails, NOTHING, one, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('a reply that is lost', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  it('a setup makes nothing twice when the replies to its calls are lost, and a destroy leaves nothing', async () => {
    const operator = await world.open();
    for (const path of ['/v2/account/keys', '/v2/tags', '/v2/firewalls', '/v2/droplets']) {
      await world.fault({ kind: 'api-loses-reply', method: 'POST', path, times: 1 });
    }

    const { id, state } = await operator.clusters.create(SMALL, context());

    assert.equal(state, 'healthy');
    assert.deepEqual(await world.holdings(), one(SMALL));
    await world.fault({ kind: 'api-loses-reply', method: 'DELETE', path: '/v2', times: 3 });
    await operator.clusters.destroy(id, context());
    assert.deepEqual(await world.holdings(), NOTHING);
  });

  it('a setup with an API that stops answering says so, keeps what exists, and continues later', async () => {
    const operator = await world.open();
    await world.fault({ kind: 'api-breaks', method: 'POST', path: '/v2/droplets' });
    const { remedy } = await fails(
      operator.clusters.create(SMALL, context()),
      'outcomeUnknown',
      /DigitalOcean|droplets/,
    );
    assert.notEqual(remedy, undefined);
    assert.deepEqual(await world.holdings(), { ...one(SMALL), droplets: [] });

    await world.heal();
    const [{ id } = { id: '' }] = operator.snapshots();
    assert.equal((await operator.clusters.resume(id, context())).state, 'healthy');
    assert.deepEqual(await world.holdings(), one(SMALL));
    await operator.clusters.destroy(id, context());
  });

  it('a setup with a discovery service that fails names the service, bills nothing, and continues later', async () => {
    const operator = await world.open();
    await world.fault({ kind: 'api-refuses', status: 503, method: 'GET', path: '/new' });
    await fails(
      operator.clusters.create(SMALL, context()),
      'discoveryFailed',
      /discovery service.*503.*(Try again|static)/,
    );
    assert.deepEqual((await world.holdings()).droplets, []);

    await world.heal();
    const [{ id } = { id: '' }] = operator.snapshots();
    await operator.clusters.destroy(id, context());
    assert.deepEqual(await world.holdings(), NOTHING);
  });
});
