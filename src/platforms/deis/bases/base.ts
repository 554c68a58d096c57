import type { ImageRef } from '../../../core/model/machines/cloud';
import { renderCoreosUserData } from './coreos/userData';
import { renderDebianUserData } from './debian/userData';
import type { UserDataInput } from './shared/userDataInput';

/**
 * The operating system of the nodes. Everything above it (etcd, fleet, swap, the platform) is the same on every base.
 */
export interface Base {
  readonly name: 'coreos' | 'debian';
  /** "CoreOS" or "Debian 13". */
  readonly title: string;
  /** Whether the nodes install software when they first boot. `/run/deis/base` then contains the current stage. */
  readonly hasSetup: boolean;
  /** How long the members of etcd may be without a leader until they have elected a new one. */
  readonly electionMs: number;
  /** The user data of a node. It can't be changed once the machine exists. */
  renderUserData(input: UserDataInput): string;
}

const COREOS: Base = {
  name: 'coreos',
  title: 'CoreOS',
  hasSetup: false,
  electionMs: 3_000,
  renderUserData: renderCoreosUserData,
};
/** Its election timeout is 5 s, because slow disks delay the heartbeats of a leader. */
const DEBIAN: Base = {
  name: 'debian',
  title: 'Debian 13',
  hasSetup: true,
  electionMs: 15_000,
  renderUserData: renderDebianUserData,
};

export const COREOS_IMAGE = 'coreos-stable';
export const DEBIAN_IMAGE = 'debian-13-x64';

/** Custom images, which are given by their number, must be CoreOS. */
export const baseOf = (image: ImageRef): Base => (image === DEBIAN_IMAGE ? DEBIAN : COREOS);
