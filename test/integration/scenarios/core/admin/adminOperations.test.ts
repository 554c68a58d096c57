import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Operator } from '../../../../../src/core/operator';
import { code, context, Harness } from '../../../../unit/fakes/harness';
import { SPEC } from '../../../../samples';

describe('Administrator commands', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, openPorts: false }));
  });
  afterEach(() => harness.dispose());

  const openPorts = (): string[] =>
    (harness.world.cloud.firewalls[0]?.inbound ?? [])
      .filter(({ protocol, addresses }) => protocol === 'tcp' && addresses !== undefined)
      .map(({ ports }) => ports);

  it('Open Router Ports opens the ports of a cluster that was created with closed ones, also a second time', async () => {
    assert.deepEqual(openPorts(), ['22']);
    await operator.admin.openPorts(id, context());
    assert.deepEqual(openPorts(), ['22', '80', '443', '2222']);

    const [firewall] = harness.world.cloud.firewalls;
    assert.ok(firewall);
    Object.assign(firewall, { inbound: firewall.inbound.filter(({ ports }) => ports !== '80') }); // By the user.
    await operator.admin.openPorts(id, context());

    assert.ok(openPorts().includes('80'));
  });

  it('Add User gives the address below the domain that deisctl has set on a node', async () => {
    harness.world.cluster.etcdKeys.set('/deis/platform/domain', 'apps.example.com');

    const { address, command } = await operator.admin.addUser(
      id,
      { username: 'bob', email: 'b@example.com' },
      context(),
    );

    assert.equal(address, 'http://deis.apps.example.com');
    assert.equal(command, 'deis login http://deis.apps.example.com --username=bob');
  });

  it('A user can be added as soon as registration is open to administrators again', async () => {
    const { controller } = harness.world;
    await operator.admin.changeRegistration(id, 'disabled', context());
    controller.lag = { mode: 'disabled', answers: 10 };

    await operator.admin.changeRegistration(id, 'admin_only', context());
    await operator.admin.addUser(id, { username: 'ann', email: 'ann@example.com' }, context());

    assert.deepEqual(controller.calls, ['register admin', 'register ann']);
  });

  it('Add User names a lost quorum as the reason why the controller does not answer', async () => {
    const { cloud, platform } = harness.world;
    Object.assign(platform.clients, {
      controllers: { ...platform.clients.controllers, isUp: () => Promise.resolve(false) },
    });
    const add = (): Promise<unknown> =>
      operator.admin.addUser(id, { username: 'ann', email: 'ann@example.com' }, context());

    await assert.rejects(add(), /The Deis controller did not answer/);
    for (const droplet of cloud.droplets) droplet.isOn = /-[12]$/.test(droplet.name);

    await assert.rejects(add(), code('quorumLost'));
  });

  it('Add User explains why a name, an email address or a closed registration is refused', async () => {
    const add = (username: string, email = 'ann@example.com'): Promise<unknown> =>
      operator.admin.addUser(id, { username, email }, context());

    await assert.rejects(add('ann smith'), code('invalidInput'));
    await assert.rejects(add('ann', 'ann@example'), code('invalidInput'));
    await assert.rejects(add('admin'), /"admin" exists already.* deis auth:passwd --username=admin/);
    await operator.admin.changeRegistration(id, 'disabled', context());
    await assert.rejects(add('ann'), /Run Change Registration/);
    assert.deepEqual(harness.world.controller.calls, ['register admin']);
  });
});
