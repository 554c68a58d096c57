/** An app with a table of orders, and an empty bucket for its backups. */
import { randomBytes } from 'node:crypto';
import type { TestContext } from 'node:test';
import { sqlAsApp, waitForDatabase } from '../../rig/database';
import { mountBackupPrograms, startS3Server } from '../../rig/s3Server';
import { context, type OpenCluster } from '../../rig/window';

/** The recipes of the manual use this name. */
export const APP = 'shop';
export const APP_KEY = `base64:${randomBytes(32).toString('base64')}`;
export const ORDERS = 20_000;
export const CONTENT = `SELECT count(*) || ' ' || md5(string_agg(id || note, '' ORDER BY id)) AS content FROM orders`;

export type Orders = Awaited<ReturnType<typeof addOrders>>;

export async function addOrders(story: TestContext, cluster: OpenCluster) {
  const { operator, id } = cluster;
  const root = await mountBackupPrograms();
  const s3 = await startS3Server(root);
  story.after(() => s3.stop());
  const sql = (text: string) => sqlAsApp(cluster, APP, text);
  await operator.apps.create(id, APP, context);
  await operator.apps.setConfig(id, APP, { APP_KEY }, context);
  await operator.databases.add(id, APP, context);
  await sql(`CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, note text);
    INSERT INTO orders (note) SELECT md5(n::text) || E'\\n\\t"ü' FROM generate_series(1, ${ORDERS}) n`);
  const { primary, standbys } = await waitForDatabase(cluster);
  const status = async () => (await cluster.look()).backups;
  return {
    cluster,
    primary,
    standbys,
    root,
    s3,
    bucket: s3.bucket('backups'),
    addedAt: Date.now(),
    sql,
    status,
    history: async () => (await status())?.databases?.find(({ app }) => app === APP),
    listBackups: () => operator.backups.list(id, context),
    readContent: async () => (await sql(CONTENT)).split('\n').at(-1),
  };
}
