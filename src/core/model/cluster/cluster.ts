import type { ImageRef } from '../machines/cloud';
import type { NetworkKind } from '../machines/servers';
import type { ServerLogin } from '../machines/serverLogin';
import type { ProviderName } from '../machines/providers';

export const PLATFORM_NAMES = ['deis', 'swarm'] as const;
export type PlatformName = (typeof PLATFORM_NAMES)[number];

/** Clusters and API callers of earlier versions name no platform. */
export const platformNameOf = ({ platform }: { readonly platform?: PlatformName }): PlatformName => platform ?? 'deis';

/** How the members find each other: with the guide's discovery URL, or from addresses that are written over SSH after the creation. */
export type Bootstrap = 'discovery' | 'static';

/** The configuration of a cluster, fixed when it is created. */
export interface ClusterSpec {
  readonly provider: ProviderName;
  /** Absent: Deis V1. */
  readonly platform?: PlatformName;
  /** Machines are named `<prefix>-1` … `<prefix>-N`. */
  readonly prefix: string;
  readonly regionSlug: string;
  readonly sizeSlug: string;
  readonly image: ImageRef;
  /** 3 to 9. */
  readonly instances: number;
  /** On servers of the user: one for each node. The journal keeps them with its nodes. */
  readonly servers?: readonly ServerLogin[];
  /** The private network of those servers. Absent: the first that connects them all. */
  readonly network?: NetworkKind;
  /** Absent: the dashed sslip.io name of the reserved IP, or else of the first node's public address. */
  readonly domain?: string;
  /** One address that moves to a healthy node, if the provider has such addresses. Absent: false. */
  readonly reservedIp?: boolean;
  /** The domain in the provider's account in which the DNS records for `domain` are managed. Absent: none are. */
  readonly dnsZone?: string;
  readonly bootstrap: Bootstrap;
  readonly routerMeshSize: number;
  readonly swapSizeMb: number;
  /** The release of the Deis platform, such as 1.13.4. */
  readonly release: string;
  readonly installPlatform: boolean;
  /** Open the ports 80, 443 and 2222 to the Internet once the platform runs and has an administrator. */
  readonly openPorts: boolean;
  /** The ACME directory of the authority whose terms the user has accepted. Absent: the setup leaves HTTPS off. */
  readonly httpsDirectory?: string;
  /** The setup ends when the nodes have formed a cluster, and the user takes the guide's other steps. Removed after the last of them. */
  readonly stepByStep?: boolean;
}

/** Whether a node has the full swap size of its cluster. mkswap uses one page for its signature. */
export const hasWholeSwap = ({ swapSizeMb }: { readonly swapSizeMb: number }, totalMb: number): boolean =>
  totalMb >= swapSizeMb - 1;

/** A machine of the cluster and its addresses. */
export interface ClusterNode {
  readonly name: string;
  readonly instanceId: number;
  readonly publicAddress?: string;
  readonly privateAddress?: string;
}

export const clusterTag = (clusterId: string): string => `deis-cluster:${clusterId}`;
