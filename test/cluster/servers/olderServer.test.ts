import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it } from 'node:test';
import { createClock } from '../../../src/adapters/net/clock';
import { installCommand, UPLOAD_COMMAND } from '../../../src/protocol';
import { runCommand } from '../../../src/core/ssh/command';
import { SERVER_SOFTWARE as software } from '../../../src/platforms/swarm/setup/serverSoftware';
import today from '../../../src/providers/servers/server.sh';
import { createServers } from '../../../src/providers/servers/servers';
import { FROM_STDIN, renderTool } from '../../../src/providers/servers/tool';
import { run } from '../../base/program';
import { buildRelease, needsRelease, RELEASE } from '../upgrade/builds';
import { startServer, testLogins } from '../rig/servers';
import { context, storageOf } from '../rig/window';

const { signal } = context;

it('A server that version 0.2.0 has set up', needsRelease(RELEASE), async (story) => {
  const web = await startServer(24, { isBare: true });
  const { login, privateAddress: own } = web;
  const node = await testLogins.connect(login, signal);
  story.after(async () => {
    node.dispose();
    await web.machine.remove();
  });
  const { servers } = createServers(createClock(), testLogins, storageOf('olderServer'));
  const server = servers.open(node, { clusterId: 'old', login, software }, signal);
  const [variables = ''] = renderTool(software).split(today);
  const stdin = variables + (await run('git', 'show', `${RELEASE}:src/providers/servers/server.sh`));

  // The variables have today's setup script, which must get past this source.
  await web.sh(
    "echo 'deb file:/srv/gone ./' > /etc/apt/sources.list.d/broken.list; if apt-get update; then exit 1; fi",
  );
  for (const words of [`claim old ${own}`, 'install old', `try-firewall old 90 ${own} ${own}`, 'keep-firewall old']) {
    await runCommand(node, [...FROM_STDIN, ...words.split(' ')], { stdin, timeoutMs: 180_000 });
  }
  await runCommand(node, UPLOAD_COMMAND, { stdin: readFileSync(`${await buildRelease()}/agent.cjs`, 'utf8') });
  await runCommand(node, installCommand(own, login.user), { timeoutMs: 180_000 });

  await story.test('needs a repair, which renews its undo', async () => {
    assert.match(await web.sh('deis-server kept 2>&1 || true'), /^Usage/);
    assert.equal(await server.isProtected({ own, members: [own] }), false);
  });

  await story.test('has only general packages and the forwarding of a VPN to keep at first', async () => {
    assert.match((await server.readKept()).join(), /^These packages stay.*: git, iptables, nodejs, sudo, xz-utils\.$/);
    await web.sh('iptables -A FORWARD -i wg0 -j ACCEPT');
    assert.match((await server.readKept()).join(), /IP forwarding stays on/);
  });

  await story.test("keeps the user's data in a stopped Docker, and their own HAProxy", async () => {
    await web.sh(`docker swarm init --advertise-addr ${own}
      docker run --name db -l com.docker.compose.project=shop -v /data busybox sh -c 'echo rows > /data/table'
      docker run --name app -l deis.app=site -v /data busybox touch /data/scratch
      printf 'listen mine\\n bind 127.0.0.1:8404\\n' > /root/mine.cfg; systemd-run -q -p Type=exec --unit=mine haproxy -f /root/mine.cfg
      systemctl stop deis-agent docker.socket docker`);
    assert.match(
      (await server.undo()).join('\n'),
      /container db; Compose project shop; volume \w{12}; image busybox\.\n.*haproxy/,
    );
    assert.equal(await web.sh('docker run --rm --volumes-from db busybox cat /data/table'), 'rows');
    assert.equal(
      await web.sh('docker ps -aq | wc -l; docker volume ls -q | wc -l; systemctl is-active mine'),
      '1\n1\nactive',
    );
    const programs =
      'for name in sudo git node haproxy uacme docker-registry deis-server; do if command -v $name > /dev/null; then echo $name; fi; done | xargs';
    assert.equal(await web.sh(programs), 'sudo git node haproxy');
  });
});
