import type { Disposable } from './disposable';
import type { NodeConnection, NodeEndpoint } from './nodeConnection';

/** Rejects with sshUnreachable, sshAuthFailed, hostKeyChanged or sshClosed. Callers share one connection per node. */
export interface NodeGateway extends Disposable {
  connect(endpoint: NodeEndpoint, signal?: AbortSignal): Promise<NodeConnection>;
  /** Closes the cached connection of a node, if any: after a power-off, a reboot or a changed key. */
  forget(clusterId: string, nodeName: string): void;
}
