import type { Run } from '../ports/step';
import { onAnyNode } from './nodes';

/** The domain as the cluster has it, where the owner may have changed it. Undefined: it has none yet. */
export const readDomain = (run: Run): Promise<string | undefined> =>
  onAnyNode(run, (node) => run.platform.routing.readDomain(node, run.signal));
