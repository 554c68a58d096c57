import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { clusterTag } from '../../../../../src/core/model/cluster/cluster';
import type { Operator } from '../../../../../src/core/operator';
import { tokenSecret } from '../../../../../src/core/model/cluster/secretKeys';
import { code, context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';
import { SPEC } from '../../../../samples';

const BARE = { ...SPEC, provider: 'digitalocean' as const, installPlatform: false, openPorts: false };
const TOKEN = tokenSecret('digitalocean');

describe('Clusters of other computers', () => {
  let first: Harness;
  let second: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    first = await Harness.create();
    second = await Harness.create(first.world);
    await first.world.secrets.store(TOKEN, 'dop_v1_x');
    ({ id } = await (await first.open()).operator.clusters.create(BARE, context(), OWN_KEY));
    ({ operator } = await second.open());
  });
  afterEach(async () => {
    await first.dispose();
    await second.dispose();
  });

  it('an unknown cluster is listed with price and account until it is destroyed', async () => {
    let changes = 0;
    operator.onDidChange(() => (changes += 1));
    await operator.refresh();
    await operator.refresh();

    const [cluster, ...others] = operator.account.unknownClusters();
    assert.deepEqual([cluster?.clusterId, cluster?.machines, cluster?.monthly, others], [id, 5, 25, []]);
    assert.deepEqual([cluster?.foundIn, cluster?.isWithinReach], ['the account someone@example.com', true]);
    assert.deepEqual([operator.snapshots(), changes], [[], 1]);

    await operator.clusters.destroy(id, context());
    assert.deepEqual([operator.account.unknownClusters(), first.world.cloud.droplets], [[], []]);
  });

  it('an unknown cluster is found while nothing is watched, and being offline is no error', async () => {
    const changed = new Promise<void>((resolve) => void operator.onDidChange(resolve));

    await operator.account.findUnknownClusters();
    await changed;
    first.world.cloud.fail('getAccount', 'cloudUnavailable');
    await operator.account.findUnknownClusters();

    assert.deepEqual(
      operator.account.unknownClusters().map(({ clusterId, monthly }) => [clusterId, monthly]),
      [[id, 25]],
    );
  });

  it('unknown clusters are not searched without a token', async () => {
    await first.world.secrets.delete(TOKEN);
    const before = first.world.cloud.calls.length;

    await operator.refresh();

    assert.deepEqual([operator.account.unknownClusters(), first.world.cloud.calls.length], [[], before]);
  });

  it('an unknown cluster stays listed with the token of another team, and the error names its account', async () => {
    await operator.refresh();
    const back = first.world.cloud.switchTeam('Blue');
    await operator.refresh();

    assert.deepEqual(
      operator.account.unknownClusters().map(({ clusterId, isWithinReach }) => [clusterId, isWithinReach]),
      [[id, false]],
    );
    await assert.rejects(
      operator.clusters.destroy(id, context()),
      /is in the account someone@example.com, but the stored token/,
    );
    assert.ok(first.world.cloud.count('deleteMachine') === 0);

    back();
    await operator.clusters.destroy(id, context());
    assert.deepEqual(first.world.cloud.droplets, []);
  });

  it('a refresh after a change of the token does not take the answer for the old one', async (t) => {
    const { cloud } = first.world;
    await operator.refresh();
    const back = cloud.switchTeam('Blue');
    const blue = await cloud.api.getAccount();
    let refreshed: Promise<void> | undefined;
    const changeToken = () => {
      back();
      refreshed = operator.account.findUnknownClusters();
      return Promise.resolve(blue);
    };
    t.mock.method(cloud.api, 'getAccount', changeToken, { times: 1 });

    await operator.account.findUnknownClusters();
    await refreshed;

    assert.deepEqual(
      operator.account.unknownClusters().map(({ foundIn, isWithinReach }) => [foundIn, isWithinReach]),
      [['the account someone@example.com', true]],
    );
  });

  it('an unknown cluster is listed once when the token of a colleague in the same team replaces the first', async () => {
    const { cloud } = first.world;
    const look = async (accountUuid: string, team: { uuid: string; name: string } | undefined): Promise<unknown[]> => {
      cloud.accountUuid = accountUuid;
      cloud.team = team;
      await operator.refresh();
      return operator.account.unknownClusters().map(({ clusterId, isWithinReach }) => [clusterId, isWithinReach]);
    };
    const blue = { uuid: 'uuid-of-blue', name: 'Blue' };

    assert.deepEqual(await look('ann', blue), [[id, true]]);
    assert.deepEqual(await look('cy', undefined), [[id, true]]);
    assert.deepEqual(await look('ben', blue), [[id, true]]);

    cloud.droplets = [];
    cloud.tags.clear();
    assert.deepEqual(await look('ann', blue), []);
  });

  it('clusters that are being created or were just destroyed here are not listed as unknown', async () => {
    await operator.clusters.destroy(id, context());
    const { cloud } = first.world;
    const window = await second.open();
    const seen: unknown[] = [];
    const looks: Promise<unknown>[] = [];
    cloud.onCall = (method) => {
      if (['createTag', 'createMachines', 'deleteMachine', 'deleteTag'].includes(method)) {
        looks.push(window.operator.refresh().then(() => seen.push(...window.operator.account.unknownClusters())));
      }
    };

    const { id: own } = await operator.clusters.create(BARE, context(), OWN_KEY);
    await operator.clusters.destroy(own, context());

    await Promise.all(looks);
    assert.ok(looks.length >= 8);
    assert.deepEqual(seen, []);
  });
});

describe('The list of billed clusters', () => {
  it('droplets are listed as billed after their tag was deleted', async () => {
    const harness = await Harness.create();
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(BARE, context(), OWN_KEY);
    await harness.world.cloud.api.deleteTag(clusterTag(id));

    const billed = await operator.account.listBilled('digitalocean');

    assert.deepEqual(
      billed.map(({ clusterId, machines, monthly }) => [clusterId, machines, monthly]),
      [[id, 5, 25]],
    );
    await harness.dispose();
  });
});

describe('Destroying a cluster that does not exist', () => {
  it('destroying an unknown id fails and names the accounts that were searched', async () => {
    const harness = await Harness.create();
    const { operator } = await harness.open();

    await assert.rejects(operator.clusters.destroy('deis-nowhere', context()), (error: unknown) => {
      assert.ok(code('notFound')(error));
      assert.match(String(error), /nothing has the tag deis-cluster:deis-nowhere in the account someone@example.com/);
      return true;
    });
    await harness.dispose();
  });
});
