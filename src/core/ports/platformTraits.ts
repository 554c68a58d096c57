import type { PlatformName } from '../model/cluster';
import type { PlatformPorts } from '../model/exposure';
import type { UnitNames } from '../model/snapshot';
import type { Votes } from './votes';
import type { Routing } from './routing';
import type { Planning } from './planning';

/** What every step may ask of the cluster's platform. `Platform` adds the steps themselves. */
export interface PlatformTraits {
  readonly name: PlatformName;
  /** "Deis V1". */
  readonly title: string;
  /** The program whose members vote, as messages name it: "3 of 5 … members are up". */
  readonly consensus: string;
  /** The domain and the routers. */
  readonly routing: Routing;
  readonly votes: Votes;
  readonly unitNames: UnitNames;
  /** What it suggests, checks and tells before machines are created. */
  readonly planning: Planning;
  /** What may be open in the firewall. */
  readonly ports: PlatformPorts;
}
