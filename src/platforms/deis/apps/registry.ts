import { ClusterError } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/ssh/nodes';
import type { Run } from '../../../core/ports/step';
import { clientsOf } from '../clients/clients';

/** The address of the platform's registry, `10.132.0.4:5000`. It can move to another node. */
export async function findRegistry(run: Run): Promise<string> {
  const { etcd } = clientsOf(run);
  const [host, port] = await onAnyNode(run, (node) =>
    Promise.all([
      etcd.getKey(node, '/deis/registry/host', run.signal),
      etcd.getKey(node, '/deis/registry/port', run.signal),
    ]),
  );
  if (host === undefined) {
    throw new ClusterError(
      'The registry of the platform is not running. Run Start Platform, or wait a minute if its node has just failed.',
      { code: 'unitFailed', remedy: 'startPlatform' },
    );
  }
  return `${host}:${port ?? '5000'}`;
}
