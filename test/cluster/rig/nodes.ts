import { createClock } from '../../../src/adapters/net/clock';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import { runCommand } from '../../../src/core/ssh/command';
import { NODE_IMAGE } from '../../../src/platforms/swarm/setup/nodeImage';
import type { Container } from '../../../src/providers/local/containers';
import { createLocal } from '../../../src/providers/local/local';
import { userData, withLogin } from './login';

/** The product's provider on the rig's Docker. */
export const { docker, image, containers, cloud, dialer, faults } = createLocal(createClock(), NODE_IMAGE);

export const nodesOf = (clusterId: string): Promise<Container[]> => containers.list(clusterTag(clusterId));

/**
 * Nodes `node-1`, `node-2`, … with their packages and nothing else, all on and open for a login. They stay for later test files that
 * ask for the same cluster.
 */
export async function bareNodes(clusterId: string, count = 5): Promise<Container[]> {
  const tag = clusterTag(clusterId);
  const names = Array.from({ length: count }, (_, index) => `node-${index + 1}`);
  const nodes = await containers.create({ tag, names, userData: userData() });
  await Promise.all(
    nodes.map(async (node) => {
      if (node.status === 'off') await containers.power(node.id, 'power_on');
      await onNode(node, 'true');
    }),
  );
  return nodes.map((node) => ({ ...node, status: 'active' }));
}

/** Runs a command as `core`, over SSH. Gives what it printed. */
export const onNode = (node: Container, ...command: string[]): Promise<string> =>
  withLogin(dialer, node, async (connection) => (await runCommand(connection, command, { timeoutMs: 180_000 })).trim());
