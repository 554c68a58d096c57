import type { Clock } from '../core/ports/host';
import type { Cloud } from '../core/ports/cloud';
import type { Dialer } from '../core/ports/nodeConnection';
import type { DiscoveryApi, FaultApi, OutsideApi, Provider } from '../core/ports/provider';
import { createNameApi } from './dns/nameApi';
import { createNodeGateway } from './ssh/gateway';
import type { SshLogins } from './ssh/login/serverLogins';

export { KEEPALIVE_MS } from './ssh/transport';

interface Parts {
  readonly clock: Clock;
  readonly cloud: Cloud;
  readonly discovery: DiscoveryApi;
  readonly outside: OutsideApi;
  readonly dialer: Dialer;
  readonly faults?: FaultApi;
  readonly logins?: SshLogins;
  /** The addresses of a name. Empty: it does not exist. */
  readonly resolve: (name: string, signal: AbortSignal) => Promise<readonly string[]>;
}

/** Builds a provider: `parts` differ between providers, and the rest is the same. */
export function assemble({ resolve, ...parts }: Parts, keepaliveMs: () => number): Provider {
  const nodes = createNodeGateway({ ...parts, keepaliveMs });
  const names = createNameApi({ ...parts, resolve });
  return { ...parts, nodes, names };
}
