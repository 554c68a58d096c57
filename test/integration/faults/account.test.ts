import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Operator } from '../../../src/core/operator';
import { context } from '../core/window';
import type { Meddling } from './proxy';
import { fails, NOTHING, one, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('when the token changes in the middle', SUITE_LIMIT, () => {
  const world = new World();
  const meddling: Meddling = {};
  let operator: Operator;
  let own: string;
  let id: string;
  before(async () => {
    operator = await world.openMeddled(meddling);
    own = await world.ownAccount();
  });
  after(() => world.dispose());

  /** Changes the token when a call of that kind has had its effect, before its caller hears of it. */
  function onceAfter(method: string, where: string, change: () => Promise<void>): void {
    meddling.reply = async (...call): Promise<undefined> => {
      if (call[0] === method && call[1].startsWith(where)) {
        delete meddling.reply;
        await change();
      }
    };
  }

  it('a setup whose token is changed to one of another account stops and touches nothing there', async () => {
    onceAfter('POST', '/v2/tags', () => world.account('Other'));

    const { remedy } = await fails(
      operator.clusters.create(SMALL, context()),
      'wrongAccount',
      /Cluster small belongs to another team.*Nothing was changed.*Set the token/,
    );
    assert.equal(remedy, 'setToken');
    assert.deepEqual(await world.holdings(), NOTHING);
    await world.account(own);
    assert.deepEqual(await world.holdings(), { ...NOTHING, keys: 1, tags: 1 });
    id = operator.snapshots()[0]?.id ?? '';
  });

  it('a setup that is resumed with an unknown token stops before a droplet is created', async () => {
    onceAfter('POST', '/v2/firewalls', () => world.revoke());

    const { remedy } = await fails(operator.clusters.resume(id, context()), 'tokenRejected', /token/);
    assert.equal(remedy, 'setToken');
    await world.account(own);
    assert.deepEqual(await world.holdings(), { ...one(SMALL), droplets: [] });
  });

  it('a setup that is resumed with a read-only token says so, and finishes with the right one', async () => {
    await world.account(own, { scopes: ['read'] });

    const { remedy } = await fails(
      operator.clusters.resume(id, context()),
      'tokenForbidden',
      /may not|permission|scope/,
    );
    assert.equal(remedy, 'setToken');
    await world.account(own);
    assert.deepEqual((await world.holdings()).droplets, []);

    assert.equal((await operator.clusters.resume(id, context())).state, 'healthy');
    assert.deepEqual(await world.holdings(), one(SMALL));
  });

  it('a destroy with a token of another account never reports success, though no droplet is visible there', async () => {
    await world.account('Other');
    assert.equal(
      (await fails(operator.clusters.destroy(id, context()), 'wrongAccount', /another team/)).remedy,
      'setToken',
    );

    await world.account(own);
    assert.deepEqual(await world.holdings(), one(SMALL));
    onceAfter('DELETE', '/v2/droplets/', () => world.account('Other'));
    await fails(operator.clusters.destroy(id, context()), 'wrongAccount', /another team/);

    const [left] = operator.snapshots();
    assert.match(left?.problem ?? '', /partly deleted.*another team/);

    await world.account(own);
    onceAfter('DELETE', '/v2/firewalls/', () => world.account('Other'));
    await fails(operator.clusters.destroy(id, context()), 'wrongAccount', /another team/);
    await world.account(own);
    assert.deepEqual(await world.holdings(), { ...NOTHING, keys: 1, tags: 1 });
  });

  it('a destroy finishes with the right token, and no setup is offered afterwards', async () => {
    const { remedy } = await fails(
      operator.clusters.resume(id, context()),
      'invalidInput',
      /partly deleted.*Destroy Cluster/,
    );
    assert.equal(remedy, 'destroyCluster');

    await operator.clusters.destroy(id, context());
    assert.deepEqual(await world.holdings(), NOTHING);
    assert.deepEqual(operator.snapshots(), []);
  });
});
