/** How the hosts and addresses in variables follow an app's domains, and HTTPS. */
import { fieldsOfKind, type FileRecord } from '../../model/apps/appFile';
import { redirectTargetOf } from '../../model/apps/primaryDomain';
import { isWildcard, withoutWildcards } from '../../model/apps/wildcards';
import { plannedApp, type KeptPlan } from '../../model/deploys/keptPlan';
import { findSiteHost, hasLocalHttps, LOCAL_DOMAIN, localHost } from '../../model/cluster/names';
import type { OpenCluster } from './openCluster';
import { refersToAddress } from '../file/references';

/** What has happened to a domain of the app. */
export interface DomainEvent {
  readonly kind: 'added' | 'primary' | 'removed';
  readonly domain: string;
}

export interface AddressChange {
  /** The names that variables should leave for `newDomain`. */
  readonly defaultHosts: readonly string[];
  readonly newDomain: string | undefined;
  /** The app's names that have a certificate, or are to get one. */
  readonly secureHosts: readonly string[];
  /** The old names no longer answer, so lists lose them. */
  readonly isRemoved?: boolean;
  /** `newDomain` has no HTTPS, not even from a proxy. */
  readonly isPlain?: boolean;
}

/** An item of a list in JSON, or with commas or spaces: its scheme, its host and the rest. */
const ITEM = /(?<![^\s,"[])((?:http|ws)s?:\/\/)?([\w.-]+)((?::\d+)?(?:\/[^\s,"\]]*)?)(?![^\s,"\]])/g;

const LIST_NAME = /(?:HOSTS|ORIGINS)$/;
/** No value has this character. It stands for an item that is dropped with one of its separators. */
const DROPPED = /[\s,]{1,20}"?\0"?|"?\0"?[\s,]{1,20}/g;

function writeItem(scheme: string | undefined, host: string, rest: string, change: AddressChange): string {
  if (scheme === undefined) return host + rest;
  const plain = scheme.replace(/^(http|ws)s:/, '$1:');
  if (change.secureHosts.includes(host)) return plain.replace(':', 's:') + host + rest;
  return (change.isPlain === true && host === change.newDomain ? plain : scheme) + host + rest;
}

function withoutRemovedDomain(value: string, change: AddressChange): string {
  const { defaultHosts, newDomain = '' } = change;
  const items = new Set(value.match(ITEM));
  const moved = value.replaceAll(ITEM, (item, scheme: string | undefined, host: string, rest: string) => {
    if (!defaultHosts.includes(host)) return item;
    const next = writeItem(scheme, newDomain, rest, change);
    if (items.has(next)) return '\0';
    items.add(next);
    return next;
  });
  return moved.replaceAll(DROPPED, '');
}

/** A list gains the new domain, so that the old address keeps working. A single value moves to it. */
export function withNewAddress(name: string, value: string, change: AddressChange): string {
  if (change.isRemoved === true) return withoutRemovedDomain(value, change);
  const { defaultHosts, newDomain } = change;
  const hosts = [...value.matchAll(ITEM)].map(([, , host]) => host);
  const isList = hosts.length > 1 || value.startsWith('[') || LIST_NAME.test(name);
  const separator = value.startsWith('["') ? '","' : /^[^,]+ [^,]+$/.test(value) ? ' ' : ',';
  let lacking = hosts.includes(newDomain) ? undefined : newDomain;
  return value.replaceAll(ITEM, (_, scheme: string | undefined, host: string, rest: string) => {
    const at = (other: string): string => writeItem(scheme, other, rest, change);
    if (lacking === undefined || !defaultHosts.includes(host)) return at(host);
    const moved = at(lacking);
    lacking = undefined;
    return isList ? at(host) + separator + moved : moved;
  });
}

const NO_CHANGE: AddressChange = { defaultHosts: [], newDomain: undefined, secureHosts: [] };

/** Without an event, HTTPS was turned on. */
async function readChange(
  { id, apps, domain: known, context }: OpenCluster,
  app: string,
  event: DomainEvent | undefined,
): Promise<AddressChange> {
  const { certificates = [], domains: all, settings } = await apps.readDetails(id, app, context.signal);
  const domains = withoutWildcards(all);
  const secureHosts = certificates.flatMap(({ domain, state }) =>
    ['issued', 'ordering', 'unresolved'].includes(state) ? domain : [],
  );
  const usual = findSiteHost(app, domains) ?? `${app}.${known ?? LOCAL_DOMAIN}`;
  const defaultHosts = [usual, `${app}.${known ?? LOCAL_DOMAIN}`, localHost(app)];
  switch (event?.kind) {
    case undefined:
      // HTTP keeps working on this computer, so only Enable HTTPS moves variables there.
      if (hasLocalHttps(known)) secureHosts.push(...defaultHosts);
      return { defaultHosts, newDomain: undefined, secureHosts };
    case 'added': {
      const isServed = !isWildcard(event.domain) && redirectTargetOf(event.domain, settings) === undefined;
      return isServed ? { defaultHosts, newDomain: event.domain, secureHosts } : NO_CHANGE;
    }
    case 'primary':
      return { defaultHosts: [...defaultHosts, ...domains], newDomain: event.domain, secureHosts };
    case 'removed': {
      const newDomain = settings?.primaryDomain ?? domains.find((domain) => domain !== usual) ?? usual;
      const isPlain = newDomain === usual && !hasLocalHttps(known);
      // It may have been added again since.
      const isBack = [...defaultHosts, ...domains].includes(event.domain);
      return { defaultHosts: isBack ? [] : [event.domain], newDomain, secureHosts, isRemoved: true, isPlain };
    }
  }
}

/** The variables that should follow the domains and certificates of `app`, by the app that has them. */
export async function findNewAddresses(
  cluster: OpenCluster,
  app: string,
  event: DomainEvent | undefined,
  kept: KeptPlan | undefined,
  readRecord?: (app: string) => Promise<FileRecord | undefined>,
): Promise<Map<string, Record<string, string>>> {
  const { id, run, apps, context } = cluster;
  const change = await readChange(cluster, app, event);
  // The old address now redirects or is gone, so it also matters in the variables that the user has set, in any app.
  const isUrgent = event !== undefined && event.kind !== 'added';
  const found = new Map<string, Record<string, string>>();
  for (const { id: owner } of await apps.list(id, context.signal)) {
    const planned = plannedApp(kept, owner)?.addresses;
    // A push may have added a variable, and does not update the kept plan.
    const lines = planned && fieldsOfKind((await readRecord?.(owner))?.fields, 'value');
    const names = planned && [
      ...planned,
      ...(lines ?? []).flatMap(([name, text]) => (refersToAddress(text) ? name : [])),
    ];
    if (names === undefined && owner !== app && !isUrgent) continue;
    const counts = (name: string, value: string): boolean =>
      // Without a kept plan, each of the app's own variables counts. Elsewhere, a bare name may mean a mail server.
      (names?.includes(name) ?? owner === app) || (isUrgent && (value.includes('://') || LIST_NAME.test(name)));
    const changed = Object.entries(await run.platform.apps.readConfig(run, owner)).flatMap(([name, value]) => {
      const next = counts(name, value) ? withNewAddress(name, value, change) : value;
      return next === value ? [] : [[name, next] as const];
    });
    if (changed.length > 0) found.set(owner, Object.fromEntries(changed));
  }
  return found;
}
