/** The kernel acts only when swap is full too, and then kills the largest process. This guard acts earlier, and kills the one that grows. */
import { formatSize } from '../../core/model/format';
import { Durations, now, SECOND } from '../system/timing';
import { adviseMoreMemory, MB, type Budget, type NodeKind } from './budget';
import { IS_V2, readKernel, sumOf, writeKernel } from './groups';
import { BUILD, type Report, type Workload } from './workloads';

const SETTLE_MS = 3 * SECOND;

/**
 * Tells a leak from an app that is merely large. Memory is followed in steps of 5%. A process still grows while its steps keep
 * coming at their own pace, whether that is seconds or days. When they stop, its size counts as settled.
 */
export class Growth {
  used: number;
  settled: number;
  #step: { bytes: number; at: number };
  #paceMs = 0;
  /** The time between the last two steps. */
  #gapMs = 0;

  constructor(bytes: number, time: number) {
    this.used = this.settled = bytes;
    this.#step = { bytes, at: time };
  }

  /** The process with the most blame is killed first. Size decides only if none has grown much. */
  get blame(): number {
    return this.used - this.settled + this.used / 50;
  }

  update(bytes: number, time: number): void {
    const step = Math.max(2 * MB, this.#step.bytes / 20);
    if (bytes >= this.#step.bytes + step) {
      // One jump after a long rest is not a slow leak, but a series of small ones is.
      const rise = bytes - this.used;
      const gapMs = time - this.#step.at;
      this.#paceMs = rise >= step ? Math.min(gapMs, this.#gapMs) * Math.min(1, (4 * step) / rise) : gapMs;
      this.#gapMs = gapMs;
      this.#step = { bytes, at: time };
    } else if (time - this.#step.at > Math.max(SETTLE_MS, 3 * this.#paceMs)) {
      this.settled = this.#step.bytes;
    }
    // The ups and downs of a garbage collector don't count as steps, but a peak that has passed must not hide a later leak.
    this.#step.bytes = Math.min(this.#step.bytes, 1.25 * bytes);
    this.settled = Math.min(this.settled, bytes);
    this.used = bytes;
  }
}

const STALLED = { percent: 50, ms: 10 * SECOND };
/** The share of the apps' memory that is divided among the processes and kept out of swap. */
const PROTECTED = 0.75;
/** The delay before a process that is not growing is killed. On this computer, the leak may be on another node, which is about to end it. */
const PATIENCE_MS = 5 * SECOND;

interface Tracked {
  readonly growth: Growth;
  /** The reduction of `oom_score_adj` that was last written. */
  discount: number;
  isKilled: boolean;
}
type Measured = Workload & { readonly tracked: Tracked; readonly used: number };

const total = (list: readonly Measured[]): number => list.reduce((sum, { used }) => sum + used, 0);
/** A build can be repeated, so all that it holds counts against it. */
const blameOf = ({ id, used, tracked }: Measured): number => (id === BUILD ? used : tracked.growth.blame);

export class MemoryGuard {
  #tracked: Map<string, Tracked> | undefined;
  #stalls = new Durations();
  readonly #shortage = new Durations();
  readonly #advice: string;

  constructor(
    private readonly report: Report,
    kind: NodeKind,
  ) {
    this.#advice = `Look for a leak, run fewer processes, or ${adviseMoreMemory(kind)}.`;
  }

  /** Returns what it has measured. */
  run(workloads: readonly Workload[], budget: Budget): Measured[] {
    const all = this.#measure(workloads);
    for (const each of all) if (each.id !== BUILD && !each.tracked.isKilled) this.#checkOwnLimit(each);
    // What a killed process still holds is about to be free.
    const confined = all.filter(({ isConfined, tracked }) => isConfined && !tracked.isKilled);
    const processes = confined.filter(({ id }) => id !== BUILD);
    const fairShare = (PROTECTED * budget.memory) / Math.max(1, processes.length);
    for (const each of processes) {
      // systemd resets this whenever it reloads.
      if (IS_V2) each.group.write('memory.low', fairShare);
      steerKernel(each, budget);
    }

    const { suspects = [], cause = '' } = this.#findShortage(confined, fairShare, budget) ?? {};
    const [worst] = suspects.toSorted((a, b) => blameOf(b) - blameOf(a));
    const hasLasted = this.#shortage.longerThan(PATIENCE_MS, worst === undefined ? [] : ['node']).length > 0;
    if (worst !== undefined && (hasLasted || blameOf(worst) > worst.used / 10))
      this.#kill(
        worst,
        `It had grown to ${formatSize(worst.used)}, and the apps on its node ${cause}. ${this.#advice}`,
      );
    return all;
  }

