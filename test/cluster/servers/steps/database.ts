import assert from 'node:assert/strict';
import { DATABASE_FOLDER, DATABASE_PORTS, DATABASE_PROXY } from '../../../../src/protocol/database/server';
import { askAgent, setUpDatabaseServer, sqlOn, waitForDatabase } from '../../rig/database';
import { eventually } from '../../rig/eventually';
import { findOpen, listenOn } from '../../rig/servers';
import type { Steps } from '../../rig/steps.mjs';
import { addWriterDatabase, WRITER_URL } from '../../rig/writers';
import { ensureLastNodes } from './members';
import { once } from './once';
import { ensurePrivateApp } from './services';
import { OWN_DATABASE, type UserServers } from './userServers';

/** The servers share this computer's disk, which no test may fill. So the folder is in memory, and only its size changes. */
const leaveFree = (megabytes: number): string =>
  `mount -o remount,size=$(($(du -sm ${DATABASE_FOLDER} | cut -f 1) + ${megabytes}))m ${DATABASE_FOLDER}`;

/** Makes apt offer the installed Patroni under a higher version. */
const OFFER_PATRONI = `mkdir -p /srv/new; cd /srv/new; busybox wget -qO old.deb http://203.0.113.1:8099/patroni.deb; dpkg-deb -R old.deb files
sed -i 's/^Version: .*/&.1/' files/DEBIAN/control; dpkg-deb -b -Znone files patroni.deb
{ cat files/DEBIAN/control; echo "Filename: ./patroni.deb"; echo "Size: $(stat -c %s patroni.deb)"; echo "SHA256: $(sha256sum patroni.deb | cut -c -64)"; } > Packages
rm /usr/local/sbin/apt-get; echo 'deb [trusted=yes] copy:/srv/new ./' > /etc/apt/sources.list`;

export const ensureDatabase = once(async (servers) => {
  const cluster = await ensureLastNodes(servers);
  for (const server of servers.lastNodes)
    await server.sh(`mount --mkdir -t tmpfs -o size=8g,mode=755 tmpfs ${DATABASE_FOLDER}`);
  await setUpDatabaseServer(cluster);
  await addWriterDatabase(cluster);
  const { primary } = await waitForDatabase(cluster);
  await sqlOn(cluster, primary, 'INSERT INTO rows VALUES (1)', 'writer');
  return cluster;
});

export function databaseSteps(servers: UserServers): Steps {
  const { bare, busy, ufw, spare, lastNodes, ownDatabaseBefore } = servers;
  const asApp = (sql: string) => ufw.sh(`timeout 20 psql -qAt ${WRITER_URL} -c '${sql}' 2>&1 || true`);

  return {
    databasePort: {
      title: 'refuses a database while another program has its port',
      async run(t) {
        const cluster = await ensureLastNodes(servers);
        await spare.sh(listenOn(5432));
        t.after(() => spare.sh('systemctl stop own-5432'));
        await assert.rejects(askAgent(cluster, 'own-3', 'installDatabase', {}), /another program uses port 5432/);
      },
    },

    database: {
      title:
        "runs a database behind the user's firewall and beside their PostgreSQL and etcd, closed to other machines",
      async run() {
        await ensureDatabase(servers);
        assert.equal(await asApp('UPDATE rows SET n = 1 RETURNING n'), '1');
        await ufw.sh(
          `docker run --rm busybox nc -w 5 ${DATABASE_PROXY.host} ${DATABASE_PROXY.port} -e true; docker rmi busybox`,
        );
        assert.equal(await findOpen(bare, spare, ['22', ...Object.values(DATABASE_PORTS).map(String)]), '22');
        assert.equal(await busy.sh(OWN_DATABASE), ownDatabaseBefore);
      },
    },

    databaseUpdate: {
      title: "hands the database's primary over before an automatic update, and restarts Patroni after it",
      async run() {
        // Afterwards apt no longer finds the packages that this app needs.
        await ensurePrivateApp(servers);
        const cluster = await ensureDatabase(servers);
        const { primary } = await waitForDatabase(cluster);
        const shell = (script: string) => cluster.onNode(primary, 'sudo', 'sh', '-ec', script);
        const readProcess = () => shell('systemctl show -p MainPID deis-patroni');
        const old = await readProcess();
        await shell(`${OFFER_PATRONI}; systemctl start deis-update`);
        assert.notEqual(await readProcess(), old);
        assert.match(await shell('journalctl -u deis-agent'), /Handing the database's primary over/);
        assert.equal(await shell('systemctl is-active patroni || true'), 'inactive');
      },
    },

    fullDisk: {
      title: "moves the database's primary away from a full disk",
      async run() {
        const cluster = await ensureDatabase(servers);
        const { primary } = await waitForDatabase(cluster);
        await cluster.onNode(primary, 'sudo', 'sh', '-c', leaveFree(1000));
        await eventually(async () => assert.notEqual((await waitForDatabase(cluster)).primary, primary));
        await eventually(async () => assert.equal(await asApp('UPDATE rows SET n = 1 RETURNING n'), '1'));
        assert.match((await waitForDatabase(cluster)).warnings.join(), /less than 1 GB of free disk/);
      },
    },

    fullDisks: {
      title: 'stops apps before all disks are full, and still lets the user delete rows',
      async run() {
        const cluster = await ensureDatabase(servers);
        const expect = async (megabytes: number, answer: RegExp): Promise<void> => {
          await Promise.all(lastNodes.map((server) => server.sh(leaveFree(megabytes))));
          await eventually(
            async () => assert.match(await asApp('UPDATE rows SET n = n; SELECT count(*) FROM rows'), answer),
            60_000,
          );
        };
        await expect(1000, /read-only transaction/);
        await expect(400, /no pg_hba.conf entry/);
        const { primary, isReadOnly } = await waitForDatabase(cluster);
        assert.ok(isReadOnly);
        await sqlOn(cluster, primary, 'BEGIN READ WRITE; DELETE FROM rows; COMMIT', 'writer');
        await expect(5000, /^0$/);
      },
    },
  };
}
