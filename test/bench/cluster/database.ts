/** The database on five nodes. */
import { begin } from '../../faults/cluster/breakage';
import { deletingData, databaseCluster, waitForFullTolerance } from '../../cluster/rig/database';
import { nodesOf } from '../../cluster/rig/nodes';
import { type OpenCluster } from '../../cluster/rig/window';
import { addWriterDatabase, startWriters } from '../../cluster/rig/writers';
import { measureMemory, median, notesOf } from './figures';
import { measureRates } from './pgbench';
import { IDLE_WITH_DATABASE, measureIdleAgent } from './idleAgent';

const noted = notesOf('database');

/** Each run kills the primary and one standby. */
async function measurePauses(cluster: OpenCluster, runs: number): Promise<number[]> {
  const nodes = await nodesOf(cluster.id);
  const writers = await startWriters(cluster);
  const pauses = [];
  try {
    while (pauses.length < runs) {
      const { primary, standbys } = await waitForFullTolerance(cluster);
      const victims = nodes.filter(({ name }) => name === primary || name === standbys[0]);
      const start = Date.now();
      const end = await begin(
        victims.map((node) => ({ kind: 'kill', node })),
        nodes,
      );
      await writers.check(nodes.length - victims.length);
      pauses.push(noted('seconds without writes', writers.pauseSince(start)));
      await end();
    }
  } finally {
    writers.stop();
  }
  return pauses;
}

export async function takeDatabaseFigures(runs: number, skipped: readonly string[]) {
  const cluster = await databaseCluster('benchdata');
  try {
    await addWriterDatabase(cluster);
    const rows = [];
    if (!skipped.includes('memory')) {
      const value = noted('memory', await measureMemory({ nodes: await nodesOf(cluster.id) }));
      rows.push({
        name: 'anonymous memory of an idle node with a database',
        value,
        unit: 'MB',
        recorded: 231,
        margin: 1.1,
      });
      const loads = noted('idle agents', await Promise.all((await nodesOf(cluster.id)).map(measureIdleAgent)));
      rows.push({ name: 'an idle agent with a database: median', value: median(loads), ...IDLE_WITH_DATABASE });
      rows.push({ name: 'an idle agent with a database: busiest', value: Math.max(...loads), unit: '% of a core' });
    }
    if (!skipped.includes('loss')) {
      const pauses = await measurePauses(cluster, runs);
      const note = `runs: ${pauses.join(', ')} s`;
      rows.push({ name: 'no writes after the loss of two nodes', value: median(pauses), unit: 's', limit: 35, note });
    }
    return { rates: await measureRates(cluster, runs), rows };
  } finally {
    await cluster.operator.clusters.destroy(cluster.id, deletingData);
    cluster.operator.dispose();
  }
}
