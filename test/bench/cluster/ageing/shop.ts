/** The apps of the cluster that ages, and a round of their work. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { deploy, folderOf, siteOf } from '../../../cluster/apps/apps';
import { sqlAsApp } from '../../../cluster/rig/database';
import { whenFree } from '../../../cluster/rig/eventually';
import { context, type OpenCluster } from '../../../cluster/rig/window';

/** It has a database, uploads, a secret and a job, and is deployed again and again. */
const SHOP = 'shop';
/** It has a health path, and is never deployed again. */
export const FORGOTTEN = 'forgotten';
const APP_KEY = `base64:${randomBytes(32).toString('base64')}`;
const ORDERS = 20_000;
const KEPT_RELEASES = 20;

const deployShop = (cluster: OpenCluster) =>
  deploy(
    cluster,
    SHOP,
    folderOf({
      'index.html': randomBytes(8).toString('hex'),
      Dockerfile: 'FROM busybox\nCOPY index.html /www/\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n',
      'app.json': JSON.stringify({ cron: [{ command: 'echo reported', schedule: '@daily', maintenance: true }] }),
    }),
  );

export async function openShop(cluster: OpenCluster): Promise<void> {
  const { id, operator } = cluster;
  const { apps } = operator;
  for (const app of [SHOP, FORGOTTEN]) await apps.create(id, app, context);
  await apps.setSettings(id, FORGOTTEN, { healthCheck: '/' }, context);
  await deploy(cluster, FORGOTTEN, siteOf('still here'));

  // From here on, each release pushes out an old one.
  for (let count = 0; count < KEPT_RELEASES; count++)
    await apps.setConfig(id, SHOP, { APP_KEY, COUNT: `${count}` }, context);
  await operator.databases.add(id, SHOP, context);
  await apps.folders.add(id, { app: SHOP, path: '/uploads', storage: { kind: 'volume' }, inherit: false }, context);
  await sqlAsApp(
    cluster,
    SHOP,
    `CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, note text);
    INSERT INTO orders (note) SELECT md5(n::text) || E'\\n\\t"ü' FROM generate_series(1, ${ORDERS}) n`,
  );
  await deployShop(cluster);
}

const backUp = ({ operator, id }: OpenCluster) => operator.ask(id, 'databases', 'backUpNow', {}, context);

/** Docker runs a health check as it runs `docker exec`, which is not bound to the interval. */
const CHECK = `id=$(docker ps -q --filter label=deis.app=${FORGOTTEN} | head -n 1); [ -z "$id" ] || for n in $(seq $1); do docker exec $id true; done`;
const CHECKS_A_CALL = 50;

export async function work(
  cluster: OpenCluster,
  nodes: readonly string[],
  { deploys, backups, jobs, checks }: Readonly<Record<'deploys' | 'backups' | 'jobs' | 'checks', number>>,
): Promise<void> {
  const repeat = async (times: number, task: () => Promise<unknown>): Promise<void> => {
    for (let count = 0; count < times; count++) await task();
  };
  const runJob = async () =>
    assert.equal((await cluster.operator.apps.runJob(cluster.id, SHOP, 'cron.1', context)).outcome, 'succeeded');
  const check = (node: string) => cluster.onNode(node, 'sudo', 'sh', '-ec', CHECK, 'sh', `${CHECKS_A_CALL}`);
  await repeat(deploys, () => whenFree(() => deployShop(cluster)));
  await Promise.all([
    repeat(backups, () => backUp(cluster)),
    repeat(jobs, runJob),
    ...nodes.map((node) => repeat(checks / CHECKS_A_CALL, () => check(node))),
  ]);
}
