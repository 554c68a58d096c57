import assert from 'node:assert/strict';
import { it } from 'node:test';
import { createClock } from '../../../src/adapters/net/clock';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { createCloudApi } from '../../../src/providers/digitalocean/cloudApi';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually } from '../rig/eventually';
import { context, openCluster, openOperator, secretsOf, swarmSpec } from '../rig/window';
import { assertFormed, namesOf } from './formed';
import { deploy, siteOf } from '../2-apps/apps';
import { installsUpdatesInTurns, showsFailedUpdates, survivesFullLeader, updatesNodes } from './upkeep';

const NAMES = namesOf('ocean', 5);

it('A Swarm cluster at DigitalOcean, on machines that cloud-init boots', async (story) => {
  const rig = await startDigitalOcean({ dockerDiskMb: 1024 });
  story.after(() => rig.close());
  const api = createCloudApi({
    clock: createClock(),
    endpoint: () => Promise.resolve({ origin: rig.apiUrl, token: rig.token }),
  });
  await secretsOf('ocean').store(tokenSecret('digitalocean'), rig.token);
  const operator = await openOperator('ocean', rig.apiUrl);
  story.after(() => operator.dispose());

  const place = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-512mb-10gb' } as const;
  const { id, nodes } = await operator.clusters.create(
    swarmSpec('ocean', { ...place, swapSizeMb: 1024 }),
    context,
  );
  const cluster = openCluster(operator, id);

  await story.test('is formed without a reboot', async () => {
    await eventually(() => assertFormed(cluster, NAMES), 30_000);
    assert.deepEqual(
      [...rig.machines.values()].map(({ boots }) => boots),
      [1, 1, 1, 1, 1],
    );
  });

  await story.test('has only SSH, the routers and git open, and a domain that needs no DNS setup', async () => {
    const { exposure, domain } = await cluster.look();
    assert.deepEqual(exposure, { bare: [], opened: [], publicPorts: [22, 80, 443, 2222] });
    assert.equal(domain, `${nodes[0]?.publicAddress?.replaceAll('.', '-') ?? ''}.sslip.io`);
    for (const { publicAddress = '' } of nodes) assert.equal((await fetch(`http://${publicAddress}/`)).status, 404);
  });

  // One process that is slow to start is the hardest to move without a gap.
  await deploy(cluster, 'site', siteOf('first', { first: 'sleep 1' }));
  await operator.apps.scale(id, 'site', { web: 1 }, context);

  await story.test('deploys while the disk of the leader is full, and heals', () => survivesFullLeader(cluster));

  await story.test('installs updates on one node at a time, and says that a reboot is due', () =>
    installsUpdatesInTurns(cluster),
  );

  await story.test('says that an update has failed', () => showsFailedUpdates(cluster));

  const lost = nodes[0]?.dropletId ?? 0;
  await api.deleteDroplet(lost);
  await eventually(async () => assert.equal(await api.getDroplet(lost), undefined));

  await story.test('Update Nodes fails no request, continues after a cancel, and skips a node that is down', async () => {
    await updatesNodes(cluster, ['ocean-1']);
    assert.deepEqual(
      [...rig.machines.values()].map(({ boots }) => boots),
      [2, 2, 2, 2],
    );
  });

  await story.test('replaces a droplet that was deleted', async () => {
    await operator.members.replace(id, 'ocean-1', context);
    await eventually(() => assertFormed(cluster, NAMES), 30_000);
    assert.equal(rig.machines.size, 5);
  });

  await story.test('leaves nothing in the account after a destroy', async () => {
    await operator.clusters.destroy(id, context);
    assert.deepEqual([await api.listDropletNames(), await api.listFirewalls(), operator.snapshots()], [[], [], []]);
  });
});
