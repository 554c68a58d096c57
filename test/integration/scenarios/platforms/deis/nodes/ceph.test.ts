import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../../src/core/model/errors';
import { cephHealth, leaveCeph } from '../../../../../../src/platforms/deis/nodes/ceph';
import { disposeClusters } from '../../../../../../practice/test/unit/node/fakes';
import { ceph, storeOnFourNodes } from '../../../../../../practice/test/unit/node/store';
import { installed } from '../../../../../nodesRun';
import { runOnHosts } from '../../../../../unit/platforms/deis/nodes/hostsRun';

const LAST = { name: 'deis-4', privateAddress: '10.132.0.4' };

describe('Removing a node from Ceph', () => {
  afterEach(disposeClusters);

  it('a lost node is removed from Ceph completely, even after an interruption at any call', async () => {
    const { simulation, hosts, first, last } = await storeOnFourNodes();
    const { run, commands } = runOnHosts(simulation, hosts, { fleet: installed });
    last.cutPower();

    const id = (await first.run('etcdctl get /deis/store/osds/10.132.0.4')).stdout.trim();
    // The state after a window was closed between two commands.
    await ceph(first, `osd out ${id}`);
    await ceph(first, `osd crush remove osd.${id}`);
    await leaveCeph(run, LAST);
    const health = await cephHealth(run);
    commands.length = 0;
    await leaveCeph(run, LAST);

    assert.deepEqual(health, {
      status: 'HEALTH_OK',
      reasons: [],
      clean: 1,
      osds: 3,
      osdsUp: 3,
      monitors: 3,
      monitorsUp: 3,
    });
    assert.equal((await first.run('etcdctl ls -r /deis/store | grep 10.132.0.4')).stdout, '');
    assert.ok(
      !commands.some((command) => /ceph (?:osd (?:out|rm|crush)|auth|mon)/.test(command)),
      'done again, it changes nothing',
    );
  });

  it('a running node keeps its data until it is copied, then its containers are stopped', async () => {
    const { simulation, hosts, last } = await storeOnFourNodes();
    const { run, commands } = runOnHosts(simulation, hosts, { fleet: installed });

    await leaveCeph(run, LAST);

    const stop = commands.indexOf('docker stop deis-store-daemon');
    const looks = commands.slice(0, stop).filter((command) => command.includes(' ceph status '));
    assert.ok(looks.length > 1, `waited for the copies, then stopped it: ${commands.join('\n')}`);
    assert.deepEqual((await last.run('docker ps --format "{{.Names}}" | sort')).stdout, 'deis-store-metadata\n');
    assert.equal((await cephHealth(run))?.status, 'HEALTH_OK');
  });

  it('a running node that refuses SSH is powered off, and only after its data is copied', async () => {
    const { simulation, hosts, last } = await storeOnFourNodes();
    const onCommand = (command: string): void => {
      if (command.startsWith('docker stop')) throw new ClusterError('Refused.', { code: 'sshAuthFailed' });
    };
    const { run, commands } = runOnHosts(simulation, hosts, { fleet: installed, onCommand });
    let looks = 0;
    const powerOff = (): Promise<void> => {
      looks = commands.filter((command) => command.includes(' ceph status ')).length;
      last.cutPower();
      return Promise.resolve();
    };

    await assert.rejects(leaveCeph(run, LAST), { code: 'sshAuthFailed' });
    await leaveCeph(run, { ...LAST, powerOff });

    assert.ok(looks > 1, 'waited for the copies');
    const { status, osds, monitors } = (await cephHealth(run)) ?? {};
    assert.deepEqual({ status, osds, monitors }, { status: 'HEALTH_OK', osds: 3, monitors: 3 });
  });

  it('of three running nodes, one leaves at once: the other two already have all data, and there is no third copy', async () => {
    const { simulation, hosts } = await storeOnFourNodes();
    const { run } = runOnHosts(simulation, hosts, { fleet: installed });
    await leaveCeph(run, LAST);
    const from = simulation.timeline.now();

    await leaveCeph(run, { name: 'deis-3', privateAddress: '10.132.0.3' });

    const minutes = (simulation.timeline.now() - from) / 60_000;
    assert.ok(minutes < 5, `${minutes} minutes`);
    assert.equal((await cephHealth(run))?.osds, 2);
  });

  it('of three running nodes, one whose copying was interrupted stores data again until all of it is copied', async () => {
    const { simulation, hosts, first } = await storeOnFourNodes();
    const { run, commands } = runOnHosts(simulation, hosts, { fleet: installed });
    await leaveCeph(run, LAST);
    const id = (await first.run('etcdctl get /deis/store/osds/10.132.0.3')).stdout.trim();
    await ceph(first, `osd out ${id}`);
    commands.length = 0;

    await leaveCeph(run, { name: 'deis-3', privateAddress: '10.132.0.3' });

    const order = [`osd in ${id}`, ' ceph status ', `osd out ${id}`, 'docker stop deis-store-daemon'];
    const places = order.map((words) => commands.findIndex((command) => command.includes(words)));
    assert.ok(
      places.every((place, i) => place > (places[i - 1] ?? -1)),
      commands.join('\n'),
    );
  });

  it('a node can be removed from Ceph while the monitors of the others are still starting', async () => {
    const { simulation, hosts, last } = await storeOnFourNodes();
    const { run } = runOnHosts(simulation, hosts, { fleet: installed });
    last.cutPower();
    const others = hosts.slice(0, 3);
    await Promise.all(others.map((host) => host.run('systemctl stop deis-store-monitor')));

    const left = leaveCeph(run, LAST);
    await Promise.all(others.map((host) => host.run('systemctl start deis-store-monitor')));
    await left;

    assert.equal((await cephHealth(run))?.monitors, 3);
  });

  it('a node can be removed from Ceph if a majority of monitors forms while the first command waits', async () => {
    const { simulation, hosts, last } = await storeOnFourNodes();
    const late = hosts.slice(1, 3);
    last.cutPower();
    await Promise.all(late.map((host) => host.run('systemctl stop deis-store-monitor')));
    const onCommand = (command: string): void => {
      if (!command.includes(' ceph ')) return;
      for (const host of late.splice(0)) void host.run('systemctl start deis-store-monitor');
    };
    const { run } = runOnHosts(simulation, hosts, { fleet: installed, onCommand });

    await leaveCeph(run, LAST);

    assert.equal((await cephHealth(run))?.monitors, 3);
  });

  it('a wait for copies of the data ends within 10 minutes if etcd loses its quorum', async () => {
    const { simulation, hosts } = await storeOnFourNodes();
    let lostAt: number | undefined;
    const onCommand = (command: string): void => {
      if (lostAt !== undefined || !command.includes(' ceph status ')) return;
      lostAt = simulation.timeline.now();
      void hosts[1]?.run('docker stop deis-store-daemon'); // The copies are never complete.
      for (const host of hosts.slice(1)) void host.run('systemctl stop etcd2');
    };
    const { run } = runOnHosts(simulation, hosts, { fleet: installed, onCommand });

    await assert.rejects(leaveCeph(run, LAST), { code: 'etcdUnavailable' });

    const minutes = (simulation.timeline.now() - (lostAt ?? 0)) / 60_000;
    assert.ok(minutes < 10, `${minutes} minutes`);
  });

  it('removing a node succeeds if the platform is not installed', async () => {
    const { simulation, hosts } = await storeOnFourNodes();
    const { run, commands } = runOnHosts(simulation, hosts, { fleet: { getUnit: () => Promise.resolve(undefined) } });

    await leaveCeph(run, LAST);

    assert.deepEqual(commands, []);
    assert.equal(await cephHealth(run), undefined);
  });
});
