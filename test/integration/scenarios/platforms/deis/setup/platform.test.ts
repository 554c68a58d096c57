import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../../src/core/model/errors';
import { addressKey, platformUnits } from '../../../../../../src/platforms/deis/model/platformUnits';
import type { Operator } from '../../../../../../src/core/operator';
import { JournalFile } from '../../../../../../src/core/steps/journalFile';
import { onMessage } from '../../../../../onMessage';
import { code, context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';
import { SPEC } from '../../../../../samples';

describe('Platform commands', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false }));
  });
  afterEach(() => harness.dispose());

  const running = (): number => harness.world.cluster.instances().filter(({ sub }) => sub === 'running').length;

  it('Configure Platform sets the domain and the key without printing secrets', async () => {
    await operator.installation.run(id, 'configure', context());

    const { etcdKeys } = harness.world.cluster;
    const address = (await harness.journal(id)).nodes[0]?.publicAddress ?? '';
    assert.equal(etcdKeys.get('/deis/platform/domain'), `${address.replaceAll('.', '-')}.sslip.io`);
    assert.equal(
      Buffer.from(etcdKeys.get('/deis/platform/sshPrivateKey') ?? '', 'base64').toString(),
      OWN_KEY.privateKey,
    );
    assert.ok(harness.world.log.lines.every((line) => !line.includes('BEGIN') && !line.includes('LS0tLS1C')));
  });

  it('Each platform command completes its work and does nothing when run again', async () => {
    const { cluster } = harness.world;
    for (const [verb, done] of [
      ['install', (): boolean => cluster.units.size === 18 && running() === 0],
      ['start', (): boolean => running() === 41],
      ['stop', (): boolean => cluster.units.size === 18 && running() === 0],
      ['uninstall', (): boolean => [...cluster.units.keys()].join() === 'swapon.service'],
    ] as const) {
      await operator.installation.run(id, verb, context());
      assert.ok(done(), verb);
      const before = cluster.started.length;
      await operator.installation.run(id, verb, context());
      assert.equal(cluster.started.length, before, `${verb} again does nothing`);
    }
  });

  it('Installing missing units does not stop the running ones', async () => {
    await operator.installation.run(id, 'start', context());
    harness.world.cluster.units.delete('deis-router@4.service');
    harness.world.cluster.units.delete('deis-logger.service');

    await operator.installation.run(id, 'install', context());

    assert.equal(harness.world.cluster.started.at(-1), 'install logger router@4');
    assert.equal(running(), 39, 'the running units still run');
  });

  it('The number of routers set by deisctl scale is kept', async () => {
    const { cluster } = harness.world;
    await operator.installation.run(id, 'start', context());
    cluster.units.delete('deis-router@4.service');
    cluster.units.delete('deis-router@5.service');

    await operator.installation.run(id, 'stop', context());
    await operator.installation.run(id, 'start', context());

    assert.equal(running(), 39);
    assert.equal(cluster.units.size, 16);
  });

  it('Start Platform follows a start that another window began', async () => {
    const { clock, cluster } = harness.world;
    await operator.installation.run(id, 'install', context());
    const controller = new AbortController();
    const report = onMessage((message) => {
      if (/[1-9]\d* of 41/.test(message)) {
        controller.abort();
      }
    });
    await assert.rejects(operator.installation.run(id, 'start', { signal: controller.signal, report }), {
      name: 'AbortError',
    });
    assert.ok(running() > 0 && running() < 41);

    const other = await harness.open();
    await other.operator.installation.run(id, 'start', context());

    assert.equal(running(), 41);
    assert.equal(cluster.started.filter((verb) => verb === 'start platform').length, 1);
    assert.ok(clock.now() > 0);
  });

  it('The start continues on another node when its node loses power', async () => {
    const { cloud, cluster } = harness.world;
    await operator.installation.run(id, 'install', context());
    let isCut = false;
    const report = onMessage((message) => {
      const job = cluster.jobs.get('deis-start-platform');
      if (!isCut && job !== undefined && /: [1-9]\d* of 41/.test(message)) {
        isCut = true;
        job.node.droplet.isOn = false;
        // The node is powered on again a minute later.
        void harness.world.clock.sleep(60_000).then(() => {
          job.node.droplet.isOn = true;
          job.node.droplet.bootedAt = harness.world.clock.now();
        });
      }
    });

    await operator.installation.run(id, 'start', { ...context(), report });

    assert.ok(isCut);
    assert.equal(running(), 41);
    assert.equal(cluster.started.filter((verb) => verb === 'start platform').length, 2);
    assert.equal(cloud.droplets.length, 5);
  });

  for (const left of [4, 3]) {
    it(`The error names the missing node when the platform runs on ${left} of 5 nodes`, async () => {
      const { cloud, cluster } = harness.world;
      cloud.droplets.slice(0, 5 - left).forEach((droplet) => (droplet.isOn = false));
      cluster.unplaceable.add('deis-router@5.service');

      await assert.rejects(operator.installation.run(id, 'start', context()), (error: unknown) => {
        assert.ok(ClusterError.is(error, 'timedOut') && error.remedy === 'powerOnNode');
        assert.match(error.message, left === 4 ? /^deis-5 is missing from fleet/ : /deis-5 are missing from fleet/);
        return true;
      });
    });
  }

  it('When a node was deleted, Start Platform names Replace Node, and Resume Setup if its replacement has begun', async () => {
    const { cloud, cluster } = harness.world;
    const lost = cloud.droplets[0]?.name ?? assert.fail('no droplet');
    cloud.droplets.shift();
    cluster.unplaceable.add('deis-router@5.service');

    await assert.rejects(operator.installation.run(id, 'start', context()), {
      message: new RegExp(`^${lost} is missing from fleet, .* ${lost} was deleted\\. Run Replace Node\\.$`),
      remedy: 'replaceNode',
    });
    const journal = new JournalFile(harness.fileOf(id), await harness.journal(id));
    await journal.change((data) => {
      data.nodeChange = { verb: 'replace', node: lost };
    });
    await assert.rejects(operator.installation.run(id, 'start', context()), {
      message: new RegExp(`Replacing ${lost} is not finished\\. Run Resume Setup to continue\\.$`),
      remedy: 'resumeSetup',
    });
  });

  it('The start fails when a unit is not scheduled although all machines are available', async () => {
    harness.world.cluster.unplaceable.add('deis-router@5.service');

    await assert.rejects(operator.installation.run(id, 'start', context()), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'unitFailed') && error.remedy === 'startPlatform');
      assert.match(error.message, /deis-router@5\.service was not scheduled on any machine/);
      return true;
    });
  });

  it('Errors name the command that failed, not Resume Setup', async () => {
    harness.world.cluster.swapFails.add('deis-2');

    await assert.rejects(operator.installation.registerSwap(id, context()), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'timedOut') && error.remedy === 'registerSwap');
      assert.match(error.message, / on deis-2.* Run Register swapon\.service to try again\.$/);
      return true;
    });
  });

  it('A start continues when fleet does not answer for two minutes', async () => {
    const { cluster, clock } = harness.world;
    cluster.silentUntil = clock.now() + 60_000;
    let isSilenced = false;
    const report = onMessage((message) => {
      if (!isSilenced && message.includes('of 41')) {
        isSilenced = true;
        cluster.silentUntil = clock.now() + 120_000;
      }
    });

    await operator.installation.run(id, 'start', { ...context(), report });

    assert.ok(isSilenced);
    assert.equal(running(), 41);
  });

  it("A second window can't run a command while the first one does", async () => {
    const other = await harness.open();
    let refused: Promise<unknown> | undefined;
    const { fleet } = harness.world.platform.clients;
    const listUnits = fleet.listUnits.bind(fleet);
    fleet.listUnits = async (...args) => {
      await (refused ??= assert.rejects(other.operator.installation.run(id, 'stop', context()), code('locked')));
      return await listUnits(...args);
    };

    await operator.installation.run(id, 'install', context());

    assert.ok(refused !== undefined);
    await refused;
  });

  it('The error for missing unit files names the setting to change', async () => {
    harness.world.cluster.hasDeisctl = false;

    await assert.rejects(operator.installation.run(id, 'install', context()), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'timedOut') && error.remedy === 'openSettings');
      assert.match(error.message, /could download Deis' unit files.*deis\.mirrorUrl/);
      return true;
    });
  });

  it("The platform starts without a builder that can't start, and the reason is shown", async () => {
    harness.world.cluster.crashing.add('deis-builder.service');

    await operator.installation.run(id, 'start', context());

    assert.match((await harness.journal(id)).builderProblem ?? '', /^deis-builder\.service can't start on deis-\d/);
    assert.equal(running(), 40);
  });

  it('A start does not succeed while a component keeps crashing', async () => {
    await operator.installation.run(id, 'start', context());
    harness.world.cluster.crashing.add('deis-logger.service');

    for (let second = 0; second < 6; second += 1) {
      await harness.world.clock.sleep(1_000);
      await assert.rejects(operator.installation.run(id, 'start', context()), (error: unknown) => {
        assert.ok(ClusterError.is(error, 'unitFailed'));
        assert.match(error.message, /^deis-logger\.service keeps crashing on deis-\d/);
        return true;
      });
    }
  });

  it('A start does not succeed while a component crashes each time its boot script has slept for 21 seconds', async () => {
    const { cluster, clock } = harness.world;
    await operator.installation.run(id, 'start', context());
    cluster.crashing.add('deis-registry@1.service');
    cluster.crashAfterMs = 22_000;
    await clock.sleep(27_000 - (clock.now() % 27_000)); // It has just started again.

    await assert.rejects(operator.installation.run(id, 'start', context()), {
      code: 'unitFailed',
      message: /^deis-registry@1\.service keeps crashing on deis-\d/,
    });
    await assert.rejects(operator.units.run(id, 'deis-registry@1.service', 'start', context()), {
      code: 'unitFailed',
      message: /does not stay up/,
    });
  });

  it('A start ends as soon as the components have published their addresses', async () => {
    const { clock, cluster } = harness.world;
    await operator.installation.run(id, 'install', context());
    for (const { name } of platformUnits(5)) {
      for (const { primaryIp } of cluster.machines()) {
        const key = addressKey(name, primaryIp);
        if (key !== undefined) cluster.etcdKeys.set(key, primaryIp);
      }
    }
    const from = clock.now();

    await operator.installation.run(id, 'start', context());

    assert.ok(clock.now() - from < 10_000, `${clock.now() - from} ms`);
  });

  it('A start succeeds although etcd elects a leader while the addresses of the components are read', async () => {
    const { etcdKeys } = harness.world.cluster;
    const read = etcdKeys.get.bind(etcdKeys);
    etcdKeys.get = (key) => {
      if (!key.endsWith('/host')) return read(key);
      throw new ClusterError('etcd on deis-1 has lost quorum.', { code: 'quorumLost', remedy: 'powerOnNode' });
    };

    await operator.installation.run(id, 'start', context());

    assert.equal(running(), 41);
  });

  it('Start Platform needs a few seconds when everything has been running for a minute', async () => {
    const { clock } = harness.world;
    await operator.installation.run(id, 'start', context());
    await clock.sleep(60_000);
    const from = clock.now();

    await operator.installation.run(id, 'start', context());

    assert.ok(clock.now() - from < 5_000, `${clock.now() - from} ms`);
  });

  it('Stop and Uninstall Platform ignore a store-admin that an operator has installed', async () => {
    await operator.installation.run(id, 'start', context());
    const admin = { desiredState: 'launched' as const, options: [] };
    harness.world.cluster.units.set('deis-store-admin.service', admin);

    await operator.installation.run(id, 'stop', context());
    await operator.installation.run(id, 'uninstall', context());

    assert.ok(harness.world.cluster.units.has('deis-store-admin.service'));
  });
});
