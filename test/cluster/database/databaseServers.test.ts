import assert from 'node:assert/strict';
import { it } from 'node:test';
import { DATABASE_FOLDER, DATABASE_PORTS, DATABASE_PROXY } from '../../../src/protocol/database/server';
import { deletingData, askAgent, setUpDatabaseServer, sqlOn, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { findOpen, listenOn, startServer, testLogins } from '../rig/servers';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';
import { addWriterDatabase, WRITER_URL } from '../rig/writers';

const OWN_STATE = `runuser -u postgres -- psql -Atc 'SELECT pg_postmaster_start_time(), * FROM mine'
systemctl show -p MainPID,ActiveState,UnitFileState etcd; find /etc/postgresql /etc/default/etcd -type f | sort | xargs sha256sum`;

/** The servers share this computer's disk, which no test may fill. So the folder is in memory, and only its size changes. */
const leaveFree = (megabytes: number): string =>
  `mount -o remount,size=$(($(du -sm ${DATABASE_FOLDER} | cut -f 1) + ${megabytes}))m ${DATABASE_FOLDER}`;

/** Makes apt offer the installed Patroni under a higher version. */
const OFFER_PATRONI = `mkdir -p /srv/new; cd /srv/new; busybox wget -qO old.deb http://203.0.113.1:8099/patroni.deb; dpkg-deb -R old.deb files
sed -i 's/^Version: .*/&.1/' files/DEBIAN/control; dpkg-deb -b -Znone files patroni.deb
{ cat files/DEBIAN/control; echo "Filename: ./patroni.deb"; echo "Size: $(stat -c %s patroni.deb)"; echo "SHA256: $(sha256sum patroni.deb | cut -c -64)"; } > Packages
rm /usr/local/sbin/apt-get; echo 'deb [trusted=yes] copy:/srv/new ./' > /etc/apt/sources.list`;

it('A database on servers of the user', async (story) => {
  const operator = await openOperator('databaseServers');
  const start = (number: number) => startServer(number, { hasFirewalls: true });
  const [own, guarded, third, stranger] = await Promise.all([start(31), start(32), start(33), start(34)]);
  const all = [own, guarded, third];
  story.after(async () => {
    operator.dispose();
    testLogins.dispose();
    for (const { machine } of [...all, stranger]) await machine.remove();
  });
  await guarded.sh('ufw allow 22/tcp; ufw --force enable');
  await own.sh(`DEBIAN_FRONTEND=noninteractive apt-get install -y python3-etcd postgresql-17 etcd-server
    runuser -u postgres -- psql -c 'CREATE TABLE mine AS SELECT 42'`);
  const before = await own.sh(OWN_STATE);
  const spec = swarmSpec('own', {
    provider: 'servers',
    instances: 3,
    servers: all.map(({ login }) => login),
    domain: 'example.com',
  });
  const cluster = openCluster(operator, (await operator.clusters.create(spec, context)).id);
  const asApp = (sql: string) => guarded.sh(`timeout 20 psql -qAt ${WRITER_URL} -c '${sql}' 2>&1 || true`);

  await story.test('is not installed with the cluster', async () => {
    assert.equal(
      await third.sh(
        "{ dpkg -l; systemctl list-units; iptables-save; } | grep -iE 'postgres|patroni|etcd|deis-database' || true",
      ),
      '',
    );
  });

  await story.test('is refused while another program has its port', async () => {
    await third.sh(listenOn(5432));
    const { name = '' } =
      (await cluster.look()).nodes.find((node) => node.privateAddress === third.privateAddress) ?? {};
    await assert.rejects(askAgent(cluster, name, 'installDatabase', {}), /another program uses port 5432/);
    await third.sh('systemctl stop own-5432');
  });

  await story.test("runs behind the user's firewall, and beside their PostgreSQL and etcd", async () => {
    for (const server of all) await server.sh(`mount --mkdir -t tmpfs -o size=8g,mode=755 tmpfs ${DATABASE_FOLDER}`);
    await setUpDatabaseServer(cluster);
    await addWriterDatabase(cluster);
    assert.equal(await asApp('INSERT INTO rows VALUES (1) RETURNING n'), '1');
    await guarded.sh(`docker run --rm busybox nc -w 5 ${DATABASE_PROXY.host} ${DATABASE_PROXY.port} -e true`);
    assert.equal(await findOpen(stranger, third, ['22', ...Object.values(DATABASE_PORTS).map(String)]), '22');
    assert.equal(await own.sh(OWN_STATE), before);
  });

  await story.test('hands its primary over before an automatic update, and restarts Patroni after it', async () => {
    const { primary } = await waitForDatabase(cluster);
    const shell = (script: string) => cluster.onNode(primary, 'sudo', 'sh', '-ec', script);
    const readProcess = () => shell('systemctl show -p MainPID deis-patroni');
    const old = await readProcess();
    await shell(`${OFFER_PATRONI}; systemctl start deis-update`);
    assert.notEqual(await readProcess(), old);
    assert.match(await shell('journalctl -u deis-agent'), /Handing the database's primary over/);
    assert.equal(await shell('systemctl is-active patroni || true'), 'inactive');
  });

  await story.test('moves its primary away from a full disk', async () => {
    const { primary } = await waitForDatabase(cluster);
    await cluster.onNode(primary, 'sudo', 'sh', '-c', leaveFree(1000));
    await eventually(async () => assert.notEqual((await waitForDatabase(cluster)).primary, primary));
    await eventually(async () => assert.equal(await asApp('UPDATE rows SET n = 1 RETURNING n'), '1'));
    assert.match((await waitForDatabase(cluster)).warnings.join(), /less than 1 GB of free disk/);
  });

  await story.test('stops apps before all disks are full, and still lets the user delete rows', async () => {
    const expect = async (megabytes: number, answer: RegExp): Promise<void> => {
      await Promise.all(all.map((server) => server.sh(leaveFree(megabytes))));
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
  });

  await story.test("leaves its copy and the user's programs on a server, and says where the copy is", async () => {
    await operator.apps.create(cluster.id, 'shop', context);
    await operator.databases.add(cluster.id, 'shop', context);
    await assert.rejects(operator.clusters.destroy(cluster.id, context), /shop.*files stay on your servers/);
    const notes: string[] = [];
    await operator.clusters.destroy(cluster.id, { ...deletingData, onLeft: (note) => notes.push(note) });
    assert.match(notes.join(), /copy of the databases stays in \/var\/lib\/deis-database/);
    assert.equal(await third.sh(`cat ${DATABASE_FOLDER}/aside/*/PG_VERSION`), '17');
    assert.doesNotMatch(
      await third.sh('ps -e; ip address; iptables-save; cat /etc/passwd | cut -c -5'),
      /postgres|patroni|192\.0\.2\.54|deis-/i,
    );
    assert.equal(await own.sh(OWN_STATE), before);
  });
});
