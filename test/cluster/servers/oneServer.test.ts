import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it } from 'node:test';
import { createClock } from '../../../src/adapters/net/clock';
import { installCommand, UPLOAD_COMMAND } from '../../../src/protocol';
import { runCommand } from '../../../src/core/ssh/command';
import { SERVER_SOFTWARE as software } from '../../../src/platforms/swarm/setup/serverSoftware';
import { createServers } from '../../../src/providers/servers/servers';
import { eventually } from '../rig/eventually';
import { assertAsBefore, describeServer, listenOn, startRelay, startServer, testLogins } from '../rig/servers';
import { context, storageOf } from '../rig/window';
import type { NodeConnection } from '../../../src/core/ports/nodeConnection';

const { signal } = context;
const APACHE = '/etc/systemd/system/apache2.service';

/** A neighbour on a card of its own, with IPv4 and IPv6. */
const ADD_NEIGHBOUR = `ip netns add near; ip link add near type veth peer name far netns near
  ip address add 198.51.100.1/24 dev near; ip address add 2001:db8::1/64 dev near nodad; ip link set near up
  ip -n near address add 198.51.100.2/24 dev far; ip -n near address add 2001:db8::2/64 dev far nodad; ip -n near link set far up`;

/** A closed port drops packets, so only the time tells it. The open ones beside it show that the time is enough. */
const FIND_OPEN = `for host in 198.51.100.1 2001:db8::1; do
  for port in 2200 2377 8080 40000; do
    (ip netns exec near timeout 2 bash -c "< /dev/tcp/$host/$port" && echo $port) &
  done | sort -n | xargs
done`;

