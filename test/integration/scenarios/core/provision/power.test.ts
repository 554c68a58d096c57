import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Operator } from '../../../../../src/core/operator';
import type { MemberStatus } from '../../../../../src/core/provision/memberStatus';
import { forecastPowerOff } from '../../../../../src/core/nodes/powerForecast';
import { privateKeySecret } from '../../../../../src/core/model/cluster/secretKeys';
import { onMessage } from '../../../../onMessage';
import { code, context, Harness } from '../../../../unit/fakes/harness';
import { SPEC } from '../../../../samples';

describe('Power commands', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false }));
  });
  afterEach(() => harness.dispose());

  const droplet = (name: string): { isOn: boolean; bootedAt: number } => {
    const found = harness.world.cloud.droplets.find((candidate) => candidate.name === name);
    assert.ok(found !== undefined);
    return found;
  };

  it('Power Off turns off only that node, once', async () => {
    await operator.nodes.power(id, 'deis-2', 'power_off', context());
    await operator.nodes.power(id, 'deis-2', 'power_off', context());

    assert.deepEqual([droplet('deis-2').isOn, droplet('deis-1').isOn], [false, true]);
    assert.equal(harness.world.cloud.count('actOnMachine'), 1);
  });

  it('Power On ends when the node is an etcd member again and its swap is verified', async () => {
    await operator.nodes.power(id, 'deis-2', 'power_off', context());
    const steps = context();

    await operator.nodes.power(id, 'deis-2', 'power_on', steps);

    const { machines } = { machines: harness.world.cluster.machines() };
    assert.equal(machines.length, 5);
    assert.ok(steps.reports.some((report) => report.includes('Verify swap on deis-2')));
  });

  it('Power On does not end while the swap is inactive', async () => {
    await operator.nodes.power(id, 'deis-2', 'power_off', context());
    harness.world.cluster.swapFails.add('deis-2');

    await assert.rejects(operator.nodes.power(id, 'deis-2', 'power_on', context()), /Verify swap on deis-2/);
  });

  it('A reboot that the API did not accept is requested again', async () => {
    const before = droplet('deis-3').bootedAt;
    harness.world.cloud.fail('actOnMachine', 'cloudUnavailable');

    await operator.nodes.power(id, 'deis-3', 'reboot', context());

    assert.ok(droplet('deis-3').bootedAt > before);
  });

  it('A reboot without a reply is not requested twice', async () => {
    const before = droplet('deis-3').bootedAt;
    harness.world.cloud.fail('actOnMachine', 'outcomeUnknown', { isAfterEffect: true });

    await operator.nodes.power(id, 'deis-3', 'reboot', context());

    assert.ok(droplet('deis-3').bootedAt > before);
    assert.equal(harness.world.cloud.count('actOnMachine'), 1);
  });

  it('A power-off whose request was lost is requested again', async () => {
    harness.world.cloud.fail('actOnMachine', 'outcomeUnknown');

    await operator.nodes.power(id, 'deis-2', 'power_off', context());

    assert.equal(droplet('deis-2').isOn, false);
  });

  it("A power-off or reboot that the API keeps failing is reported with the API's error", async () => {
    harness.world.cloud.fail('actOnMachine', 'outcomeUnknown', { times: 100 });

    for (const verb of ['power_off', 'reboot'] as const)
      await assert.rejects(
        operator.nodes.power(id, 'deis-2', verb, context()),
        /The fake cloud failed at actOnMachine/,
      );
  });

  it('A reboot whose request was lost is requested again', async () => {
    const before = droplet('deis-3').bootedAt;
    harness.world.cloud.fail('actOnMachine', 'outcomeUnknown');

    await operator.nodes.power(id, 'deis-3', 'reboot', context());

    assert.ok(droplet('deis-3').bootedAt > before);
  });

  it('Power Off and Power On whose replies are lost are requested once, although the droplet reacts late', async () => {
    const { cloud } = harness.world;
    cloud.actionMs = 10_000;
    const steps = context();
    cloud.fail('actOnMachine', 'outcomeUnknown', { isAfterEffect: true });
    await operator.nodes.power(id, 'deis-2', 'power_off', context());
    assert.equal(droplet('deis-2').isOn, false);

    cloud.fail('actOnMachine', 'outcomeUnknown', { isAfterEffect: true });
    await operator.nodes.power(id, 'deis-2', 'power_on', steps);

    assert.ok(droplet('deis-2').isOn);
    assert.equal(cloud.count('actOnMachine'), 2);
    assert.ok(steps.reports.some((report) => report.includes('Verify swap on deis-2')));
  });

  it('A power command for a node whose droplet was deleted offers Replace Node', async () => {
    const { cloud } = harness.world;
    cloud.droplets = cloud.droplets.filter(({ name }) => name !== 'deis-3');

    for (const verb of ['power_off', 'power_on', 'reboot'] as const) {
      await assert.rejects(operator.nodes.power(id, 'deis-3', verb, context()), {
        message: 'The droplet of deis-3 no longer exists. Run Replace Node.',
        remedy: 'replaceNode',
      });
    }
  });

  it('The node keeps its host key after a reboot, and nothing happens in another account', async () => {
    await operator.nodes.power(id, 'deis-1', 'reboot', context());
    await operator.nodes.power(id, 'deis-1', 'reboot', context());
    (await operator.nodes.connect(id, 'deis-1')).dispose();

    harness.world.cloud.accountUuid = 'account-2';
    await assert.rejects(operator.nodes.power(id, 'deis-1', 'power_off', context()), code('wrongAccount'));
    assert.ok(droplet('deis-1').isOn);
  });

  it('Power On is possible while a setup waits for the node, and the setup then completes', async () => {
    await operator.nodes.power(id, 'deis-5', 'power_off', context());
    const { clock, cloud } = harness.world;
    const asked = new Promise<void>((resolve) => {
      cloud.onCall = (method) => (method === 'actOnMachine' ? resolve() : undefined);
    });
    let powered: Promise<void> | undefined;
    const report = onMessage((message) => {
      if (powered === undefined && /: 3[0-9] of 41/.test(message)) {
        powered = operator.nodes.power(id, 'deis-5', 'power_on', context());
        clock.holdUntil(Promise.race([asked, powered]));
      }
    });

    await operator.installation.run(id, 'start', { ...context(), report });

    assert.ok(powered !== undefined);
    await powered;
    assert.equal(harness.world.cluster.instances().filter(({ sub }) => sub === 'running').length, 41);
  });

  it('Power commands are refused during a destroy, and cancelled when it begins', async () => {
    let refused: Promise<void> | undefined;
    const destroy = (): Promise<void> =>
      operator.clusters.destroy(id, {
        ...context(),
        report: () => {
          refused ??= assert.rejects(operator.nodes.power(id, 'deis-1', 'power_off', context()), code('locked'));
        },
      });
    harness.world.mute.add('deis-2');
    let destroyed: Promise<void> | undefined;
    const report = onMessage((message) => {
      if (destroyed !== undefined || !message.includes('on SSH')) return;
      harness.world.clock.holdUntil(powered);
      destroyed = destroy();
    });
    await operator.nodes.power(id, 'deis-2', 'power_off', context());

    const powered = operator.nodes.power(id, 'deis-2', 'power_on', { ...context(), report });
    await assert.rejects(powered, { name: 'AbortError' });

    await destroyed;
    await refused;
    assert.ok(refused !== undefined);
  });

  it('A finished setup stays finished after a power command', async () => {
    await operator.nodes.power(id, 'deis-2', 'power_off', context());

    assert.ok(operator.snapshots()[0]?.steps.every(({ state }) => state === 'done'));
  });

  it('An election does not delay the refusal of a third power-off', async (t) => {
    for (const name of ['deis-1', 'deis-2']) await operator.nodes.power(id, name, 'power_off', context());
    const asked = t.mock.method(harness.world.platform.clients.etcd, 'isHealthy', () => Promise.resolve(false));

    await assert.rejects(operator.nodes.power(id, 'deis-3', 'power_off', context()), /would break the quorum.* 2 of 5/);
    assert.equal(asked.mock.callCount(), 3, 'each surviving member is asked once');
  });
});

