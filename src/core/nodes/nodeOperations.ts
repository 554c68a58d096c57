import { SSH_PORT } from '../model/network';
import type { OperationContext, PowerDecision, PowerVerb } from '../model/cluster/requests';
import type { ServerLogin } from '../model/machines/serverLogin';
import { endpointOf } from '../ssh/nodes';
import type { NodeConnection } from '../ports/nodeConnection';
import type { OperatorParts } from '../operations/operatorParts';
import { Power } from './power';

/** Power and login of one node. */
export type NodeOperations = ReturnType<typeof createNodeOperations>;

export function createNodeOperations(parts: OperatorParts) {
  const power = new Power(parts.runner);
  return {
    /** Asks every member, which takes up to ten seconds if one does not answer. */
    forecastPowerOff: (clusterId: string, nodeName: string, signal?: AbortSignal) =>
      power.forecast(clusterId, nodeName, signal),
    /** Rejects with breaksQuorum before any change, unless `decision.breakQuorum` is true. */
    async power(
      clusterId: string,
      nodeName: string,
      verb: PowerVerb,
      context: OperationContext,
      decision?: PowerDecision,
    ) {
      await power.change(clusterId, nodeName, verb, context, decision);
      await parts.deps.observer.refresh(clusterId);
    },
    connect: (clusterId: string, nodeName: string, signal?: AbortSignal) =>
      parts.clusterStore.connect(clusterId, nodeName, signal),
    /** The same for a user's shell. */
    async connectForShell(clusterId: string, nodeName: string, signal?: AbortSignal): Promise<NodeConnection> {
      const connection = await parts.clusterStore.connect(clusterId, nodeName, signal);
      const platform = parts.platformOf(clusterId);
      platform.prepareShell?.(connection).catch((error: unknown) => {
        parts.deps.log.debug(`Could not prepare the shell on ${nodeName}: ${String(error)}`);
      });
      return connection;
    },
    /** What another SSH client needs to log in. Write the private key only to a file that the user alone can read. */
    readAccess: (clusterId: string, nodeName: string, signal?: AbortSignal) =>
      readNodeAccess(parts, clusterId, nodeName, signal),
  };
}

/** What another SSH client needs to log in to a node. */
export interface NodeAccess {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** PEM, without a passphrase. */
  readonly privateKey: string;
  /** OpenSSH public key lines. The node shows one of them. */
  readonly hostKeys: readonly string[];
  /** A server of the user takes this login instead of the cluster's key. */
  readonly login?: ServerLogin;
}

async function readNodeAccess(
  { deps, runner }: OperatorParts,
  clusterId: string,
  nodeName: string,
  signal = new AbortController().signal,
): Promise<NodeAccess> {
  const { provider, journal } = await runner.open(clusterId, signal);
  const { address, privateKey, trustedHostKeys, login } = await endpointOf(
    { clusterId, journal, secrets: deps.secrets },
    nodeName,
  );
  if (login !== undefined) return { ...login, privateKey: '', login };
  const place = (await provider.dialer.locate?.(address, SSH_PORT, signal)) ?? { host: address, port: SSH_PORT };
  return { ...place, user: 'core', privateKey, hostKeys: trustedHostKeys };
}
