import type { OperatorParts } from '../operations/operatorParts';
import type { DnsOperations } from '../dns/dnsOperations';
import type { OperationContext } from '../model/cluster/requests';
import type { DrillReport } from './drillReport';
import { ensureAllowed, prepareDrill, type DrillPlan, type DrillRequest } from './prepareDrill';
import { DrillRecords } from './recordDrill';
import { createReport } from './createReport';
import { createNodeRestorer } from './interruptedDrills';
import { runDrill } from './runDrill';
import { duringMaintenance } from '../alerts/maintenance';

/** Fault drills. */
export type DrillOperations = ReturnType<typeof createDrillOperations>;

export function createDrillOperations(parts: OperatorParts, dns: Pick<DnsOperations, 'followDuring'>) {
  const { deps, runner, operations } = parts;
  const records = new DrillRecords(deps.storageFolder);
  const restorer = createNodeRestorer(parts, records);

  async function prepare(clusterId: string, request: DrillRequest, signal: AbortSignal) {
    await deps.observer.refresh(clusterId);
    const run = await runner.open(clusterId, signal);
    return { run, prepared: await prepareDrill(run, parts.snapshotOf(clusterId), request) };
  }

  return {
    /** What a drill would do. Changes nothing. Rejects with breaksQuorum if the cluster could not lose the nodes. */
    async preview(clusterId: string, request: DrillRequest, { signal }: OperationContext): Promise<DrillPlan> {
      return (await prepare(clusterId, request, signal)).prepared.plan;
    },

    /**
     * After a cancel, rejects with drillStopped, whose message says whether all nodes are on again. Once only data is being copied, a cancel
     * ends the wait and the report is returned.
     */
    async run(clusterId: string, request: DrillRequest, context: OperationContext): Promise<DrillReport> {
      try {
        return await operations.run(clusterId, { activity: 'working', signal: context.signal }, async (signal) => {
          context.report('Checking the cluster', 0);
          const { run, prepared } = await prepare(clusterId, request, signal);
          ensureAllowed(prepared.plan, request);
          let last = '';
          const report: OperationContext['report'] = (message, fraction) => {
            if (message !== last) context.report((last = message), fraction);
          };
          const measured = await duringMaintenance(parts, run, prepared.plan.nodes, () =>
            dns.followDuring(run, () => runDrill({ run, prepared, records, report })),
          );
          const { spec } = run.journal.data;
          return createReport(measured, clusterId, spec, deps.speedOf?.(spec.provider)?.current());
        });
      } finally {
        void deps.observer.refresh(clusterId).catch(() => undefined);
      }
    },

    /** What was done about interrupted drills, for the user to know. Each notice is returned once. */
    takeNotices: () => restorer.takeNotices(),
    /** Until the handle is disposed, powers on the nodes that a drill left off because its window was killed. */
    watch: () => restorer.watch(),
    dispose: () => restorer.dispose(),
  };
}
