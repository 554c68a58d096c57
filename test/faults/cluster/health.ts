import assert from 'node:assert/strict';
import { FIRST_WEB_PROCESSES } from '../../../src/core/defaults/apps';
import type { NodeConnection } from '../../../src/core/ports/nodeConnection';
import { callAgent } from '../../../src/platforms/swarm/client';
import type { Container } from '../../../src/providers/local/containers';
import type { OpenCluster } from '../../cluster/rig/window';

/** Throws unless every node votes and has all parts and images, and every app runs its release on three nodes. Gives the leader. */
export async function checkHealth({ operator, id }: OpenCluster, nodes: readonly Container[]): Promise<Container> {
  let leader: string | undefined;
  for (const { name } of nodes) {
    const connection = await operator.nodes.connect(id, name);
    try {
      const { hasQuorum, members, parts, missingImages } = await callAgent(connection, 'status', {});
      const fit = members.filter(({ state, isReachable, answers }) => state === 'ready' && isReachable && answers);
      const silent = Object.entries(parts).flatMap(([part, answers]) => (answers ? [] : part));
      const found = { hasQuorum, members: fit.length, silent, missingImages };
      const wanted = { hasQuorum: true, members: nodes.length, silent: [], missingImages: 0 };
      assert.deepEqual(found, wanted, `${name}: ${JSON.stringify(found)}`);
      leader = members.find(({ isLeader }) => isLeader)?.address;
      if (name === nodes.at(-1)?.name) await checkApps(connection);
    } finally {
      connection.dispose();
    }
  }
  return nodes.find(({ address }) => address === leader) ?? assert.fail('There is no leader.');
}

async function checkApps(connection: NodeConnection): Promise<void> {
  for (const { name, processes, releases, busyWith } of (await callAgent(connection, 'apps', {})).apps) {
    const staying = processes.filter(({ state }) => state !== 'stopping');
    const isWhole =
      busyWith === undefined &&
      staying.length === FIRST_WEB_PROCESSES &&
      new Set(staying.map(({ node }) => node)).size === FIRST_WEB_PROCESSES &&
      staying.every(({ state, version }) => state === 'up' && version === releases[0]?.version);
    assert.ok(isWhole, `${name} v${releases[0]?.version} ${busyWith ?? ''}: ${JSON.stringify(processes)}`);
  }
}
