import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import { ClusterError } from '../../../../../../src/core/model/errors';
import type { Operator } from '../../../../../../src/core/operator';
import { unitPlan } from '../../../../../../src/platforms/deis/units/unitSteps';
import { disposeClusters } from '../../../../../../practice/test/unit/node/fakes';
import { storeOnFourNodes } from '../../../../../../practice/test/unit/node/store';
import { JournalFile } from '../../../../../../src/core/steps/journalFile';
import { unitsPart } from '../../../../../../src/platforms/deis/repair/unitsPart';
import { onMessage } from '../../../../../onMessage';
import { SETTINGS, SPEC } from '../../../../../samples';
import { code, context, FakeObserver, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';
import { runOnHosts } from '../../../../../unit/platforms/deis/nodes/hostsRun';

const ROUTER = 'deis-router@1.service';

describe('One unit of a cluster', () => {
  let harness: Harness;
  let operator: Operator;
  let observer: FakeObserver;
  let id: string;
  before(async () => {
    harness = await Harness.create();
    ({ operator, observer } = await harness.open());
    ({ id } = await operator.clusters.create({ ...SPEC, openPorts: false }, context(), OWN_KEY));
  });
  after(() => harness.dispose());

  it('Start Unit fails for a unit that keeps crashing, although it runs for a moment after each start', async () => {
    const { crashing } = harness.world.cluster;
    crashing.add(ROUTER);

    await assert.rejects(operator.units.run(id, ROUTER, 'start', context()), {
      code: 'unitFailed',
      message: /does not stay up/,
    });
    crashing.delete(ROUTER);
    await operator.units.run(id, ROUTER, 'start', context());
  });

  it('Start Unit starts a unit that was stopped with systemctl on its node, which fleet does not do', async () => {
    const { cluster, platform } = harness.world;
    const { fleet } = platform.clients;
    const listInstances = fleet.listInstances.bind(fleet);
    const isStarted = (): boolean =>
      cluster.running().some(({ commands }) => commands.includes(`sudo systemctl start --no-block ${ROUTER}`));
    fleet.listInstances = async (node, signal) =>
      (await listInstances(node, signal)).map((row) =>
        row.name === ROUTER && !isStarted() ? { ...row, active: 'inactive', sub: 'dead' } : row,
      );

    await operator.units.run(id, ROUTER, 'start', context());

    assert.ok(isStarted());
    fleet.listInstances = listInstances;
  });

  it('Repair Cluster does not count a unit as restored that keeps crashing', async () => {
    const { provider, secrets, log } = harness.world;
    const { crashing, units } = harness.world.cluster;
    const journal = new JournalFile(harness.fileOf(id), await harness.journal(id));
    const { signal } = new AbortController();
    const run = {
      clusterId: id,
      provider,
      platform: harness.world.platform,
      journal,
      secrets,
      log,
      signal,
      settings: SETTINGS,
      report: () => undefined,
    };
    const unit = units.get(ROUTER) ?? assert.fail('no unit');
    unit.desiredState = 'loaded';
    crashing.add(ROUTER);

    await assert.rejects(unitsPart.restore(run), { code: 'unitFailed', message: /keeps crashing on / });
    crashing.delete(ROUTER);
  });

  describe('A destroyed unit, and trouble with etcd during Repair Cluster', () => {
    const LOGGER = 'deis-logger.service';
    /** Destroys a unit, then repairs the cluster. `onSwap` is called between the check and the repair of the units. */
    const repair = async (onSwap: () => void): Promise<void> => {
      harness.world.cluster.units.delete(LOGGER);
      const report = onMessage((message) => {
        if (message === 'Restore swap') onSwap();
      });
      await operator.repairs.restore(id, { ...context(), report });
    };

    it('Repair Cluster restores a destroyed unit although etcd elects a leader meanwhile', async () => {
      const { clock, cluster } = harness.world;
      const hasQuorum = cluster.hasQuorum.bind(cluster);
      let electedAt = 0;
      cluster.hasQuorum = () => clock.now() >= electedAt && hasQuorum();

      await repair(() => (electedAt = clock.now() + 3_000));

      assert.notEqual(electedAt, 0);
      assert.equal(cluster.units.get(LOGGER)?.desiredState, 'launched');
      cluster.hasQuorum = hasQuorum;
    });

    it('Repair Cluster does not report a destroyed unit as restored if etcd loses its quorum before', async () => {
      const { droplets } = harness.world.cloud;
      const lose = (): void => droplets.forEach((droplet) => (droplet.isOn = /-[12]$/.test(droplet.name)));

      await assert.rejects(repair(lose), { code: 'quorumLost', message: /Powered off: deis-3, deis-4, deis-5/ });

      for (const droplet of droplets) droplet.isOn = true;
      await repair(() => undefined);
    });
  });

  it('Repair Cluster offers to keep fewer routers, and then does not undo the scale-down', async () => {
    const { units } = harness.world.cluster;
    const last = units.get('deis-router@5.service') ?? assert.fail('no unit');
    units.delete('deis-router@5.service');
    const missing = ['deis-router@5.service, which was destroyed'];
    assert.deepEqual(await operator.repairs.find(id, context()), { missing, left: [], routersToKeep: 4 });

    await operator.repairs.keepRouters(id, context());

    assert.deepEqual(await operator.repairs.restore(id, context()), { missing: [], left: [] });
    assert.ok(!units.has('deis-router@5.service'));
    units.set('deis-router@5.service', last);
    assert.deepEqual(await operator.repairs.find(id, context()), { missing: [], left: [] });
  });

  /** The router's row on deis-1, as the tree shows it. */
  const showRouter = (): void => {
    const snapshots = FakeObserver.prototype.snapshots.bind(observer);
    const [row = assert.fail('no instance')] = harness.world.cluster.instances().filter(({ name }) => name === ROUTER);
    const units = [{ ...row, node: 'deis-1', isGlobal: false, isStale: true }];
    observer.snapshots = () => snapshots().map((snapshot) => ({ ...snapshot, units }));
  };

  it('When the nodes are too busy for a read, neither the text nor the button is Resume Setup', async (t) => {
    t.mock.method(harness.world.platform.clients.fleet, 'getUnit', () =>
      Promise.reject(new ClusterError('No answer in time.', { code: 'timedOut' })),
    );

    await assert.rejects(operator.units.readFile(id, ROUTER, context().signal), {
      message: /too busy to answer.* Run the same command/,
      remedy: 'refresh',
    });
  });

  it('When a node is too busy to restart a unit, the error names the same command, not Resume Setup', async () => {
    const { nodes } = harness.world.provider;
    const connect = nodes.connect.bind(nodes);
    nodes.connect = async (endpoint, signal) => ({
      ...(await connect(endpoint, signal)),
      exec: () => Promise.reject(new ClusterError('No answer in time.', { code: 'timedOut' })),
    });
    showRouter();

    await assert.rejects(operator.units.run(id, ROUTER, 'restart', context()), {
      message: 'Node deis-1 is too busy to answer: No answer in time. Run the same command to try again.',
      remedy: 'refresh',
    });
    nodes.connect = connect;
  });

  it('The button of an error follows from its remedy, whatever its message says', async (t) => {
    const { nodes } = harness.world.provider;
    const connect = nodes.connect.bind(nodes);
    t.after(() => void (nodes.connect = connect));
    showRouter();
    for (const [message, remedy, button] of [
      ['Finish the setup first.', 'resumeSetup', 'resumeSetup'],
      ['Resume Setup would not help.', 'tryAgain', 'refresh'],
    ] as const) {
      nodes.connect = async (endpoint, signal) => ({
        ...(await connect(endpoint, signal)),
        exec: () => Promise.reject(new ClusterError(message, { code: 'unitFailed', remedy })),
      });

      await assert.rejects(operator.units.run(id, ROUTER, 'restart', context()), { message, remedy: button });
    }
  });

  it('Without quorum, a unit that still serves is not restarted', async () => {
    const { cloud, cluster } = harness.world;
    showRouter();
    for (const droplet of cloud.droplets) droplet.isOn = /-[12]$/.test(droplet.name);

    await assert.rejects(operator.units.run(id, ROUTER, 'restart', context()), code('quorumLost'));

    const commands = cluster.running().flatMap((node) => node.commands);
    assert.ok(!commands.some((command) => command.includes('systemctl restart')));
  });
});

describe('Restarting a unit', () => {
  afterEach(disposeClusters);

  it('A restart of a unit is requested again after the connection broke before the request', async () => {
    const { simulation, hosts, first } = await storeOnFourNodes();
    let isBroken = true;
    const onCommand = (command: string): void => {
      if (isBroken && command.startsWith('sudo systemctl restart')) {
        throw new ClusterError('Connection lost.', { code: 'sshClosed' });
      }
    };
    const { run } = runOnHosts(simulation, hosts, { onCommand });
    const unit = 'deis-store-daemon.service';
    const started = async (): Promise<string> =>
      (await first.run(`systemctl show ${unit} -p ActiveEnterTimestampMonotonic`)).stdout;
    const before = await started();
    const [step = assert.fail('no step')] = unitPlan('restart', { unit, nodes: [first.name] });

    await assert.rejects(step.apply(run), code('sshClosed'));
    isBroken = false;
    await step.apply(run);

    assert.notEqual(await started(), before);
  });
});
