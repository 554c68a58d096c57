/** Keeps one app from taking the node or another app down. docs/health.md has the rules. */
import type { Agent } from '../apps/agent';
import { reservedMbOfAll } from '../../core/model/data/redis';
import { log, repeat, SECOND } from '../system/timing';
import { reportMemory } from '../limits/appMemory';
import { readBudget, readNodeKind } from '../limits/budget';
import { DiskGuard } from '../limits/disk';
import type { KernelLimits } from '../limits/kernelLimits';
import { MemoryGuard } from '../limits/memory';
import { ProcessIdGuard } from '../limits/processIds';
import { ProcessorGuard } from '../limits/processor';
import { findWorkloads, type Report } from '../limits/workloads';

export function startLimits(agent: Agent, limits: KernelLimits): void {
  const { containers, incidents, view } = agent;
  const kind = readNodeKind();
  const report: Report = (process, incident, detail) => {
    if (process === undefined) log(`A build or a one-off command: ${incident}. ${detail}`);
    else incidents.add(process, incident, detail);
  };
  const memoryGuard = new MemoryGuard(report, kind);
  const guards = [new ProcessIdGuard(report), new ProcessorGuard(report)];

  repeat('limits', SECOND, () => {
    const workloads = findWorkloads(containers.list);
    const { databaseServer, redis } = view.known.state;
    const redisMb = reservedMbOfAll(redis?.stores);
    const budget = readBudget(kind, view.known.members.length, workloads, databaseServer !== undefined, redisMb);
    limits.budget = budget;
    agent.memory = reportMemory(memoryGuard.run(workloads, budget));
    for (const guard of guards) guard.run(workloads, budget);
    return Promise.resolve();
  });
  // In a loop of its own, so that the guards never wait for systemd.
  repeat('budget', 2 * SECOND, () => limits.apply());
  for (const [unit, pauseMs] of [
    ['bytes', SECOND / 4],
    ['files', SECOND],
  ] as const) {
    const guard = new DiskGuard(unit, report);
    repeat(`disk ${unit}`, pauseMs, () => guard.run());
  }
}
