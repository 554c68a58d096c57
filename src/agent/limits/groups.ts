/** The kernel's control groups, in version 1 and 2. Their files are in memory, so they are read synchronously. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { DATABASE_UNITS } from '../../protocol/database/server';
import { reportIfUnexpected } from '../system/unexpected';

/** Holds the processes, one-off commands and builds of all apps. */
export const APPS_SLICE = 'deisapps.slice';
export const BUILD_SLICE = 'deisapps-build.slice';
/** For `--cgroup-parent`. BuildKit takes it as a path. */
export const BUILD_GROUP = `${APPS_SLICE}/${BUILD_SLICE}`;

const ROOT = '/sys/fs/cgroup';
export const IS_V2 = existsSync(`${ROOT}/cgroup.controllers`);

/** A group or a process can end at any moment, and not every kernel has every file. */
function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    reportIfUnexpected(error);
    return undefined;
  }
}

/** With any other encoding, Node allocates buffers for each read. */
export const readKernel = (file: string): string => attempt(() => readFileSync(file, 'utf8')) ?? '';
export const writeKernel = (file: string, value: number): void =>
  attempt(() => writeFileSync(file, `${Math.floor(value)}`, { flag: 'r+' }));

/** Adds up the named lines of a file such as /proc/meminfo or memory.stat. */
export const sumOf = (text: string, ...names: string[]): number =>
  names.reduce((sum, name) => sum + Number(new RegExp(`^${name}:?\\s+(\\d+)`, 'm').exec(text)?.[1] ?? 0), 0);

export class Group {
  constructor(readonly path: string) {}

  read(file: string): string {
    return readKernel(this.#locate(file));
  }

  write(file: string, value: number): void {
    writeKernel(this.#locate(file), value);
  }

  children(): Group[] {
    const entries = attempt(() => readdirSync(this.#locate(''), { withFileTypes: true })) ?? [];
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => new Group(`${this.path}/${name}`));
  }

  /** Includes the groups below. */
  processIds(): number[] {
    return [...this.#readIds('cgroup.procs'), ...this.children().flatMap((child) => child.processIds())];
  }

  /** In bytes. Cached files don't count, because the kernel can drop them. */
  memory(): { resident: number; swapped: number } {
    const stat = this.read('memory.stat');
    if (!IS_V2) return { resident: sumOf(stat, 'total_rss', 'total_shmem'), swapped: sumOf(stat, 'total_swap') };
    return {
      resident: sumOf(stat, 'anon', 'shmem', 'sock', 'kernel_stack', 'pagetables', 'slab_unreclaimable'),
      swapped: Math.max(0, Number(this.read('memory.swap.current')) - sumOf(stat, 'swapcached')),
    };
  }

  usedBytes(): number {
    const { resident, swapped } = this.memory();
    return resident + swapped;
  }

  memoryLimit(): number {
    const bytes = Number(this.read(IS_V2 ? 'memory.max' : 'memory.limit_in_bytes'));
    return bytes > 0 && Number.isSafeInteger(bytes) ? bytes : Infinity;
  }

  /** Whether the kernel has killed one of its processes for lack of memory. */
  hadMemoryKill(): boolean {
    return sumOf(this.read(IS_V2 ? 'memory.events' : 'memory.oom_control'), 'oom_kill') > 0;
  }

  /** The percentage of the last ten seconds in which it only waited for memory. cgroup v1 does not report this. */
  stalledPercent(): number {
    return IS_V2 ? Number(/^full avg10=(\S+)/m.exec(this.read('memory.pressure'))?.[1] ?? 0) : 0;
  }

  processorMs(): number {
    return IS_V2 ? sumOf(this.read('cpu.stat'), 'usage_usec') / 1e3 : Number(this.read('cpuacct.usage')) / 1e6;
  }

  /** Whether a thread runs or waits for a processor at this moment. */
  isRunnable(): boolean {
    const threads = this.#readIds(IS_V2 ? 'cgroup.threads' : 'tasks');
    return threads.some((id) => /\) R [^)]*$/.test(readKernel(`/proc/${id}/task/${id}/stat`)));
  }

  /** The default is 100. */
  setProcessorWeight(weight: number): void {
    if (IS_V2) this.write('cpu.weight', weight);
    else this.write('cpu.shares', weight * 10.24);
  }

  /** Does not need Docker, which may be slow on a node in trouble. */
  kill(): void {
    for (const id of this.processIds()) attempt(() => process.kill(id, 'SIGKILL'));
  }

  /** A process outside the agent's namespace is listed as 0. */
  #readIds(file: string): number[] {
    return (this.read(file).match(/^[1-9]\d*$/gm) ?? []).map(Number);
  }

  /** Version 1 has one tree for each controller. */
  #locate(file: string): string {
    const tree = IS_V2 ? '' : `/${/^(?:cpuacct|cpu|pids)/.exec(file)?.[0] ?? 'memory'}`;
    return `${ROOT}${tree}/${this.path}/${file}`;
  }
}

export const APPS = new Group(APPS_SLICE);
/** Patroni, and PostgreSQL with its sessions. */
export const POSTGRES = new Group(`system.slice/${DATABASE_UNITS.patroni}`);