it('One server of the user', async (story) => {
  const web = await startServer(10, { port: 2200 });
  const opened: NodeConnection[] = [];
  story.afterEach(() => opened.splice(0).forEach((node) => node.dispose()));
  story.after(() => web.machine.remove());
  const { servers } = createServers(createClock(), testLogins, storageOf('oneServer'));
  const admitted = { own: web.privateAddress, members: [web.privateAddress] };
  const open = async (login = web.login, clusterId = 'one') => {
    const node = await testLogins.connect(login, signal);
    opened.push(node);
    return { node, server: servers.open(node, { clusterId, login, software }, signal) };
  };
  const problems = async (logins = [web.login]): Promise<string[]> =>
    (await servers.check({ logins, software }, signal)).obstacles.flatMap((each) =>
      each.isWarning ? [] : each.message,
    );
  await web.sh(`mkdir -p /etc/docker; echo '{ "debug": false }' > /etc/docker/daemon.json; ip link set eth1 mtu 1450`);
  const before = await describeServer(web);

  await story.test('has all its problems listed at once, and is not changed by that', async () => {
    await web.sh(`${listenOn(80)}; mkdir -p /var/lib/containerd/mine; ip link set eth1 mtu 1200`);
    await web.sh(
      `printf '[Service]\\nExecStart=sleep 9\\n[Install]\\nWantedBy=multi-user.target' > ${APACHE}; systemctl enable apache2`,
    );
    const found = await problems([web.login, { ...web.login, name: 'again' }]);
    for (const expected of [/Port 80 of web10 is in use by perl/, /Docker data/, /same machine/, /MTU of 1200/]) {
      assert.match(found.join('\n'), expected);
    }
    assert.match(found.join('\n'), /apache2 on web10 is stopped but still enabled/);
    await web.sh(`systemctl disable apache2; rm ${APACHE}`);
    await web.sh('systemctl stop own-80; rm -r /var/lib/containerd; ip link set eth1 mtu 1450');
    assert.deepEqual(await problems(), []);
    await assertAsBefore(web, before);
  });

  await story.test('belongs to one cluster only', async () => {
    await web.sh(listenOn(2222));
    await (await open()).server.claim(web.privateAddress);
    await web.sh('systemctl stop own-2222');
    const other = (await open(web.login, 'other')).server;
    assert.match((await problems()).join(), /already belongs to the cluster one/);
    await assert.rejects(other.claim(web.privateAddress), /belongs to the cluster one/);
    await other.undo();
    assert.equal(await (await open()).server.readStage(), 'claimed');
  });

  await story.test('loses a firewall after which no new login succeeds', async () => {
    const relay = await startRelay(web);
    story.after(() => relay.close());
    const { server } = await open(relay.login);
    await server.install();
    relay.refuse();
    await assert.rejects(server.protect(admitted), /A new login to web10 failed.*undoes the change/);
    assert.match(await web.sh('iptables-save'), /DEIS-HOST/);
    // What the timer does, without the wait.
    await web.sh('systemctl is-active deis-firewall-trial.timer; systemctl start deis-firewall-trial.service');
    assert.doesNotMatch(await web.sh('iptables-save; ip6tables-save'), /DEIS/);
  });

  await story.test("closes the cluster's ports and published ones, also after a reboot, and no others", async () => {
    const { node, server } = await open();
    await server.protect(admitted);
    await runCommand(node, UPLOAD_COMMAND, { stdin: readFileSync('dist/agent.cjs', 'utf8') });
    await runCommand(node, installCommand(web.privateAddress, web.login.user), { timeoutMs: 180_000 });
    await web.machine.shutDown();
    await web.machine.powerOn();
    await eventually(() => web.sh('docker info'));
    await web.sh(`${listenOn(2377)}; ${listenOn(40_000)}; docker run -d --name db -p 0.0.0.0:8080:80 -v mine:/data httpd
      ${ADD_NEIGHBOUR}
      echo kept > /var/lib/docker/volumes/mine/_data/file`);
    assert.equal(await web.sh('cat /sys/class/net/docker0/mtu'), '1450');
    assert.match(await web.sh('systemctl cat deis-git'), /Port 2222 is in use/);
    await eventually(async () => assert.equal(await web.sh(FIND_OPEN), '2200 40000\n2200 40000'), 30_000);

    const again = (await open()).server;
    assert.equal(await again.isProtected(admitted), true);
    await web.sh(
      'systemctl stop deis-firewall-watch; for tool in iptables ip6tables; do $tool -t mangle -F DEIS-HOST; $tool -t mangle -F DEIS-PUBLISHED; done',
    );
    assert.equal(await again.isProtected(admitted), false);
    await eventually(
      async () => assert.equal(await web.sh(FIND_OPEN), '2200 2377 8080 40000\n2200 2377 40000'),
      30_000,
    );
    await web.sh('systemctl stop own-2377 own-40000; ip link delete near; ip netns delete near');
  });

  await story.test('starts the services of a drill again by itself', async () => {
    const states = 'systemctl is-active docker haproxy deis-agent | xargs';
    assert.equal(
      await web.sh(`deis-server pause one 600; ${states}; pgrep httpd || true`),
      'inactive inactive inactive',
    );
    await web.sh('systemctl stop deis-drill.timer; deis-server pause one 3');
    await eventually(async () =>
      assert.equal(await web.sh('systemctl is-active docker haproxy | xargs'), 'active active'),
    );
  });

  await story.test("names the user's container, which runs again after the drill", async () => {
    await eventually(async () => assert.equal(await web.sh('docker exec db cat /data/file'), 'kept'), 30_000);
    assert.match(await web.sh('deis-server kept'), /Docker stays.* container db; volume mine; image httpd\./);
  });

  await story.test(
    'is as before after an undo without the extension, once Docker has nothing of the user',
    async () => {
      await web.sh('docker rm -f db; docker volume rm mine; docker rmi httpd');
      assert.equal(await web.sh('deis-server undo'), "The cluster's changes are undone.");
      await assertAsBefore(web, before);
      assert.equal(await web.sh('cat /etc/docker/daemon.json'), '{ "debug": false }');
    },
  );
});
