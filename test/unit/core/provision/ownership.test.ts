import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../src/core/model/errors';
import { compareOwner } from '../../../../src/core/provision/owner';
import type { Operator } from '../../../../src/core/operator';
import { SPEC } from '../../../samples';
import { code, context, Harness, OWN_KEY } from '../../fakes/harness';
import { ACCOUNT } from '../preflight/accountSample';

const BARE = { ...SPEC, installPlatform: false, openPorts: false };
const BLUE = { uuid: 'blue', name: 'Blue' };

describe('Owner of a cluster', () => {
  const compare = (owner: { accountUuid: string; teamUuid?: string }, team?: typeof BLUE): string =>
    compareOwner(owner, { ...ACCOUNT, uuid: 'ann', ...(team !== undefined && { team }) });

  it('The owner is the team, whichever member has created the token', () => {
    assert.equal(compare({ accountUuid: 'ann', teamUuid: 'blue' }, BLUE), 'same');
    assert.equal(compare({ accountUuid: 'ben', teamUuid: 'blue' }, BLUE), 'same');
    assert.equal(compare({ accountUuid: 'ann', teamUuid: 'red' }, BLUE), 'another');
  });

  it('The owner is the user when neither side names a team', () => {
    assert.equal(compare({ accountUuid: 'ann' }), 'same');
    assert.equal(compare({ accountUuid: 'ben' }), 'another');
  });

  it('The owner is unknown when only one side names a team', () => {
    assert.equal(compare({ accountUuid: 'ann' }, BLUE), 'unknown');
    assert.equal(compare({ accountUuid: 'ann', teamUuid: 'blue' }), 'unknown');
  });
});

describe('Cluster of a team', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    harness = await Harness.create();
    harness.world.cloud.team = BLUE;
    ({ operator } = await harness.open());
    ({ id } = await operator.clusters.create(BARE, context(), OWN_KEY));
  });
  afterEach(() => harness.dispose());

  /** A journal of an earlier version, which has only the user's uuid. */
  async function makeJournalOld(): Promise<void> {
    const file = harness.fileOf(id);
    const { teamUuid, ...old } = JSON.parse(await readFile(file, 'utf8')) as Record<string, unknown>;
    assert.equal(teamUuid, 'blue');
    await writeFile(file, JSON.stringify(old));
  }

  it("A colleague's token can destroy the cluster, a token of the same user's other team can't", async () => {
    const { cloud } = harness.world;
    const back = cloud.switchTeam('Red');
    await assert.rejects(operator.clusters.destroy(id, context()), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'wrongAccount'));
      assert.match(error.message, /another team.*someone@example\.com in the team Red\. .*Set the token of the team/);
      return true;
    });
    await assert.rejects(operator.nodes.power(id, 'deis-1', 'power_off', context()), code('wrongAccount'));
    back();
    assert.equal(cloud.droplets.length, 5);

    cloud.accountUuid = 'colleague';
    await operator.nodes.power(id, 'deis-1', 'power_off', context());
    await operator.clusters.destroy(id, context());

    assert.deepEqual([cloud.droplets, existsSync(harness.fileOf(id))], [[], false]);
  });

  it('A journal without a team is kept when the token shows no resource of the cluster', async () => {
    await makeJournalOld();
    const { cloud } = harness.world;
    const ids = cloud.droplets.map((droplet) => droplet.id);
    const back = cloud.switchTeam('Red');

    for (const verb of ['destroy', 'resume', 'destroy'] as const) {
      await assert.rejects(operator.clusters[verb](id, context()), (error: unknown) => {
        assert.ok(ClusterError.is(error, 'wrongAccount'), String(error));
        assert.deepEqual([error.remedy, ids.filter((one) => !error.message.includes(String(one)))], ['setToken', []]);
        return true;
      });
    }
    assert.equal((await harness.journal(id)).teamUuid, undefined);
    assert.deepEqual([cloud.droplets, cloud.firewalls, [...cloud.tags]], [[], [], []]);

    back();
    await operator.clusters.destroy(id, context());
    assert.deepEqual([cloud.droplets, existsSync(harness.fileOf(id))], [[], false]);
  });

  it('A journal without a team gets the team of a token that shows the cluster', async () => {
    await makeJournalOld();
    harness.world.cloud.accountUuid = 'colleague';

    await operator.nodes.power(id, 'deis-1', 'power_off', context());

    const { accountUuid, teamUuid } = await harness.journal(id);
    assert.deepEqual([accountUuid, teamUuid], ['colleague', 'blue']);
  });

  it('The team is not saved when the token is replaced during the check', async () => {
    await makeJournalOld();
    const { cloud } = harness.world;
    let back: (() => void) | undefined = cloud.switchTeam('Red');
    cloud.onCall = (method) => {
      if (method === 'hasTag') {
        back?.();
        back = undefined;
      }
    };

    await operator.nodes.power(id, 'deis-1', 'power_off', context()).catch(() => undefined);

    assert.notEqual((await harness.journal(id)).teamUuid, 'uuid-of-Red');
  });
});
