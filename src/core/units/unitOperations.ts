import type { OperatorParts } from '../operations/operatorParts';
import { required } from '../model/cluster/abilities';
import { notFound } from '../model/errors';
import { explained } from '../provision/explain';
import type { UnitVerb } from '../ports/admin';
import type { OperationContext } from '../model/cluster/requests';

/** Operations on one unit. `nodeName` limits a restart to one node. */
export type UnitOperations = ReturnType<typeof createUnitOperations>;

export function createUnitOperations(parts: OperatorParts) {
  const { deps, runner } = parts;
  /** The nodes on which the unit was last seen. */
  function nodesOf(clusterId: string, unitName: string, nodeName: string | undefined): string[] {
    const rows = parts.snapshotOf(clusterId).units.filter(({ name }) => name === unitName);
    const nodes = rows.flatMap(({ node }) => node ?? []).filter((node) => nodeName === undefined || node === nodeName);
    if (nodes.length === 0) {
      throw notFound(`${unitName} does not run on ${nodeName ?? 'any node'}.`, 'refresh');
    }
    return nodes;
  }
  return {
    async run(clusterId: string, unitName: string, verb: UnitVerb, context: OperationContext, nodeName?: string) {
      const { platform } = await runner.open(clusterId, context.signal);
      const units = required(platform, 'units');
      const nodes = verb === 'restart' ? nodesOf(clusterId, unitName, nodeName) : [];
      await runner.runBeside(clusterId, units.steps(verb, { unit: unitName, nodes }), context, {
        needsQuorum: true,
        before: async (run) => {
          context.report(`Checking the ${platform.consensus} quorum`, 0);
          await units.check(run);
        },
      });
      await deps.observer.refresh(clusterId);
    },
    async readFile(clusterId: string, unitName: string, signal: AbortSignal): Promise<string> {
      const run = await runner.open(clusterId, signal);
      return await explained(run, required(run.platform, 'units').readFile(run, unitName));
    },
  };
}