  #findShortage(confined: Measured[], fairShare: number, budget: Budget) {
    const processes = confined.filter(({ id }) => id !== BUILD);
    const isStalled = this.#isStalled(total(confined) > PROTECTED * budget.memory ? processes : []);
    const mayUse = (bytes: number): string => `may use ${formatSize(bytes)} together`;
    if (total(processes) > budget.withoutBuild) return { suspects: processes, cause: mayUse(budget.withoutBuild) };
    if (total(confined) > budget.withBuild) return { suspects: confined, cause: mayUse(budget.withBuild) };
    if (!isStalled) return undefined;
    return {
      suspects: confined.filter(({ id, used }) => id === BUILD || used > fairShare),
      cause: `were waiting for swap, because they share ${formatSize(budget.memory)} of real memory`,
    };
  }

  #measure(workloads: readonly Workload[]): Measured[] {
    const known = this.#tracked;
    const time = now();
    const all = workloads.map((workload) => {
      const used = workload.memory.resident + workload.memory.swapped;
      // What ran before the agent started counts as settled. Each build has the same id, so none is remembered.
      const fresh = { growth: new Growth(known === undefined ? used : 0, time), discount: 0, isKilled: false };
      const tracked = (workload.id === BUILD ? undefined : known?.get(workload.id)) ?? fresh;
      tracked.growth.update(used, time);
      return { ...workload, tracked, used };
    });
    this.#tracked = new Map(all.map(({ id, tracked }) => [id, tracked]));
    return all;
  }

  /** Docker lets a container swap as much again as its limit. And a container that has lost a child process may be broken. */
  #checkOwnLimit(each: Measured): void {
    const limit = each.group.memoryLimit();
    const hasLimit = limit !== Infinity;
    if (each.used <= limit && !((hasLimit || each.isConfined) && each.group.hadMemoryKill())) return;
    this.#kill(
      each,
      hasLimit
        ? `Its limit is ${formatSize(limit)}. Look for a leak, or raise the limit in App Settings.`
        : `The apps on its node had used up their memory. ${this.#advice}`,
    );
  }

  /** A process that stalls at its own limit says nothing about the node. */
  #isStalled(processes: readonly Measured[]): boolean {
    const stalled = processes.filter(
      ({ group, used }) => group.stalledPercent() > STALLED.percent && used < group.memoryLimit() / 2,
    );
    const ids = stalled.map(({ id }) => id);
    return this.#stalls.longerThan(STALLED.ms, ids).length > 0;
  }

  #kill({ process, group, tracked }: Measured, detail: string): void {
    this.report(process, 'outOfMemory', detail);
    group.kill();
    tracked.isKilled = true;
    this.#stalls = new Durations();
  }
}

/**
 * A fast leak reaches the kernel's limit between two checks. The kernel then ranks processes by their size in thousandths of that
 * limit, plus `oom_score_adj`. Apps start at 1000, so subtracting the settled size makes the kernel rank them by growth too.
 */
function steerKernel({ group, tracked }: Measured, budget: Budget): void {
  const thousandths = (bytes: number): number => Math.min(900, (1000 * bytes) / (budget.memory + budget.swap));
  const discount = thousandths(tracked.growth.settled);
  if (Math.abs(discount - tracked.discount) < 10) return;
  tracked.discount = discount;
  for (const id of group.processIds()) {
    const bytes = 1024 * sumOf(readKernel(`/proc/${id}/status`), 'VmRSS', 'VmSwap');
    writeKernel(`/proc/${id}/oom_score_adj`, 1000 - Math.min(discount, thousandths(bytes)));
  }
}
