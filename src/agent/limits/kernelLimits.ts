import pLimit from 'p-limit';
import { mustRun } from '../system/program';
import type { Budget } from './budget';
import { APPS, APPS_SLICE, IS_V2 } from './groups';
import { reportIfUnexpected } from '../system/unexpected';

type Limits = Pick<Budget, 'memory' | 'swap' | 'tasks'>;

/** Through systemd, which would undo a direct write when it reloads. */
async function setLimits({ memory, swap, tasks }: Limits): Promise<void> {
  const limits = [`MemoryMax=${memory}`, `MemorySwapMax=${swap}`, `TasksMax=${tasks}`];
  await mustRun(['systemctl', 'set-property', '--runtime', APPS_SLICE, ...limits]);
  if (IS_V2) return;
  // systemd sets no swap limit with cgroup v1. The sum may never be below the memory limit, so the one that makes room goes first.
  if (memory <= Number(APPS.read('memory.memsw.limit_in_bytes'))) APPS.write('memory.limit_in_bytes', memory);
  APPS.write('memory.memsw.limit_in_bytes', memory + swap);
  APPS.write('memory.limit_in_bytes', memory);
}

const isNear = (a: Limits, b: Limits): boolean =>
  (['memory', 'swap', 'tasks'] as const).every((name) => Math.abs(a[name] - b[name]) <= b[name] / 20);

/** Makes the kernel enforce the budget of the apps. */
export class KernelLimits {
  budget: Budget | undefined;
  #applied: Limits | undefined;
  #isBuilding = false;
  readonly #changes = pLimit(1);

  apply(): Promise<void> {
    return this.#changes(async () => {
      const { budget } = this;
      if (budget === undefined) return;
      const wanted = { ...budget, memory: this.#isBuilding ? budget.memoryWithBuild : budget.memory };
      if (this.#applied !== undefined && isNear(this.#applied, wanted)) return;
      await setLimits(wanted);
      this.#applied = wanted;
    });
  }

  /** The limit is raised only during a build, because otherwise a fast leak could take the memory of the other nodes on this computer. */
  async duringBuild(build: () => Promise<void>): Promise<void> {
    this.#isBuilding = true;
    try {
      // The build may fit into the old limit. The agent's loop tries again, and logs the failure.
      await this.apply().catch(reportIfUnexpected);
      await build();
    } finally {
      this.#isBuilding = false;
    }
  }
}
