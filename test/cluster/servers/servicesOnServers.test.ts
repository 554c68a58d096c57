import assert from 'node:assert/strict';
import { it } from 'node:test';
import { listObjects } from '../../../src/agent/folders/bucket';
import { REDIS_PORTS } from '../../../src/protocol/redis';
import { deploy, siteOf } from '../apps/apps';
import { deletingData } from '../rig/database';
import { eventually } from '../rig/eventually';
import { serveWithTls } from '../rig/httpsStandIns';
import { valkeyCli, waitForRedis } from '../rig/redis';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { findOpen, startServer, testLogins } from '../rig/servers';
import { visitNode } from '../rig/visitRouter';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

const APP = 'inner';
const PING_REDIS = `rest=\${REDIS_URL#redis://:}; at=\${rest#*@}; port=\${at#*:}
  (echo "AUTH \${rest%@*}"; echo PING; sleep 2) | nc -w 3 \${at%:*} \${port%%/*}`;

it('A private app with Redis and a shared folder on servers of the user', async (story) => {
  const operator = await openOperator('servicesOnServers');
  const start = (number: number) => startServer(number, { hasFirewalls: true });
  const [s3, guarded, second, third, stranger] = await Promise.all([
    mountBackupPrograms().then(startS3Server),
    ...([start(41), start(42), start(43), start(44)] as const),
  ]);
  const all = [guarded, second, third];
  story.after(async () => {
    s3.stop();
    operator.dispose();
    testLogins.dispose();
    for (const { machine } of [...all, stranger]) await machine.remove();
  });
  await guarded.sh('ufw allow 22/tcp; ufw --force enable');
  const servers = all.map(({ login }) => login);
  const spec = swarmSpec('own', { provider: 'servers', instances: 3, servers, domain: 'example.com' });
  const cluster = openCluster(operator, (await operator.clusters.create(spec, context)).id);
  const { id } = cluster;
  const { apps } = operator;
  const bucket = s3.bucket('backups');
  const place = { ...bucket, url: `${bucket.url}/shared-folders/${APP}`, region: 'us-east-1' };
  /** Runs the script in the app's process on each server. */
  const inEachProcess = (script: string) =>
    Promise.all(
      all.map((server) =>
        server.sh(
          `docker exec -i $(docker ps -q --filter label=deis.app=${APP} | head -1) sh << 'END'\n${script}\nEND`,
        ),
      ),
    );

  await apps.create(id, APP, context);
  await apps.setSettings(id, APP, { isPrivate: true }, context);
  await operator.redis.add(id, APP, context);
  await story.test('a bucket whose certificate the nodes do not trust is refused', async () => {
    const secure = { ...bucket, url: await serveWithTls(story, bucket.url) };
    const add = () =>
      apps.folders.add(
        id,
        { app: APP, path: '/data', storage: { kind: 'bucket', bucket: secure }, inherit: false },
        context,
      );
    await assert.rejects(add(), /cert/i);
    // Node finds a certificate only by its hash, and s3fs reads only the bundle.
    for (const server of all)
      await server.sh(
        'cd /etc/ssl/certs; openssl rehash . 2> /dev/null || true; cat *.pem > /tmp/all; cat /tmp/all >> ca-certificates.crt',
      );
    await add();
  });
  await deploy(cluster, APP, siteOf('inner page'));

  await story.test('all processes share the folder, over HTTPS', async () => {
    await inEachProcess('hostname > /data/$(hostname)');
    assert.deepEqual(await inEachProcess('cat /data/* | wc -l'), ['3', '3', '3']);
  });

  await story.test('the app answers only under its internal name', async () => {
    assert.deepEqual(await inEachProcess(`wget -T 10 -qO- http://${APP}.internal`), Array(3).fill('inner page'));
    for (const host of [`${APP}.internal`, `${APP}.example.com`, `${APP}.localhost`])
      assert.notEqual(await visitNode(second.publicAddress, host), 'inner page', host);
  });

  await story.test("Redis answers behind the user's firewall, and no other machine reaches it", async () => {
    await waitForRedis(cluster, APP);
    for (const answer of await inEachProcess(PING_REDIS)) assert.match(answer, /\+PONG/);
    assert.equal(await findOpen(stranger, third, ['22', ...Object.values(REDIS_PORTS).map(String)]), '22');
  });

  await story.test('Redis keeps its data when the server of its primary stops', async () => {
    assert.equal(await valkeyCli(cluster, APP, 'SET kept yes'), 'OK');
    const { primary } = await waitForRedis(cluster, APP);
    const units = '$(cd /run/systemd/system; echo deis-redis-*.service) deis-agent';
    await cluster.onNode(primary, 'sudo', 'sh', '-c', `systemctl stop ${units}`);
    await eventually(
      async () => assert.equal(await valkeyCli(cluster, APP, 'APPEND kept ""'), '3'),
      60_000,
      1_000,
    ).finally(() => cluster.onNode(primary, 'sudo', 'systemctl', 'start', 'deis-agent'));
  });

  await story.test('Destroy Cluster ends both, and leaves their data', async () => {
    await assert.rejects(operator.clusters.destroy(id, context), /Redis of inner.*files stay on your servers/);
    await operator.clusters.destroy(id, deletingData);
    assert.doesNotMatch(await third.sh('ps -e; cat /proc/mounts; iptables-save'), /valkey|s3fs|deis-/i);
    assert.match(await third.sh('ls /var/lib/deis-redis/*'), /appendonlydir/);
    assert.equal((await listObjects(place)).entries.filter(({ name }) => /[^/]$/.test(name)).length, 3);
  });
});
