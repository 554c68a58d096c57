import type { TestContext } from 'node:test';
import { describeServer, listenOn, startRelay, startServer, testLogins, type TestServer } from '../../rig/servers';
import { openOperator } from '../../rig/window';

/** A program of the user listens here, behind each of the user's firewalls. */
export const OWN_PORT = 3306;

/** Describes the user's own PostgreSQL and etcd. */
export const OWN_DATABASE = `runuser -u postgres -- psql -Atc 'SELECT pg_postmaster_start_time(), * FROM mine'
systemctl show -p MainPID,ActiveState,UnitFileState etcd; find /etc/postgresql /etc/default/etcd -type f | sort | xargs sha256sum`;

const nftables = (family: string): string => `cat > /etc/nftables.conf <<END
flush ruleset
table ${family} filter {
  chain input { type filter hook input priority 0; policy drop; iif lo accept; ct state established,related accept; tcp dport 22 accept; }
  chain forward { type filter hook forward priority 0; policy drop; }
}
END
systemctl enable --now nftables`;

export type UserServers = Awaited<ReturnType<typeof startUserServers>>;

/** Four servers that are in use before the cluster comes. They end with `story`. */
export async function startUserServers(story: TestContext) {
  const operator = await openOperator(`servers-${process.pid}`);
  const jump = startServer(2, { hasFirewalls: true });
  const starting = [
    startServer(1, { isBare: true }),
    jump,
    startServer(3, { hasFirewalls: true, port: 2200, behind: jump }),
    startServer(4),
  ] as const;
  story.after(async () => {
    operator.dispose();
    testLogins.dispose();
    // Lets the connections end while the machines answer. One to a dead machine would hold this process for 40 s.
    await jump.then((server) => server.sh('true')).catch(() => undefined);
    for (const each of await Promise.allSettled(starting)) if ('value' in each) await each.value.machine.remove();
  });
  const all = await Promise.all(starting);
  const [bare, busy, ufw, spare] = all;
  await Promise.all([
    bare.sh(`${nftables('ip')}; ${listenOn(OWN_PORT)}
      echo mine > /root/notes.txt; ip route add 172.17.5.0/24 via 10.132.0.1 dev eth1 onlink`),
    busy.sh(`${nftables('inet')}; ${listenOn(OWN_PORT)}; ${listenOn(2222)}
      DEBIAN_FRONTEND=noninteractive apt-get install -y python3-etcd postgresql-17 etcd-server < /dev/null
      runuser -u postgres -- psql -c 'CREATE TABLE mine AS SELECT 42'`),
  ]);
  await ufw.sh(`ufw allow 2200/tcp; ufw --force enable; ${listenOn(OWN_PORT)}`);
  const relay = await startRelay(bare);
  story.after(() => relay.close());
  const before = await Promise.all(all.map(describeServer));
  return {
    story,
    operator,
    /** Has nftables in the table of iptables, and none of a node's packages. The cluster reaches it through `relay`. */
    bare,
    /** Has nftables, PostgreSQL, etcd, and a program on the port for git. */
    busy,
    /** Has ufw, and is reached through `busy`. */
    ufw,
    /** Has no firewall, so only the cluster's rules close its ports. */
    spare,
    relay,
    firstNodes: [bare, busy, ufw],
    /** The nodes after Replace, Add and Remove Node. */
    lastNodes: [busy, spare, ufw],
    stateBefore: (server: TestServer): string => before[all.indexOf(server)] ?? '',
    ownDatabaseBefore: await busy.sh(OWN_DATABASE),
  };
}
