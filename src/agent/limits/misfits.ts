import { reservedMbOfAll } from '../../core/model/data/redis';
import { readKnown } from '../cluster/clusterView';
import { describeProcess, LABEL, listContainers } from '../docker/containers';
import { readBudget, readNodeKind } from './budget';
import { findWorkloads } from './workloads';

/**
 * The largest apps of this node, as many as would have to go for the rest to fit into the memory limit. It needs only Docker, so it
 * also works on a node that still runs an older agent.
 */
export async function findMisfits({ addsDatabase = false, addedMb = 0 } = {}): Promise<{
  limitBytes: number;
  /** The part of the limit that is real memory. */
  memoryBytes: number;
  apps: { app: string; bytes: number }[];
}> {
  const listed = await listContainers([LABEL.type]);
  const workloads = findWorkloads(listed.map((each) => ({ id: each.Id.slice(0, 12), ...describeProcess(each) })));
  const { members, state } = await readKnown();
  const { withoutBuild: limitBytes, memory: memoryBytes } = readBudget(
    readNodeKind(),
    members.length,
    workloads,
    addsDatabase || state.databaseServer !== undefined,
    reservedMbOfAll(state.redis?.stores) + addedMb,
  );
  const used = new Map<string, number>();
  for (const { process, group } of workloads)
    if (process !== undefined) used.set(process.app, (used.get(process.app) ?? 0) + group.usedBytes());
  const bySize = [...used].map(([app, bytes]) => ({ app, bytes })).sort((a, b) => b.bytes - a.bytes);
  const sumFrom = (index: number): number => bySize.slice(index).reduce((sum, { bytes }) => sum + bytes, 0);
  return { limitBytes, memoryBytes, apps: bySize.filter((_, index) => sumFrom(index) > limitBytes) };
}
