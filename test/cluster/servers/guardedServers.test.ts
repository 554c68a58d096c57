import assert from 'node:assert/strict';
import { it } from 'node:test';
import { deploy, siteOf } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { assertAsBefore, describeServer, findOpen, listenOn, startServer, testLogins } from '../rig/servers';
import { visitRouter } from '../rig/visitRouter';
import { context, openOperator, swarmSpec } from '../rig/window';

const nftables = (family: string): string => `cat > /etc/nftables.conf <<END
flush ruleset
table ${family} filter {
  chain input { type filter hook input priority 0; policy drop; iif lo accept; ct state established,related accept; tcp dport 22 accept; }
  chain forward { type filter hook forward priority 0; policy drop; }
}
END
systemctl enable --now nftables`;

const RULES = String.raw`iptables-save | grep -E '^(-A|:FORWARD DROP)' | sed 's/ \[.*//' | sort`;
const PROCESSES = 'pidof dockerd; docker ps -q | xargs docker inspect -f "{{.State.Pid}}" | sort';
const soon = (check: () => Promise<unknown>) => eventually(check, 30_000);

it('A cluster on servers with firewalls and containers of the user', async (story) => {
  const operator = await openOperator('guardedServers');
  const start = (number: number) => startServer(number, { hasFirewalls: true });
  const all = await Promise.all([start(21), start(22), start(23)]);
  const [ufw, nft, third] = all;
  story.after(async () => {
    operator.dispose();
    testLogins.dispose();
    for (const { machine } of all) await machine.remove();
  });
  const step = (name: string, work: () => Promise<void>) =>
    story.test(name, () =>
      work().catch(async (error: unknown) => {
        for (const server of all)
          story.diagnostic(await server.sh("journalctl -n 25 -u 'deis-*'; tail /var/lib/deis-server/log || true"));
        throw error;
      }),
    );
  await Promise.all([
    ufw.sh('ufw allow 22/tcp; ufw --force enable'),
    nft.sh(nftables('inet')),
    third.sh(nftables('ip')),
  ]);
  await Promise.all(all.map((server) => server.sh(listenOn(5432))));
  await third.sh('ip route add 172.17.5.0/24 via 10.132.0.1 dev eth1 onlink');
  const [ufwBefore, thirdBefore] = await Promise.all([describeServer(ufw), describeServer(third)]);
  const servers = all.map(({ login }) => login);
  const spec = swarmSpec('own', { provider: 'servers', instances: 3, servers, domain: 'example.com' });
  const { id } = await operator.clusters.create(spec, context);
  await deploy({ operator, id }, 'site', siteOf('my own'));

  async function assertServing(): Promise<void> {
    await Promise.all(
      all.map(async (server) => {
        assert.equal(await visitRouter(server.publicAddress, 'site.example.com'), 'my own');
        const published = await server.sh(
          "docker ps -f label=deis.app --format '{{.Ports}}' | grep -oP ':\\K\\d+(?=->)' | head -n 1",
        );
        const ports = ['80', '2222', '2377', '5003', published];
        assert.equal(await findOpen(server === ufw ? nft : ufw, server, [...ports, '5432']), ports.join(' '));
      }),
    );
  }

  await step('serves an app, lets it connect out, and keeps the database closed', async () => {
    await soon(assertServing);
    await nft.sh(`docker run --rm busybox timeout 9 wget -qO- http://${ufw.publicAddress}/health-check`);
    assert.doesNotMatch(await third.sh('ip -4 address'), /inet 172\./);
  });

  await step('answers git clients while another host holds 60 logins open', async () => {
    const greetings = await nft.sh(`for count in {1..60}; do exec {held}< /dev/tcp/${third.privateAddress}/2222; done
      for count in {1..8}; do timeout 20 head -n 1 < /dev/tcp/${third.publicAddress}/2222; done | grep -c ^SSH-`);
    assert.equal(greetings, '8');
  });

  await step('has the same rules again after they were flushed, without a restart', async () => {
    await nft.sh(`docker network create shop; docker network create --internal hidden; docker network create back
      docker run -d --init --name db --restart always -v /data -p 0.0.0.0:8080:80 -p 8081:80 httpd
      docker run -d --init --name cache --network shop -p 127.0.0.1:8082:80/udp httpd; docker network connect back cache
      docker exec db sh -c 'echo rows > /data/table; echo notes > /file'`);
    const read = () => Promise.all([nft, third].map((server) => server.sh(`${RULES}; ${PROCESSES}`)));
    const before = (await read()).join('\n');
    await Promise.all([
      nft.sh('systemctl reload nftables'),
      third.sh('nft -f /etc/nftables.conf'),
      ufw.sh('ufw reload'),
    ]);
    await soon(async () => assert.deepEqual((await read()).join('\n').split('\n'), before.split('\n')));
    await soon(assertServing);
    assert.doesNotMatch(await nft.sh(`docker stop cache; ${RULES}`), /dport 8082/);
    assert.deepEqual((await operator.repairs.find(id, context)).missing, []);
  });

  await step('admits a node that joined while the server was down', async () => {
    const leader = await nft.sh("docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' | grep Leader");
    const missed = leader.includes(third.login.name) ? ufw : third;
    await nft.sh(
      `sed -i '1s/${missed.privateAddress}/10.132.9.99/' /var/lib/deis-server/firewall; deis-server firewall; systemctl restart deis-agent`,
    );
    await soon(async () => assert.equal(await findOpen(missed, nft, ['5003']), '5003'));
    assert.doesNotMatch(await nft.sh(RULES), /10\.132\.9\.99/);
  });

  await step("gives port 2222 to the user's sshd, and no longer opens it", async () => {
    await ufw.sh('echo Port 2222 > /etc/ssh/sshd_config.d/moved.conf; systemctl reload ssh');
    try {
      await soon(() => ufw.sh('ss -4Hltnp sport 2222 | grep "pid=$(systemctl show -P MainPID ssh),"'));
      await soon(async () => assert.equal(await findOpen(nft, ufw, ['80', '2222']), '80'));
    } finally {
      await ufw.sh('rm /etc/ssh/sshd_config.d/moved.conf; systemctl reload ssh');
    }
  });

  await step("names the user's containers, and leaves them running", async () => {
    const kept = (await operator.servers.findKept(id, undefined, context.signal)).join('\n');
    const process = 'docker inspect -f "{{.State.Pid}}" db';
    const before = await nft.sh(process);
    const notes: string[] = [];
    await operator.clusters.destroy(id, { ...context, onLeft: (note) => notes.push(note) });
    assert.doesNotMatch(notes.join('\n'), /still on|own-[13]/);
    assert.match(
      kept,
      /^web22: Docker stays.*containers cache, db; volume \w{12}; images busybox, httpd; networks back, hidden, shop\./,
    );
    assert.equal(await nft.sh(process), before);
    assert.equal(await nft.sh('docker exec db cat /data/table /file'), 'rows\nnotes');
    assert.doesNotMatch(
      await nft.sh('docker ps -a; docker images; nft list ruleset; ss -ltn'),
      /site|5000\/apps|DEIS|:2377/,
    );
  });

  await step('leaves ufw as it was', () => assertAsBefore(ufw, ufwBefore));
  await step('leaves nftables as it was', () => assertAsBefore(third, thirdBefore));

  await step("keeps the ports of the user's containers closed after a reboot", async () => {
    await nft.sh('systemctl disable nftables');
    await nft.machine.shutDown();
    await nft.machine.powerOn();
    await soon(() => nft.sh('systemctl is-active docker; docker exec db cat /data/table; docker start cache'));
    assert.equal(await findOpen(ufw, nft, ['8080', '8081']), '8080 8081');
    const fromOutside = () => findOpen(ufw, { privateAddress: nft.publicAddress }, ['22', '8080', '8081']);
    assert.equal(await fromOutside(), '22');
    await nft.sh('systemctl disable --now docker-closed-ports');
    assert.equal(await fromOutside(), '22 8080');
  });
});
