/** What a deploy has left in the cluster and in the folder, so that another version can go on from there. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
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

function readDockerFiles({ folder }: Computer): Files {
  const all = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => name.replaceAll(path.sep, '/'));
  const names = all.filter((name) => /(?:^|\/)(?:Dockerfile|\.dockerignore)$/.test(name)).sort();
  return Object.fromEntries(names.map((name) => [name, readFileSync(path.join(folder, name), 'utf8')]));
}

export function saveState({ memory, withTables }: ObservedCluster, computer: Computer): SavedState {
  const { configs, services } = memory.nodes.swarm;
  const ofApps = configs.rows.map(({ Spec }) => Spec).filter(({ Name }) => Name !== 'deis.git');
  return {
    files: readDockerFiles(computer),
    withTables: [...withTables],
    configs: ofApps.map(({ Name, Labels: { [RECORD]: record, ...labels }, Data }) => ({
      name: Name,
      labels,
      record: record === undefined ? undefined : (JSON.parse(record) as unknown),
      data: JSON.parse(Buffer.from(Data as string, 'base64').toString()) as unknown,
    })),
    services: services.rows.map(({ Spec }) => Spec),
  };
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
