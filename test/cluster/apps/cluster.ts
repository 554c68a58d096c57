/** The three nodes that the files of this folder share. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { context, sharedCluster } from '../rig/window';
import type { DockerSource } from './apps';

/** The prefix of the nodes, and the name of their user. */
export const CLUSTER = 'apps';

export type AppsCluster = Awaited<ReturnType<typeof emptyCluster>>;

/** Opens the cluster until the test ends, and destroys the apps that an earlier test has left. */
export async function emptyCluster(t: TestContext) {
  const cluster = await sharedCluster(CLUSTER, { instances: 3 });
  const { id, operator } = cluster;
  const { apps } = operator;
  t.after(() => operator.dispose());
  const left = await apps.list(id, context.signal);
  await Promise.all(left.map((app) => apps.destroy(id, app.id, context)));
  const nodes = await nodesOf(id);

  /** Runs a script as root on every node, and gives the lines that are not empty. */
  async function onAll(script: string, ...words: string[]): Promise<string[]> {
    const outputs = nodes.map(({ name }) => cluster.onNode(name, 'sudo', 'sh', '-c', script, 'sh', ...words));
    return (await Promise.all(outputs)).flatMap((output) => output.split('\n')).filter(Boolean);
  }
  return { ...cluster, apps, nodes, onAll };
}

export const findLeader = ({ look, nodes }: AppsCluster) =>
  eventually(async () => {
    const name = (await look()).nodes.find(({ vote }) => vote === 'leader')?.name;
    const leader = nodes.find((node) => node.name === name) ?? assert.fail('The cluster has no leader.');
    return { leader, followers: nodes.filter((node) => node !== leader) };
  });

/** For an app's first release. Three processes would make each of its changes slower. */
export const withOneProcess = (source: DockerSource): DockerSource => ({ ...source, counts: { web: 1 } });

/** The ids of the app's healthy containers. */
export const containersOf = ({ onAll }: AppsCluster, app: string): Promise<string[]> =>
  onAll(`docker ps -q --filter label=deis.app=${app} --filter health=healthy`);

export const docker = ({ onNode }: AppsCluster, ...words: string[]): Promise<string> =>
  onNode(`${CLUSTER}-1`, 'docker', ...words);
