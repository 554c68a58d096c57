import assert from 'node:assert/strict';
import { it } from 'node:test';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { offer, printVersions } from '../packages';
import { shell, shellOnAll } from '../shell';
import { openNodes, SETTLE_MS } from './cluster';

const UPDATE = 'timeout 90 systemctl start deis-update || { journalctl -n 9 -u deis-update >&2; false; }';
const FORGET_SOURCES = 'rm -f /etc/apt/sources.list.d/*';

it('Security updates', async (story) => {
  const cluster = await openNodes(story);
  const { operator, id } = cluster;
  const followers = (await cluster.look()).nodes.filter((node) => node.vote !== 'leader');
  const [name = '', other = ''] = followers.map((node) => node.name);
  const onNode = (script: string) => shell(cluster, name, script);
  const readFailure = async () =>
    (await cluster.look()).nodes.find((node) => node.name === name)?.upkeep?.updateFailure?.reason;
  await onNode(offer('addon database-17 pinned tailscale', '1'));
  await shellOnAll(cluster, offer('probe', '1'));

  await story.test('are installed on one node at a time, and the nodes say that a reboot is due', async () => {
    await shellOnAll(cluster, 'systemctl is-active deis-update.timer');
    await shellOnAll(cluster, offer('probe', '2', { script: 'sleep 1; touch /run/reboot-required' }));

    await shellOnAll(cluster, UPDATE);

    assert.deepEqual(new Set(await shellOnAll(cluster, printVersions('probe'))), new Set(['probe=2']));
    const times = (await shellOnAll(cluster, 'cat /srv/times')).sort().flatMap((span) => span.split('\n'));
    assert.deepEqual(times, times.toSorted(), 'Two nodes have installed at once.');
    await eventually(async () => {
      for (const { upkeep } of (await cluster.look()).nodes) assert.deepEqual(upkeep, { isRebootDue: true });
    }, 30_000);
  });

  await story.test('say why they have failed', async () => {
    await onNode(offer('probe', '3', { script: 'false' }));

    await assert.rejects(onNode(UPDATE));

    assert.equal(await readFailure(), "apt failed: probe can't be installed");
  });

  await story.test("leave out what the owner's blacklist and pins name", async () => {
    const names = 'database-17 pinned probe tailscale';
    await onNode(`echo 'Unattended-Upgrade::Package-Blacklist { "database-"; "robe"; "libstdc++6"; };' > /etc/apt/apt.conf.d/51own
      printf 'Package: pinned\\nPin: version 1\\nPin-Priority: 1001\\n' > /etc/apt/preferences`);
    await onNode(offer(names, '4'));

    await onNode(UPDATE);

    assert.equal(await onNode(printVersions(names)), 'database-17=1 pinned=1 probe=4 tailscale=4');
    assert.equal(await readFailure(), undefined);
  });

  await story.test('and Update Nodes go on although one source is dead and another lacks a file', async (t) => {
    t.after(() => onNode(FORGET_SOURCES));
    await onNode(offer('addon', '1:9', { source: 'vendor' }));
    await onNode(`rm /srv/vendor/addon.deb; echo 'deb http://127.0.0.1:9/ ./' > /etc/apt/sources.list.d/dead.list`);
    await onNode(offer('probe', '5'));

    assert.deepEqual((await operator.updates.update(id, context, name)).updated, [name]);

    assert.equal(await onNode(printVersions('addon probe')), 'addon=1 probe=5');
    assert.match((await readFailure()) ?? '', /127\.0\.0\.1:9.*can't download addon/);
  });

  // The next file powers the node on.
  await story.test('go on while a node is dead, except for those that would cost the quorum', async (t) => {
    t.after(() => onNode(FORGET_SOURCES));
    await operator.nodes.power(id, other, 'power_off', context);
    await eventually(async () => assert.match(await onNode('docker node ls'), /Unreachable/), SETTLE_MS);
    await onNode(offer('docker.io probe tailscale', '99'));
    const before = await onNode(printVersions('docker.io tailscale'));

    await onNode(UPDATE);

    assert.equal(await onNode(printVersions('probe')), 'probe=99');
    assert.equal(await onNode(printVersions('docker.io tailscale')), before);
    assert.match(
      (await readFailure()) ?? '',
      new RegExp(`docker.io.* could cause a loss of quorum, because .*${other}`),
    );
  });
});
