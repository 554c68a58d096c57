import type { OperatorParts } from '../../../core/cluster/operatorParts';
import { ClusterError } from '../../../core/model/errors';
import { ensureQuorum, explained } from '../../../core/machines/explain';
import { onAnyNode } from '../../../core/nodes/nodes';
import type { UnitOption } from '../model/units';
import type { OperationContext } from '../../../core/model/requests';
import { unitPlan, unknownUnit, type UnitVerb } from './unitSteps';
import { clientsOf } from '../clients/clients';
import { onHealthyMember } from '../clients/onHealthyMember';

export type { UnitVerb } from './unitSteps';

/** Operations on one fleet unit. `nodeName` limits a restart to one node. */
export interface UnitOperations {
  run(clusterId: string, unitName: string, verb: UnitVerb, context: OperationContext, nodeName?: string): Promise<void>;
  /** Reads the unit file from fleet. */
  readFile(clusterId: string, unitName: string, signal: AbortSignal): Promise<string>;
}

export function createUnitOperations(parts: OperatorParts): UnitOperations {
  const { deps, jobs } = parts;
  /** The nodes on which the unit was last seen. */
  function nodesOf(clusterId: string, unitName: string, nodeName: string | undefined): string[] {
    const rows = parts.snapshotOf(clusterId).units.filter(({ name }) => name === unitName);
    const nodes = rows.flatMap(({ node }) => node ?? []).filter((node) => nodeName === undefined || node === nodeName);
    if (nodes.length === 0) {
      throw new ClusterError(`${unitName} does not run on ${nodeName ?? 'any node'}.`, {
        code: 'notFound',
        remedy: 'refresh',
      });
    }
    return nodes;
  }
  return {
    async run(clusterId, unitName, verb, context, nodeName) {
      const nodes = verb === 'restart' ? nodesOf(clusterId, unitName, nodeName) : [];
      await jobs.runBeside(clusterId, unitPlan(verb, { unit: unitName, nodes }), context, {
        needsQuorum: true,
        // A unit that restarts reads its settings from etcd: without quorum, one that still serves would be lost.
        before: async (run) => {
          context.report('Checking the etcd quorum', 0);
          // One healthy member is enough, and asking all of them takes ten seconds while a node is off.
          await onHealthyMember(run, () => Promise.resolve()).catch(() => ensureQuorum(run));
        },
      });
      await deps.observer.refresh(clusterId);
    },
    async readFile(clusterId, unitName, signal) {
      const run = await jobs.open(clusterId, signal);
      const unit = await explained(
        run,
        onAnyNode(run, (node) => clientsOf(run).fleet.getUnit(node, unitName, signal)),
      );
      if (unit === undefined) throw unknownUnit(unitName);
      return renderUnitFile(unit.options);
    },
  };
}

/** Writes the options in fleet's order. A section that appears again gets a new heading. */
export function renderUnitFile(options: readonly UnitOption[]): string {
  const lines: string[] = [];
  let section: string | undefined;
  for (const option of options) {
    if (option.section !== section) {
      lines.push(...(section === undefined ? [] : ['']), `[${option.section}]`);
      section = option.section;
    }
    lines.push(`${option.name}=${option.value}`);
  }
  return `${lines.join('\n')}\n`;
}
