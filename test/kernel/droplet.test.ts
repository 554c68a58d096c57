import assert from 'node:assert/strict';
import { setMaxListeners } from 'node:events';
import { after, describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { swapSizeMbFor } from '../../src/platforms/swarm/setup/userData';
import { eventually } from '../cluster/rig/eventually';
import { userData } from '../cluster/rig/login';
import { mountBackupPrograms, startS3Server } from '../cluster/rig/s3Server';
import type { SingleNode } from '../cluster/rig/singleNode';
import { UNRULY_APP } from '../cluster/rig/unrulyApp';
import { CARDS, PATIENCE_MS, startGuest } from './guest';
import { addRedisAndFolder, checkRedisAndFolder, REDIS_AND_FOLDER_MB } from './redisAndFolder';
import { typescriptApp } from './typescriptApp';
import { checkServing } from './serving';

const SERVICES = ['docker', 'containerd', 'haproxy', 'docker-registry', 'ssh', 'deis-agent'];
/** More than the router accepts in all. */
const HANGING_VISITORS = 2_100;

/** Each test goes on where the one before it ended. */
describe("A droplet of 512 MB with Debian's kernel", () => {
  const guest = startGuest(userData(swapSizeMbFor(10)));
  let node: SingleNode;
  /** The id of the process that must outlive all the trouble. */
  let steady: string;
  after(() => guest.stop());

  const whileServing = (t: TestContext, work: () => Promise<unknown>) => checkServing(t, node, steady, work);

  async function checkLimits(): Promise<void> {
    assert.equal(await node.shell('swapon --show=NAME --noheadings'), '/swapfile');
    assert.equal(await node.shell('cat /proc/sys/net/netfilter/nf_conntrack_max'), '65536');
    assert.match(await node.shell("ss -Htli 'sport = :443'"), /\bbbr\b/);
    const megabytes = Number(await node.shell('cat /sys/fs/cgroup/deisapps.slice/memory.max')) / 2 ** 20;
    assert.ok(megabytes > 180 && megabytes < 230, `The apps may use ${megabytes} MB.`);
  }

  it('sets itself up from the user data', async () => {
    node = await guest.logIn().catch((error: unknown) => assert.fail(`${String(error)}\n${guest.readConsole()}`));
    assert.equal(await node.shell("until grep -sE '^(ready|failed)' /run/deis/base; do sleep 1; done"), 'ready');
    await node.form(CARDS.private.v4.address);
    await checkLimits();
  });

  it('runs three apps', async () => {
    for (const app of ['steady', 'leaky', 'hanging']) await node.deploy(app, UNRULY_APP);
    steady = await node.visit('steady', '/hold/20');
  });

  it('answers every request of one app while a second leaks and a third hangs', (t) =>
    whileServing(t, async () => {
      const visitors = new AbortController();
      setMaxListeners(0, visitors.signal);
      t.after(() => visitors.abort());
      for (let count = 0; count < HANGING_VISITORS; count++) {
        node.visit('hanging', '/hang', visitors.signal).catch(() => undefined);
        await sleep(5);
      }
      await node.provokeRestart('leaky', '/leak/2000', PATIENCE_MS);
      t.diagnostic((await node.incidents('leaky'))['outOfMemory']?.detail ?? assert.fail('The leak is not named.'));
    }));

  it('loses none of 10,000 short connections', async (t) => {
    const visitor = async (): Promise<void> => {
      for (let count = 0; count < 500; count++) assert.equal(await node.visit('steady'), steady);
    };
    await Promise.all(Array.from({ length: 20 }, visitor));
    t.diagnostic(`${await node.shell('cat /proc/sys/net/netfilter/nf_conntrack_count')} connections are tracked.`);
    assert.doesNotMatch(await node.shell('dmesg'), /table full/);
  });

  it('builds with npm ci and tsc while it serves', (t) =>
    whileServing(t, async () => {
      await node.deploy('compiled', typescriptApp());
      assert.equal(await node.visit('compiled'), 'compiled');
    }));

  it("does not let swap defeat an app's own limit", (t) =>
    whileServing(t, async () => {
      await node.job('setSettings', { app: 'leaky', settings: { memoryMb: 64 } });
      await node.provokeRestart('leaky', '/hold/80', PATIENCE_MS);
      assert.match((await node.incidents('leaky'))['outOfMemory']?.detail ?? '', /64 MB/);
    }));

  it('has kept its services running and out of swap', async () => {
    const shown = await node.shell(`systemctl show --property=NRestarts,MemorySwapCurrent ${SERVICES.join(' ')}`);
    assert.deepEqual(new Set(shown.match(/\S+/g)), new Set(['NRestarts=0', 'MemorySwapCurrent=0']), shown);
  });

  it('has its apps and limits again after a power cut', async () => {
    await guest.cutPower();
    await eventually(async () => assert.notEqual(await node.visit('steady'), steady), PATIENCE_MS, 2_000);
    for (const app of ['leaky', 'hanging', 'compiled']) await eventually(() => node.visit(app), PATIENCE_MS, 2_000);
    node = await guest.logIn();
    await checkLimits();
  });

  it(`runs an app with Redis and a shared folder, which take at most ${REDIS_AND_FOLDER_MB} MB when idle`, async (t) => {
    const s3 = await startS3Server(await mountBackupPrograms());
    t.after(() => s3.stop());
    await node.call('createApp', { app: 'uploader' });
    await addRedisAndFolder(node, 'uploader', s3.bucket('backups'));
    await node.deploy('uploader', UNRULY_APP);
    await checkRedisAndFolder(t, node, 'uploader');
    assert.doesNotMatch(await node.shell('dmesg'), /Out of memory/);
  });
});
