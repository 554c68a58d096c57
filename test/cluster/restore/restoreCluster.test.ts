/** One story: a cluster on droplets is backed up and destroyed, and another computer brings its apps back from the bucket. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { it, type TestContext } from 'node:test';
import type { TLSSocket } from 'node:tls';
import type { Bucket } from '../../../src/core/model/backups';
import { parsePublicKey } from '../../../src/core/model/publicKey';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { generateHostKey } from '../../../src/core/ssh/keys/firstLogin';
import { run } from '../../base/program';
import { startReceiver } from '../../webhookReceiver';
import { deploy, folderOf, siteOf } from '../apps/apps';
import { deployWritten, fixturePath } from '../deploy/written';
import { countRequests } from '../rig/countingProxy';
import { deletingData, makeBackupDue, sqlAsApp } from '../rig/database';
import { startDigitalOcean, type DigitalOcean } from '../rig/digitalOcean';
import { eventually, eventuallyInCloud } from '../rig/eventually';
import { serveNpmPackages } from '../rig/npmPackages';
import { addName, startPebble, type Pebble } from '../rig/pebble';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { INTERNET } from '../rig/stage';
import { visitRouter } from '../rig/visitRouter';
import { context, openCluster, openOperator, secretsOf, storageOf, swarmSpec, type OpenCluster } from '../rig/window';

const DOMAIN = 'www.site.test';
const { signal } = context;
/** The release command notes how many rows it has found. */
const PROCFILE = `release: node query.js "CREATE TABLE IF NOT EXISTS visits (id serial); INSERT INTO releases SELECT count(*) FROM notes"
web: node server.js
worker: node -e 'setInterval(() => {}, 1e6)'
`;

async function createCluster(t: TestContext, rig: DigitalOcean, name: string): Promise<OpenCluster> {
  await secretsOf(name).store(tokenSecret('digitalocean'), rig.token);
  const operator = await openOperator(name, rig.apiUrl);
  t.after(() => operator.dispose());
  const place = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-1gb', instances: 3 } as const;
  const { id } = await operator.clusters.create(swarmSpec(name, { ...place, domain: `${name}.test` }), context);
  return openCluster(operator, id);
}

const addressesOf = async (cluster: OpenCluster): Promise<string[]> =>
  (await cluster.look()).nodes.map(({ publicAddress = '' }) => publicAddress);

async function visitSecurely(host: string, { root: ca }: Pebble) {
  const options = { host, servername: DOMAIN, ca, headers: { host: DOMAIN }, agent: false };
  const [reply] = (await once(get({ ...options, signal: AbortSignal.timeout(10_000) }), 'response')) as [
    IncomingMessage,
  ];
  return { serial: (reply.socket as TLSSocket).getPeerCertificate().serialNumber, page: await text(reply) };
}

async function addSite(cluster: OpenCluster, webhook: string): Promise<void> {
  const site = folderOf({
    'index.html': 'site is up',
    Dockerfile: 'FROM busybox\nCOPY index.html /www/\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n',
    'app.json': JSON.stringify({ cron: [{ command: `wget -qO- ${webhook}/job/$DEIS_DUE_AT`, schedule: '* * * * *' }] }),
  });
  await deploy(cluster, 'site', site);
  await cluster.operator.apps.scale(cluster.id, 'site', { web: 2 }, context);
  await cluster.operator.apps.addDomain(cluster.id, 'site', DOMAIN, context);
}

async function addShop(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  await operator.apps.create(id, 'shop', context);
  await operator.databases.add(id, 'shop', context);
  await operator.databases.add(id, 'shop', context, { names: ['cache'] });
  await operator.redis.add(id, 'shop', context, { isCache: true });
  await sqlAsApp(
    cluster,
    'shop',
    'CREATE TABLE releases (notes int); CREATE TABLE notes AS SELECT generate_series(1, 500)',
  );
  await sqlAsApp(cluster, 'shop.cache', "CREATE TABLE entries AS SELECT 'cached'");
  await operator.apps.setConfig(id, 'shop', { KEY: 'grüße\n$1', COPY: '${{database.cache.url}}' }, context);
  const npm = await serveNpmPackages();
  const files = { 'package-lock.json': npm.lockOf(fixturePath('sql')), Procfile: PROCFILE };
  await deployWritten(cluster, 'shop', { fixture: 'sql', files }).finally(() => npm.close());
  await operator.apps.scale(id, 'shop', { web: 1, worker: 1 }, context);
}

