import type { Operator } from '../../core/operator';
import { withProgress } from '../progress';

/** For the dialog before servers leave their cluster: lists the user's own software that stays on them, or only on the server of `node`. */
export const describeKept = ({ servers }: Operator, clusterId: string, node?: string): Promise<string[]> =>
  withProgress('Looking for your own containers and packages', ({ signal }) =>
    servers.findKept(clusterId, node, signal),
  );
