import { offers, type Cloud } from '../ports/cloud';
import type { Log } from '../ports/host';

/** By cluster, for the message after Destroy Cluster. */
const danglingRecords = new Map<string, readonly string[]>();

/** Records that still point to deleted machines of the cluster: `apps.example.com`. */
export const danglingRecordsOf = (clusterId: string): readonly string[] => danglingRecords.get(clusterId) ?? [];

/**
 * The journal of this computer may be damaged or older than the records. Then it is not known which of them were created for the
 * cluster, so they are named, not deleted. They matter: the vendor gives the addresses to other customers, who could then serve
 * pages under the user's domain.
 */
export async function noteDangling(
  clusterId: string,
  addresses: readonly (string | undefined)[],
  { cloud, log, signal }: { readonly cloud: Cloud; readonly log: Log; readonly signal: AbortSignal },
): Promise<void> {
  if (!offers(cloud, 'domains')) return;
  const names = new Set<string>();
  try {
    for (const domain of await cloud.listDomains(signal)) {
      for (const { type, name, data } of (await cloud.listDomainRecords(domain, signal)) ?? []) {
        if (type === 'A' && addresses.includes(data)) names.add(name);
      }
    }
  } catch (error) {
    log.warn(`${clusterId}: can't look for DNS records that point to its deleted machines: ${String(error)}`);
  }
  danglingRecords.set(clusterId, [...names]);
}
