import { parseRouterCount, ROUTER_COUNT_KEY } from '../model/routerCount';
import type { Run } from '../plan/step';
import { onAnyNode } from './nodes/nodes';

export const readRouterCount = async (run: Run): Promise<number | undefined> =>
  parseRouterCount(await onAnyNode(run, (node) => run.provider.etcd.getKey(node, ROUTER_COUNT_KEY, run.signal)));

export const storeRouterCount = (run: Run, count: number): Promise<void> =>
  onAnyNode(run, (node) => run.provider.etcd.setKey(node, ROUTER_COUNT_KEY, String(count), run.signal));