describe('Power commands that would break the quorum', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  const MAY_BREAK = { breakQuorum: true };
  const off = (): string[] =>
    harness.world.cloud.droplets
      .filter(({ isOn }) => !isOn)
      .map(({ name }) => name)
      .toSorted();
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false }));
  });
  afterEach(() => harness.dispose());

  it('A power-off that breaks the quorum is refused unless the caller accepts it', async () => {
    await operator.nodes.power(id, 'deis-1', 'power_off', context());
    await operator.nodes.power(id, 'deis-2', 'power_off', context());

    const refused = { code: 'breaksQuorum', message: /without deis-3, 2 of 5 etcd members are up, 3 needed/ };
    await assert.rejects(operator.nodes.power(id, 'deis-3', 'power_off', context()), refused);
    await assert.rejects(operator.nodes.power(id, 'deis-3', 'reboot', context()), refused);
    assert.deepEqual(off(), ['deis-1', 'deis-2']);

    await operator.nodes.power(id, 'deis-3', 'power_off', context(), MAY_BREAK);
    assert.deepEqual(off(), ['deis-1', 'deis-2', 'deis-3']);
  });

  it('Of three simultaneous power-offs, one is refused', async () => {
    const names = ['deis-1', 'deis-2', 'deis-3'];

    const ends = await Promise.allSettled(names.map((name) => operator.nodes.power(id, name, 'power_off', context())));

    // The order in which they get the cluster's lock is not fixed.
    const done = names.filter((_, index) => ends[index]?.status === 'fulfilled');
    assert.equal(done.length, 2);
    assert.deepEqual(off(), done);
  });

  it('A power-off counts the nodes that another window is powering off', async () => {
    const { operator: other } = await harness.open();
    const { cloud } = harness.world;
    cloud.actionMs = 10_000;
    const areRequested = new Promise<void>((resolve) => {
      cloud.onCall = (method) => {
        if (method === 'getAction' && cloud.count('actOnMachine') === 2) resolve();
      };
    });
    const first = Promise.all(
      ['deis-1', 'deis-2'].map((name) => operator.nodes.power(id, name, 'power_off', context())),
    );
    await areRequested;

    await assert.rejects(other.nodes.power(id, 'deis-3', 'power_off', context()), code('breaksQuorum'));
    await first;
  });

  it('Nodes that have just stopped answering do not count as up', async () => {
    harness.world.mute.add('deis-4').add('deis-5');

    assert.ok(operator.snapshots()[0]?.nodes.every(({ state }) => state === 'ready'));
    await assert.rejects(operator.nodes.power(id, 'deis-1', 'reboot', context()), code('breaksQuorum'));
  });

  it('A power-off is refused when no member answers', async () => {
    await harness.world.secrets.delete(privateKeySecret(id));

    await assert.rejects(operator.nodes.power(id, 'deis-1', 'power_off', context()), {
      code: 'breaksQuorum',
      message: /^No etcd member of .* the quorum without deis-1 is unknown\. The SSH key of .* is not in/,
    });
    assert.deepEqual(off(), []);
  });

  it('After all nodes were off, they can be powered on one by one without a wait for the quorum', async () => {
    const names = ['deis-1', 'deis-2', 'deis-3', 'deis-4', 'deis-5'];
    for (const name of names) await operator.nodes.power(id, name, 'power_off', context(), MAY_BREAK);

    const from = harness.world.clock.now();
    for (const name of names.slice(0, 3)) await operator.nodes.power(id, name, 'power_on', context());

    assert.ok(harness.world.clock.now() - from < 10 * 60_000);
    assert.ok(harness.world.cluster.hasQuorum());
  });

  it('Powering off a node that is off is not refused', async () => {
    for (const name of ['deis-1', 'deis-2', 'deis-3']) {
      await operator.nodes.power(id, name, 'power_off', context(), MAY_BREAK);
    }

    await operator.nodes.power(id, 'deis-3', 'power_off', context());
  });
});

