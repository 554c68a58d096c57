/** What an earlier release has left in the cluster and in the folder. Today's code goes on from there. */
import type { Progress } from '../../../src/agent/cluster/peers';
import { RECORD } from '../../../src/agent/cluster/recordStore';
import type { Computer, Files } from '../deploys/computer';
import type { ObservedCluster } from './observedCluster';

/** A config of Swarm. Its record and its data are parsed, so that a diff can be read. */
interface SavedConfig {
  readonly name: string;
  readonly labels: Record<string, string>;
  readonly record: unknown;
  readonly data: unknown;
}

export interface SavedState {
  /** The Dockerfiles and .dockerignore files, which the deploy may have written. */
  readonly files: Files;
  readonly withTables: readonly string[];
  readonly configs: readonly SavedConfig[];
  readonly services: readonly unknown[];
}

export async function restoreState(cluster: ObservedCluster, computer: Computer, state: SavedState): Promise<void> {
  const { memory } = cluster;
  const { swarm, nodes } = memory.nodes;
  computer.write(state.files);
  for (const app of state.withTables) cluster.withTables.add(app);
  for (const { name, labels, record, data } of state.configs)
    swarm.configs.add({
      Name: name,
      Labels: record === undefined ? labels : { ...labels, [RECORD]: JSON.stringify(record) },
      Data: Buffer.from(JSON.stringify(data)).toString('base64'),
    });

  // The cluster in memory knows only the images that it has built itself.
  swarm.onTask = () => undefined;
  const tags = memory.records.flatMap(({ releases }) => releases.flatMap(({ tag }) => tag ?? []));
  for (const node of nodes) {
    const readProgress = node.progress as (app: string) => Progress;
    node.progress = (app) => {
      const progress = readProgress(app);
      return { ...progress, tags: [...progress.tags, ...tags] };
    };
  }
  const addresses = nodes.map(({ address }) => address);
  for (const body of state.services)
    swarm.answer({ line: 'POST /services/create', query: new URLSearchParams(), body }, addresses);
  await memory.nodes.pass(5);
}
