import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Operator } from '../../../src/core/operator';
import { context } from '../core/window';
import { fails, NOTHING, one, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

/** Ann has tokens of two teams, Blue and Red; Ben is in Blue as well. */
const ANN = 'ann@example.com';
const BEN = 'ben@example.com';

describe('a cluster of a team, on a cloud that names teams', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let id: string;
  const use = (team: string, user: string): Promise<void> => world.account(team, { user, hasTeam: true });
  before(async () => {
    operator = await world.open();
    await use('Blue', ANN);
    ({ id } = await operator.clusters.create(SMALL, context()));
  });
  after(() => world.dispose());

  /** Closes the window, and opens one that finds the journal as an earlier version has written it. */
  async function reopenWithOldJournal(): Promise<void> {
    operator.dispose();
    const file = path.join(world.computer.folder, 'clusters', `${id}.json`);
    const { teamUuid, ...old } = JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
    assert.equal(typeof teamUuid, 'string');
    writeFileSync(file, JSON.stringify(old));
    operator = await world.open();
  }

  it('no command touches a cluster with a token of another team of the same user', async () => {
    await use('Red', ANN);

    for (const attempt of [
      () => operator.clusters.destroy(id, context()),
      () => operator.nodes.power(id, 'small-1', 'power_off', context()),
      () => operator.clusters.resume(id, context()),
    ]) {
      const { remedy } = await fails(attempt(), 'wrongAccount', /another team.*ann@example\.com in the team Red/);
      assert.equal(remedy, 'setToken');
    }
    await operator.refresh(id);
    assert.match(operator.snapshots()[0]?.problem ?? '', /in the team Red/);
    assert.deepEqual(await world.holdings(), NOTHING);
  });

  it('a cluster is kept while its old journal names no team and the token shows none of its droplets', async () => {
    await reopenWithOldJournal();
    const ids = operator.snapshots()[0]?.nodes.map(({ instanceId }) => instanceId) ?? [];

    const { message } = await fails(
      operator.clusters.destroy(id, context()),
      'wrongAccount',
      /Set the token of the team that owns the cluster/,
    );

    assert.equal(ids.length, 3);
    for (const instanceId of ids) assert.ok(message.includes(String(instanceId)), message);
    assert.deepEqual(await world.holdings(), NOTHING);
    assert.equal(operator.snapshots()[0]?.id, id);
  });

  it("a colleague's token can power, set up and destroy the cluster, also with an old journal", async () => {
    await use('Blue', BEN);
    assert.deepEqual(await world.holdings(), one(SMALL));

    await operator.nodes.power(id, 'small-1', 'reboot', context());
    await reopenWithOldJournal();
    assert.equal((await operator.clusters.resume(id, context())).state, 'healthy');
    await operator.installation.run(id, 'uninstall', context());
    await operator.clusters.destroy(id, context());

    assert.deepEqual(await world.holdings(), NOTHING);
    assert.deepEqual(operator.snapshots(), []);
  });
});

describe('a token without the scope droplet:create', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  it('without the scope droplet:create, the create names that scope and nothing is billed', async () => {
    const operator = await world.open();
    const own = await world.ownAccount();
    const rights = ['ssh_key:create', 'tag:create', 'tag:delete', 'firewall:create', 'firewall:update'];
    await world.account(own, { scopes: ['read', ...rights] });

    await fails(
      operator.clusters.create(SMALL, context()),
      'tokenForbidden',
      /small-1.*needs the scope droplet:create/,
    );

    assert.deepEqual((await world.holdings()).droplets, []);
  });
});
