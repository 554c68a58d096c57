/** What the containers of apps have written to the node's disk. */
import { readdir, readlink, stat } from 'node:fs/promises';
import * as v from 'valibot';
import { ignoreMissing, readDocker } from '../docker/api';
import { describeProcess, LABEL, listContainers } from '../docker/containers';
import { runProgram } from '../system/program';
import { findWorkloads, type AppProcess, type Workload } from './workloads';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

/** A disk is full when it runs out of either. */
export type Unit = 'bytes' | 'files';

export interface Written {
  readonly id: string;
  /** Undefined for a one-off command or a scheduled job. */
  readonly process: AppProcess | undefined;
  /** Undefined unless it runs. */
  readonly workload: Workload | undefined;
  /** Swarm keeps the containers of a process's last three runs. */
  readonly hasEnded: boolean;
  readonly amount: number;
}

const Inspected = v.object({
  GraphDriver: v.object({ Data: v.nullish(v.object({ UpperDir: v.optional(v.string()) }), {}) }),
  Mounts: v.array(v.object({ Type: v.string(), Source: v.string() })),
});

async function measureFolders(id: string, unit: Unit): Promise<number> {
  const found = await readDocker(Inspected, `/containers/${id}/json`).catch(ignoreMissing);
  const volumes = found?.Mounts.filter(({ Type }) => Type === 'volume').map(({ Source }) => Source) ?? [];
  const folders = volumes.concat(found?.GraphDriver.Data.UpperDir ?? []);
  if (folders.length === 0) return 0;
  let sum = 0;
  // du complains about files that vanish, and still counts the rest.
  await runProgram(['du', '-sx', unit === 'bytes' ? '-B1' : '--inodes', '--', ...folders], {
    onLine: (line) => void (sum += Number(/^(\d+)\t/.exec(line)?.[1] ?? 0)),
  });
  return sum;
}

/** A deleted file keeps its blocks while it is open, as after a careless rotation of logs. */
async function measureDeleted({ group }: Workload): Promise<number> {
  const sizes = new Map<number, number>();
  for (const id of group.processIds()) {
    for (const name of await readdir(`/proc/${id}/fd`).catch(fallBackTo([]))) {
      // Asking about a file in a shared folder would wait for its bucket.
      if (!(await readlink(`/proc/${id}/fd/${name}`).catch(fallBackTo(''))).endsWith(' (deleted)')) continue;
      const file = await stat(`/proc/${id}/fd/${name}`).catch(reportIfUnexpected);
      if (file?.nlink === 0) sizes.set(file.ino, file.blocks * 512);
    }
  }
  return [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0);
}

/** Containers that had ended by the time of `earlier` are not measured again. */
export async function measureWritten(unit: Unit, earlier: readonly Written[]): Promise<Written[]> {
  const lists = await Promise.all(
    [LABEL.type, LABEL.owner, LABEL.job].map((label) => listContainers([label], { all: true })),
  );
  const containers = lists.flat().map((listed) => {
    const id = listed.Id.slice(0, 12);
    const process = LABEL.type in listed.Labels ? { id, ...describeProcess(listed) } : undefined;
    return { id, process, hasEnded: ['exited', 'dead'].includes(listed.State) };
  });
  const workloads = findWorkloads(containers.flatMap(({ process }) => process ?? []));
  const measured: Written[] = [];
  for (const container of containers) {
    const workload = workloads.find(({ id }) => id === container.id);
    const known = earlier.find(({ id, hasEnded }) => hasEnded && id === container.id);
    const deleted = unit === 'bytes' && workload !== undefined ? await measureDeleted(workload) : 0;
    const amount = known?.amount ?? deleted + (await measureFolders(container.id, unit));
    measured.push({ ...container, workload, amount });
  }
  return measured;
}
