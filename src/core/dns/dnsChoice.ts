import type { Journal } from '../model/journal';
import { managedDomain } from '../provision/dnsRecords/syncRecords';

/** Where the platform's names come from: sslip.io, records that the extension manages at the vendor, or the user's own DNS. */
export type DnsChoice =
  { readonly kind: 'automatic' } | { readonly kind: 'managed'; readonly zone: string } | { readonly kind: 'own' };

/** Names that contain the address to which they point. */
export const isAutomaticDomain = (domain: string): boolean => /\.(?:sslip|nip|xip)\.io$/.test(domain);

export function dnsChoiceOf(data: Readonly<Journal>, domain: string): DnsChoice {
  const managed = managedDomain({ journal: { data } });
  if (managed?.domain === domain) return { kind: 'managed', zone: managed.zone };
  return { kind: isAutomaticDomain(domain) ? 'automatic' : 'own' };
}
