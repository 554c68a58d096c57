import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { ClusterError, isCancelled } from '../../../src/core/model/errors';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import { onMessage } from '../../onMessage';
import { Computer, context, slowDownBeforeStart } from './window';
import { BARE, fileSecrets, openReadyClusterOn } from '../readyCluster';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';

/** Rows of the platform that run, as the window shows them. */
const running = ({ units }: ClusterSnapshot): number =>
  units.filter(({ name, sub, isStale }) => name.startsWith('deis-') && sub === 'running' && !isStale).length;

describe('the commands singly, on the practice cloud', SUITE_LIMIT, () => {
  const computer = new Computer(fileSecrets);
  let operator: Operator;
  let id: string;
  const snapshot = (): ClusterSnapshot => {
    const cluster = operator.snapshots().find((candidate) => candidate.id === id);
    assert.ok(cluster !== undefined);
    return cluster;
  };
  before(async () => {
    ({ operator, id } = await openReadyClusterOn(computer, BARE));
  });
  after(() => computer.dispose());

  it('Each platform command can run twice: configure, install, start, stop, uninstall', async () => {
    for (const [verb, rows] of [
      ['configure', 0],
      ['install', 0],
      ['start', 41],
      ['install', 41],
      ['stop', 0],
      ['uninstall', 0],
    ] as const) {
      await operator.installation.run(id, verb, context());
      await operator.installation.run(id, verb, context());
      assert.equal(running(snapshot()), rows, verb);
    }
    assert.equal(snapshot().units.filter(({ name }) => name.startsWith('deis-')).length, 0);
    await operator.installation.registerSwap(id, context());
    assert.equal(snapshot().units.filter(({ name, sub }) => name === 'swapon.service' && sub === 'exited').length, 5);
  });

  it('A second window can’t run a platform command during the first one’s, and can continue it afterwards', async () => {
    const other = await computer.open();
    await operator.installation.run(id, 'install', context());
    await operator.speeds.change('practice', 60); // So that the start is still running when `report` acts.
    const controller = new AbortController();
    let refused: Promise<void> | undefined;
    const report = onMessage((message) => {
      refused ??= message.startsWith('Start the platform')
        ? assert.rejects(other.installation.run(id, 'stop', context()), { code: 'locked' })
        : undefined;
      if (/: [1-9]\d* of 41/.test(message)) {
        void refused?.then(() => controller.abort());
      }
    });

    await assert.rejects(operator.installation.run(id, 'start', { signal: controller.signal, report }), isCancelled);
    await refused;
    await operator.speeds.change('practice', 'max');
    await other.installation.run(id, 'start', context());

    await operator.refresh(id);
    assert.equal(running(snapshot()), 41);
    computer.close(other);
  });

  it('A node that is powered off and on again is ready, with its swap verified', async () => {
    assert.match(
      (await operator.nodes.forecastPowerOff(id, 'deis-2')).sentence,
      /4 of 5 etcd members are up; 1 more may fail/,
    );

    await operator.nodes.power(id, 'deis-2', 'power_off', context());

    const off = snapshot();
    assert.deepEqual([off.state, off.nodes.find(({ name }) => name === 'deis-2')?.state], ['degraded', 'off']);
    await operator.nodes.power(id, 'deis-3', 'power_off', context());
    const forecast = await operator.nodes.forecastPowerOff(id, 'deis-4');
    assert.deepEqual([forecast.membersUpAfter, forecast.breaksQuorum], [2, true]);
    await assert.rejects(
      operator.nodes.power(id, 'deis-4', 'reboot', context()),
      /This would break the quorum: without deis-4, 2 of 5/,
    );

    await operator.nodes.power(id, 'deis-3', 'power_on', context());
    const steps = context();
    await operator.nodes.power(id, 'deis-2', 'power_on', steps);
    assert.ok(steps.reports.some((step) => step.startsWith('Verify swap on deis-2')));
    assert.deepEqual(
      snapshot().nodes.map(({ state }) => state),
      ['ready', 'ready', 'ready', 'ready', 'ready'],
    );
  });
});

describe('a setup that is interfered with, on the practice cloud', SUITE_LIMIT, () => {
  const computer = new Computer();
  after(() => computer.dispose());

  it('A setup names the node that lost its power during the platform start, and Resume Setup finishes it', async () => {
    const operator = await computer.open();
    await operator.speeds.change('practice', 'max');
    let isOff = false;
    const report = onMessage((message) => {
      slowDownBeforeStart(operator, message);
      if (!isOff && /Start the platform: [1-9]/.test(message)) {
        isOff = true;
        void powerOffBehindOurBack(operator);
      }
    });

    const failed = await operator.clusters.create(PRACTICE_SPEC, { ...context(), report }).then(
      () => undefined,
      (error: unknown) => error,
    );

    await operator.speeds.change('practice', 'max');
    const id = operator.snapshots()[0]?.id ?? '';
    assert.ok(ClusterError.is(failed), String(failed));
    assert.deepEqual([failed.code, failed.remedy], ['timedOut', 'powerOnNode'], failed.message);
    assert.match(failed.message, /deis-5 is missing.*Power on/);
    await operator.nodes.power(id, 'deis-5', 'power_on', context());
    const cluster = await operator.clusters.resume(id, context());
    assert.deepEqual([cluster.state, running(cluster)], ['healthy', 41]);
    await operator.clusters.destroy(id, context());
  });

  /** As somebody does in the provider's own panel: our lock does not know of it. */
  async function powerOffBehindOurBack(operator: Operator): Promise<void> {
    const connection = await operator.nodes.connect(operator.snapshots()[0]?.id ?? '', 'deis-5');
    await connection.exec(['sudo', 'poweroff']).catch(() => undefined);
    connection.dispose();
  }
});
