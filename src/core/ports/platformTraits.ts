import type { PlatformName } from '../model/cluster';

/** What every step may ask of the cluster's platform. `Platform` adds the steps themselves. */
export interface PlatformTraits {
  readonly name: PlatformName;
  /** "Deis V1". */
  readonly title: string;
  /** The program whose members vote, as messages name it: "3 of 5 … members are up". */
  readonly consensus: string;
}
