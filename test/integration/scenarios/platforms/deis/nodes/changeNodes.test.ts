import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ensureQuorum, explainFailure } from '../../../../../../src/core/provision/explain';
import { movedUnitsStep } from '../../../../../../src/platforms/deis/nodes/movedUnitsStep';
import type { Operator } from '../../../../../../src/core/operator';
import { JournalFile } from '../../../../../../src/core/steps/journalFile';
import type { OperationContext } from '../../../../../../src/core/model/cluster/requests';
import { privateKeySecret } from '../../../../../../src/core/model/cluster/secretKeys';
import { onMessage } from '../../../../../onMessage';
import { SETTINGS, SPEC } from '../../../../../samples';
import { cluster, disposeClusters } from '../../../../../../practice/test/unit/node/fakes';
import { runOnHosts } from '../../../../../unit/platforms/deis/nodes/hostsRun';
import { code, context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';

const TEN_MINUTES_MS = 10 * 60_000;

describe('A single etcd member that waits for the second one', () => {
  afterEach(disposeClusters);

  it('A single etcd member that waits for the second one has no quorum, but the change of nodes that adds the second one continues', async () => {
    const { simulation, hosts } = await cluster(1);
    const { run } = runOnHosts(simulation, hosts);
    await hosts[0].run('etcdctl member add second http://10.132.0.2:2380');

    await assert.rejects(ensureQuorum(run), code('quorumLost'));
    const { inQuorum } = await ensureQuorum(run, { mayBeJoining: true });
    await run.journal.change((journal) => {
      journal.isFormed = true;
    });
    await explainFailure(run);

    assert.deepEqual(inQuorum, []);
  });
});

describe('Changing the nodes of a cluster', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false }));
  });
  afterEach(() => harness.dispose());

  const names = (): string[] => harness.world.cloud.droplets.map(({ name }) => name).toSorted();

  it('Remove Node deletes the droplet of an Add Node that was cancelled before the cloud replied', async () => {
    const { cloud, cluster: etcd } = harness.world;
    const before = names();
    etcd.memberCount = before.length; // The new node has not joined etcd.
    const controller = new AbortController();
    cloud.fail('createMachines', 'outcomeUnknown', { isAfterEffect: true });
    cloud.onCall = (method) => {
      if (method === 'createMachines') controller.abort();
    };
    await assert.rejects(operator.members.add(id, context(controller)), { name: 'AbortError' });
    assert.deepEqual(names(), [...before, 'deis-6']);

    await operator.members.remove(id, 'deis-6', context());

    assert.deepEqual(names(), before);
  });

  /** Replaces or removes the node until its old droplet would be given up. */
  const begin = async (verb: 'replace' | 'remove', name: string): Promise<void> => {
    const controller = new AbortController();
    const report = onMessage((message) => {
      if (message.includes('to other nodes')) controller.abort();
    });
    await assert.rejects(operator.members[verb](id, name, { signal: controller.signal, report }), {
      name: 'AbortError',
    });
  };
  const beginReplace = (name: string): Promise<void> => begin('replace', name);

  it('A Remove Node that is cancelled before the node has left has removed no router, so that Replace Node can follow', async () => {
    const { units } = harness.world.cluster;
    for (let number = 1; number <= 5; number++) {
      units.set(`deis-router@${number}.service`, { desiredState: 'launched', options: [] });
    }

    await begin('remove', 'deis-3');

    assert.ok(units.has('deis-router@5.service'));
    assert.equal((await harness.journal(id)).spec.routerMeshSize, 5);
  });

  it('At the droplet limit, Add Node is refused, and Replace Node still works', async () => {
    const { cloud } = harness.world;
    cloud.api.countMachines = () => Promise.resolve(25);

    await assert.rejects(
      operator.members.add(id, context()),
      /Nothing was changed\. Droplet limit reached: 25 of 25 in use/,
    );
    assert.equal(operator.snapshots()[0]?.problem, undefined);
    await beginReplace('deis-3');

    assert.equal((await harness.journal(id)).nodeChange?.node, 'deis-3');
  });

  it('With a locked account, Replace Node is refused before it gives up the old node', async () => {
    const { api } = harness.world.cloud;
    const account = await api.getAccount();
    api.getAccount = () => Promise.resolve({ ...account, status: 'locked' });

    await assert.rejects(
      operator.members.replace(id, 'deis-3', context()),
      /Nothing was changed\. The account .* is locked/,
    );

    assert.equal((await harness.journal(id)).nodeChange, undefined);
  });

  it('Once the image is withdrawn, Replace Node is refused before it gives up the old node', async () => {
    harness.world.cloud.api.getImage = () => Promise.resolve(undefined);

    await assert.rejects(operator.members.replace(id, 'deis-3', context()), /The image .* no longer exists/);

    assert.equal((await harness.journal(id)).nodeChange, undefined);
  });

  it('An Add Node whose droplet DigitalOcean refuses leaves nothing to finish', async () => {
    const before = (await harness.journal(id)).nodes;
    harness.world.cloud.fail('createMachines', 'cloudRefused');

    await assert.rejects(operator.members.add(id, context()), code('cloudRefused'));

    const { nodes, nodeChange, spec } = await harness.journal(id);
    assert.deepEqual([nodes, nodeChange, spec.instances], [before, undefined, 5]);
  });

  describe('Add Node without a droplet', () => {
    const cancelAt = async (method: string, work: (each: OperationContext) => Promise<unknown>): Promise<void> => {
      const { cloud } = harness.world;
      const controller = new AbortController();
      cloud.onCall = (called) => {
        if (called === method) controller.abort();
      };
      await assert.rejects(work(context(controller)), { name: 'AbortError' });
      cloud.onCall = () => undefined;
    };
    beforeEach(async () => {
      await cancelAt('getSshKey', (each) => operator.members.add(id, each));
      assert.equal((await harness.journal(id)).nodeChange?.node, 'deis-6');
    });

    it('Replace Node works after an Add Node that was cancelled before it requested a droplet', async () => {
      await beginReplace('deis-3');

      const { nodes, nodeChange } = await harness.journal(id);
      assert.deepEqual([nodes.length, nodeChange?.node], [5, 'deis-3']);
    });

    it('Resume Setup continues an Add Node that was cancelled before it requested a droplet', async () => {
      await cancelAt('createMachines', (each) => operator.clusters.resume(id, each));

      assert.equal(names().at(-1), 'deis-6');
    });
  });

  it('An interrupted Replace Node that is resumed without quorum names the nodes that are off within 10 minutes', async () => {
    const { cloud, clock } = harness.world;
    await beginReplace('deis-5');
    assert.equal((await harness.journal(id)).nodeChange?.node, 'deis-5');
    for (const droplet of cloud.droplets) {
      if (/-[345]$/.test(droplet.name)) droplet.isOn = false;
    }

    const from = clock.now();
    const refused = { code: 'quorumLost', message: /Powered off: deis-3, deis-4, deis-5\. Power on/ };
    await assert.rejects(operator.clusters.resume(id, context()), refused);
    await assert.rejects(operator.members.forecast(id, 'replace', 'deis-5'), refused);
    assert.ok(clock.now() - from < TEN_MINUTES_MS);
  });

  it('the forecast of a node change ends when it is cancelled', async () => {
    const controller = new AbortController();
    harness.world.cloud.droplets.forEach((droplet) => (droplet.isOn = false));
    harness.world.cloud.onCall = () => controller.abort();

    await assert.rejects(operator.members.forecast(id, 'add', undefined, controller.signal), { name: 'AbortError' });
  });

  it('Replace Node names a missing SSH key as the cause, not the quorum', async () => {
    await harness.world.secrets.delete(privateKeySecret(id));

    await assert.rejects(operator.members.replace(id, 'deis-5', context()), code('secretMissing'));
  });

  it('After another computer has added a node, Resume Setup and Replace Node ask for Import Access', async () => {
    const { cloud } = harness.world;
    const [first = assert.fail('no droplet')] = cloud.droplets;
    const added = { name: 'deis-6', publicAddress: '198.51.100.250', privateAddress: '10.132.0.250' };
    cloud.droplets.push({ ...first, ...added, id: 9_999 });

    const refused = { code: 'invalidInput', message: /records on this computer are outdated.*Import Access here/ };
    await assert.rejects(operator.clusters.resume(id, context()), refused);
    await assert.rejects(operator.members.replace(id, 'deis-2', context()), refused);
  });
});

describe('Remove Node while a unit of the platform can run on no node', () => {
  it('Remove Node waits for the unit and names it, but ends within ten minutes', async (test) => {
    const harness = await Harness.create();
    test.after(() => harness.dispose());
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create({ ...SPEC, openPorts: false }, context(), OWN_KEY);
    const { provider, secrets, log, clock } = harness.world;
    harness.world.cluster.unplaceable.add('deis-logger.service');
    const journal = new JournalFile(harness.fileOf(id), await harness.journal(id));
    const reports = new Set<string>();
    const report = (message: string): void => void reports.add(message);
    const run = {
      ...context(),
      clusterId: id,
      provider,
      platform: harness.world.platform,
      journal,
      secrets,
      log,
      settings: SETTINGS,
      report,
    };
    const startedAt = clock.now();

    await movedUnitsStep('deis-1').apply(run);

    assert.deepEqual([...reports], ['waiting for deis-logger.service']);
    assert.ok(clock.now() - startedAt < TEN_MINUTES_MS);
  });
});
