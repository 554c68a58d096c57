import { onAnyNode } from '../nodes/nodes';
import { isRouter } from '../../platforms/deis/model/platformUnits';
import { conditionOf } from '../model/unitHealth';
import type { UnitInstance } from '../../platforms/deis/model/units';
import type { Run } from '../ports/step';
import { clientsOf } from '../../platforms/deis/clients/clients';

type RouterState = Pick<UnitInstance, 'name' | 'load' | 'active' | 'sub'> & { readonly restartingSince?: number };

/** Also true while it starts. A router that keeps crashing does not count, even if it is running at the moment. */
export const isRunningRouter = (unit: RouterState): boolean =>
  isRouter(unit.name) && unit.restartingSince === undefined && ['running', 'starting'].includes(conditionOf(unit));

interface Options {
  /** The addresses that the DNS records have now. */
  readonly current: readonly string[];
  /** A node that is about to leave. */
  readonly without?: string | undefined;
}

/**
 * The public addresses of the nodes on which a router runs. While none runs, for example because the platform is stopped, the
 * records stay as they are.
 */
export async function routerAddresses(run: Run, { current, without }: Options): Promise<string[]> {
  const { fleet } = clientsOf(run);
  const [machines, instances] = await onAnyNode(run, (node) =>
    Promise.all([fleet.listMachines(node, run.signal), fleet.listInstances(node, run.signal)]),
  );
  const nodes = run.journal.data.nodes.filter(({ name }) => name !== without);
  const withRouter = nodes.filter(({ privateAddress }) =>
    instances.some(
      (unit) =>
        isRunningRouter(unit) &&
        machines.some(({ id, primaryIp }) => id === unit.machineId && primaryIp === privateAddress),
    ),
  );
  const addresses = (some: typeof nodes): string[] => some.flatMap(({ publicAddress }) => publicAddress ?? []);
  if (withRouter.length > 0) return addresses(withRouter);
  const kept = addresses(nodes).filter((address) => current.includes(address));
  return kept.length > 0 ? kept : addresses(nodes);
}
