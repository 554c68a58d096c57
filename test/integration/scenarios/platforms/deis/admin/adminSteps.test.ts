import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { readAdminAccount, type AdminAccount } from '../../../../../../src/platforms/deis/apps/adminAccount';
import { ClusterError } from '../../../../../../src/core/model/errors';
import type { Operator } from '../../../../../../src/core/operator';
import { onMessage } from '../../../../../onMessage';
import type { FakeController } from '../../../../../unit/fakes/fakeController';
import { code, context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';
import { SPEC } from '../../../../../samples';

const MODE = '/deis/controller/registrationMode';

describe('The administrator of a new cluster', () => {
  let harness: Harness;
  let operator: Operator;
  let controller: FakeController;
  beforeEach(async () => {
    harness = await Harness.create();
    ({ operator } = await harness.open());
    ({ controller } = harness.world);
  });
  afterEach(() => harness.dispose());

  const create = async (openPorts = true): Promise<string> =>
    (await operator.clusters.create({ ...SPEC, openPorts }, context(), OWN_KEY)).id;
  const accountOf = (clusterId: string): Promise<AdminAccount | undefined> =>
    readAdminAccount({ clusterId, secrets: harness.world.secrets });

  it('The setup registers the administrator and closes registration before it opens the ports', async () => {
    const { cloud, cluster } = harness.world;
    const whenOpened: unknown[] = [];
    cloud.onCall = (method) => {
      if (method === 'addFirewallRules') whenOpened.push(cluster.etcdKeys.get(MODE), controller.users.length);
    };

    const account = await accountOf(await create());

    assert.deepEqual(whenOpened, ['admin_only', 1]);
    const [admin] = controller.users;
    assert.deepEqual([admin?.username, admin?.password, admin?.isAdmin], ['admin', account?.password, true]);
    assert.match(account?.password ?? '', /^[A-Za-z0-9]{20}$/);
    assert.ok(harness.world.log.lines.every((line) => !line.includes(account?.password ?? '')));
  });

  it('The administrator is also registered when the ports stay closed', async () => {
    const account = await accountOf(await create(false));

    assert.equal(account?.username, 'admin');
    assert.equal(harness.world.cluster.etcdKeys.get(MODE), 'admin_only');
  });

  it('A registration whose reply was lost is found again', async () => {
    controller.losesReply = true;

    const account = await accountOf(await create());

    assert.deepEqual(controller.calls, ['register admin']);
    assert.equal(controller.users[0]?.password, account?.password);
  });

  it('The setup waits for a controller that is still starting, and keeps the ports closed when it never answers', async () => {
    controller.unavailable = 20;
    assert.notEqual(await accountOf(await create()), undefined);

    const other = await Harness.create();
    other.world.controller.unavailable = Infinity;
    const window = await other.open();
    await assert.rejects(window.operator.clusters.create(SPEC, context(), OWN_KEY), code('timedOut'));
    assert.equal(other.world.cloud.count('addFirewallRules'), 0);
    await other.dispose();
  });

  it('A quorum that is lost while the setup waits for the controller is named within 10 minutes', async () => {
    const { clock, cloud } = harness.world;
    controller.unavailable = Infinity;
    let lostAt: number | undefined;
    const report = onMessage((message) => {
      if (lostAt !== undefined || !message.startsWith('Register the administrator')) return;
      lostAt = clock.now();
      for (const droplet of cloud.droplets) droplet.isOn = /-[12]$/.test(droplet.name);
    });

    await assert.rejects(operator.clusters.create(SPEC, { ...context(), report }, OWN_KEY), {
      code: 'quorumLost',
      message: /Powered off: deis-3, deis-4, deis-5\. Power on/,
    });

    assert.ok(clock.now() - (lostAt ?? 0) < 10 * 60_000);
  });

  it('If the platform has an administrator already, its users stay, and registration is closed for the open ports', async () => {
    const ann = { username: 'ann', password: 'secret-of-ann', email: 'ann@example.com', isAdmin: true };
    for (const users of [[ann], [{ ...ann, username: 'admin' }]]) {
      const one = await Harness.create();
      one.world.controller.users = [...users];

      const { id } = await (await one.open()).operator.clusters.create(SPEC, context(), OWN_KEY);

      assert.deepEqual(one.world.controller.users, users);
      assert.equal(one.world.cluster.etcdKeys.get(MODE), 'admin_only');
      assert.equal(await readAdminAccount({ clusterId: id, secrets: one.world.secrets }), undefined);
      await one.dispose();
    }
  });

  it('No user is registered if the owner has closed registration', async () => {
    harness.world.cluster.etcdKeys.set(MODE, 'disabled');

    await create();

    assert.deepEqual(controller.calls, []);
    assert.equal(harness.world.cluster.etcdKeys.get(MODE), 'disabled');
  });

  it('Resume Setup does not close a registration that the owner has opened again', async () => {
    const id = await create();
    harness.world.cluster.etcdKeys.set(MODE, 'enabled');

    await operator.clusters.resume(id, context());

    assert.equal(harness.world.cluster.etcdKeys.get(MODE), 'enabled');
    assert.deepEqual(controller.calls, ['register admin']);
  });

  it('A setup that was interrupted while it closed registration continues there', async () => {
    const { etcd } = harness.world.platform.clients;
    const setKey = etcd.setKey.bind(etcd);
    etcd.setKey = () => Promise.reject(new ClusterError('refused', { code: 'quorumLost' }));
    await assert.rejects(create(), code('quorumLost'));
    assert.equal(harness.world.cloud.count('addFirewallRules'), 0);
    etcd.setKey = setKey;

    await operator.clusters.resume(operator.snapshots()[0]?.id ?? '', context());

    assert.equal(harness.world.cluster.etcdKeys.get(MODE), 'admin_only');
    assert.deepEqual(controller.calls, ['register admin']);
  });
});
