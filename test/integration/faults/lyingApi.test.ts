import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import type { Operator } from '../../../src/core/operator';
import { context } from '../core/window';
import { fails, NOTHING, one, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('an API whose answers look right and are not', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  before(async () => {
    operator = await world.open();
  });
  afterEach(async () => {
    await operator.faults.end('practice');
    for (const { id } of operator.snapshots()) await operator.clusters.destroy(id, context());
    assert.deepEqual(await world.holdings(), NOTHING);
  });
  after(() => world.dispose());

  const lies = (lie: string, match: object = {}): Promise<unknown> =>
    operator.faults.start('practice', { kind: 'api-lies', lie, ...match });

  async function holdsOne(): Promise<void> {
    await operator.faults.end('practice');
    assert.deepEqual(await world.holdings(), one(SMALL));
  }

  it('droplets that are missing in lists are created once, and are not shown as gone or untagged', async () => {
    await lies('forgets-droplets');
    const { id } = await operator.clusters.create(SMALL, context());
    await operator.refresh(id);
    const [cluster] = operator.snapshots();

    assert.deepEqual(
      [cluster?.state, cluster?.problem, ...(cluster?.nodes ?? []).map(({ problem }) => problem)],
      ['healthy', undefined, undefined, undefined, undefined],
    );
    await holdsOne();
  });

  it('a setup waits for droplets that the API calls active before they are, and a power-off that it denies is reported', async () => {
    await lies('says-active');
    const { id, state } = await operator.clusters.create(SMALL, context());
    assert.equal(state, 'healthy');

    const words = /asked to power off small-2, but a minute later its status is still "active"/;
    await fails(operator.nodes.power(id, 'small-2', 'power_off', context()), 'timedOut', words);

    await operator.faults.end('practice');
    await operator.refresh(id);
    assert.equal(operator.snapshots()[0]?.nodes.find(({ name }) => name === 'small-2')?.state, 'off');
    await operator.faults.start('practice', { kind: 'api-refuses', method: 'POST', message: 'Out of order.' });
    const quoted = /did not power on small-2, because the API failed \(.*Out of order/;
    await fails(operator.nodes.power(id, 'small-2', 'power_on', context()), 'outcomeUnknown', quoted);
    await operator.faults.end('practice');
    await operator.nodes.power(id, 'small-2', 'power_on', context());
    await holdsOne();
  });

  it('after an unreadable reply, a read is repeated, and new droplets are found and not created again', async () => {
    await lies('garbles', { method: 'GET', path: '/v2/account', times: 2 });
    await lies('garbles', { method: 'POST', path: '/v2/droplets', times: 1 });
    assert.equal((await operator.clusters.create(SMALL, context())).state, 'healthy');
    await holdsOne();
  });

  it('when all calls break during a setup, one sentence says so, and the setup continues later', async () => {
    await lies('garbles', { method: 'GET', path: '/v2/tags/' });
    const words = /tag.*is invalid: incomplete or invalid JSON\. Try again/;
    await fails(operator.clusters.create(SMALL, context()), 'badReply', words);
    const id = operator.snapshots()[0]?.id ?? '';
    await operator.refresh(id);
    assert.match(operator.snapshots()[0]?.summary ?? '', /Setup stopped at "Create the tag"/);

    await operator.faults.end('practice');
    assert.equal((await operator.clusters.resume(id, context())).state, 'healthy');
    await holdsOne();
  });

  it('when all calls break for a running cluster, its nodes are still shown, and a destroy waits for true answers', async () => {
    const { id } = await operator.clusters.create(SMALL, context());
    await lies('garbles', { path: '/v2/droplets' });
    await operator.refresh(id);
    const [cluster] = operator.snapshots();
    assert.match(cluster?.problem ?? '', /incomplete or invalid JSON.*Try again/);
    assert.deepEqual(
      cluster?.nodes.map(({ state }) => state),
      ['ready', 'ready', 'ready'],
    );
    await fails(operator.clusters.destroy(id, context()), 'badReply', /listing the droplets/);

    await holdsOne();
  });
});
