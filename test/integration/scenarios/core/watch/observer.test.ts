import assert from 'node:assert/strict';
import { readdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, it } from 'node:test';
import { ClusterError } from '../../../../../src/core/model/errors';
import { createObserver } from '../../../../../src/core/watch/observer';
import { Bench } from '../../../../unit/core/watch/bench';
import { silentLog } from '../../../../unit/core/watch/fakeWorld';
import { SPEC } from '../../../../samples';

const bench = new Bench();

describe('The observer', () => {
  bench.renewForEachTest();

  it('the observer makes calls only while there are watchers', async () => {
    bench.observer.track(bench.world.cluster());
    await bench.world.time.advance(60_000);
    assert.deepEqual(bench.world.calls, []);

    const handle = bench.observer.watch();
    const second = bench.observer.watch();
    await bench.world.time.settle();
    assert.equal(bench.world.count('listMachinesByTag'), 1);

    handle.dispose();
    await bench.world.time.advance(5_000);
    assert.ok(bench.world.count('listMachinesByTag') > 1, 'the second handle still watches');
    second.dispose();
    await bench.world.time.settle();
    const asked = bench.world.calls.length;
    await bench.world.time.advance(600_000);
    assert.equal(bench.world.calls.length, asked);
  });

  it('the price is unknown until the account has shown the droplets', async () => {
    bench.world.cloudFailure = new ClusterError('DigitalOcean rejects the token.', { code: 'tokenRejected' });
    await bench.watch();
    assert.deepEqual([bench.cluster.cost.isUnknown, bench.cluster.cost.hourly], [true, 0]);

    bench.world.cloudFailure = undefined;
    await bench.nextLook();
    assert.deepEqual([bench.cluster.cost.isUnknown, bench.cluster.cost.monthly], [undefined, 25]);

    bench.world.droplets = [];
    await bench.nextLook();
    assert.deepEqual([bench.cluster.cost.isUnknown, bench.cluster.cost.monthly], [undefined, 0]);
  });

  it('a state without a check for minutes is shown as last known', async () => {
    bench.observer.track(bench.world.cluster());
    const handle = bench.observer.watch();
    await bench.world.time.settle();
    await bench.world.time.advance(10 * 60_000);
    assert.equal(bench.cluster.state, 'healthy');

    handle.dispose();
    await bench.world.time.advance(4 * 60_000);
    assert.equal(bench.cluster.state, 'healthy');
    await bench.world.time.advance(2 * 60_000);
    assert.equal(bench.cluster.state, 'unknown');
    assert.match(bench.cluster.summary, /^Last known: 5 of 5 etcd members are up/);

    await bench.observer.refresh();
    assert.equal(bench.cluster.state, 'healthy');
  });

  it('a refresh checks once, also without watchers', async () => {
    bench.observer.track(bench.world.cluster());
    await bench.observer.refresh();
    assert.equal(bench.cluster.state, 'healthy');
    assert.equal(bench.world.count('listMachinesByTag'), 1);
  });

  it('a closed window watches no cluster whose journal it was still reading', async () => {
    bench.observer.dispose();
    bench.observer.track(bench.world.cluster());
    await bench.observer.refresh();
    assert.deepEqual([bench.observer.snapshots(), bench.world.calls], [[], []]);
  });

  it('a refresh does not wait for a node that does not answer', async () => {
    bench.world.node('deis-3').ssh = 'mute';
    bench.observer.track(bench.world.cluster());
    let isDone = false;
    void bench.observer.refresh().then(() => (isDone = true));
    await bench.world.time.advance(5_000);
    assert.ok(isDone);
    assert.match(bench.cluster.summary, /^4 of 5 etcd members are up/);
  });

  it('a cluster with a damaged journal is checked only after its journal can be read', async () => {
    const problem = 'Its journal is damaged.';
    await bench.watch({ spec: { ...SPEC, provider: 'digitalocean', instances: 0 }, nodes: [], problem });
    await bench.world.time.advance(10_000);
    assert.deepEqual(bench.world.calls, []);
    assert.equal(bench.cluster.summary, 'The nodes are unknown');
    assert.equal(bench.cluster.problem, problem);

    bench.observer.track(bench.world.cluster());
    await bench.nextLook();
    assert.equal(bench.cluster.state, 'healthy');
  });

  it('after its journal was damaged, a cluster has no unexpected droplets, and its price is unknown', async () => {
    await bench.watch();
    assert.deepEqual([bench.cluster.nodes.length, bench.cluster.cost.monthly], [5, 25]);

    const problem = 'Its journal is damaged.';
    bench.observer.track(
      bench.world.cluster({ spec: { ...SPEC, provider: 'digitalocean', instances: 0 }, nodes: [], problem }),
    );

    const { cost } = bench.cluster;
    assert.deepEqual([bench.cluster.problem, bench.cluster.nodes], [problem, []]);
    assert.deepEqual([cost.isUnknown, cost.hourly, cost.sinceCreation], [true, 0, 0]);
  });

  for (const outcome of ['answers', 'refuses']) {
    it(`the first check shows the units of a node that ${outcome} only after fleet was read`, async () => {
      const { world } = bench;
      const cluster = world.cluster();
      await bench.watch({
        async connect(name, signal) {
          if (name === 'deis-5') {
            await world.time.sleep(200, new AbortController().signal);
            if (outcome === 'refuses') throw new Error('Connection refused');
          }
          return await cluster.connect(name, signal);
        },
      });
      await world.time.advance(200);

      assert.ok(bench.cluster.units.some(({ node }) => node === 'deis-5'));
    });
  }

  it('each check reads all droplets with one list call by tag', async () => {
    await bench.watch();
    assert.deepEqual(
      bench.world.calls.filter((call) => call.includes('Machine')),
      ['listMachinesByTag deis-cluster:deis-ab12c'],
    );
  });

  it('the observer polls less often without changes and more often after one', async () => {
    await bench.watch();
    await bench.world.time.advance(120_000);
    const pauses = bench.world.time.sleeps.filter((ms) => ms !== 3_000 && ms !== 2_000); // Without the time limit of a check and the heartbeat.
    assert.ok(pauses.indexOf(1_000) < pauses.indexOf(15_000));
    assert.equal(pauses.at(-1), 15_000);

    const before = bench.world.time.sleeps.length;
    bench.world.powerOff('deis-2');
    await bench.nextLook();
    assert.ok(bench.world.time.sleeps.slice(before).includes(1_000));
  });

  it('the observer polls more often after a refresh has found a change', async () => {
    await bench.watch();
    await bench.world.time.advance(120_000);
    bench.world.powerOff('deis-3');
    await bench.observer.refresh();
    await bench.world.time.settle(); // The next check follows at once and finds no change.
    bench.world.instances = [bench.world.row('deis-store-admin.service', 4)];
    await bench.world.time.advance(2_000);
    assert.equal(bench.row('deis-store-admin.service').node, 'deis-4');
  });

  it('the provider is called at most every two seconds', async () => {
    await bench.watch();
    for (let i = 0; i < 60; i++) {
      bench.world.instances = bench.world.instances.map((entry) => ({ ...entry, hash: String(i) }));
      await bench.world.time.advance(1_000);
    }
    assert.ok(bench.world.count('fleet deis-1') >= 100, 'fleet is read every second');
    assert.ok(bench.world.count('listMachinesByTag') <= 31);
  });

  it('slow nodes are checked less often', async () => {
    bench.world.latencyMs = 1_000;
    await bench.watch();
    await bench.world.time.advance(10_000);
    bench.world.calls.length = 0;
    for (let i = 0; i < 60; i++) {
      bench.world.instances = bench.world.instances.map((entry) => ({ ...entry, hash: String(i) }));
      await bench.world.time.advance(1_000);
    }
    const looks = bench.world.count('listMembers');
    assert.ok(looks > 0 && looks <= 12, `${looks} looks in a minute`);
  });

  it('a node that does not answer is checked again soon', async () => {
    bench.world.nodes.forEach((entry) => (entry.ssh = 'mute'));
    await bench.watch();
    await bench.world.time.advance(15_000);
    bench.world.nodes.forEach((entry) => (entry.ssh = 'open'));
    await bench.world.time.advance(3_000);
    assert.equal(bench.node('deis-1').state, 'ready');
  });

  it('listeners are called only for visible changes', async () => {
    let changes = 0;
    await bench.watch();
    const subscription = bench.observer.onDidChange(() => changes++);

    bench.world.node('deis-1').availableMb += 5;
    await bench.world.time.advance(60_000);
    assert.equal(changes, 0, 'some free memory and the age of a look are no news');

    bench.world.instances = bench.world.instances.map((entry) =>
      entry.name === 'deis-store-admin.service' ? { ...entry, active: 'failed', sub: 'failed' } : entry,
    );
    await bench.nextLook();
    assert.equal(changes, 1);
    assert.equal(bench.cluster.state, 'degraded');

    subscription.dispose();
    bench.world.powerOff('deis-5');
    await bench.nextLook();
    assert.equal(changes, 1);
  });

  it('every connection is released after a check', async () => {
    await bench.watch();
    bench.world.node('deis-2').ssh = 'mute';
    await bench.world.time.advance(120_000);
    assert.ok(bench.world.leases <= 5, `${bench.world.leases} are held`);
    bench.observer.dispose();
    await bench.world.time.advance(60_000);
    assert.equal(bench.world.leases, 0);
  });

  it('the observer continues after the provider could not be opened and reports the reason', async () => {
    bench.observer.dispose();
    bench.observer = createObserver({
      providers: () =>
        Promise.reject(new ClusterError('The practice cloud is not running.', { code: 'practiceUnavailable' })),
      log: silentLog,
      cacheFolder: bench.cacheFolder,
      time: bench.world.time,
    });
    await bench.watch();
    assert.equal(bench.cluster.state, 'unknown');
    assert.match(bench.cluster.problem ?? '', /practice cloud is not running/);
  });
});

