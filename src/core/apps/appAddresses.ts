import type { Duplex } from 'node:stream';
import { ClusterError } from '../model/errors';
import { nodesWithRouter } from '../model/routers';
import { HTTP_PORT } from '../model/portNumbers';
import type { OperatorParts } from '../cluster/operatorParts';

/** Ways to an app for programs on this computer. The routers choose the app by the first part of the host name. */
export interface AppAddresses {
  /** Opens a connection to any router that answers. @throws ClusterError sshUnreachable, unitFailed */
  connectToRouter(clusterId: string, signal: AbortSignal): Promise<Duplex>;
}

export const createAppAddresses = (parts: OperatorParts): AppAddresses => ({
  async connectToRouter(clusterId, signal) {
    const { dialer } = (await parts.jobs.open(clusterId, signal)).provider;
    const cluster = parts.snapshotOf(clusterId);
    const known = nodesWithRouter(cluster);
    // Without quorum, it is unknown where routers run, but they go on.
    const others = cluster.nodes.filter((node) => node.state === 'ready' && !known.includes(node));
    let lastError: ClusterError | undefined;
    // A node may have died since the last check.
    for (const { publicAddress } of [...known, ...others]) {
      if (publicAddress === undefined) continue;
      try {
        return await dialer.connect(publicAddress, HTTP_PORT, signal);
      } catch (error) {
        if (!ClusterError.is(error)) throw error;
        lastError = error;
      }
    }
    throw (
      lastError ??
      new ClusterError('No router is running. Run Start Platform.', { code: 'unitFailed', remedy: 'startPlatform' })
    );
  },
});
