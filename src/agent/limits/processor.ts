import { Durations, now, SECOND } from '../system/timing';
import type { Report, Workload } from './workloads';

/** The CPU weight of a build, and of a process that is never idle. Other processes have 100. */
export const LOW_WEIGHT = 20;
const BUSY_SECONDS = 20;

/** Reports a process that is never idle, and lowers its priority. It is not killed, because it may do useful work. */
export class ProcessorGuard {
  #last = { at: now(), usedMs: new Map<string, number>() };
  readonly #busy = new Durations();
  /** Undefined at first: an earlier agent may have lowered any weight. */
  #lowered: string[] | undefined;

  constructor(private readonly report: Report) {}

  run(workloads: readonly Workload[]): void {
    const containers = workloads.filter(({ process }) => process !== undefined);
    const last = this.#last;
    const { at, usedMs } = (this.#last = {
      at: now(),
      usedMs: new Map(containers.map(({ id, group }) => [id, group.processorMs()])),
    });
    const busy = containers.flatMap(({ id, group }) => {
      const cores = ((usedMs.get(id) ?? 0) - (last.usedMs.get(id) ?? Infinity)) / (at - last.at);
      // On a crowded node a process that spins gets little time, but it always wants more.
      return cores > 0.8 || (cores > 0.002 && group.isRunnable()) ? id : [];
    });
    const lowered = this.#busy.longerThan(BUSY_SECONDS * SECOND, busy);
    for (const { id, group, process } of containers) {
      if (lowered.includes(id)) {
        group.setProcessorWeight(LOW_WEIGHT);
        const detail = `It has been busy without a pause for more than ${BUSY_SECONDS} seconds, so other apps now have priority. Look for an endless loop, or run more processes.`;
        this.report(process, 'processor', detail);
      } else if (this.#lowered?.includes(id) ?? true) group.setProcessorWeight(100);
    }
    this.#lowered = lowered;
  }
}
