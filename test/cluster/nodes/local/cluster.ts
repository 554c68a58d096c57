/** The files of this folder share three nodes on this computer. They have no data, so that changes are quick. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { deploy, siteOf } from '../../apps/apps';
import { eventually } from '../../rig/eventually';
import { readJournals } from '../../rig/journals';
import { nodesOf } from '../../rig/nodes';
import { readNodePage } from '../../rig/visitRouter';
import { context, sharedCluster, type OpenCluster } from '../../rig/window';
import { assertFormed } from '../../setup/formed';
import { readNames } from '../shell';

export const CLUSTER = 'bare';
export const SIZE = { instances: 3 };
export const APP = 'site';
export const PAGE = 'here';
export const SETTLE_MS = 90_000;

export async function openNodes(t: TestContext): Promise<OpenCluster> {
  const cluster = await sharedCluster(CLUSTER, SIZE);
  t.after(() => cluster.operator.dispose());
  return cluster;
}

export async function openNodesWithApp(t: TestContext): Promise<OpenCluster> {
  const cluster = await openNodes(t);
  const apps = await cluster.operator.apps.list(cluster.id, context.signal);
  if (apps.length === 0) await deploy(cluster, APP, siteOf(PAGE));
  return cluster;
}

/** Waits until the nodes are one swarm, and the router of each serves the app. */
export async function assertWhole(cluster: OpenCluster): Promise<void> {
  try {
    await eventually(async () => {
      await assertFormed(cluster, await readNames(cluster));
      for (const { address } of await nodesOf(cluster.id))
        assert.equal(await readNodePage(address, `${APP}.localhost`), PAGE);
    }, SETTLE_MS);
  } catch (error) {
    throw new Error(`${String(error)}\n${await readJournals(await nodesOf(cluster.id), 30)}`, { cause: error });
  }
}
