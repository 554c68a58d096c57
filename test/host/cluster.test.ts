import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import type { PublicSnapshot } from '../../src/core/model/cluster/publicSnapshot';
import type { Api } from '../../src/extension';
import { SUITE_LIMIT } from '../suiteLimit';
import { activate, call, rejection, set, until } from './deis';

const running = ({ units }: PublicSnapshot, prefix: string): PublicSnapshot['units'] =>
  units.filter(({ name, active, isStale }) => name.startsWith(prefix) && active === 'active' && !isStale);

/** Creates, uses and destroys one practice cluster with argument objects only. */
describe('A cluster in the practice cloud', function () {
  this.timeout(SUITE_LIMIT.timeout);
  let api: Api;
  let cluster: PublicSnapshot;
  const now = (): PublicSnapshot =>
    api.snapshot().find(({ id }) => id === cluster.id) ?? assert.fail('the cluster does not exist');

  before(async () => {
    api = await activate();
    await set('practice.speed', 'max');
    await vscode.commands.executeCommand('deis.clusters.focus');
    cluster = (await call('deis.cluster.create', {
      provider: 'practice',
      prefix: 'host',
      region: 'nyc3',
      size: '512mb',
      image: 'coreos-stable',
      instances: 5,
      bootstrap: 'discovery',
      routerMeshSize: 5,
      swapSizeMb: 4096,
      installPlatform: true,
      confirmed: true,
    })) as PublicSnapshot;
  });
  after(async () => {
    // Includes the remains of a failed create.
    for (const { id } of api.snapshot()) await call('deis.cluster.destroy', { cluster: id, confirmed: true });
    assert.deepEqual(api.snapshot(), []);
    await set('practice.speed', undefined);
  });

  it('Create Cheap Cluster creates five nodes with etcd, swap and 41 running units', () => {
    assert.equal(cluster.state, 'healthy');
    assert.deepEqual(
      cluster.nodes.map(({ name, state }) => `${name} ${state}`),
      [1, 2, 3, 4, 5].map((n) => `host-${n} ready`),
    );
    assert.equal(cluster.nodes.filter(({ etcd }) => etcd === 'leader').length, 1);
    assert.equal(cluster.nodes.filter(({ etcd }) => etcd === 'follower').length, 4);
    assert.equal(running(cluster, 'swapon.').length, 5);
    assert.ok(cluster.nodes.every(({ vitals }) => (vitals?.swapTotalMb ?? 0) >= 4000));
    assert.equal(running(cluster, 'deis-').length, 41);
    assert.ok(cluster.steps.every(({ state }) => state === 'done'));
  });

  it('the snapshot contains the price of five of the smallest droplets', () => {
    assert.equal(cluster.cost.hourly.toFixed(4), '0.0372');
    assert.equal(cluster.cost.monthly, 25);
  });

  it('the snapshot is plain JSON', () => {
    const [snapshot] = api.snapshot();

    assert.deepEqual(JSON.parse(JSON.stringify(snapshot)), snapshot);
    assert.equal(snapshot?.id, cluster.id);
  });

  it('registering swap, configuring the platform and resuming the setup again changes nothing', async () => {
    await call('deis.swap.register', { cluster: cluster.id });
    await call('deis.platform.configure', { cluster: cluster.id });
    await call('deis.cluster.resume', { cluster: cluster.id, confirmed: true });

    assert.equal(running(now(), 'swapon.').length, 5);
    assert.equal(running(now(), 'deis-').length, 41);
  });

  it('Configure Platform sets the given domain and keeps it when called without one', async () => {
    const keyFile = path.join(os.tmpdir(), `deis-key-${process.pid}`);
    writeFileSync(keyFile, generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }));
    try {
      const refused = await rejection(call('deis.platform.configure', { cluster: cluster.id, keyFile }));
      assert.match(refused.message, /type ed25519.*RSA keys only/);
    } finally {
      rmSync(keyFile);
    }

    await call('deis.platform.configure', { cluster: cluster.id, domain: 'https://Apps.Example.com/' });
    await call('deis.platform.configure', { cluster: cluster.id });

    assert.equal(now().domain, 'apps.example.com');
  });

  it('the platform can be stopped, uninstalled, installed and started', async () => {
    await call('deis.platform.stop', { cluster: cluster.id });
    await call('deis.refresh', { cluster: cluster.id });
    assert.equal(running(now(), 'deis-').length, 0);

    await call('deis.platform.uninstall', { cluster: cluster.id });
    await call('deis.refresh', { cluster: cluster.id });
    assert.deepEqual(
      now().units.filter(({ name }) => name.startsWith('deis-')),
      [],
    );

    await call('deis.platform.install', { cluster: cluster.id });
    await call('deis.platform.start', { cluster: cluster.id });
    await call('deis.refresh', { cluster: cluster.id });
    assert.equal(running(now(), 'deis-').length, 41);
  });

  it('the snapshot shows a simulated failure until it is ended', async () => {
    const [, second] = now().nodes;
    const fault = { kind: 'node-hangs', dropletId: second?.dropletId };
    const { id } = (await call('deis.practice.break', { fault, confirmed: true })) as { id: string };
    assert.deepEqual(
      now().faults?.map((active) => [active.id, active.fault]),
      [[id, fault]],
    );
    await until(api, cluster.id, ({ nodes }) => nodes[1]?.state === 'unreachable');

    await call('deis.practice.repair', { fault: id });
    assert.equal(now().faults, undefined);
    await until(api, cluster.id, ({ nodes }) => nodes.every(({ state }) => state === 'ready'));
  });

  it('units move to other nodes after a power-off, and swap is active again after a power-on', async () => {
    const controller = running(now(), 'deis-controller.')[0]?.node ?? assert.fail('no controller');

    await call('deis.node.powerOff', { cluster: cluster.id, node: controller, confirmed: true });
    const without = await until(api, cluster.id, (seen) => {
      const [moved] = running(seen, 'deis-controller.');
      return moved !== undefined && moved.node !== controller;
    });
    assert.equal(without.nodes.find(({ name }) => name === controller)?.state, 'off');
    assert.match(without.summary, /4 of 5 etcd members are up; 1 more may fail/);

    await call('deis.node.powerOn', { cluster: cluster.id, node: controller });
    const back = await until(api, cluster.id, (seen) => running(seen, 'swapon.').length === 5);
    assert.equal(back.nodes.find(({ name }) => name === controller)?.state, 'ready');
  });

  it('Reboot node restarts a node', async () => {
    await call('deis.node.reboot', { cluster: cluster.id, node: 'host-2', confirmed: true });
    await until(api, cluster.id, (seen) => running(seen, 'swapon.').length === 5);
  });

  it('Open SSH Terminal opens a terminal on a node', async () => {
    const opened = new Promise<vscode.Terminal>((resolve) => {
      const subscription = vscode.window.onDidOpenTerminal((terminal) => {
        subscription.dispose();
        resolve(terminal);
      });
    });

    await call('deis.node.openTerminal', { cluster: cluster.id, node: 'host-1' });

    const terminal = await opened;
    assert.equal(terminal.name, 'host-1');
    terminal.dispose();
  });

  it('Power off node rejects an unknown node', async () => {
    const error = await rejection(call('deis.node.powerOff', { cluster: cluster.id, node: 'host-9', confirmed: true }));

    assert.match(error.message, /has no node "host-9"\. Its nodes: host-1, host-2/);
  });
});