/** What each backup of the apps holds and has uploaded, oldest first. */
async function readUploads(root: string, bucket: Bucket) {
  const env = [`RESTIC_REPOSITORY=s3:${bucket.url}`, `RESTIC_PASSWORD=${bucket.passphrase}`];
  env.push(`AWS_ACCESS_KEY_ID=${bucket.accessKeyId}`, `AWS_SECRET_ACCESS_KEY=${bucket.secretAccessKey}`);
  const command = 'restic --no-cache --no-lock snapshots --json --tag=deis-apps'.split(' ');
  const snapshots = JSON.parse(await run('chroot', root, 'env', ...env, ...command)) as {
    summary: { data_added: number; total_bytes_processed: number };
  }[];
  return snapshots.map(({ summary }) => ({ added: summary.data_added, held: summary.total_bytes_processed }));
}

it('Restore Cluster', { timeout: 1_800_000 }, async (story) => {
  const root = await mountBackupPrograms();
  const rig = await startDigitalOcean();
  const s3 = await startS3Server(root);
  const pebble = await startPebble(86_400);
  const { bucket, requests, stop } = await countRequests(s3.bucket('backups'));
  story.after(() => Promise.all([rig.close(), pebble.close()]).finally(() => (stop(), s3.stop())));
  const receiver = await startReceiver(story, INTERNET);
  const gitKey = parsePublicKey((await generateHostKey()).publicLine);
  const old = await createCluster(story, rig, 'old');
  await addSite(old, receiver.origin);

  await story.test('a cluster without a database is backed up, also unasked', async () => {
    await old.operator.backups.setUp(old.id, bucket, context);
    const since = Date.now();
    await makeBackupDue(old, 'old-1');
    await eventuallyInCloud(async () => {
      const { backups, database } = await old.look();
      assert.deepEqual([backups?.includesApps, backups?.problem, database], [true, undefined, undefined]);
      assert.ok((backups?.lastAt ?? 0) > since);
    }, 90_000);
    assert.equal((await old.operator.clusterRestores.list(old.id, bucket, context)).length, 2);
  });

  const { apps: oldApps } = old.operator;
  const [oldRouter = ''] = await addressesOf(old);
  addName(DOMAIN, oldRouter);
  await oldApps.https.enable(old.id, { directory: pebble.directory }, signal);
  await oldApps.folders.add(
    old.id,
    { app: 'site', path: '/data', storage: { kind: 'backups' }, inherit: false },
    context,
  );
  await oldApps.run(old.id, 'site', 'echo uploaded > /data/file', context);
  await addShop(old);
  await old.operator.git.addKey(old.id, gitKey, signal);
  const alerts = { url: `${receiver.origin}/alert`, heartbeatUrl: `${receiver.origin}/beat`, format: 'json' } as const;
  await old.operator.alerts.setUp(old.id, alerts, context);
  const secure = await eventually(() => visitSecurely(oldRouter, pebble), 60_000);

  await story.test('an unchanged image is not uploaded again', async (t) => {
    for (let round = 0; round < 2; round++) await old.operator.ask(old.id, 'databases', 'backUpNow', {}, context);
    const uploads = await readUploads(root, bucket);
    t.diagnostic(JSON.stringify(uploads));
    const { added = Infinity, held = 0 } = uploads.at(-1) ?? {};
    assert.ok(held > 10e6 && added < 100e3);
    const dumps = await old.operator.backups.list(old.id, context);
    assert.deepEqual([...new Set(dumps.map(({ app }) => app))].sort(), ['shop', 'shop.cache']);
  });

  await old.operator.clusters.destroy(old.id, deletingData).finally(() => old.operator.dispose());
  rmSync(storageOf('old'), { recursive: true });
  // The closed window may still write to its log.
  mkdirSync(storageOf('old'));

  const cluster = await createCluster(story, rig, 'new');
  const { operator, id } = cluster;
  const { apps, clusterRestores } = operator;
  const routers = await addressesOf(cluster);
  const shell = async (app: string, command: string) => (await apps.run(id, app, command, context)).output.trim();
  const appOf = async (name: string) => (await apps.list(id, signal)).find((app) => app.id === name) ?? assert.fail();
  const countOrders = () => pebble.log().split('Added order').length;
  const orders = countOrders();
  assert.ok(orders > 1, pebble.log());
  requests.length = receiver.requests.length = 0;
  const startedAt = Date.now();
  const [newest] = await clusterRestores.list(id, bucket, context);
  const source = { bucket, id: newest?.id ?? '' };
  const readStates = async () => (await clusterRestores.read(id, source, context)).apps.map(({ state }) => state);

  await story.test('is resumed after two cancels, and ends with each app answering', async (t) => {
    const steps: string[] = [];
    t.after(() => t.diagnostic(steps.join('\n')));
    function restore(cancelAt?: string) {
      const cancel = new AbortController();
      const report = (step: string): void => {
        steps.push(`${Math.round((Date.now() - startedAt) / 1000)} s ${step}`);
        if (cancelAt !== undefined && step.startsWith(cancelAt)) cancel.abort();
      };
      return clusterRestores.restore(id, source, { signal: cancel.signal, report });
    }
    await assert.rejects(restore('shop: Loading the database shop.cache'), { name: 'AbortError' });
    assert.deepEqual(await readStates(), ['needsData', 'new']);
    await assert.rejects(restore('shop: Downloading the image'), { name: 'AbortError' });
    assert.deepEqual(await readStates(), ['needsStart', 'new']);
    const result = await restore();
    t.diagnostic(`The restore took ${Math.round((Date.now() - startedAt) / 1000)} s. ${JSON.stringify(result)}`);
    assert.deepEqual(
      result.apps.map(({ name, outcome, status, notes }) => [name, outcome, status, notes.join().slice(0, 30)]),
      [
        ['shop', 'restored', 200, 'The Redis of shop starts empty'],
        ['site', 'restored', 200, 'The shared folder of site stay'],
      ],
    );
    const names = ['shop.old.test', DOMAIN, 'site.old.test'];
    assert.deepEqual(
      result.records,
      names.map((name) => ({ name, addresses: routers })),
    );
  });

  await story.test('serves the same pages and rows, with the same certificate', async () => {
    for (const router of routers) {
      assert.equal(await visitRouter(router, 'shop.old.test'), 'app_shop');
      assert.deepEqual(await eventually(() => visitSecurely(router, pebble), 20_000), secure);
    }
    assert.equal(countOrders(), orders);
    assert.match(await sqlAsApp(cluster, 'shop', "SELECT string_agg(notes::text, ' ') FROM releases"), /^500 500$/m);
  });

  await story.test('has the configuration, with the values of the new cluster', async () => {
    const script = 'printf "%s|" "$KEY" "${REDIS_URL%%:*}"; node query.js "TABLE entries" "$COPY"';
    assert.match(await shell('shop', script), /^grüße\n\$1\|redis\|.*cached/);
    assert.equal((await operator.redis.list(id, signal))[0]?.isCache, true);
    assert.deepEqual(
      (await operator.git.listKeys(id, signal)).map((key) => key.fingerprint),
      [gitKey.fingerprint],
    );
  });

  await story.test('is paused, and has written nothing to the backups or the shared folder', async () => {
    const shop = await appOf('shop');
    const site = await appOf('site');
    assert.deepEqual([shop.isPaused, shop.structure, site.structure], [true, { web: 1, worker: 0 }, { web: 2 }]);
    assert.match(await shell('site', 'cat /data/file; rm /data/file'), /uploaded.*Read-only/s);
    assert.deepEqual(
      site.jobs?.map(({ nextAt }) => nextAt),
      [undefined],
    );
    assert.deepEqual([receiver.requests, (await cluster.look()).alerts], [[], undefined]);
    const writes = requests.filter((line) => !/^(GET|HEAD) /.test(line));
    assert.deepEqual(writes, []);
  });

  await story.test('never replaces an app that exists', async () => {
    await sqlAsApp(cluster, 'shop', 'DELETE FROM notes');
    const again = await clusterRestores.restore(id, { ...source, apps: ['shop'], isOldClusterGone: true }, context);
    assert.deepEqual([again.apps[0]?.outcome, (await appOf('shop')).isPaused], ['skipped', true]);
    assert.match(await sqlAsApp(cluster, 'shop', 'SELECT count(*) FROM notes'), /^0$/m);
    await assert.rejects(clusterRestores.restore(id, { ...source, apps: ['blog'] }, context), /no app named blog/);
    await assert.rejects(clusterRestores.list(id, { ...bucket, passphrase: 'wrong' }, context), {
      code: 'wrongPassphrase',
    });
  });

  await story.test('runs workers, jobs and alerts once the old cluster is gone', async () => {
    const endedAt = Date.now();
    await clusterRestores.endPause(id, context);
    await shell('site', 'echo more >> /data/file');
    assert.equal(await shell('site', 'cat /data/file'), 'uploaded\nmore');
    await eventually(async () => {
      const { processes } = await apps.readDetails(id, 'shop', signal);
      assert.ok(processes.some(({ type, state }) => type === 'worker' && state === 'up'));
      const paths = receiver.requests.map(({ url = '' }) => url);
      const dueTimes = paths.flatMap((path) => (path.startsWith('/job/') ? Date.parse(path.slice(5)) : []));
      assert.ok(paths.includes('/beat') && dueTimes.length > 0 && dueTimes.every((due) => due > endedAt), paths.join());
    }, 120_000);
    assert.equal((await appOf('site')).isPaused, undefined);
  });

  await story.test("leaves the user's own app of the same name alone", async () => {
    await apps.destroy(id, 'site', context);
    await deploy(cluster, 'site', siteOf('another site'));
    const { apps: results } = await clusterRestores.restore(id, { ...source, apps: ['site'] }, context);
    assert.deepEqual(
      results.map(({ outcome }) => outcome),
      ['skipped'],
    );
    assert.equal(await visitRouter(routers[0] ?? '', 'site.new.test'), 'another site');
  });
});
