import assert from 'node:assert/strict';
import { parsePublicKey } from '../../../../src/core/model/publicKey';
import { generateHostKey } from '../../../../src/core/ssh/keys/firstLogin';
import { eventually } from '../../rig/eventually';
import { findOpen, type TestServer } from '../../rig/servers';
import type { Steps } from '../../rig/steps.mjs';
import { context } from '../../rig/window';
import { ensureSite, visitSite } from './create';
import { once } from './once';
import { OWN_PORT, type UserServers } from './userServers';

const RULES = String.raw`iptables-save | grep -E '^(-A|:FORWARD DROP)' | sed 's/ \[.*//' | sort`;
const PROCESSES = 'pidof dockerd; docker ps -q | xargs docker inspect -f "{{.State.Pid}}" | sort';
const soon = (check: () => Promise<unknown>) => eventually(check, 30_000);

const FIND_APP_PORT = "docker ps -f label=deis.app --format '{{.Ports}}' | grep -oP ':\\K\\d+(?=->)' | head -n 1";

/** The user begins to use the cluster's Docker on one server. */
export const ensureContainers = once(async (servers) => {
  await ensureSite(servers);
  await servers.busy.sh(`docker pull busybox
      docker network create shop; docker network create --internal hidden; docker network create back
      docker run -d --init --name db --restart always -v /data -p 0.0.0.0:8080:80 -p 8081:80 httpd
      docker run -d --init --name cache --network shop -p 127.0.0.1:8082:80/udp httpd; docker network connect back cache
      docker exec db sh -c 'echo rows > /data/table; echo notes > /file'`);
});

export function firewallSteps(servers: UserServers): Steps {
  const { operator, bare, busy, ufw, spare, firstNodes } = servers;
  const assertServing = () =>
    Promise.all(
      firstNodes.map(async (server) => {
        assert.equal(await visitSite(server), 'my own');
        const ports = ['80', '443', '2222', '2377', '5002', '5003', '7946', await server.sh(FIND_APP_PORT)];
        const expected = server === busy ? ports.filter((port) => port !== '2222') : ports;
        assert.equal(
          await findOpen(server === ufw ? busy : ufw, server, [...ports, String(OWN_PORT)]),
          expected.join(' '),
        );
      }),
    );

  return {
    ports: {
      title: "serves an app, lets it connect out, and opens neither the user's ports nor its own to other machines",
      async run() {
        await ensureSite(servers);
        await soon(assertServing);
        await busy.sh(`docker run --rm busybox timeout 9 wget -qO- http://${ufw.publicAddress}/health-check`);
        assert.doesNotMatch(await bare.sh('ip -4 address'), /inet 172\./);
        const ports = ['22', '80', '443', '2222', '2377', '5002', '5003', '7946', await bare.sh(FIND_APP_PORT)];
        assert.equal(await findOpen(spare, bare, ports), '22 80 443 2222');
      },
    },

    git: {
      title: 'offers git push at the servers whose port for it was free',
      async run() {
        const { id } = await ensureSite(servers);
        const key = parsePublicKey((await generateHostKey()).publicLine);
        const { knownHosts } = await operator.git.addKey(id, key, context.signal);
        const scan = (server: TestServer) => spare.sh(`ssh-keyscan -q -t ed25519 -p 2222 ${server.publicAddress}`);
        await eventually(async () => assert.deepEqual(knownHosts, [await scan(bare), await scan(ufw)]), 30_000);
      },
    },

    gitLogins: {
      title: 'answers git clients while another host holds 60 logins open',
      async run() {
        await ensureSite(servers);
        const greetings =
          await busy.sh(`for count in {1..60}; do exec {held}< /dev/tcp/${bare.privateAddress}/2222; done
      for count in {1..8}; do timeout 20 head -n 1 < /dev/tcp/${bare.publicAddress}/2222; done | grep -c ^SSH-`);
        assert.equal(greetings, '8');
      },
    },

    flush: {
      title: 'has the same rules again after they were flushed, without a restart',
      async run() {
        const { id } = await ensureSite(servers);
        await ensureContainers(servers);
        const read = () => Promise.all([busy, bare].map((server) => server.sh(`${RULES}; ${PROCESSES}`)));
        const before = (await read()).join('\n');
        await Promise.all([
          busy.sh('systemctl reload nftables'),
          bare.sh('nft -f /etc/nftables.conf'),
          ufw.sh('ufw reload'),
        ]);
        await soon(async () => assert.deepEqual((await read()).join('\n').split('\n'), before.split('\n')));
        await soon(assertServing);
        assert.doesNotMatch(await busy.sh(`docker stop cache; ${RULES}`), /dport 8082/);
        assert.deepEqual((await operator.repairs.find(id, context)).missing, []);
      },
    },

    admit: {
      title: 'admits a node that joined while the server was down',
      async run() {
        await ensureSite(servers);
        const leader = await busy.sh("docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' | grep Leader");
        const missed = leader.includes(bare.login.name) ? ufw : bare;
        await busy.sh(
          `sed -i '1s/${missed.privateAddress}/10.132.9.99/' /var/lib/deis-server/firewall; deis-server firewall; systemctl restart deis-agent`,
        );
        await soon(async () => assert.equal(await findOpen(missed, busy, ['5003']), '5003'));
        assert.doesNotMatch(await busy.sh(RULES), /10\.132\.9\.99/);
      },
    },

    sshd: {
      title: "gives port 2222 to the user's sshd, and no longer opens it",
      async run() {
        await ensureSite(servers);
        await ufw.sh('echo Port 2222 > /etc/ssh/sshd_config.d/moved.conf; systemctl reload ssh');
        try {
          await soon(() => ufw.sh('ss -4Hltnp sport 2222 | grep "pid=$(systemctl show -P MainPID ssh),"'));
          await soon(async () => assert.equal(await findOpen(busy, ufw, ['80', '2222']), '80'));
        } finally {
          await ufw.sh('rm /etc/ssh/sshd_config.d/moved.conf; systemctl reload ssh');
        }
      },
    },
  };
}
