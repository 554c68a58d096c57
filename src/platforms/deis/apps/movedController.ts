import { ClusterError } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/nodes/nodes';
import type { Run } from '../../../core/ports/step';
import { clientsOf } from '../clients/clients';

/** The next controller does not go on with a release, but may still confirm that it was complete. */
export const CONFIRM_MS = 60_000;

/** The controller registers it while it runs. */
export const readControllerAddress = (run: Run): Promise<string | undefined> =>
  onAnyNode(run, (node) => clientsOf(run).etcd.getKey(node, '/deis/controller/host', run.signal));

/** The error for a release that will never be completed. */
export const movedController = (): ClusterError =>
  new ClusterError('The Deis controller stopped during the release, because its node failed or it moved. Try again.', {
    code: 'controllerUnavailable',
    remedy: 'refresh',
  });
