import { parseRouterCount, ROUTER_COUNT_KEY } from '../model/routerCount';
import type { Run } from '../../../core/ports/step';
import { onAnyNode } from '../../../core/nodes/nodes';
import { clientsOf } from '../clients/clients';

export const readRouterCount = async (run: Run): Promise<number | undefined> =>
  parseRouterCount(await onAnyNode(run, (node) => clientsOf(run).etcd.getKey(node, ROUTER_COUNT_KEY, run.signal)));

export const storeRouterCount = (run: Run, count: number): Promise<void> =>
  onAnyNode(run, (node) => clientsOf(run).etcd.setKey(node, ROUTER_COUNT_KEY, String(count), run.signal));