describe('The observer in a new window', () => {
  bench.renewForEachTest();

  const savedFiles = (): Promise<string[]> => readdir(bench.cacheFolder);
  const hasSaved = async (): Promise<boolean> => (await savedFiles()).includes('deis-ab12c.seen.json');

  it('a new window shows the last known state at once', async () => {
    await bench.watch();
    await bench.until(hasSaved);
    bench.observer.dispose();

    bench.observer = bench.open();
    bench.observer.track(bench.world.cluster());
    await bench.until(() => bench.cluster.units.length > 0);
    assert.equal(bench.cluster.state, 'unknown');
    assert.match(bench.cluster.summary, /Last known: 5 of 5 etcd members are up/);
    assert.equal(bench.cluster.units.length, 6);
    assert.ok(bench.cluster.units.every(({ isStale }) => isStale));

    await bench.observer.refresh();
    assert.equal(bench.cluster.state, 'healthy');
  });

  it('a state is not current before the first check is complete', async () => {
    const states = new Set<string>();
    bench.observer.onDidChange(() => states.add(bench.cluster.state));
    await bench.watch();
    assert.deepEqual([...states], ['unknown', 'healthy']);
  });

  it('the first state does not wait for a node that does not answer', async () => {
    bench.world.node('deis-2').ssh = 'mute';
    await bench.watch();
    await bench.world.time.advance(4_000);
    assert.equal(bench.cluster.state, 'degraded');
    assert.match(bench.cluster.summary, /^4 of 5 etcd members are up; 1 more may fail/);
  });

  it('a damaged cache file is ignored', async () => {
    await writeFile(
      path.join(bench.cacheFolder, 'deis-ab12c.seen.json'),
      '{"version":1,"seen":{"droplets":[{"id":"x"}]}}',
    );
    bench.observer.track(bench.world.cluster());
    await bench.world.time.settle();
    assert.equal(bench.cluster.units.length, 0);
    await bench.observer.refresh();
    assert.equal(bench.cluster.state, 'healthy');
  });

  it('the cache of a destroyed cluster is deleted', async () => {
    await bench.watch();
    await bench.until(hasSaved);
    bench.observer.untrack('deis-ab12c');
    assert.deepEqual(bench.observer.snapshots(), []);
    await bench.until(async () => (await savedFiles()).length === 0);
  });
});

