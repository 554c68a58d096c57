import { ClusterError } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import { getKey } from '../clients/anyNode';

/** The next controller does not go on with a release, but may still confirm that it was complete. */
export const CONFIRM_MS = 60_000;

/** The controller registers it while it runs. */
export const readControllerAddress = (run: Run): Promise<string | undefined> => getKey(run, '/deis/controller/host');

/** The error for a release that will never be completed. */
export const movedController = (): ClusterError =>
  new ClusterError('The Deis controller stopped during the release, because its node failed or it moved. Try again.', {
    code: 'controllerUnavailable',
    remedy: 'refresh',
  });
