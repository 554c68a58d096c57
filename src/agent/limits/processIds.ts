import type { Budget } from './budget';
import { sumOf } from './groups';
import type { Report, Workload } from './workloads';

const ADVICE = 'Look for child processes or threads that never exit.';

/** The kernel enforces each container's task limit. This guard reports a container that reaches it, and keeps several such containers from taking all ids. */
export class ProcessIdGuard {
  #refusals = new Map<string, number>();

  constructor(private readonly report: Report) {}

  run(workloads: readonly Workload[], budget: Budget): void {
    const counted = workloads
      .filter(({ isConfined }) => isConfined)
      .map((each) => ({
        ...each,
        tasks: Number(each.group.read('pids.current')),
        refusals: sumOf(each.group.read('pids.events'), 'max'),
      }));
    for (const { id, group, process, tasks, refusals } of counted) {
      if (refusals === 0 || process === undefined) continue;
      const limit = Number(group.read('pids.max'));
      // A refusal alone proves nothing: it may have come from the limit that all apps share.
      const peak = refusals === this.#refusals.get(id) ? 0 : Number(group.read('pids.peak'));
      if (Math.max(tasks, peak) >= 0.9 * limit)
        this.report(process, 'processIds', `It has reached its limit of ${limit} processes and threads. ${ADVICE}`);
    }
    this.#refusals = new Map(counted.map(({ id, refusals }) => [id, refusals]));

    const [largest] = counted.toSorted((a, b) => b.tasks - a.tasks);
    if (largest === undefined || counted.reduce((sum, { tasks }) => sum + tasks, 0) < 0.8 * budget.tasks) return;
    const detail = `It had ${largest.tasks} processes and threads, and the apps on its node may have ${budget.tasks} together. ${ADVICE}`;
    this.report(largest.process, 'processIds', detail);
    largest.group.kill();
  }
}
