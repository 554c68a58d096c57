import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import type { LazyOperator } from '../lazyOperator';
import { findNamed, Target, type Call } from '../target';

/** False while the cluster is being created or destroyed. */
export const canBeChanged = ({ state }: ClusterSnapshot): boolean => state !== 'creating' && state !== 'destroying';

/** False before the machine is created and after it was deleted. */
export const hasMachine = ({ state }: NodeSnapshot): boolean => state !== 'missing' && state !== 'gone';

/** True even if the node is unreachable. */
export const isPoweredOn = ({ state }: NodeSnapshot): boolean =>
  state === 'ready' || state === 'booting' || state === 'unreachable';

/** An error offers Power On with the node of the failed command. If that node is not off, the user chooses one that is. A click on a row stays with its node. */
export function dropRunningNode(operator: LazyOperator, call: Call): void {
  if (call.by === 'apiCaller' || call.target === undefined || call.isOfRow === true) return;
  const { clusterId, nodeName = '', instanceId } = call.target;
  const cluster = operator.find(clusterId);
  const node = cluster && findNamed(cluster, nodeName, instanceId);
  if (node !== undefined && node.state !== 'off') call.target = new Target(clusterId);
}
