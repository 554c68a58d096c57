/** How much of a node the apps may use together. */
import { existsSync } from 'node:fs';
import { MB } from '../../core/model/measures';
import { DATABASE_MEMORY } from '../../protocol/database/server';
import { POSTGRES, readKernel, sumOf } from './groups';
import type { Workload } from './workloads';

export { MB };
/** What Docker, HAProxy, the registry, sshd and the agent use, with the files that they run from. */
export const SERVICES_BYTES = 200 * MB;
/** etcd, Patroni, the proxy and an idle PostgreSQL. A primary needs a quarter of its node more for its connections. */
const DATABASE_BYTES = 100 * MB;
const KERNEL_BYTES = 40 * MB;
const MAX_LOCAL_BYTES = 2048 * MB;
export const MIN_BYTES = 64 * MB;
/** The guard acts at this share of the kernel's limit. The rest holds the files that the apps run from. */
const USABLE = 0.9;

export type NodeKind = 'droplet' | 'local' | 'server';

export function readNodeKind(): NodeKind {
  if (existsSync('/var/lib/deis-server')) return 'server';
  return readKernel('/run/systemd/container').trim() === 'docker' ? 'local' : 'droplet';
}

/** The end of a sentence that says how apps get more memory. */
export const adviseMoreMemory = (kind = readNodeKind()): string =>
  kind === 'local' ? 'give Docker more memory (in Docker Desktop: Settings > Resources)' : 'use larger nodes';

/** Sizes are in bytes. `available` and `availableSwap` are what would be free without this node's apps and queries. */
export interface Machine {
  readonly kind: NodeKind;
  readonly members: number;
  readonly hasDatabase?: boolean;
  /** What the Redis of all apps may need. */
  readonly redisMb?: number;
  readonly memory: number;
  readonly available: number;
  readonly availableSwap: number;
  readonly tasks: number;
}

export interface Budget {
  /** The kernel's limits. */
  readonly memory: number;
  readonly memoryWithBuild: number;
  readonly swap: number;
  readonly tasks: number;
  /** The guard's limits for memory and swap together. A build may use more swap, because no visitor waits for it. */
  readonly withoutBuild: number;
  readonly withBuild: number;
}

/**
 * The size of node that the database configures itself for, or 0 if the node is too small. Only on a droplet does all memory belong to
 * the cluster. The kernel keeps a part of what the vendor sells.
 */
export function databaseNodeMb({ kind, memory }: Pick<Machine, 'kind' | 'memory'>): number {
  const { nodeMb, largestNodeMb } = DATABASE_MEMORY;
  return Math.min(nodeMb * Math.floor((1.2 * memory) / MB / nodeMb), kind === 'droplet' ? largestNodeMb : nodeMb);
}

const SWAP_SHARE: Record<NodeKind, number> = { droplet: 0.9, server: 0.5, local: 0 };

export function planBudget(machine: Machine): Budget {
  const { kind } = machine;
  const nodes = kind === 'local' ? Math.max(1, machine.members) : 1;
  const margin = KERNEL_BYTES + machine.memory / 20;
  // Any node may become the primary, but only one of those on this computer.
  const database = machine.hasDatabase === true ? DATABASE_BYTES + (databaseNodeMb(machine) * MB) / 4 / nodes : 0;
  const bounds = [
    (machine.memory - margin) / nodes - SERVICES_BYTES - database - (machine.redisMb ?? 0) * MB,
    // The user's other programs come first, and so do other clusters on this computer.
    kind === 'droplet' ? Infinity : machine.available - margin,
    kind === 'local' ? MAX_LOCAL_BYTES : Infinity,
  ];
  const round = (bytes: number): number => Math.floor(bytes / MB) * MB;
  const memory = round(Math.max(MIN_BYTES, Math.min(...bounds)));
  const swap = round(machine.availableSwap * SWAP_SHARE[kind]);
  // On this computer, a build borrows what the other nodes don't use. It leaves a part of one share, so that their apps stay within their limits.
  const free = kind === 'local' ? machine.available - margin - memory / 4 : 0;
  const memoryWithBuild = round(Math.max(memory, free));
  return {
    memory,
    memoryWithBuild,
    swap,
    tasks: Math.floor(machine.tasks / 2 / nodes),
    withoutBuild: round(USABLE * (memory + Math.min(swap, 1.5 * memory))),
    withBuild: round(USABLE * (memoryWithBuild + swap)),
  };
}

/** The rest of a build's memory is for Node itself and the programs beside it. */
const HEAP_SHARE = 0.75;
const HEAP_STEP_MB = 128;

/**
 * The heap for Node in a build, which is never less than Node's own choice of half the memory. It depends only on the machine's size,
 * because another number makes Docker repeat the steps that it has cached.
 */
export function planBuildHeapMb(kind: NodeKind, memory: number, swap: number): number {
  const { withBuild } = planBudget({ kind, members: 1, memory, available: memory, availableSwap: swap, tasks: 0 });
  return HEAP_STEP_MB * Math.ceil(Math.max(memory / 2, HEAP_SHARE * withBuild) / MB / HEAP_STEP_MB);
}

/** Gives a function that looks up a line of /proc/meminfo, in bytes. */
function readMemory(): (name: string) => number {
  const info = readKernel('/proc/meminfo');
  return (name) => sumOf(info, name) * 1024;
}

export function readBuildHeapMb(kind: NodeKind): number {
  const bytes = readMemory();
  return planBuildHeapMb(kind, bytes('MemTotal'), bytes('SwapTotal'));
}

export function readBudget(
  kind: NodeKind,
  members: number,
  workloads: readonly Workload[],
  hasDatabase: boolean,
  redisMb = 0,
): Budget {
  const bytes = readMemory();
  // Queries have a limit of their own. A large one must not shrink the apps' limit, and get an app killed in its place.
  const { resident: ofDatabase, swapped: swapOfDatabase } = POSTGRES.memory();
  const queries = { resident: Math.max(0, ofDatabase - DATABASE_BYTES), swapped: swapOfDatabase };
  const used = [queries, ...workloads.map(({ memory }) => memory)];
  return planBudget({
    kind,
    members,
    hasDatabase,
    redisMb,
    memory: bytes('MemTotal'),
    available: used.reduce((sum, { resident }) => sum + resident, bytes('MemAvailable')),
    availableSwap:
      kind === 'droplet' ? bytes('SwapTotal') : used.reduce((sum, { swapped }) => sum + swapped, bytes('SwapFree')),
    tasks: Math.min(...['pid_max', 'threads-max'].map((name) => Number(readKernel(`/proc/sys/kernel/${name}`)))),
  });
}
