/** The three nodes on this computer that the files of this suite share. */
import type { TestContext } from 'node:test';
import { MINUTE } from '../../../src/core/model/measures';
import { deletingData, setUpDatabaseServer, waitForDatabase } from '../rig/database';
import { readJournals } from '../rig/journals';
import { nodesOf } from '../rig/nodes';
import { context, openOperator, sharedCluster, type OpenCluster } from '../rig/window';

/** The name of the cluster, and of its user. */
export const OWNER = 'data';

async function openShared(story: TestContext): Promise<OpenCluster> {
  const cluster = await sharedCluster(OWNER, { instances: 3 });
  story.after(() => cluster.operator.dispose());
  return cluster;
}

/** Its nodes have neither PostgreSQL nor s3fs, even in a lab that has run this suite before. */
export async function openUnusedCluster(story: TestContext): Promise<OpenCluster> {
  const operator = await openOperator(OWNER);
  try {
    for (const { id } of operator.snapshots()) await operator.clusters.destroy(id, deletingData);
  } finally {
    operator.dispose();
  }
  return await openShared(story);
}

/** It runs PostgreSQL, and has none of the apps, data, backups and git keys of earlier files. */
export async function openEmptiedCluster(story: TestContext): Promise<OpenCluster> {
  const cluster = await openShared(story);
  const { operator, id } = cluster;
  const { backups, database, redis = [] } = await cluster.look();
  if (database?.isSetUp !== true) await setUpDatabaseServer(cluster);
  await waitForDatabase(cluster);
  if (backups !== undefined) await operator.ask(id, 'databases', 'stopBackups', {}, context);
  const apps = await operator.apps.list(id, context.signal);
  await Promise.all(apps.map((app) => operator.apps.destroy(id, app.id, context)));
  for (const { app } of database?.databases ?? []) await operator.databases.destroy(id, app, context);
  for (const { app } of redis) await operator.redis.destroy(id, app, context);
  for (const { fingerprint } of await operator.git.listKeys(id, context.signal))
    await operator.git.removeKey(id, fingerprint, context.signal);
  return cluster;
}

/** Gives a function that runs a subtest, and shows the journals of the nodes if it fails. */
export const subtestsOf =
  (parent: TestContext, { id }: OpenCluster) =>
  (title: string, work: (t: TestContext) => Promise<unknown>) =>
    parent.test(title, { timeout: 6 * MINUTE }, async (t) => {
      try {
        await work(t);
      } catch (error) {
        t.diagnostic(await readJournals(await nodesOf(id), 15));
        throw error;
      }
    });

export const runInApp = async ({ operator, id }: OpenCluster, app: string, command: string): Promise<string> =>
  (await operator.apps.run(id, app, command, context)).output.trim();

export const backUp = ({ operator, id }: OpenCluster) => operator.ask(id, 'databases', 'backUpNow', {}, context);