describe('Forecast of a power-off', () => {
  const NAMES = ['deis-1', 'deis-2', 'deis-3', 'deis-4', 'deis-5'];
  const statusOf = (members: number, inQuorum: readonly string[], answering = inQuorum): MemberStatus => ({
    clusterName: 'deis',
    consensus: 'etcd',
    members,
    answering,
    inQuorum,
  });

  it('The forecast names the members that stay up and how many more may fail', () => {
    assert.deepEqual(forecastPowerOff(statusOf(5, NAMES), 'deis-1'), {
      membersUpAfter: 4,
      members: 5,
      remainingTolerance: 1,
      breaksQuorum: false,
      sentence: 'After this, 4 of 5 etcd members are up; 1 more may fail.',
    });
  });

  it('The forecast does not count members without quorum', () => {
    const forecast = forecastPowerOff(statusOf(5, NAMES.slice(0, 3), NAMES), 'deis-2');

    assert.deepEqual([forecast.membersUpAfter, forecast.breaksQuorum], [2, true]);
    assert.match(forecast.sentence, /2 of 5 etcd members are up; quorum needs 3/);
  });

  it('Powering off a node that is down does not change the forecast', () => {
    const forecast = forecastPowerOff(statusOf(5, NAMES.slice(0, 4)), 'deis-5');

    assert.equal(forecast.sentence, 'After this, 4 of 5 etcd members are up; 1 more may fail.');
  });

  it('The forecast says when the quorum is lost or unknown', () => {
    const lost = forecastPowerOff(statusOf(5, [], ['deis-1', 'deis-2']), 'deis-1');
    const unknown = forecastPowerOff(statusOf(5, []), 'deis-1');

    assert.match(lost.sentence, /^Quorum is already lost\. After this, 1 of 5/);
    assert.match(unknown.sentence, /^No etcd member answers/);
    assert.deepEqual([lost.breaksQuorum, unknown.breaksQuorum], [true, true]);
  });
});
