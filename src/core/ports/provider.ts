import type { Clock } from './clock';
import type { Cloud } from './cloud';
import type { Dialer } from './dialer';
import type { DiscoveryApi } from './discovery';
import type { FaultApi } from './faults';
import type { NameApi } from './names';
import type { NodeGateway } from './nodeGateway';
import type { OutsideApi } from './outside';
import type { ServerLogins } from './serverLogins';
import type { SpeedApi } from './speed';
import type { Computer } from './computer';
import type { Servers } from './servers';

/** The services of one provider account, opened once and shared. */
export interface Provider {
  readonly clock: Clock;
  /** Steps also use it to check which ports are open to the Internet. */
  readonly dialer: Dialer;
  readonly cloud: Cloud;
  readonly discovery: DiscoveryApi;
  readonly outside: OutsideApi;
  readonly nodes: NodeGateway;
  readonly names: NameApi;
  /** Only if the nodes are containers on this computer. */
  readonly computer?: Computer;
  /** Only if the nodes are servers of the user. */
  readonly logins?: ServerLogins;
  readonly servers?: Servers;
  readonly faults?: FaultApi;
  readonly speed?: SpeedApi;
}
