/** How the hosts and addresses that a plan has filled in follow a new domain, and HTTPS. */

export interface AddressChange {
  /** The names under which the plan knew the app. */
  readonly defaultHosts: readonly string[];
  readonly newDomain: string | undefined;
  /** The app's names that have a certificate, or are to get one. */
  readonly secureHosts: readonly string[];
}

/** An item of a list in JSON, or with commas or spaces: its scheme, its host and the rest. */
const ITEM = /(?<![^\s,"[])(https?:\/\/)?([\w.-]+)((?::\d+)?(?:\/[^\s,"\]]*)?)(?![^\s,"\]])/g;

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
      (scheme !== undefined && secureHosts.includes(other) ? 'https://' : (scheme ?? '')) + other + rest;
    if (lacking === undefined || !defaultHosts.includes(host)) return at(host);
    const moved = at(lacking);
    lacking = undefined;
    return isList ? at(host) + separator + moved : moved;
  });
}
