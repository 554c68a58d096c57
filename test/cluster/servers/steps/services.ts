import assert from 'node:assert/strict';
import { listObjects } from '../../../../src/agent/folders/bucket';
import { REDIS_PORTS } from '../../../../src/protocol/redis';
import { deploy, siteOf } from '../../apps/apps';
import { serveWithTls } from '../../rig/httpsStandIns';
import { waitForRedis } from '../../rig/redis';
import { mountBackupPrograms, startS3Server } from '../../rig/s3Server';
import { findOpen } from '../../rig/servers';
import type { Steps } from '../../rig/steps.mjs';
import { visitNode } from '../../rig/visitRouter';
import { context } from '../../rig/window';
import { ensureLastNodes } from './members';
import { once } from './once';
import type { UserServers } from './userServers';

export const PRIVATE_APP = 'inner';
const PING_REDIS = `rest=\${REDIS_URL#redis://:}; at=\${rest#*@}; port=\${at#*:}
  (echo "AUTH \${rest%@*}"; echo PING; sleep 2) | nc -w 3 \${at%:*} \${port%%/*}`;

/** Node finds a certificate only by its hash, and s3fs reads only the bundle. */
const TRUST_RIG =
  'cd /etc/ssl/certs; openssl rehash . 2> /dev/null || true; cat *.pem > /tmp/all; cat /tmp/all >> ca-certificates.crt';

/** The app has its Redis, but no folder and no release yet. */
const ensureEmptyApp = once(async (servers) => {
  const { story, operator } = servers;
  const cluster = await ensureLastNodes(servers);
  const s3 = await startS3Server(await mountBackupPrograms());
  story.after(() => s3.stop());
  const bucket = s3.bucket('backups');
  const storage = { kind: 'bucket', bucket: { ...bucket, url: await serveWithTls(story, bucket.url) } } as const;
  const place = { ...bucket, url: `${bucket.url}/shared-folders/${PRIVATE_APP}`, region: 'us-east-1' };
  await operator.apps.create(cluster.id, PRIVATE_APP, context);
  await operator.apps.setSettings(cluster.id, PRIVATE_APP, { isPrivate: true }, context);
  await operator.redis.add(cluster.id, PRIVATE_APP, context);
  return {
    cluster,
    addFolder: () =>
      operator.apps.folders.add(cluster.id, { app: PRIVATE_APP, path: '/data', storage, inherit: false }, context),
    countFiles: async () => (await listObjects(place)).entries.filter(({ name }) => /[^/]$/.test(name)).length,
  };
});

/** Runs the script in the app's process on each server. */
const inEachProcess = ({ lastNodes }: UserServers, script: string) =>
  Promise.all(
    lastNodes.map((server) =>
      server.sh(
        `docker exec -i $(docker ps -q --filter label=deis.app=${PRIVATE_APP} | head -1) sh << 'END'\n${script}\nEND`,
      ),
    ),
  );

/** A private app with a Redis, and a shared folder to which each process has written a file. */
export const ensurePrivateApp = once(async (servers) => {
  const app = await ensureEmptyApp(servers);
  await Promise.all(servers.lastNodes.map((server) => server.sh(TRUST_RIG)));
  await app.addFolder();
  await deploy(app.cluster, PRIVATE_APP, siteOf('inner page'));
  await inEachProcess(servers, 'hostname > /data/$(hostname)');
  return app;
});

export function serviceSteps(servers: UserServers): Steps {
  const { bare, busy, spare } = servers;

  return {
    untrustedBucket: {
      title: 'refuses a bucket whose certificate the nodes do not trust',
      async run() {
        const { addFolder } = await ensureEmptyApp(servers);
        await assert.rejects(addFolder(), /cert/i);
      },
    },

    folder: {
      title: 'shares a folder among all processes, over HTTPS',
      async run() {
        await ensurePrivateApp(servers);
        assert.deepEqual(await inEachProcess(servers, 'cat /data/* | wc -l'), ['3', '3', '3']);
      },
    },

    privateApp: {
      title: 'serves a private app only under its internal name',
      async run() {
        await ensurePrivateApp(servers);
        assert.deepEqual(
          await inEachProcess(servers, `wget -T 10 -qO- http://${PRIVATE_APP}.internal`),
          Array(3).fill('inner page'),
        );
        for (const host of [`${PRIVATE_APP}.internal`, `${PRIVATE_APP}.example.com`, `${PRIVATE_APP}.localhost`])
          assert.notEqual(await visitNode(busy.publicAddress, host), 'inner page', host);
      },
    },

    redis: {
      title: "runs Redis behind the user's firewalls, where no other machine reaches it",
      async run() {
        const { cluster } = await ensurePrivateApp(servers);
        await waitForRedis(cluster, PRIVATE_APP);
        for (const answer of await inEachProcess(servers, PING_REDIS)) assert.match(answer, /\+PONG/);
        assert.equal(await findOpen(bare, spare, ['22', ...Object.values(REDIS_PORTS).map(String)]), '22');
      },
    },
  };
}
