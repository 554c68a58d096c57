import { onAnyNode } from '../../../core/ssh/nodes';
import { record, type Run, type Step } from '../../../core/ports/step';
import { putUnit } from '../clients/anyNode';
import { clientsOf } from '../clients/clients';
import { isRouter, plannedRouters, routerNumber } from '../model/platformUnits';
import type { Unit } from '../model/units';
import { storeRouterCount } from '../units/storedRouterCount';

/** Each node can run one router. With more routers than nodes, one would never be scheduled. */
export const fitRoutersStep: Step = {
  id: 'fitRouters',
  title: 'Remove surplus routers',

  observe: async (run) =>
    run.journal.data.spec.routerMeshSize <= remainingNodes(run) && (await surplusRouters(run)).length === 0,

  async apply(run) {
    const surplus = await surplusRouters(run);
    if (surplus.length > 0) await storeRouterCount(run, remainingNodes(run));
    for (const name of surplus) {
      await onAnyNode(run, (node) => clientsOf(run).fleet.deleteUnit(node, name, run.signal));
    }
    await run.journal.change((journal) => {
      const routerMeshSize = Math.min(journal.spec.routerMeshSize, remainingNodes(run));
      journal.spec = { ...journal.spec, routerMeshSize };
    });
  },
};

/** The node that is being removed is still in the journal. */
const remainingNodes = (run: Run): number => run.journal.data.nodes.length - 1;

/**
 * Called before Remove Node changes anything, because it can't be told later: the number of routers that the user wants. Undefined: one
 * on each node.
 */
export async function findMaxRouters(run: Run): Promise<number | undefined> {
  const { nodes, maxRouters } = run.journal.data;
  const routers = await countRouters(run);
  if (routers < nodes.length) return routers;
  return maxRouters !== undefined && maxRouters >= routers ? maxRouters : undefined;
}

/** Part of Add Node. If a node had no router before, the user wants fewer routers than nodes. */
export const addRouterStep: Step = {
  id: 'addRouter',
  title: 'Add a router for the new node',

  async observe(run) {
    const { nodeChange, nodes, maxRouters } = run.journal.data;
    if (nodeChange?.verb !== 'add') return true;
    const routers = await countRouters(run);
    return routers !== nodes.length - 1 || routers === maxRouters;
  },

  async apply(run) {
    const routerMeshSize = run.journal.data.nodes.length;
    await record(run, { spec: { ...run.journal.data.spec, routerMeshSize } });
    const router = (await listUnits(run)).find(({ name }) => isRouter(name));
    if (router === undefined) return; // The platform is not installed.
    await storeRouterCount(run, routerMeshSize);
    // deisctl creates all routers from the same file.
    const unit = { ...router, name: `deis-router@${routerMeshSize}.service` };
    await putUnit(run, unit);
  },
};

const countRouters = async (run: Run): Promise<number> =>
  plannedRouters(
    (await listUnits(run)).map(({ name }) => name),
    run.journal.data.spec.routerMeshSize,
  );

const listUnits = (run: Run): Promise<Unit[]> =>
  onAnyNode(run, (node) => clientsOf(run).fleet.listUnits(node, run.signal));

async function surplusRouters(run: Run): Promise<string[]> {
  return (await listUnits(run))
    .map(({ name }) => name)
    .filter((name) => (routerNumber(name) ?? 0) > remainingNodes(run));
}
