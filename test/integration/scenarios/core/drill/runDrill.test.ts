import assert from 'node:assert/strict';
import { Duplex } from 'node:stream';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { prepareDrill } from '../../../../../src/core/drill/prepareDrill';
import { DrillRecords } from '../../../../../src/core/drill/recordDrill';
import { isCancelledByDestroy } from '../../../../../src/core/model/errors';
import type { Operator } from '../../../../../src/core/operator';
import { SPEC, unitSeen } from '../../../../samples';
import { context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';

/** A web server whose pages all have status 200. */
const webServer = (): Duplex =>
  new Duplex({
    read: () => undefined,
    write(_request, _encoding, done) {
      this.push('HTTP/1.1 200 OK\r\n\r\n');
      done();
    },
  });

describe('A fault drill', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  const request = { nodes: ['deis-4', 'deis-5'] };

  async function openCluster(instances: number): Promise<void> {
    harness = await Harness.create();
    const { provider, cluster } = harness.world;
    Object.assign(provider.dialer, { connect: () => Promise.resolve(webServer()) });
    const window = await harness.open();
    ({ operator } = window);
    const spec = { ...SPEC, instances, installPlatform: false, openPorts: false };
    ({ id } = await operator.clusters.create(spec, context(), OWN_KEY));
    const router = 'deis-router@1.service';
    cluster.units.set(router, { desiredState: 'launched', options: [] });
    const { observer } = window;
    const snapshots = observer.snapshots.bind(observer);
    observer.snapshots = () =>
      snapshots().map((each) => ({ ...each, state: 'healthy', units: [unitSeen(router, 'active running')] }));
  }
  beforeEach(() => openCluster(5));
  afterEach(() => harness.dispose());

  const nodesOff = (): string[] =>
    harness.world.cloud.droplets.flatMap(({ name, isOn }) => (isOn ? [] : [name])).toSorted();

  it('A fault drill powers two nodes off, and on again at its end', async () => {
    const reports = context();
    const seen = new Set<string>();
    harness.world.cloud.onCall = () => nodesOff().forEach((name) => seen.add(name));

    const report = await operator.drills.run(id, request, reports);

    assert.deepEqual([[...seen].toSorted(), nodesOff()], [request.nodes, []]);
    assert.deepEqual(report.notBack, []);
  });

  it('A fault drill without a router names the next step of a step-by-step setup', async () => {
    const [cluster = assert.fail()] = operator.snapshots();
    for (const [step, message, remedy] of [
      ['swap', /Run Register swapon\.service first/, 'registerSwap'],
      ['openPorts', /Run Start Platform first/, 'startPlatform'],
    ] as const) {
      const guideSteps = [{ id: step, command: '', explanation: '', isDone: false }];
      await assert.rejects(prepareDrill({} as never, { ...cluster, units: [], guideSteps }, {}), { message, remedy });
    }
  });

  it('A fault drill on a name that does not resolve says so first, and still measures the routers', async () => {
    const { keptAnswering, summary, offSeconds, livingRouters } = await operator.drills.run(id, request, context());

    assert.match(summary, /^Visitors got no answer .* does not resolve\.$/);
    assert.deepEqual([livingRouters.requests > 0, livingRouters.failed], [true, 0]);
    assert.deepEqual([keptAnswering, offSeconds < 120], [false, true]);
  });

  it('A fault drill powers no node off if another one has failed since its start', async () => {
    const failing = harness.world.cloud.droplets.find(({ name }) => name === 'deis-1');
    assert.ok(failing !== undefined);
    const report = (message: string): void => {
      if (message.startsWith('Measuring')) failing.isOn = false;
    };

    await assert.rejects(operator.drills.run(id, request, { ...context(), report }), {
      code: 'breaksQuorum',
      message: /without deis-4 and deis-5, 2 of 5 etcd members are up, 3 needed/,
    });

    assert.deepEqual(nodesOff(), ['deis-1']);
  });

  it('A fault drill that is cancelled powers its nodes on again', async () => {
    const controller = new AbortController();
    const report = (message: string): void => {
      if (message.startsWith('Powering off')) controller.abort();
    };

    await assert.rejects(operator.drills.run(id, request, { signal: controller.signal, report }), {
      code: 'drillStopped',
      message: 'The fault drill was stopped. deis-4 and deis-5 are powered on again.',
    });

    assert.deepEqual([nodesOff(), await new DrillRecords(harness.folder).clusterIds()], [[], []]);
  });

  /** Begins to destroy the cluster when both nodes are off. Time stands still until the destroy ends the drill. */
  async function destroyDuringDrill(
    user = new AbortController(),
    beforeDestroy = (): void => undefined,
  ): Promise<void> {
    const { clock } = harness.world;
    const sleep = clock.sleep.bind(clock);
    let isTimeStopped = false;
    clock.sleep = async (ms, signal) => {
      if (isTimeStopped && signal?.aborted === false) {
        await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
        isTimeStopped = !isCancelledByDestroy(signal.reason);
      }
      await sleep(ms, signal);
    };
    let destroyed: Promise<void> | undefined;
    const report = (message: string): void => {
      if (!message.startsWith('Everything answers')) return;
      isTimeStopped = true;
      beforeDestroy();
      destroyed = operator.clusters.destroy(id, context());
    };

    await assert.rejects(operator.drills.run(id, request, { signal: user.signal, report }), isCancelledByDestroy);
    await destroyed;
  }

  it('A fault drill ends at once when its cluster is destroyed, and powers no node on', async () => {
    await destroyDuringDrill();

    const { actions, droplets } = harness.world.cloud;
    assert.deepEqual([[...actions.values()].map(({ type }) => type), droplets], [['power_off', 'power_off'], []]);
  });

  it('A fault drill that powers its nodes on after a cancel ends at once when its cluster is destroyed', async () => {
    const { cloud } = harness.world;
    const user = new AbortController();

    await destroyDuringDrill(user, () => {
      cloud.actionMs = 60_000;
      user.abort();
    });

    assert.deepEqual(cloud.droplets, []);
  });

  it('A fault drill on two nodes of a cluster that survives the loss of one asks for one node', async () => {
    await harness.dispose();
    await openCluster(3);

    const refused = {
      code: 'invalidInput',
      message: 'This cluster survives the loss of only one node. Choose a single node.',
    };
    await assert.rejects(operator.drills.preview(id, { nodes: ['deis-2', 'deis-3'] }, context()), refused);

    assert.deepEqual((await operator.drills.preview(id, { nodes: ['deis-3'] }, context())).nodes, ['deis-3']);
  });
});
