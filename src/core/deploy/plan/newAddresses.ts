/** How the hosts and addresses that a plan has filled in follow a new domain, and HTTPS. */
import { plannedApp, type KeptPlan } from '../../model/keptPlan';
import { hasLocalHttps, LOCAL_DOMAIN } from '../../model/names';
import type { OpenCluster } from './configure';

export interface AddressChange {
  /** The names under which the plan knew the app. */
  readonly defaultHosts: readonly string[];
  readonly newDomain: string | undefined;
  /** The app's names that have a certificate, or are to get one. */
  readonly secureHosts: readonly string[];
}

/** An item of a list in JSON, or with commas or spaces: its scheme, its host and the rest. */
const ITEM = /(?<![^\s,"[])((?:http|ws)s?:\/\/)?([\w.-]+)((?::\d+)?(?:\/[^\s,"\]]*)?)(?![^\s,"\]])/g;

/** A list gains the new domain, so that the old address keeps working. A single value moves to it. */
export function withNewAddress(
  name: string,
  value: string,
  { defaultHosts, newDomain, secureHosts }: AddressChange,
): string {
  const hosts = [...value.matchAll(ITEM)].map(([, , host]) => host);
  const isList = hosts.length > 1 || value.startsWith('[') || /(?:HOSTS|ORIGINS)$/.test(name);
  const separator = value.startsWith('["') ? '","' : /^[^,]+ [^,]+$/.test(value) ? ' ' : ',';
  let lacking = hosts.includes(newDomain) ? undefined : newDomain;
  return value.replaceAll(ITEM, (_, scheme: string | undefined, host: string, rest: string) => {
    const at = (other: string): string =>
      (scheme !== undefined && secureHosts.includes(other) ? scheme.replace(/^(http|ws):/, '$1s:') : (scheme ?? '')) +
      other +
      rest;
    if (lacking === undefined || !defaultHosts.includes(host)) return at(host);
    const moved = at(lacking);
    lacking = undefined;
    return isList ? at(host) + separator + moved : moved;
  });
}

/** The values that should follow the domains and certificates of `app`, by the app of its folder that has them. */
export async function findNewAddresses(
  { id, run, apps, domain: known, context }: OpenCluster,
  app: string,
  newDomain: string | undefined,
  kept: KeptPlan | undefined,
): Promise<Map<string, Record<string, string>>> {
  const { certificates = [] } = await apps.readDetails(id, app, context.signal);
  const secureHosts = certificates.flatMap(({ domain, state }) =>
    ['issued', 'ordering', 'unresolved'].includes(state) ? domain : [],
  );
  // HTTP keeps working on this computer, so only Enable HTTPS moves values there.
  if (hasLocalHttps(known) && newDomain === undefined) secureHosts.push(`${app}.${LOCAL_DOMAIN}`);
  const change = {
    defaultHosts: [known ?? LOCAL_DOMAIN, LOCAL_DOMAIN].map((domain) => `${app}.${domain}`),
    newDomain,
    secureHosts,
  };
  const found = new Map<string, Record<string, string>>();
  for (const { id: owner } of await apps.list(id, context.signal)) {
    // Without a kept plan, each value that has the app's address counts.
    const names = plannedApp(kept, owner)?.addresses;
    if (names === undefined && owner !== app) continue;
    const changed = Object.entries(await run.platform.apps.readConfig(run, owner)).flatMap(([name, value]) => {
      const next = names?.includes(name) === false ? value : withNewAddress(name, value, change);
      return next === value ? [] : [[name, next] as const];
    });
    if (changed.length > 0) found.set(owner, Object.fromEntries(changed));
  }
  return found;
}
