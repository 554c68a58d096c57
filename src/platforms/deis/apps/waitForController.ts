import { onAnyNode } from '../../../core/nodes/nodes';
import type { Run } from '../../../core/ports/step';
import { askController } from './askController';
import { clientsOf } from '../clients/clients';

/** Before a request that must not be repeated. @throws ClusterError quorumLost, timedOut */
export async function waitForController(run: Run): Promise<void> {
  const { controllers } = clientsOf(run);
  await askController(
    run,
    async () => (await onAnyNode(run, (node) => controllers.isUp(node, run.signal))) || undefined,
  );
}
