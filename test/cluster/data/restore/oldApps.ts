/** The two apps of the cluster that will be lost. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Bucket } from '../../../../src/core/model/data/backups';
import { deploy, siteOf } from '../../apps/apps';
import { deployWritten, fixturePath } from '../../deploy/written';
import { sqlAsApp } from '../../rig/database';
import { serveNpmPackages } from '../../rig/npmPackages';
import { context, type OpenCluster } from '../../rig/window';
import { subtestsOf } from '../cluster';
import { cancelAt, DOMAIN, OTHER_DOMAIN, SITE, siteOn } from './site';

/** The release command notes how many rows it has found. */
const PROCFILE = `release: node query.js "CREATE TABLE IF NOT EXISTS visits (id serial); INSERT INTO releases SELECT count(*) FROM notes"
web: node server.js
worker: node -e 'setInterval(() => {}, 1e6)'
`;

/** It has two databases, a Redis, a worker, and a job that calls `webhook` every minute. */
export async function addShop(cluster: OpenCluster, webhook: string): Promise<void> {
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
  const cron = [{ command: `wget -qO- ${webhook}/job/$DEIS_DUE_AT`, schedule: '* * * * *' }];
  const files = {
    'package-lock.json': npm.lockOf(fixturePath('sql')),
    Procfile: PROCFILE,
    'app.json': JSON.stringify({ cron }),
  };
  await deployWritten(cluster, 'shop', { fixture: 'sql', files }).finally(() => npm.close());
  await operator.apps.scale(id, 'shop', { web: 1, worker: 1 }, context);
}

/** Each command that gives the site data is cancelled halfway, finished, and then run once more. */
export async function addSite(t: TestContext, cluster: OpenCluster, bucket: Bucket): Promise<void> {
  const { operator, id } = cluster;
  const { apps, databases, redis } = operator;
  const { sql, rows, key, shell, addFolder } = siteOn(cluster, bucket);
  const step = subtestsOf(t, cluster);
  await deploy(cluster, SITE, siteOf('site is up'));
  await apps.scale(id, SITE, { web: 2 }, context);
  for (const domain of [DOMAIN, OTHER_DOMAIN]) await apps.addDomain(id, SITE, domain, context);
  await apps.setSettings(id, SITE, { primaryDomain: DOMAIN }, context);

  await step('a cancelled Add Database is finished without a question, and another keeps the rows', async () => {
    await cancelAt(/Starting|Waiting for the routers/, (on) => databases.add(id, SITE, on));
    await databases.add(id, SITE, context);
    await sql('CREATE TABLE t AS SELECT 1 AS n');
    await databases.add(id, SITE, context);
    assert.equal(await rows(), '1');
  });

  await step('a cancelled Add Redis is finished without a question, and another keeps the keys', async () => {
    await cancelAt(/Starting Redis/, (on) => redis.add(id, SITE, on));
    await redis.add(id, SITE, context);
    await redis.runCli(id, SITE, 'SET key first', context);
    await redis.add(id, SITE, context);
    assert.match(await key(), /first/);
  });

  await step('a cancelled Add Shared Folder is finished, and another keeps the files without a question', async () => {
    await cancelAt(/Mounting/, (on) => addFolder(false, on));
    await addFolder(true);
    await shell('echo first > /data/file');
    assert.equal(await addFolder(false), undefined);
    assert.equal(await shell('cat /data/file'), 'first');
  });
}
