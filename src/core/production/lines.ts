/** Decides how far each line of "Ready for production" is. There is no I/O here. */
import type { DnsReport } from '../dns/checkDns';
import { isAutomaticDomain, type DnsChoice } from '../dns/appNames';
import { findBackupTrouble, findWithoutRoom, listTested } from '../model/data/backups';
import type { AccessKey } from '../model/cluster/access';
import type { ProductionLine, ProductionStatus } from '../model/cluster/production';
import { hasAccount } from '../model/machines/providers';
import type { ClusterSnapshot } from '../model/cluster/snapshot';

export interface ProductionFacts {
  readonly cluster: ClusterSnapshot;
  readonly status: ProductionStatus;
  readonly dnsChoice: DnsChoice | undefined;
  /** The last check in this window. */
  readonly dnsReport: DnsReport | undefined;
  readonly accessKeys: readonly AccessKey[] | undefined;
  readonly now: number;
}

export function judgeDns({ domain, reservedIp }: ClusterSnapshot, report: DnsReport | undefined) {
  if (domain === undefined || isAutomaticDomain(domain)) return 'noDomain';
  if (report?.domain !== domain) return 'unchecked';
  if (report.state !== 'working') return report.state;
  const isBypassed =
    reservedIp?.movesByItself === true && report.servers.some((one) => one.address !== reservedIp.address);
  return isBypassed ? 'bypassesReservedIp' : 'done';
}

/** Each gives `done`, `inapplicable`, or the reason why its line is open. */
export const JUDGES = {
  failover({ cluster }) {
    const { reservedIp } = cluster;
    if (reservedIp === undefined) return hasAccount(cluster) ? 'noAddress' : 'inapplicable';
    if (['unassigned', 'elsewhere', 'deleted'].includes(reservedIp.state)) return 'addressLost';
    if (reservedIp.tokenProblem !== undefined) return 'tokenFails';
    return reservedIp.movesByItself ? 'done' : 'off';
  },
  dns({ cluster, status, dnsChoice, dnsReport }) {
    const verdict = judgeDns(cluster, dnsReport);
    if (verdict !== 'unchecked') return verdict;
    if (status.dnsDomain === cluster.domain) return 'done';
    return dnsChoice?.kind === 'own' && status.dnsDomain !== '' ? 'needsRecords' : verdict;
  },
  https({ status: { https } }) {
    if (https === undefined) return 'off';
    if (https.isStaging) return 'staging';
    return https.uncertifiedApp === undefined ? 'done' : 'uncertified';
  },
  alerts({ cluster: { alerts } }) {
    if (alerts === undefined) return 'off';
    return alerts.problem === undefined ? 'done' : 'failing';
  },
  backups({ cluster: { backups }, now }) {
    if (backups === undefined) return 'off';
    if (findBackupTrouble(backups, now) !== undefined) return 'failing';
    if (listTested(backups).some(({ restoreTest }) => restoreTest?.outcome === 'failed')) return 'testFailed';
    if (findWithoutRoom(backups).length > 0) return 'noRoom';
    return backups.includesApps === true ? 'done' : 'withoutApps';
  },
  access({ cluster, status: { accessNodes }, accessKeys }) {
    if (accessNodes === undefined) return 'off';
    if (accessKeys?.length === 1) return 'oneKey';
    return cluster.nodes.some(({ instanceId }) => accessNodes.includes(instanceId)) ? 'done' : 'outdated';
  },
  drill({ status: { drill } }) {
    if (drill === undefined) return 'off';
    return drill.hasPassed ? 'done' : 'failed';
  },
} as const satisfies Record<ProductionLine, (facts: ProductionFacts) => string>;

export type Verdict<Line extends ProductionLine> = ReturnType<(typeof JUDGES)[Line]>;
