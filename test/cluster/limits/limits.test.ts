import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { PORTS } from '../../../src/protocol';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';
import { eventually } from '../rig/eventually';
import { withLogin } from '../rig/login';
import { bareNodes, containers, dialer, onNode } from '../rig/nodes';
import { SingleNode } from '../rig/singleNode';
import { giveSmallDisk } from '../rig/smallDisk';
import { UNRULY_APP } from '../rig/unrulyApp';

async function misbehave(t: TestContext, node: SingleNode): Promise<void> {
  const named = (app: string, kind: string): Promise<string> =>
    eventually(async () => (await node.incidents(app))[kind]?.detail ?? assert.fail(`${app}: no ${kind}`), 60_000);
  const onProcess = (container: string, file: string): Promise<string> =>
    node.shell(`cat /proc/$(docker inspect -f '{{.State.Pid}}' ${container})/${file}`);

  await Promise.all(['large', 'leaky', 'busy'].map((app) => node.deploy(app, UNRULY_APP)));
  // Of the 2 GB of a local node, the innocent app holds more than any other will get.
  const large = await node.visit('large', '/hold/1550');
  await node.visit('busy', '/spin/300');
  await node.visit('busy', '/fork/1500');

  await t.test("one-off commands are limited, and the user's own containers are not", async () => {
    const command = 'test $(cat /proc/self/oom_score_adj) -gt 900';
    assert.deepEqual(await node.job('run', { app: 'large', command }), { exitCode: 0 });
    const own = await node.shell('docker run --quiet --detach busybox sleep 300');
    assert.doesNotMatch(await onProcess(own, 'cgroup'), /deisapps/);
    assert.equal(await onProcess(own, 'oom_score_adj'), '0');
  });

  // The limits must outlast it.
  await node.shell('systemctl daemon-reload');

  await t.test('a process that fills the disk is replaced, and its files and its volume go', async () => {
    await node.provokeRestart('leaky', '/fill/4000');
    assert.match(await named('leaky', 'disk'), /^It had written [\d.]+ [MG]B/);
    await eventually(async () => assert.equal(await node.shell("find /var/lib/docker -size 50M -name '[0-9]*'"), ''));
  });

  await t.test('a process that leaks is replaced', async () => {
    await node.provokeRestart('leaky', '/leak/1000');
    assert.match(await named('leaky', 'outOfMemory'), /may use 1\.8 GB together/);
  });

  await t.test('so is one whose child takes all memory at once', () => node.provokeRestart('leaky', '/child/1000'));

  await t.test('an app that spins and forks is named, and another one deploys beside it', async () => {
    assert.match(await named('busy', 'processIds'), /limit of 1024/);
    await named('busy', 'processor');
    await node.deploy('leaky', { ...UNRULY_APP, Dockerfile: `${UNRULY_APP.Dockerfile}RUN true\n` });
  });

  await t.test("an app's own memory limit applies", async () => {
    await node.job('setSettings', { app: 'leaky', settings: { memoryMb: 64 } });
    await node.provokeRestart('leaky', '/hold/100');
    // The incidents of the earlier release are no longer shown.
    await named('leaky', 'outOfMemory');
  });

  await t.test('the large neighbour was neither restarted nor blamed', async () => {
    assert.equal(await node.visit('large'), large);
    assert.deepEqual(await node.incidents('large'), {});
  });
}

it('Apps that misbehave on one node', { timeout: 900_000 }, async (t) => {
  const [machine = assert.fail()] = await bareNodes('limits', 1);
  t.after(() => containers.destroy(machine.tag));
  await giveSmallDisk((...command) => onNode(machine, ...command));
  await withLogin(dialer, machine, async (connection) => {
    const port = publishedPorts(machine.address).get(PORTS.router) ?? assert.fail();
    const node = new SingleNode(connection, { host: LOOPBACK, port });
    await node.shell('mkdir -p /var/lib/containerd /var/lib/deis; systemctl start disk.service');
    try {
      await node.form(machine.address);
      await misbehave(t, node);
    } finally {
      t.diagnostic(await node.shell('journalctl --unit=deis-agent --lines=20 --output=cat'));
    }
  });
});
