/** A provider's resources, as its client returns them after validation. Prices are in the currency of its descriptor. */

export interface Account {
  /** The user's id. Machines belong to the team. */
  readonly uuid: string;
  /** The team of the token; absent if the API does not return it. */
  readonly team?: { readonly uuid: string; readonly name: string };
  readonly email: string;
  readonly status: 'active' | 'warning' | 'locked';
  readonly statusMessage: string;
  readonly isEmailVerified: boolean;
  /** Absent if the token's scopes hide it. */
  readonly machineLimit?: number;
}

export interface SshKey {
  readonly id: number;
  readonly name: string;
  /** MD5, sixteen colon-separated hex bytes. */
  readonly fingerprint: string;
  readonly publicKey: string;
}

export interface Region {
  readonly slug: string;
  readonly name: string;
  readonly isAvailable: boolean;
  readonly features: readonly string[];
  readonly sizeSlugs: readonly string[];
}

export interface Size {
  readonly slug: string;
  readonly memoryMb: number;
  readonly vcpus: number;
  readonly diskGb: number;
  readonly priceMonthly: number;
  readonly priceHourly: number;
  readonly isAvailable: boolean;
  readonly regionSlugs: readonly string[];
}

/** A size without regions is sold nowhere, unless no size has any: then the token's scopes hide them. */
export function sizesIn(sizes: readonly Size[], regionSlug: string): Size[] {
  const areHidden = sizes.every(({ regionSlugs }) => regionSlugs.length === 0);
  return sizes.filter(({ regionSlugs }) => areHidden || regionSlugs.includes(regionSlug));
}

export interface Image {
  readonly id: number;
  readonly slug?: string;
  readonly name: string;
  readonly distribution: string;
  readonly status: string;
  readonly regionSlugs: readonly string[];
  readonly minDiskGb: number;
}

/** A slug (`debian-13-x64`) or the numeric id of a custom image. */
export type ImageRef = string | number;

export type MachineStatus = 'new' | 'active' | 'off' | 'archive';

export interface Machine {
  readonly id: number;
  readonly name: string;
  readonly status: MachineStatus;
  readonly isLocked: boolean;
  readonly createdAt: string;
  /** Only machines in an account have a region, a size and a price. */
  readonly regionSlug?: string;
  readonly sizeSlug?: string;
  readonly priceHourly?: number;
  readonly priceMonthly?: number;
  /** After a resize, it may be smaller than the disk of its size. */
  readonly diskGb?: number;
  readonly publicAddress?: string;
  /** Present if it has several: its own and a reserved IP. The provider does not say which is which; see `withOwnAddress`. */
  readonly publicAddresses?: readonly string[];
  readonly privateAddress?: string;
  /** The private network. */
  readonly vpcUuid?: string;
  readonly tags: readonly string[];
}

export interface MachineRequest {
  /** At most ten names for each call. */
  readonly names: readonly string[];
  readonly regionSlug: string;
  readonly sizeSlug: string;
  readonly image: ImageRef;
  readonly sshKeyIds: readonly number[];
  readonly tags: readonly string[];
  /** Plain text, at most 64 KiB. */
  readonly userData: string;
  /** Absent: the region's default network. */
  readonly vpcUuid?: string;
}

export type MachineActionType = 'power_off' | 'power_on' | 'reboot' | 'power_cycle' | 'shutdown';

export interface MachineAction {
  readonly id: number;
  readonly type: string;
  readonly status: 'in-progress' | 'completed' | 'errored';
  /** When it ended, by the provider's clock, in milliseconds since the epoch. */
  readonly completedAt?: number;
  /** Absent for actions on other resources, such as volumes. */
  readonly instanceId?: number;
}

/** An address that can move between the machines of a region. It has neither name nor tag. */
export interface ReservedIp {
  readonly address: string;
  readonly regionSlug: string;
  /** Absent: unassigned, and so billed, or its first assignment is still pending. */
  readonly instanceId?: number;
  /** An action is pending. Other actions and a delete are refused meanwhile. */
  readonly isLocked: boolean;
}

/** The parts of a rule that the extension reads. A rule may have other kinds of sources, so it is never sent back. */
export interface FirewallRule {
  /** `tcp`, `udp` or `icmp`; rules of the user may have other values. */
  readonly protocol: string;
  /** `"22"`, `"8000-9000"`, or `"0"` for all; icmp has `"0"`. */
  readonly ports: string;
  readonly addresses?: readonly string[];
  readonly tags?: readonly string[];
  readonly instanceIds?: readonly number[];
}

export interface FirewallSpec {
  readonly name: string;
  readonly tags: readonly string[];
  readonly inbound: readonly FirewallRule[];
  readonly outbound: readonly FirewallRule[];
}

export interface Firewall extends FirewallSpec {
  readonly id: string;
  readonly status: 'waiting' | 'succeeded' | 'failed';
  /** Machines that the firewall covers by id instead of by tag. */
  readonly instanceIds: readonly number[];
  /** Its deny rules. They win over the rules of all firewalls of a machine. */
  readonly denied?: Pick<FirewallSpec, 'inbound' | 'outbound'>;
}