describe('The state during a setup', () => {
  bench.renewForEachTest();

  it('a stopped setup is shown with its step and the command to run', async () => {
    const steps = [
      { id: 'ssh', title: 'Wait for SSH', state: 'done' as const },
      { id: 'etcd', title: 'Wait for etcd', state: 'failed' as const },
    ];
    await bench.watch({ steps });
    assert.equal(bench.cluster.state, 'setupStopped');
    assert.match(bench.cluster.summary, /Wait for etcd.*Resume Setup/);
  });

  it('a setup that fails while nothing is watched is shown as stopped, also in a new window', async () => {
    const steps = [{ id: 'etcd', title: 'Wait for etcd', state: 'failed' as const }];
    bench.observer.track(bench.world.cluster({ steps }));
    assert.equal(bench.cluster.state, 'setupStopped');

    await bench.observer.refresh();
    await bench.world.time.advance(6 * 60_000);
    assert.equal(bench.cluster.state, 'setupStopped');
  });

  it('a lost quorum is shown instead of a stopped setup', async () => {
    bench.world.nodes.forEach((entry) => (entry.etcd = 'noQuorum'));
    await bench.watch({ steps: [{ id: 'etcd', title: 'Wait for etcd', state: 'failed' }] });
    await bench.world.time.advance(20_000);
    assert.equal(bench.cluster.state, 'noQuorum');
  });

  it('after a successful setup the state from the middle of it is not shown', async () => {
    const steps = [{ id: 'start', title: 'Start the platform', state: 'done' as const }];
    bench.world.instances = bench.world.instances.map((row) => ({ ...row, active: 'activating', sub: 'start-pre' }));
    await bench.watch({ activity: 'creating', steps });
    bench.world.instances = bench.world.instances.map((row) => ({ ...row, active: 'active', sub: 'running' }));

    const states = new Set<string>();
    bench.observer.onDidChange(() => states.add(bench.cluster.state));
    bench.observer.track(bench.world.cluster({ steps }));
    await bench.world.time.advance(1_000);
    assert.equal(bench.cluster.state, 'healthy');
    assert.ok(!states.has('degraded'));
  });

  it('a failed setup is shown as stopped at once', async () => {
    const step = { id: 'start', title: 'Start the platform' };
    await bench.watch({ activity: 'creating', steps: [{ ...step, state: 'running' }] });
    bench.observer.track(bench.world.cluster({ steps: [{ ...step, state: 'failed' }] }));
    assert.equal(bench.cluster.state, 'setupStopped');
  });

  it('the cluster is checked at once when a setup starts or ends', async () => {
    await bench.watch();
    await bench.world.time.advance(120_000);
    const asked = bench.world.count('listMachinesByTag');
    bench.observer.track(bench.world.cluster({ activity: 'destroying' }));
    await bench.world.time.settle();
    assert.equal(bench.world.count('listMachinesByTag'), asked + 1);
  });

  it('each step is shown as soon as it starts', async () => {
    await bench.watch({ activity: 'creating', steps: [{ id: 'a', title: 'First', state: 'running' }] });
    let changes = 0;
    bench.observer.onDidChange(() => changes++);
    bench.observer.track(
      bench.world.cluster({ activity: 'creating', steps: [{ id: 'a', title: 'First', state: 'done' }] }),
    );
    assert.equal(changes, 1);
    assert.equal(bench.cluster.steps[0]?.state, 'done');
  });
});
