import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { createClock } from '../../../../src/adapters/net/clock';
import { createDialer } from '../../../../src/adapters/net/dialer';
import type { MachineActionType } from '../../../../src/core/model/machines/cloud';
import { runCommand } from '../../../../src/core/ssh/command';
import type { CloudApi } from '../../../../src/core/ports/cloud';
import { swapSizeMbFor } from '../../../../src/platforms/swarm/setup/userData';
import { createCloudApi } from '../../../../src/providers/digitalocean/cloudApi';
import { startDigitalOcean, type DigitalOcean } from '../../rig/digitalOcean';
import { eventually } from '../../rig/eventually';
import { userData, withLogin } from '../../rig/login';

/** Each test goes on where the one before it ended. */
describe("A droplet with a Swarm node's user data", () => {
  const clock = createClock();
  const dialer = createDialer(clock);
  let rig: DigitalOcean;
  let api: CloudApi;
  let node: { id: number; name: string; address: string; privateAddress: string };

  const shell = (script: string): Promise<string> =>
    withLogin(dialer, node, async (login) =>
      (await runCommand(login, ['sh', '-c', script], { timeoutMs: 180_000 })).trim(),
    );
  const act = async (type: MachineActionType): Promise<void> => {
    const { id } = await api.actOnMachine(node.id, type);
    await eventually(async () => assert.equal((await api.getAction(id))?.status, 'completed'));
  };

  before(async () => {
    rig = await startDigitalOcean();
    api = createCloudApi({ clock, endpoint: () => Promise.resolve({ origin: rig.apiUrl, token: rig.token }) });
    await api.createMachines({
      names: ['first'],
      regionSlug: 'fra1',
      sizeSlug: 's-1vcpu-512mb-10gb',
      image: 'debian-13-x64',
      sshKeyIds: [],
      tags: ['nodes'],
      userData: userData(swapSizeMbFor(10)),
    });
    node = await eventually(async () => {
      const [droplet] = await api.listMachinesByTag('nodes');
      assert.ok(droplet?.publicAddress !== undefined && droplet.privateAddress !== undefined);
      return { ...droplet, address: droplet.publicAddress, privateAddress: droplet.privateAddress };
    });
  });
  after(() => rig.close());

  it('lets core log in by the pinned host key, and gets ready without a reboot', async () => {
    assert.equal(await shell('id -un; sudo -n id -un; hostname'), 'core\nroot\nfirst');
    await eventually(async () => assert.equal(await shell('cat /run/deis/base'), 'ready'));
    assert.equal(rig.machines.get(node.id)?.boots, 1);
  });

  it('has user data that cloud-init applies without a warning', async () => {
    assert.match(
      await shell('sudo cloud-init status --wait; sudo cloud-init schema --system'),
      /Valid schema user-data/,
    );
    assert.equal(await shell('sudo sed -n /WARNING/p /var/log/cloud-init.log'), '');
  });

  it('takes a tenth of its disk for swap, also at later boots', async () => {
    assert.equal(await shell('stat -c "%s %a" /swapfile; cat /run/swapon.log'), `${2 ** 30} 600\n-a`);
    assert.match(await shell('cat /etc/fstab'), /^\/swapfile\s+none\s+swap/m);
  });

  it('fails its setup if the swap stays off, and makes the swap file if cloud-init has not', async () => {
    const setUp = 'sudo systemctl start deis-base.service; cat /run/deis/base';
    assert.equal(
      await shell(`sudo touch /run/no-swap; sudo rm /var/lib/deis-base-ready; ${setUp}`),
      'failed: the swap file /swapfile could not be turned on',
    );
    await shell('sudo rm /run/no-swap /run/swapon.log /swapfile; sudo sed -i /swap/d /etc/fstab');
    assert.equal(await shell(setUp), 'ready');
    assert.equal(await shell('stat -c "%s %a" /swapfile; grep -c ^/swapfile /etc/fstab'), `${2 ** 30} 600\n1`);
  });

  it('has no open port but SSH before the agent is installed', async () => {
    const ports = await shell('ss -Hltn | awk \'{ sub(".*:", "", $4); print $4 }\' | sort -un');
    // The second is the rig's way to its API.
    assert.equal(ports, `22\n${new URL(rig.apiUrl).port}`);
  });

  it('runs a container and a Swarm service as core', async () => {
    assert.equal(await shell('docker run --rm busybox echo hello'), 'hello');
    await shell(`docker swarm init --advertise-addr ${node.privateAddress} --default-addr-pool 172.30.0.0/16`);
    await shell(
      'docker service create --detach --name web --endpoint-mode dnsrr --publish mode=host,target=80,published=8080 httpd',
    );
    await eventually(async () => assert.equal((await fetch(`http://${node.address}:8080/`)).status, 404));
  });

  it('is silent without power, and has its disk back with it', async () => {
    await shell('echo kept > note; sync note');
    await act('power_off');
    assert.equal(await dialer.probe(node.address, AbortSignal.timeout(2_000)).catch(() => false), false);
    await act('power_on');
    assert.equal(await shell('cat note; docker run --rm busybox echo again'), 'kept\nagain');
  });

  it('is gone after a delete', async () => {
    await api.deleteMachine(node.id);
    await eventually(async () => assert.equal(await api.getMachine(node.id), undefined));
    assert.equal(await dialer.probe(node.address, AbortSignal.timeout(2_000)).catch(() => false), false);
  });
});
