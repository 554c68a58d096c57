import assert from 'node:assert/strict';
import { it } from 'node:test';
import { createClock } from '../../../src/adapters/net/clock';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { createCloudApi } from '../../../src/providers/digitalocean/cloudApi';
import { run } from '../../base/program';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually, eventuallyInCloud } from '../rig/eventually';
import { visitRouter } from '../rig/visitRouter';
import { context, openCluster, openOperator, secretsOf, swarmSpec, type OpenCluster } from '../rig/window';
import { assertFormed, namesOf } from './formed';
import { deploy, siteOf } from '../apps/apps';
import {
  addressOf,
  giveToken,
  holderId,
  leavesFullNode,
  movesAfterDeath,
  movesOnceInSplit,
  setTokens,
  takesOnlyNarrowToken,
} from './movingAddress';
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
  let operator = await openOperator('ocean', rig.apiUrl);
  story.after(() => operator.dispose());

  const place = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-512mb-10gb' } as const;
  const { id, nodes } = await operator.clusters.create(
    swarmSpec('ocean', { ...place, swapSizeMb: 1024, reservedIp: true }),
    context,
  );
  let cluster = openCluster(operator, id);
  const withoutEditor = async (work: () => Promise<void>): Promise<OpenCluster> => {
    operator.dispose();
    try {
      await work();
    } finally {
      operator = await openOperator('ocean', rig.apiUrl);
      cluster = openCluster(operator, id);
    }
    return cluster;
  };

  await story.test('is formed without a reboot', async () => {
    await eventuallyInCloud(() => assertFormed(cluster, NAMES), 30_000);
    assert.deepEqual(
      [...rig.machines.values()].map(({ boots }) => boots),
      [1, 1, 1, 1, 1],
    );
  });

  await story.test('has only SSH, the routers and git open, and a domain that needs no DNS setup', async () => {
    const { exposure, domain, reservedIp } = await cluster.look();
    assert.deepEqual(exposure, { bare: [], opened: [], publicPorts: [22, 80, 443, 2222] });
    assert.equal(domain, `${reservedIp?.address.replaceAll('.', '-') ?? ''}.sslip.io`);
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

  await story.test('takes only a token that can move reserved IPs and little else', () =>
    takesOnlyNarrowToken(rig, cluster, 'ocean'),
  );

  await story.test('moves the reserved IP off a node that is too full for a git push', () =>
    leavesFullNode(rig, cluster),
  );

  // The slowest case: the others must elect a leader first.
  const lost = (await cluster.look()).nodes.find((node) => node.vote === 'leader') ?? assert.fail('No leader.');

  await story.test("moves the reserved IP within 45 s of the leader's death, with no editor running", async (test) => {
    if (holderId(rig) !== lost.instanceId) await api.assignReservedIp(addressOf(rig), lost.instanceId);
    await eventually(() => Promise.resolve(assert.equal(holderId(rig), lost.instanceId)));
    await withoutEditor(async () => test.diagnostic(`It moved after ${(await movesAfterDeath(rig)).toFixed(1)} s.`));
  });

  // Else each try to reach the dead node would take three seconds.
  const routeToLost = (verb: string) => run('ip', 'route', verb, 'unreachable', lost.publicAddress ?? '');
  await routeToLost('add');

  await story.test(
    'Update Nodes fails no request, continues after a cancel, and skips a node that is down',
    async () => {
      // For the next test. The extension must take over.
      setTokens(rig, { isRevoked: true });
      await updatesNodes(cluster, [lost.name]);
      for (const [instanceId, { boots }] of rig.machines) assert.equal(boots, instanceId === lost.instanceId ? 1 : 2);
    },
  );

  await story.test('says that its token was revoked, and takes a new one', async () => {
    await eventuallyInCloud(async () => {
      const { movesByItself, tokenProblem } = (await cluster.look()).reservedIp ?? {};
      assert.deepEqual([movesByItself, tokenProblem], [false, 'DigitalOcean rejects the token']);
    });
    await giveToken(rig, cluster);
  });

  await routeToLost('del');

  await story.test('replaces a droplet that was deleted', async () => {
    await api.deleteMachine(lost.instanceId);
    await eventuallyInCloud(async () => assert.equal(await api.getMachine(lost.instanceId), undefined));
    await operator.members.replace(id, lost.name, context);
    await eventuallyInCloud(() => assertFormed(cluster, NAMES), 30_000);
    assert.equal(rig.machines.size, 5);
    assert.deepEqual(await operator.repairs.find(id, context), { missing: [], left: [] });
  });

  await story.test('moves the reserved IP once in a split of two against three', () =>
    movesOnceInSplit(rig, cluster, withoutEditor),
  );

  const readAddresses = async (): Promise<string[]> =>
    ((await api.listDomainRecords('example.com')) ?? []).flatMap(({ type, data }) => (type === 'A' ? data : [])).sort();

  await story.test('gets a DNS record for the address that moves by itself', async () => {
    await api.createDomain('example.com');
    await operator.platformConfig.change(id, { domain: 'apps.example.com', dnsZone: 'example.com' }, context);
    const {
      reservedIp,
      nodes: [first],
    } = await cluster.look();
    assert.deepEqual(await readAddresses(), [reservedIp?.address]);
    assert.equal(await visitRouter(first?.publicAddress ?? '', 'site.apps.example.com'), 'second');
  });

  await story.test('forgets the token when it is withdrawn, and lists all routers in DNS then', async () => {
    assert.equal((await operator.reservedIpToken.withdraw(id, context)).reservedIp?.movesByItself, false);
    assert.doesNotMatch(await cluster.onNode('ocean-1', 'docker', 'config', 'ls'), /mover/);
    const routers = (await cluster.look()).nodes.map(({ publicAddress }) => publicAddress);
    assert.deepEqual(await readAddresses(), routers.sort());
  });

  await story.test('can be changed from another computer after Import Access', async (test) => {
    const file = await operator.access.export(id, 'a long passphrase');
    await secretsOf('colleague').store(tokenSecret('digitalocean'), rig.token);
    const colleague = await openOperator('colleague', rig.apiUrl);
    test.after(() => colleague.dispose());
    await colleague.access.import(file, 'a long passphrase');
    await colleague.apps.addDomain(id, 'site', 'www.example.org', context);
    assert.deepEqual((await operator.apps.readDetails(id, 'site', context.signal)).domains, ['www.example.org']);

    await colleague.production.change(id, { dismiss: 'drill' }, context);
    const { production, nodes: now } = await cluster.look();
    assert.deepEqual(production?.dismissed, ['drill']);
    assert.deepEqual(
      production.accessNodes,
      now.map(({ instanceId }) => instanceId),
    );
  });

  await story.test('leaves nothing in the account after a destroy', async () => {
    await operator.clusters.destroy(id, context);
    assert.deepEqual([await api.listMachineNames(), await api.listFirewalls(), operator.snapshots()], [[], [], []]);
    assert.deepEqual([await api.listReservedIps(), await readAddresses()], [[], []]);
  });
});
