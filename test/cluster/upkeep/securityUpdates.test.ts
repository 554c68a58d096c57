import assert from 'node:assert/strict';
import { it } from 'node:test';
import { eventually } from '../rig/eventually';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

/** Makes the source /srv/$1 offer version $2 of the empty packages that follow. Version 1 is installed at once. */
const OFFER = `rm -rf /usr/local/sbin/apt-get /srv/$1; : > /etc/apt/sources.list; mkdir -p /srv/$1/new/DEBIAN; cd /srv/$1
echo "deb [trusted=yes] copy:/srv/$1 ./" > /etc/apt/sources.list.d/$1.list
version=$2; shift 2
for name; do
  printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: Test\\nDescription: Test\\n' $name $version > new/DEBIAN/control
  dpkg-deb --build new $name.deb
  { cat new/DEBIAN/control; echo "Filename: ./$name.deb"; echo "Size: $(stat -c %s $name.deb)"
    echo "SHA256: $(sha256sum $name.deb | cut -c -64)"; echo; } >> Packages
  [ $version != 1 ] || dpkg --install $name.deb
done`;

it('Security updates', async (story) => {
  const operator = await openOperator('updates');
  const { id } = await operator.clusters.create(swarmSpec('patch', { instances: 3 }), context);
  story.after(() => operator.clusters.destroy(id, context).finally(() => operator.dispose()));
  const cluster = openCluster(operator, id);
  const followers = (await cluster.look()).nodes.filter((node) => node.vote !== 'leader');
  const [name = '', other = ''] = followers.map((node) => node.name);

  const shell = (script: string, ...words: string[]) =>
    cluster.onNode(name, 'sudo', 'sh', '-ec', script, 'sh', ...words);
  const versionsOf = (...names: string[]) =>
    shell(`dpkg-query --show --showformat='\${Package}=\${Version} ' "$@"`, ...names);
  const update = () =>
    shell('timeout 60 systemctl start deis-update || { journalctl -n 9 -u deis-update >&2; false; }');
  const readFailure = async () =>
    (await cluster.look()).nodes.find((node) => node.name === name)?.upkeep?.updateFailure?.reason;
  await shell(OFFER, 'main', '1', 'addon', 'database-17', 'pinned', 'probe', 'tailscale');

  await story.test("leave out what the owner's blacklist and pins name", async () => {
    await shell(`echo 'Unattended-Upgrade::Package-Blacklist { "database-"; "robe"; "libstdc++6"; };' > /etc/apt/apt.conf.d/51own
      printf 'Package: pinned\\nPin: version 1\\nPin-Priority: 1001\\n' > /etc/apt/preferences`);
    await shell(OFFER, 'main', '2', 'database-17', 'pinned', 'probe', 'tailscale');

    await update();

    assert.equal(
      await versionsOf('database-17', 'pinned', 'probe', 'tailscale'),
      'database-17=1 pinned=1 probe=2 tailscale=2',
    );
    assert.equal(await readFailure(), undefined);
  });

  await story.test('and Update Nodes go on although one source is dead and another lacks a file', async () => {
    await shell(OFFER, 'vendor', '1:9', 'addon');
    await shell(`rm /srv/vendor/addon.deb; echo 'deb http://127.0.0.1:9/ ./' > /etc/apt/sources.list.d/dead.list`);
    await shell(OFFER, 'main', '3', 'probe');

    assert.deepEqual((await operator.updates.update(id, context, name)).updated, [name]);

    assert.equal(await versionsOf('addon', 'probe'), 'addon=1 probe=3');
    assert.match((await readFailure()) ?? '', /127\.0\.0\.1:9.*can't download addon/);
  });

  await story.test('go on while a node is dead, except for those that would cost the quorum', async () => {
    await shell('rm -f /etc/apt/sources.list.d/*');
    await operator.nodes.power(id, other, 'power_off', context);
    await eventually(async () => assert.match(await shell('docker node ls'), /Unreachable/));
    await shell(OFFER, 'main', '99', 'docker.io', 'probe', 'tailscale');
    const docker = await versionsOf('docker.io');

    await update();

    assert.equal(await versionsOf('docker.io', 'probe', 'tailscale'), `${docker} probe=99 tailscale=2`);
    assert.match(
      (await readFailure()) ?? '',
      new RegExp(`docker.io.* could cause a loss of quorum, because .*${other}`),
    );
  });
});
