/** What core and the UI know about a provider without opening it. Each provider's folder has a `descriptor.ts`. */
export interface ProviderDescriptor {
  /** As the user chooses it: "This computer". */
  readonly title: string;
  /** Selects the UI's questions and rows. Core must ask for a fact or a part instead. */
  readonly providerKind: 'cloud' | 'simulation' | 'containers' | 'servers';
  readonly facts: readonly ProviderFact[];
  readonly words: ProviderWords;
  /** The size of a new cluster's machines. Where it is not offered, the cheapest size with enough disk is suggested. */
  readonly defaultSize?: string;
  /** Only if the user has to set an API token. */
  readonly token?: TokenRules;
  readonly controlPanel?: ControlPanel;
  /** Only if machines have a price. A simulation shows what real machines would cost. */
  readonly billing?: Billing;
  /** Only if the account can hold DNS records. */
  readonly dns?: ManagedDns;
  /** The API calls that the plan of a new cluster lists. */
  readonly calls?: PlannedCalls;
}

/** `providers.ts` explains each fact. No fact follows from another. */
export type ProviderFact =
  | 'billed'
  | 'disposable'
  | 'public'
  | 'account'
  | 'createsMachines'
  | 'powerOn'
  | 'split'
  | 'ownKernel'
  | 'hostFirewall'
  | 'needsDns'
  | 'scaledTime'
  | 'startsOnDemand';

interface ProviderWords {
  /** What a node runs on, in lower case: "container". It takes the article "a" and the plural "s". */
  readonly machine: string;
  /** Who carries out a request for a machine, as the subject of a sentence: "Docker". */
  readonly vendor: string;
}

export interface TokenRules {
  /** The page on which the user creates a token. */
  readonly page: string;
  readonly placeholder: string;
  /** Finds tokens in the log, to hide them. It needs the flag `g`. */
  readonly pattern?: RegExp;
  /** The permissions of the main token. Completes "Choose …". */
  readonly scopes: string;
  /** The permissions of the token with which a cluster moves its reserved IP. Completes "Create a token with …". */
  readonly reservedIpScopes: string;
  /** For the plan of a new cluster: which permissions can't be checked in advance. */
  readonly uncheckedScopes?: string;
}

/** Addresses of pages. */
interface ControlPanel {
  machine(id: number): string;
  readonly firewalls: string;
  readonly domains: string;
}

export interface Billing {
  /** The symbol in front of an amount. */
  readonly currency: string;
  /** The smallest period that is billed. */
  readonly unit: 'second' | 'minute' | 'hour';
  /** A calendar month costs at most this many hours. */
  readonly hoursPerMonth: number;
  /** A machine costs at least this amount. */
  readonly minimum: number;
  /** The monthly price of a reserved IP that is not assigned to a machine. */
  readonly unassignedIpMonthly: number;
}

interface ManagedDns {
  /** The value of the command argument `dns` that selects these records. */
  readonly kind: string;
  /** As a list in a sentence. */
  readonly nameServers: string;
  /** This domain is created if the account has none, so that the user can try DNS records. */
  readonly sampleZone?: string;
}

/** Method and path of the call that creates each resource. */
interface PlannedCalls {
  readonly sshKey?: string;
  readonly tag?: string;
  readonly firewall?: string;
  readonly firewallRules?: string;
  readonly machines?: string;
  readonly reservedIp?: string;
  dnsRecords?(zone: string): string;
}
