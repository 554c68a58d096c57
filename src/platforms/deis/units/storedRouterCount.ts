import type { Run } from '../../../core/ports/step';
import { getKey, setKey } from '../clients/anyNode';
import { parseRouterCount, ROUTER_COUNT_KEY } from '../model/routerCount';

export const readRouterCount = async (run: Run): Promise<number | undefined> =>
  parseRouterCount(await getKey(run, ROUTER_COUNT_KEY));

export const storeRouterCount = (run: Run, count: number): Promise<void> =>
  setKey(run, ROUTER_COUNT_KEY, String(count));
