import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { Operator } from '../../../../../src/core/operator';
import type { OperationContext } from '../../../../../src/core/model/cluster/requests';
import { onMessage } from '../../../../onMessage';
import { SPEC } from '../../../../samples';
import { context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';

const TEN_MINUTES_MS = 10 * 60_000;

describe('Cluster without quorum', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  before(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, openPorts: false }));
    for (const droplet of harness.world.cloud.droplets) {
      if (/-[345]$/.test(droplet.name)) droplet.isOn = false;
    }
  });
  after(() => harness.dispose());

  const verbs: Record<string, (context: OperationContext) => Promise<unknown>> = {
    configure: (each) => operator.installation.run(id, 'configure', each),
    install: (each) => operator.installation.run(id, 'install', each),
    start: (each) => operator.installation.run(id, 'start', each),
    stop: (each) => operator.installation.run(id, 'stop', each),
    uninstall: (each) => operator.installation.run(id, 'uninstall', each),
    'configure with a new domain': (each) => operator.platformConfig.change(id, { domain: 'example.com' }, each),
    'show a unit file': (each) => operator.units.readFile(id, 'deis-router@1.service', each.signal),
    'register swap': (each) => operator.installation.registerSwap(id, each),
    'replace a node': (each) => operator.members.replace(id, 'deis-3', each),
    'add a node': (each) => operator.members.add(id, each),
    resume: (each) => operator.clusters.resume(id, each),
  };
  for (const [name, run] of Object.entries(verbs)) {
    it(`Without quorum, ${name} fails within 10 minutes and names the powered-off nodes`, async () => {
      const from = harness.world.clock.now();
      await assert.rejects(run(context()), (error: unknown) => {
        assert.ok(ClusterError.is(error, 'quorumLost'), String(error));
        assert.match(error.message, /2 of 5 members are up, 3 needed.*Powered off: deis-3, deis-4, deis-5\. Power on/);
        return true;
      });
      assert.ok(harness.world.clock.now() - from < TEN_MINUTES_MS);
    });
  }
});

describe('Cluster whose nodes can not be reached from this computer', () => {
  it('Commands do not say that quorum is lost while no node can be reached on SSH', async () => {
    const harness = await Harness.create();
    try {
      const { operator } = await harness.open();
      const { id } = await operator.clusters.create({ ...SPEC, openPorts: false }, context(), OWN_KEY);
      for (const { name } of harness.world.cloud.droplets) harness.world.mute.add(name);

      await assert.rejects(operator.installation.run(id, 'stop', context()), {
        code: 'sshBlocked',
        message: /^None of the nodes answers on SSH.*port 22/,
      });
      const { left } = await operator.repairs.find(id, context());
      assert.match(left.join(), /this computer can't reach any node/);
    } finally {
      await harness.dispose();
    }
  });
});

describe('Cluster that loses its quorum during a command', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, openPorts: false }));
  });
  afterEach(() => harness.dispose());

  const verbs: Record<string, (context: OperationContext) => Promise<unknown>> = {
    'Stop Platform': (each) => operator.installation.run(id, 'stop', each),
    'Uninstall Platform': async (each) => {
      await operator.installation.run(id, 'stop', context());
      await operator.installation.run(id, 'uninstall', each);
    },
    'Start Unit': (each) => operator.units.run(id, 'deis-router@1.service', 'start', each),
    'Repair Cluster': (each) => {
      harness.world.cluster.units.delete('deis-logger.service');
      return operator.repairs.restore(id, each);
    },
  };
  for (const [name, run] of Object.entries(verbs)) {
    it(`${name} names a quorum that is lost while it waits for units within 10 minutes`, async () => {
      const { clock, cloud } = harness.world;
      let lostAt: number | undefined;
      const report = onMessage((message) => {
        if (lostAt !== undefined || !/: (\d+ units are|active|waiting for|all units are running)/.test(message)) return;
        lostAt = clock.now();
        for (const droplet of cloud.droplets) droplet.isOn = /-[12]$/.test(droplet.name);
      });

      await assert.rejects(run({ ...context(), report }), {
        code: 'quorumLost',
        message: /2 of 5 members are up, 3 needed.*Powered off: deis-3, deis-4, deis-5\. Power on/,
      });

      assert.ok(clock.now() - (lostAt ?? 0) < TEN_MINUTES_MS);
    });
  }
});
