import { SSH_PORT } from '../model/portNumbers';
import type { OperatorParts } from './operatorParts';
import { endpointOf } from '../nodes/nodes';

/** What another SSH client needs to log in to a node. */
export interface NodeAccess {
  readonly host: string;
  readonly port: number;
  readonly user: 'core';
  /** PEM, without a passphrase. */
  readonly privateKey: string;
  /** OpenSSH public key lines. The node shows one of them. */
  readonly hostKeys: readonly string[];
}

export async function readNodeAccess(
  { deps, jobs }: OperatorParts,
  clusterId: string,
  nodeName: string,
  signal = new AbortController().signal,
): Promise<NodeAccess> {
  const { provider, journal } = await jobs.open(clusterId, signal);
  const { address, privateKey, trustedHostKeys } = await endpointOf(
    { clusterId, journal, secrets: deps.secrets },
    nodeName,
  );
  const place = (await provider.dialer.locate?.(address, SSH_PORT, signal)) ?? { host: address, port: SSH_PORT };
  return { ...place, user: 'core', privateKey, hostKeys: trustedHostKeys };
}
