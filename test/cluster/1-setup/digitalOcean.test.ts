import assert from 'node:assert/strict';
import { it } from 'node:test';
import { createClock } from '../../../src/adapters/net/clock';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { createCloudApi } from '../../../src/providers/digitalocean/cloudApi';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually } from '../rig/eventually';
import { context, openCluster, openOperator, secretsOf, swarmSpec } from '../rig/window';
import { assertFormed, namesOf } from './formed';

const NAMES = namesOf('ocean', 3);

it('A Swarm cluster at DigitalOcean, on machines that cloud-init boots', async (story) => {
  const rig = await startDigitalOcean();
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
    swarmSpec('ocean', { ...place, instances: 3, swapSizeMb: 1024 }),
    context,
  );
  const cluster = openCluster(operator, id);

  await story.test('is formed without a reboot', async () => {
    await eventually(() => assertFormed(cluster, NAMES), 30_000);
    assert.deepEqual(
      [...rig.machines.values()].map(({ boots }) => boots),
      [1, 1, 1],
    );
  });

  await story.test('has only SSH, the routers and git open, and a domain that needs no DNS setup', async () => {
    const { exposure, domain } = await cluster.look();
    assert.deepEqual(exposure, { bare: [], opened: [], publicPorts: [22, 80, 443, 2222] });
    assert.equal(domain, `${nodes[0]?.publicAddress?.replaceAll('.', '-') ?? ''}.sslip.io`);
    for (const { publicAddress = '' } of nodes) assert.equal((await fetch(`http://${publicAddress}/`)).status, 404);
  });

  await story.test('replaces a droplet that was deleted', async () => {
    const lost = nodes[1]?.dropletId ?? 0;
    await api.deleteDroplet(lost);
    await eventually(async () => assert.equal(await api.getDroplet(lost), undefined));
    await operator.members.replace(id, 'ocean-2', context);
    await eventually(() => assertFormed(cluster, NAMES), 30_000);
    assert.equal(rig.machines.size, 3);
  });

  await story.test('leaves nothing in the account after a destroy', async () => {
    await operator.clusters.destroy(id, context);
    assert.deepEqual([await api.listDropletNames(), await api.listFirewalls(), operator.snapshots()], [[], [], []]);
  });
});
