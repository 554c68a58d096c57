/** What a cluster does about updates and a full disk. Its nodes need small disks, and it has the app `site` with one process. */
import assert from 'node:assert/strict';
import { onMessage } from '../../onMessage';
import { deploy, siteOf } from '../apps/apps';
import { eventuallyInCloud, whenFree } from '../rig/eventually';
import { visitRouter } from '../rig/visitRouter';
import { context, type OpenCluster } from '../rig/window';
import { underRequests } from './underRequests';

/** Makes version $1 of a package the only one that apt's sources offer. Its install notes when it ran, and runs $2. */
const OFFER = `set -e
rm -rf /usr/local/sbin/apt-get /srv/repo; mkdir -p /srv/repo/probe/DEBIAN; cd /srv/repo
printf 'Package: probe\\nVersion: %s\\nArchitecture: all\\nMaintainer: Test\\nDescription: Test\\n' "$1" > probe/DEBIAN/control
printf '#!/bin/sh\\nset -e\\ndate +%%s%%3N > /srv/times\\n%s\\ndate +%%s%%3N >> /srv/times\\n' "$2" > probe/DEBIAN/postinst
chmod 755 probe/DEBIAN/postinst; dpkg-deb --build probe probe.deb
{ cat probe/DEBIAN/control; echo "Filename: ./probe.deb"; echo "Size: $(stat -c %s probe.deb)"
  echo "SHA256: $(sha256sum probe.deb | cut -c -64)"; } > Packages
echo 'deb [trusted=yes] copy:/srv/repo ./' > /etc/apt/sources.list
[ "$1" != 1 ] || dpkg --install probe.deb`;

const living = async (cluster: OpenCluster) => (await cluster.look()).nodes.filter(({ state }) => state === 'ready');

const onAll = async (cluster: OpenCluster, ...command: string[]): Promise<string[]> =>
  await Promise.all((await living(cluster)).map(({ name }) => cluster.onNode(name, 'sudo', ...command)));

const offer = (cluster: OpenCluster, version: number, script: string): Promise<unknown> =>
  onAll(cluster, 'sh', '-c', OFFER, 'sh', `${version}`, script);

async function assertInstalled(cluster: OpenCluster, version: number): Promise<void> {
  const versions = await onAll(cluster, 'dpkg-query', '--show', '--showformat=${Version} ${db:Status-Status}', 'probe');
  assert.deepEqual([...new Set(versions)], [`${version} installed`]);
}

const assertUpkeep = (cluster: OpenCluster, expected: (name: string) => unknown): Promise<void> =>
  eventuallyInCloud(async () => {
    for (const { name, upkeep } of await living(cluster)) assert.deepEqual(upkeep, expected(name), name);
  }, 60_000);

const assertAvailable = (cluster: OpenCluster): Promise<void> =>
  eventuallyInCloud(async () => {
    const [node] = await living(cluster);
    const listed = await cluster.onNode(node?.name ?? '', 'docker', 'node', 'ls', '--format={{.Availability}}');
    assert.deepEqual([...new Set(listed.split('\n'))], ['Active']);
  }, 60_000);

export async function installsUpdatesInTurns(cluster: OpenCluster): Promise<void> {
  const timers = await onAll(cluster, 'systemctl', 'is-active', 'deis-update.timer');
  assert.deepEqual([...new Set(timers)], ['active']);
  await offer(cluster, 1, 'true');
  await offer(cluster, 2, 'sleep 1; touch /run/reboot-required');

  await onAll(cluster, 'systemctl', 'start', 'deis-update');

  await assertInstalled(cluster, 2);
  const spans = (await onAll(cluster, 'cat', '/srv/times')).sort().flatMap((times) => times.split('\n'));
  assert.deepEqual(spans, spans.toSorted(), 'Two nodes have installed at once.');
  await assertUpkeep(cluster, () => ({ isRebootDue: true }));
}

/** The nodes in `down` are off. */
export async function updatesNodes(cluster: OpenCluster, down: readonly string[]): Promise<void> {
  const { operator, id } = cluster;
  const names = (await living(cluster)).map(({ name }) => name);
  await offer(cluster, 4, 'true');

  const sent = await underRequests(cluster, async (report) => {
    const cancel = new AbortController();
    const begun = new Set<string>();
    const cancelSecond = onMessage((message) => {
      report(message);
      const [, name] = /^Update (\S+): Waiting/.exec(message) ?? [];
      if (name !== undefined && begun.add(name).size === 2) cancel.abort();
    });
    await assert.rejects(operator.updates.update(id, { signal: cancel.signal, report: cancelSecond }), /abort/i);
    await assertAvailable(cluster);

    const { updated, skipped } = await whenFree(() => operator.updates.update(id, { ...context, report }));
    assert.deepEqual([updated, skipped], [names, down]);
  });

  assert.ok(sent > 100, `Only ${sent} requests were sent.`);
  await assertInstalled(cluster, 4);
  await assertAvailable(cluster);
  await assertUpkeep(cluster, () => undefined);
}

export async function showsFailedUpdates(cluster: OpenCluster): Promise<void> {
  const name = (await living(cluster)).at(-1)?.name ?? '';
  await cluster.onNode(name, 'sudo', 'sh', '-c', OFFER, 'sh', '3', 'false');
  await assert.rejects(cluster.onNode(name, 'sudo', 'systemctl', 'start', 'deis-update'));
  const node = (await living(cluster)).at(-1);
  assert.equal(node?.upkeep?.updateFailure?.reason, "apt failed: probe can't be installed");
}

const FILL = `test "$(stat -fc %T /var/lib/docker)" = tmpfs && { cat /dev/zero > /var/lib/docker/filler; true; }`;

export async function survivesFullLeader(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  const { nodes, domain = '' } = await cluster.look();
  const leader = nodes.find((node) => node.vote === 'leader')?.name ?? '';
  await cluster.onNode(leader, 'sudo', 'sh', '-c', FILL);

  await deploy(cluster, 'site', siteOf('second', { first: 'sleep 1' }));

  for (const { publicAddress = '' } of nodes)
    assert.equal(await visitRouter(publicAddress, `site.${domain}`), 'second');
  assert.equal((await cluster.look()).trouble, `the disk is full on ${leader}`);

  await cluster.onNode(leader, 'sudo', 'rm', '/var/lib/docker/filler');
  await assertAvailable(cluster);
  await eventuallyInCloud(async () => assert.equal((await cluster.look()).state, 'healthy'));
  assert.equal((await operator.apps.list(id, context.signal)).length, 1);
}
