import type { ClusterSpec } from '../../model/cluster/cluster';
import {
  describeMissingZone,
  describeTaken,
  findTaken,
  freeDomain,
  isWithin,
  type DomainRecord,
} from '../../model/machines/dns';
import { obstacle, type Obstacle } from '../../model/obstacles';

/** Checks the DNS records of a new cluster. `records`: all of its domain in the account; undefined if there is no such domain. */
export function checkDnsRecords(
  records: readonly DomainRecord[] | undefined,
  { domain, dnsZone: zone }: Pick<ClusterSpec, 'domain' | 'dnsZone'>,
): Obstacle[] {
  if (zone === undefined) return [];
  if (domain === undefined || !isWithin(domain, zone)) {
    return [obstacle(`The DNS records need a name in ${zone}, such as apps.${zone}.`)];
  }
  if (records === undefined) return [obstacle(describeMissingZone(zone))];
  const taken = findTaken(records, { domain, zone });
  return taken === undefined ? [] : [obstacle(describeTaken(taken, domain, freeDomain(records, zone)))];
}
