import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../../src/core/model/errors';
import type { Operator } from '../../../../../../src/core/operator';
import { onMessage } from '../../../../../onMessage';
import { code, context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';
import { SPEC } from '../../../../../samples';

describe('Create Cluster', () => {
  let harness: Harness;
  let operator: Operator;
  beforeEach(async () => {
    harness = await Harness.create();
    ({ operator } = await harness.open());
  });
  afterEach(() => harness.dispose());

  const idOf = (): string => operator.snapshots()[0]?.id ?? '';
  const assertWhole = (): void => {
    const { cloud, cluster } = harness.world;
    assert.deepEqual(cloud.droplets.map(({ name }) => name).sort(), ['deis-1', 'deis-2', 'deis-3', 'deis-4', 'deis-5']);
    assert.deepEqual([cloud.keys.length, cloud.firewalls.length, cloud.tags.size], [1, 1, 1]);
    assert.equal(cluster.instances().filter(({ sub }) => sub === 'running').length, 41);
    assert.ok(operator.snapshots()[0]?.steps.every(({ state }) => state === 'done'));
    assert.equal(harness.world.leases, 0, 'every connection was released');
  };

  it('A new cluster has five nodes, swap, 41 running units and open public ports', async () => {
    const window = await harness.open();

    const cluster = await window.operator.clusters.create(SPEC, context(), OWN_KEY);

    ({ operator } = window);
    assertWhole();
    const { cloud, cluster: inside } = harness.world;
    assert.equal(cloud.count('createMachines'), 1);
    assert.deepEqual(inside.started, ['install platform --router-mesh-size=5', 'start platform']);
    const open = (port: number): boolean =>
      cloud.firewalls[0]?.inbound.some(({ ports, addresses }) => ports === String(port) && addresses !== undefined) ===
      true;
    assert.ok([22, 80, 443, 2222].every(open));
    assert.equal(cluster.problem, undefined);
    assert.deepEqual(window.observer.ran.slice(0, 5), ['sshKey', 'tag', 'firewall', 'discovery', 'droplets']);
  });

  it('With a swap size of 0 the cluster has no swap, and Register swapon.service explains why', async () => {
    const { id, steps } = await operator.clusters.create({ ...SPEC, swapSizeMb: 0 }, context(), OWN_KEY);

    assertWhole();
    assert.ok(!steps.some(({ title }) => title.includes('swap')));
    const rows = harness.world.cluster.instances();
    assert.ok(!rows.some(({ name }) => name === 'swapon.service'));
    await assert.rejects(operator.installation.registerSwap(id, context()), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'invalidInput'));
      assert.match(error.message, /created without swap/);
      return true;
    });
  });

  it('A setup tells the id of its cluster before there are droplets', async () => {
    const created: [string, number][] = [];
    const onCreated = (id: string): void => void created.push([id, harness.world.cloud.droplets.length]);

    const { id } = await operator.clusters.create(
      { ...SPEC, installPlatform: false },
      { ...context(), onCreated },
      OWN_KEY,
    );

    assert.deepEqual(created, [[id, 0]]);
  });

  it('The progress of a step is shown only while the step runs', async () => {
    const window = await harness.open();
    const details = new Set<string>();
    window.observer.onTrack = ({ steps }) =>
      steps.forEach(({ id, state, detail }) => detail !== undefined && details.add(`${id} ${state}: ${detail}`));

    const cluster = await window.operator.clusters.create(SPEC, context(), OWN_KEY);

    assert.ok(details.has('active running: 0 of 5 are active') && details.has('install running: 0 of 17 units'));
    assert.ok([...details].every((detail) => detail.includes(' running: ')));
    assert.ok(cluster.steps.every(({ detail }) => detail === undefined));
  });

  it('Active droplets are detected within a second', async () => {
    const window = await harness.open();
    const { clock, cloud } = harness.world;
    let noticedAt = Infinity;
    window.observer.onTrack = ({ steps }) => {
      if (steps.some(({ id, state }) => id === 'ssh' && state === 'running'))
        noticedAt = Math.min(noticedAt, clock.now());
    };

    await window.operator.clusters.create(SPEC, context(), OWN_KEY);

    const bootedAt = (cloud.droplets[0]?.createdAt ?? 0) + 20_000;
    assert.ok(noticedAt - bootedAt <= 1_000, `${noticedAt - bootedAt} ms`);
  });

  it('Resume Setup changes nothing on a complete cluster', async () => {
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    const { cloud, cluster } = harness.world;
    const before = [...cloud.calls];

    await operator.clusters.resume(id, context());

    const calls = cloud.calls.slice(before.length);
    assert.deepEqual(
      calls.filter((call) => /^(create|update|delete|act)/.test(call)),
      [],
    );
    assert.equal(cluster.started.length, 2, 'neither install nor start ran again');
    assertWhole();
  });

  it('Droplets whose create call had no reply are adopted, not created twice', async () => {
    harness.world.cloud.fail('createMachines', 'outcomeUnknown', { isAfterEffect: true });

    await operator.clusters.create(SPEC, context(), OWN_KEY);

    assert.equal(harness.world.cloud.count('createMachines'), 1);
    assertWhole();
  });

  it('Droplets are requested again only when an earlier call can no longer take effect', async () => {
    const { cloud, clock } = harness.world;
    const askedAt: number[] = [];
    cloud.onCall = (method) => {
      if (method !== 'createMachines') return;
      if (askedAt.length === 0) clock.jump(120_000); // The rate limit delays the first call.
      askedAt.push(clock.now());
    };
    cloud.fail('createMachines', 'outcomeUnknown');

    await operator.clusters.create(SPEC, context(), OWN_KEY);

    assert.equal(askedAt.length, 2);
    assert.ok((askedAt[1] ?? 0) - (askedAt[0] ?? 0) >= 60_000);
    assertWhole();
  });

  it('Only a second droplet of a node is deleted as a duplicate, not one to which the user gave the tag', async () => {
    const { cloud, cluster } = harness.world;
    cluster.memberCount = 5;
    cloud.onCall = () => {
      if (cloud.droplets.length === 0) return;
      cloud.onCall = () => undefined;
      const others = { names: ['bastion', 'deis-1'], tags: [...cloud.tags], sshKeyIds: [], userData: '' };
      void cloud.api.createMachines({ ...SPEC, ...others });
    };

    await operator.clusters.create({ ...SPEC, installPlatform: false }, context(), OWN_KEY);

    assert.deepEqual(cloud.droplets.map(({ name }) => name).toSorted(), [
      'bastion',
      'deis-1',
      'deis-2',
      'deis-3',
      'deis-4',
      'deis-5',
    ]);
  });

  it('An SSH key, a firewall and a tag whose create calls had no reply are adopted', async () => {
    for (const method of ['createSshKey', 'createFirewall', 'createTag'] as const) {
      harness.world.cloud.fail(method, 'outcomeUnknown', { isAfterEffect: true });
    }

    await operator.clusters.create(SPEC, context(), OWN_KEY);

    assertWhole();
    assert.equal((await harness.journal(idOf())).sshKey?.isOurs, true);
  });

  it('A setup can be cancelled at every step and completed by Resume Setup', async () => {
    await harness.dispose(); // Each round has its own.
    for (let cutAt = 1; cutAt <= 14; cutAt += 1) {
      const one = await Harness.create();
      const window = await one.open();
      const controller = new AbortController();
      const steps = new Set<string>();
      const cut = { ...context(controller) };
      const report = onMessage((message) => {
        steps.add(message.split(':')[0] ?? '');
        if (steps.size > cutAt) {
          controller.abort();
        }
      });

      await assert.rejects(window.operator.clusters.create(SPEC, { ...cut, report }, OWN_KEY), { name: 'AbortError' });
      const id = window.operator.snapshots()[0]?.id;
      if (id !== undefined) {
        // Another window, which knows only the state on disk and in the cloud.
        const later = await one.open();
        await later.operator.clusters.resume(id, context());
        ({ operator } = later);
        harness = one;
        assertWhole();
      }
      await one.dispose();
    }
  });

  it('Resume Setup continues at the failed step, whose error is shown until then', async () => {
    harness.world.cloud.fail('createFirewall', 'cloudRefused');

    await assert.rejects(operator.clusters.create(SPEC, context(), OWN_KEY), code('cloudRefused'));

    const failed = operator.snapshots()[0]?.steps.find(({ state }) => state === 'failed');
    assert.equal(failed?.id, 'firewall');
    assert.match(failed.detail ?? '', /createFirewall/);
    await operator.clusters.resume(idOf(), context());
    assertWhole();
  });

  it('Transient errors are retried automatically', async () => {
    const { cloud } = harness.world;
    cloud.fail('listMachinesByTag', 'cloudUnavailable', { times: 3 });
    cloud.fail('hasTag', 'rateLimited');
    harness.world.discoveryFailures = 2;

    await operator.clusters.create(SPEC, context(), OWN_KEY);

    assertWhole();
  });

  it('A token of another account stops a running setup at once, and nothing changes in that account', async () => {
    const { cloud } = harness.world;
    cloud.onCall = (method) => {
      if (method === 'hasTag') {
        cloud.accountUuid = 'account-2';
      }
    };

    await assert.rejects(operator.clusters.create(SPEC, context(), OWN_KEY), code('wrongAccount'));

    assert.deepEqual([cloud.tags.size, cloud.droplets.length], [0, 0]);
  });

  it('A discovery URL of the wrong size is refused before droplets are created', async () => {
    harness.world.discoverySize = 3;

    await assert.rejects(operator.clusters.create(SPEC, context(), OWN_KEY), code('discoveryFailed'));

    assert.equal(harness.world.cloud.droplets.length, 0);
  });

  it('The setup fails when etcd has formed with proxies instead of members', async () => {
    harness.world.cluster.memberCount = 3;

    await assert.rejects(operator.clusters.create(SPEC, context(), OWN_KEY), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'quorumLost'));
      assert.match(error.message, /3 members instead of 5/);
      return true;
    });
  });

  it('When one node does not join etcd during the setup, the error names Replace Node, which is then possible', async () => {
    const { cloud, mute } = harness.world;
    const report = onMessage((message) => {
      if (message.startsWith('Wait for etcd')) mute.add('deis-3');
    });
    const isAdvised = (error: unknown): boolean =>
      ClusterError.is(error) && error.remedy === 'replaceNode' && /deis-3.*run Replace Node on it/i.test(error.message);

    await assert.rejects(operator.clusters.create(SPEC, { ...context(), report }, OWN_KEY), isAdvised);

    await operator.members.forecast(idOf(), 'replace', 'deis-3');
    cloud.droplets = cloud.droplets.filter(({ name }) => name !== 'deis-3');
    await assert.rejects(operator.clusters.resume(idOf(), context()), isAdvised);
    assert.equal(cloud.count('createMachines'), 1);
  });

  it('The error names the node on which swap is not active', async () => {
    harness.world.cluster.swapFails.add('deis-4');

    await assert.rejects(operator.clusters.create(SPEC, context(), OWN_KEY), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'timedOut'));
      assert.match(error.message, /deis-4/);
      return true;
    });
    harness.world.cluster.swapFails.clear();
    await operator.clusters.resume(idOf(), context());
    assertWhole();
  });

  it('The error for a crashing unit names the unit and its node, although deisctl keeps waiting', async () => {
    harness.world.cluster.crashing.add('deis-controller.service');

    await assert.rejects(operator.clusters.create(SPEC, context(), OWN_KEY), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'unitFailed'));
      assert.match(error.message, /deis-controller\.service .* on deis-\d/);
      return true;
    });
  });

  it('Every node pulls the images in advance, and the setup continues where that fails', async () => {
    harness.world.cluster.preseedFails = true;

    await operator.clusters.create(SPEC, context(), OWN_KEY);

    assert.equal(harness.world.cluster.preseeded.size, 5);
    assert.ok(harness.world.log.lines.some((line) => line.includes("deis-1 can't pull images in advance: Failed")));
    assertWhole();
  });

  it('The platform is installed only after swap is verified on every node', async () => {
    harness.world.cluster.swapFails.add('deis-4');

    await assert.rejects(operator.clusters.create(SPEC, context(), OWN_KEY), code('timedOut'));

    assert.deepEqual(harness.world.cluster.started, []);
  });

  it('A node that stops answering after the cluster has formed does not delay the setup', async () => {
    const { id } = await operator.clusters.create(
      { ...SPEC, installPlatform: false, openPorts: false },
      context(),
      OWN_KEY,
    );
    harness.world.mute.add('deis-1');

    await operator.installation.run(id, 'install', context());

    assert.deepEqual(harness.world.cluster.started, ['install platform --router-mesh-size=5']);
  });

  it('Without a platform, the setup ends after the swap', async () => {
    const cluster = await operator.clusters.create(
      { ...SPEC, installPlatform: false, openPorts: true },
      context(),
      OWN_KEY,
    );

    assert.deepEqual(harness.world.cluster.started, []); // No port is opened, since nothing would answer.
    assert.deepEqual(cluster.steps.map(({ id }) => id).slice(-2), ['swapProof', 'outside']);
  });

  it('Only private ports that answer from the Internet are reported as a problem', async () => {
    harness.world.exposed.add('deis-2:2375');

    const cluster = await operator.clusters.create(SPEC, context(), OWN_KEY);

    assert.match(cluster.problem ?? '', /deis-2 answers from the Internet on port 2375/);
  });

  it('The journal and the log contain no secrets', async () => {
    await operator.clusters.create(SPEC, context(), OWN_KEY);

    const { secrets, log } = harness.world;
    const texts = [await readFile(harness.fileOf(idOf()), 'utf8'), ...log.lines];
    for (const secret of secrets.values.values()) {
      assert.ok(
        texts.every((text) => !text.includes(secret) && !text.includes(Buffer.from(secret).toString('base64'))),
      );
    }
    assert.equal(secrets.values.size, 4);
  });

  it('No copy of the private key stays on a node', async () => {
    await operator.clusters.create(SPEC, context(), OWN_KEY);

    for (const node of harness.world.cluster.nodes.values()) {
      assert.ok([...node.files.values()].every((text) => !text.includes('RSA PRIVATE KEY')));
    }
  });

  it('The host keys that the nodes generated are pinned, and other keys are refused', async () => {
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);

    const journal = await harness.journal(id);
    assert.ok(journal.nodes.every(({ hostKeys }) => hostKeys.length === 1 && hostKeys[0] !== journal.bootstrapHostKey));
    const node = harness.world.cluster.node(journal.nodes[0]?.instanceId ?? 0);
    node.files.set('/etc/ssh/ssh_host_ed25519_key.pub', `${journal.bootstrapHostKey ?? ''}\n`);
    await assert.rejects(operator.nodes.connect(id, 'deis-1'), code('hostKeyChanged'));
  });
});
