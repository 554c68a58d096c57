import type { Billing, ProviderDescriptor, ProviderFact, TokenRules } from './descriptor';
import { invalidInput } from '../errors';

/** Journals store these names, and commands take them as arguments. */
export const PROVIDER_NAMES = ['digitalocean', 'practice', 'practice-today', 'local', 'servers'] as const;
export type ProviderName = (typeof PROVIDER_NAMES)[number];

/** The vendor that is meant where stored data or a setting names none. */
export const DEFAULT_VENDOR = 'digitalocean' satisfies ProviderName;

/** A cluster's spec, its snapshot, or anything else that names a provider. */
export interface AtProvider {
  readonly provider: ProviderName;
}

let descriptors: Readonly<Record<ProviderName, ProviderDescriptor>> | undefined;

/** Core imports no provider, so `providers/descriptors.ts` calls this when a bundle is loaded. */
export function registerDescriptors(all: Readonly<Record<ProviderName, ProviderDescriptor>>): void {
  descriptors = all;
}

export function descriptorOf({ provider }: AtProvider): ProviderDescriptor {
  if (descriptors === undefined) throw new Error('The entry point of this bundle must import providers/descriptors.');
  return descriptors[provider];
}

/** The mark lets the UI's bundle leave out the facts that it does not ask for. @__NO_SIDE_EFFECTS__ */
const has =
  (fact: ProviderFact) =>
  (at: AtProvider): boolean =>
    descriptorOf(at).facts.includes(fact);

export const isBilled = has('billed');
/** A cluster holds nothing of value, so Start Over may destroy it. */
export const isDisposable = has('disposable');
/** The nodes can be reached from the Internet, and so from other computers. */
export const isPublic = has('public');
/** The machines belong to an account, real or simulated, and have a region and a size. */
export const hasAccount = has('account');
/** If false, the user supplies the machines: they are set up and released, never created or deleted. */
export const createsMachines = has('createsMachines');
export const canPowerOn = has('powerOn');
export const canSplitNetwork = has('split');
/** Each machine boots a kernel of its own, so a reboot changes its boot ID. */
export const hasOwnKernel = has('ownKernel');
/** The cluster's firewall runs on the nodes. Any firewall in front of them can't be read or changed. */
export const hasHostFirewall = has('hostFirewall');
/** If false, apps have names below `localhost`. */
export const needsDns = has('needsDns');
/** The provider's clock runs at a speed that the user chooses. */
export const hasScaledTime = has('scaledTime');
/** Opening the provider starts a process, which background work should avoid. */
export const startsOnDemand = has('startsOnDemand');
export const hasControlPanel = (at: AtProvider): boolean => descriptorOf(at).controlPanel !== undefined;

// These three are for the UI and the platforms. A test keeps core from using them.
export const isSimulated = (at: AtProvider): boolean => descriptorOf(at).providerKind === 'simulation';
export const isOnComputer = (at: AtProvider): boolean => descriptorOf(at).providerKind === 'containers';
export const isOnServers = (at: AtProvider): boolean => descriptorOf(at).providerKind === 'servers';

export const providerTitle = (at: AtProvider): string => descriptorOf(at).title;
export const machineWord = (at: AtProvider): string => descriptorOf(at).words.machine;
export const vendorWord = (at: AtProvider): string => descriptorOf(at).words.vendor;

/** The end of a sentence that advises the user to destroy a cluster. */
export const billedNote = (at: AtProvider): string => (isBilled(at) ? `: its ${machineWord(at)}s are billed` : '');

/** From where the open ports of the nodes can be reached. */
export const reachedFrom = (at: AtProvider): string => (isPublic(at) ? 'the Internet' : 'this computer');

const FREE: Billing = { currency: '', unit: 'hour', hoursPerMonth: 744, minimum: 0, unassignedIpMonthly: 0 };
export const billingOf = (at: AtProvider): Billing => descriptorOf(at).billing ?? FREE;

export const needsToken = (at: AtProvider): boolean => descriptorOf(at).token !== undefined;
export const providersWithToken = (): ProviderName[] => PROVIDER_NAMES.filter((provider) => needsToken({ provider }));

/** @throws ClusterError invalidInput if the provider takes no token */
export function tokenRulesOf(at: AtProvider): TokenRules {
  const { token, title } = descriptorOf(at);
  if (token === undefined) throw invalidInput(`The provider "${title}" does not use tokens.`);
  return token;
}
