import type { ImageRef } from './cloud';
import type { ServerLogin } from './serverLogin';

/**
 * Where machines are created. `practice` uses the catalogue in the settings (2016 by default); `practice-today` always uses
 * today's, in a separate process, so that both can be used at once. `local`: containers on this computer's Docker.
 * `servers`: machines that the user has, at any vendor.
 */
export const PROVIDER_NAMES = ['digitalocean', 'practice', 'practice-today', 'local', 'servers'] as const;
export type ProviderName = (typeof PROVIDER_NAMES)[number];

export const PLATFORM_NAMES = ['deis', 'swarm'] as const;
export type PlatformName = (typeof PLATFORM_NAMES)[number];

/** Clusters and programs of earlier versions name no platform. */
export const platformNameOf = ({ platform }: { readonly platform?: PlatformName }): PlatformName => platform ?? 'deis';

/** A majority that survives a failure needs three nodes. More than nine would slow down its votes. */
export const MIN_NODES = 3;
export const MAX_NODES = 9;
/** Two of them may fail. */
export const GUIDE_NODES = 5;

/** Separate facts about a provider. None follows from another. */
type Fact =
  'billed' | 'simulated' | 'disposable' | 'public' | 'controlPanel' | 'powerOn' | 'split' | 'containers' | 'servers';

const FACTS: Record<ProviderName, readonly Fact[]> = {
  digitalocean: ['billed', 'public', 'controlPanel', 'powerOn'],
  practice: ['simulated', 'disposable', 'powerOn', 'split'],
  'practice-today': ['simulated', 'disposable', 'powerOn', 'split'],
  local: ['powerOn', 'split', 'containers'],
  servers: ['public', 'servers'],
};

const has =
  (fact: Fact) =>
  ({ provider }: { readonly provider: ProviderName }): boolean =>
    FACTS[provider].includes(fact);

export const isBilled = has('billed');
/** Machines and time are those of a practice cloud: no code of the user runs. */
export const isSimulated = has('simulated');
/** Holds nothing of value, so Start Over may destroy it. */
export const isDisposable = has('disposable');
/** The nodes can be reached from the Internet, and so from other computers. */
export const isPublic = has('public');
export const hasControlPanel = has('controlPanel');
export const canPowerOn = has('powerOn');
export const canSplitNetwork = has('split');

export const isOnComputer = has('containers');
/** The machines are the user's own: they are set up and left again, never created or deleted. */
export const isOnServers = has('servers');

/** The nodes are machines, real or simulated: they have a region and a size. */
export const hasDroplets = (spec: { readonly provider: ProviderName }): boolean =>
  hasControlPanel(spec) || isSimulated(spec);

/** What a node runs on. */
export const machineWord = (spec: { readonly provider: ProviderName }): string =>
  isOnComputer(spec) ? 'container' : isOnServers(spec) ? 'server' : 'droplet';

/** The end of a sentence that advises to destroy a cluster. */
export const billedNote = (spec: { readonly provider: ProviderName }): string =>
  isBilled(spec) ? ': its droplets are billed' : '';

/** From where the open ports of the nodes can be reached. */
export const reachedFrom = (spec: { readonly provider: ProviderName }): string =>
  isPublic(spec) ? 'the Internet' : 'this computer';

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
  /** Absent: the dashed sslip.io name of the reserved IP, or else of the first node's public address. */
  readonly domain?: string;
  /** One address that moves to a living node, if the provider has such addresses. Absent: false. */
  readonly reservedIp?: boolean;
  /** The domain in the DigitalOcean account in which the DNS records for `domain` are managed. Absent: none are. */
  readonly dnsZone?: string;
  readonly bootstrap: Bootstrap;
  readonly routerMeshSize: number;
  readonly swapSizeMb: number;
  /** The release of the Deis platform, such as 1.13.4. */
  readonly release: string;
  readonly installPlatform: boolean;
  /** Open the ports 80, 443 and 2222 to the Internet once the platform runs and has an administrator. */
  readonly openPorts: boolean;
}

/** Whether a node has the full swap size of its cluster. mkswap uses one page for its signature. */
export const hasWholeSwap = ({ swapSizeMb }: { readonly swapSizeMb: number }, totalMb: number): boolean =>
  totalMb >= swapSizeMb - 1;

/** A machine of the cluster and its addresses. */
export interface ClusterNode {
  readonly name: string;
  readonly dropletId: number;
  readonly publicAddress?: string;
  readonly privateAddress?: string;
}

export const clusterTag = (clusterId: string): string => `deis-cluster:${clusterId}`;
