import { ClusterError } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/nodes/nodes';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { clientsOf } from './clients';

/** Calls `work` with a node whose etcd has quorum. A member without quorum may have an old list. */
export const onHealthyMember = async <T>(run: Run, work: (node: NodeConnection) => Promise<T>): Promise<T> =>
  await onAnyNode(run, async (node, name) => {
    if (!(await clientsOf(run).etcd.isHealthy(node, run.signal))) {
      throw new ClusterError(`etcd on ${name} has no quorum.`, { code: 'etcdUnavailable', remedy: 'powerOnNode' });
    }
    return await work(node);
  });
