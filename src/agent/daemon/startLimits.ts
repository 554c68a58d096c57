/** Keeps one app from taking the node or another app down. docs/health.md has the rules. */
import type { Agent } from '../apps/agent';
import { reservedMbOfAll } from '../../core/model/redis';
import { mustRun } from '../system/program';
import { log, repeat, SECOND } from '../system/timing';
import { readBudget, readNodeKind, type Budget } from '../limits/budget';
import { DiskGuard } from '../limits/disk';
import { APPS, APPS_SLICE, IS_V2 } from '../limits/groups';
import { MemoryGuard } from '../limits/memory';
import { ProcessIdGuard } from '../limits/processIds';
import { ProcessorGuard } from '../limits/processor';
import { findWorkloads, type Report } from '../limits/workloads';

/** Through systemd, which would undo a direct write when it reloads. */
async function applyBudget({ memory, swap, tasks }: Budget): Promise<void> {
  const limits = [`MemoryMax=${memory}`, `MemorySwapMax=${swap}`, `TasksMax=${tasks}`];
  await mustRun(['systemctl', 'set-property', '--runtime', APPS_SLICE, ...limits]);
  if (IS_V2) return;
  // systemd sets no swap limit with cgroup v1. The sum may never be below the memory limit, so that is written before and after.
  APPS.write('memory.limit_in_bytes', memory);
  APPS.write('memory.memsw.limit_in_bytes', memory + swap);
  APPS.write('memory.limit_in_bytes', memory);
}

const isNear = (a: Budget, b: Budget): boolean =>
  (['memory', 'swap', 'tasks'] as const).every((name) => Math.abs(a[name] - b[name]) <= b[name] / 20);

export function startLimits({ containers, incidents, view }: Agent): void {
  const kind = readNodeKind();
  const report: Report = (process, incident, detail) => {
    if (process === undefined) log(`A build or a one-off command: ${incident}. ${detail}`);
    else incidents.add(process, incident, detail);
  };
  const guards = [new MemoryGuard(report), new ProcessIdGuard(report), new ProcessorGuard(report)];
  let budget: Budget | undefined;
  let applied: Budget | undefined;

  repeat('limits', SECOND, () => {
    const workloads = findWorkloads(containers.list);
    const { databaseServer, redis } = view.known.state;
    const redisMb = reservedMbOfAll(redis?.stores);
    budget = readBudget(kind, view.known.members.length, workloads, databaseServer !== undefined, redisMb);
    for (const guard of guards) guard.run(workloads, budget);
    return Promise.resolve();
  });
  // In a loop of its own, so that the guards never wait for systemd.
  repeat('budget', 2 * SECOND, async () => {
    const wanted = budget;
    if (wanted === undefined || (applied !== undefined && isNear(applied, wanted))) return;
    await applyBudget(wanted);
    applied = wanted;
  });
  for (const [unit, pauseMs] of [
    ['bytes', SECOND / 4],
    ['files', SECOND],
  ] as const) {
    const guard = new DiskGuard(unit, report);
    repeat(`disk ${unit}`, pauseMs, () => guard.run());
  }
}
