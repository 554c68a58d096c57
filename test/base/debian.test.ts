import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { baseStep } from '../../src/platforms/deis/setup/baseStep';
import { etcdStep } from '../../src/platforms/deis/setup/etcdStep';
import { fleetStep } from '../../src/platforms/deis/setup/fleetStep';
import { hostKeyStep } from '../../src/core/provision/hostKeyStep';
import { Cluster } from './cluster';
import { deployTests } from './deploys';
import { guideStepTests } from './guideSteps';

/** Each test goes on where the one before it ended, as a setup does. */
describe('Three nodes of Debian 13 with our user data', () => {
  let cluster: Cluster;

  before(async () => {
    cluster = await Cluster.create();
    await cluster.powerOnFirstTime();
  });

  it('Debian nodes let core log in by the host key of the user data, and then show keys of their own', async () => {
    await cluster.follow(hostKeyStep);
    const { nodes, bootstrapHostKey } = cluster.run.journal.data;
    assert.equal(new Set([bootstrapHostKey, ...nodes.flatMap(({ hostKeys }) => hostKeys)]).size, 4);
  });

  it('Debian nodes reboot once for cgroup v1, install their packages and report that they are ready', async () => {
    await cluster.follow(baseStep);
    const boots = cluster.machines.map((machine) => machine.boots);
    assert.deepEqual(boots, [2, 2, 2]);
    assert.match(
      (await cluster.ask('docker', 'version', '--format', '{{.Server.Os}}')).join(' '),
      /^linux linux linux$/,
    );
  });

  it('Debian nodes do not reboot before cloud-init has ended', async () => {
    const states = await cluster.ask('sh', '-c', 'cat /var/lib/at-end-of-cloud-init || echo cut off');
    assert.deepEqual(states, ['starting', 'starting', 'starting']);
  });

  it('cloud-init finds the user data of Debian nodes valid and applies it without a warning', async () => {
    const verdicts = await cluster.ask('sudo', 'cloud-init', 'schema', '--system');
    verdicts.forEach((verdict) => assert.match(verdict, /Valid schema user-data/));
    const warnings = await cluster.ask('sudo', 'sed', '-n', '/WARNING/p', '/var/log/cloud-init.log');
    assert.deepEqual(warnings, ['', '', '']);
  });

  it('Debian nodes write the address of the private network to /etc/environment, not the private one beside the public', async () => {
    assert.deepEqual(
      await cluster.ask('cat', '/etc/environment'),
      cluster.run.journal.data.nodes.map(
        ({ publicAddress, privateAddress }) =>
          `COREOS_PRIVATE_IPV4=${privateAddress}\nCOREOS_PUBLIC_IPV4=${publicAddress}`,
      ),
    );
  });

  it('Debian nodes swap little and limit their journal, also before their next boot', async () => {
    await expectSettings();
  });

  it('Debian nodes form an etcd cluster of three static members, and are the machines of fleet', async () => {
    await cluster.follow(etcdStep, fleetStep);
    assert.equal(cluster.run.journal.data.isFormed, true);
  });

  describe("The guide's steps", () => guideStepTests(() => cluster));

  it('Debian nodes take the settings of the platform from deisctl', async () => {
    const domain = cluster.run.journal.data.domain;
    const answers = await cluster.ask('deisctl', 'config', 'platform', 'get', 'domain');
    assert.deepEqual(answers, [domain, domain, domain]);
  });

  it('Debian nodes have everything back after a power failure', async () => {
    await Promise.all(cluster.machines.map((machine) => machine.powerOff()));
    await Promise.all(cluster.machines.map((machine) => machine.powerOn()));
    await cluster.follow(etcdStep, fleetStep);
    await cluster.ask('docker', 'ps');
    await expectSettings();
    // Asks etcd for the platform's release, by a program that is on a tmpfs.
    const images = await cluster.ask('/run/deis/bin/get_image', '/deis/router');
    assert.deepEqual(images, Array(3).fill('deis/router:v1.13.4'));
    // The stand-in activates nothing, so the unit of fleet may have called it again.
    assert.deepEqual(await cluster.ask('sort', '-u', '/run/swapon.log'), Array(3).fill('/var/vm/swap-16mb'));
  });

  describe('Deploy App', () => deployTests(() => cluster));

  async function expectSettings(): Promise<void> {
    assert.deepEqual(await cluster.ask('cat', '/proc/sys/vm/swappiness'), ['10', '10', '10']);
    const journals = await cluster.ask(
      'journalctl',
      '-b',
      '-t',
      'systemd-journald',
      '-o',
      'cat',
      '-g',
      '^System Journal',
    );
    journals.forEach((lines) => assert.match(lines.split('\n').at(-1) ?? '', /max 200M/));
  }
});
