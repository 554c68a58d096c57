import type { ClusterSpec } from '../model/cluster/cluster';
import { describeMissingZone, freeDomain, isWithin } from '../model/machines/dns';
import { invalidInput, notFound } from '../model/errors';
import { clusterName } from '../model/cluster/names';
import { HTTP_PORT } from '../model/network';
import { type ProviderName, descriptorOf, isPublic, needsDns } from '../model/machines/providers';
import type { OperatorParts } from '../operations/operatorParts';
import { offers, type Cloud } from '../ports/cloud';
import type { Disposable } from '../ports/host';
import type { PlatformRun } from '../ports/platform';
import type { Run } from '../ports/step';
import { danglingRecordsOf } from '../provision/danglingRecords';
import { checkDnsRecords } from '../provision/dnsRecords/checkDnsRecords';
import { routerAddresses } from '../provision/dnsRecords/routerNodes';
import { changedRecordsOf, wasCreatedFor } from '../provision/ownRecords';
import { readDomain } from '../ssh/readDomain';
import { listApps, dnsChoiceOf, type DnsChoice } from './appNames';
import { checkDns, type DnsReport } from './checkDns';
import { RecordFollower } from './recordFollower';
import { renderRecords, renderHosts } from './renderRecords';

/** A name for a platform with records at the vendor. */
export type DnsName = Required<Pick<ClusterSpec, 'domain' | 'dnsZone'>>;

/** The DNS names of the platform. */
export interface DnsOperations extends Disposable {
  /** While the returned handle is open, DNS records at the vendor follow the routers. The tree calls it while it is visible. */
  watch(): Disposable;
  /** For long work that holds the cluster's lock and leaves its DNS records alone: they follow the routers meanwhile too. */
  followDuring<T>(run: Run, work: () => Promise<T>): Promise<T>;

  /** The domains of the account. A practice account without a domain gets one. */
  listZones(provider: ProviderName, signal?: AbortSignal): Promise<readonly string[]>;
  /** A free name below a domain of the account. */
  suggestDomain(provider: ProviderName, zone: string, signal?: AbortSignal): Promise<string>;
  /** Why the name can't get records. `clusterId`: a cluster whose own records don't count. */
  problemOf(
    provider: ProviderName,
    name: DnsName,
    options?: { readonly clusterId?: string; readonly signal?: AbortSignal },
  ): Promise<string | undefined>;
  /** The domain of the account to which a name belongs. @throws ClusterError invalidInput if there is none */
  zoneOf(provider: ProviderName, domain: string, signal?: AbortSignal): Promise<string>;

  /** How the platform's domain was chosen, as far as this computer knows. Undefined without a domain in DNS. */
  choiceOf(clusterId: string): DnsChoice | undefined;
  check(clusterId: string, signal?: AbortSignal): Promise<DnsReport>;
  /** The result of the latest check in this window. */
  lastCheck(clusterId: string): DnsReport | undefined;
  /** Records that the latest change of the cluster left alone, because the owner has changed them: `apps.example.com A 192.0.2.1`. */
  changedRecords(clusterId: string): readonly string[];
  /** Names that still point to machines of this destroyed cluster, of which this computer had no records. */
  danglingRecords(clusterId: string): readonly string[];
  /** The records to create at a DNS provider, as a block for a zone file. */
  records(clusterId: string, signal?: AbortSignal): Promise<string>;
  /** Lines for the hosts file. */
  hosts(clusterId: string, signal?: AbortSignal): Promise<string>;
}

export function createDnsOperations(parts: OperatorParts): DnsOperations {
  const { deps, clusterStore, runner } = parts;
  const follower = new RecordFollower(parts);
  const checks = new Map<string, DnsReport>();

  const cloudOf = async (provider: ProviderName): Promise<Cloud> => (await deps.openProvider(provider)).cloud;
  const open = async (clusterId: string, signal = new AbortController().signal): Promise<PlatformRun> => {
    const run = await runner.open(clusterId, signal);
    if (needsDns(run.journal.data.spec)) return run;
    const message = `${clusterName(run.journal.data)} runs on this computer and needs no DNS: browsers resolve APP.localhost by themselves. Run Open App in Browser.`;
    throw invalidInput(message);
  };

  const listZones = async (provider: ProviderName, signal?: AbortSignal): Promise<readonly string[]> => {
    const cloud = await cloudOf(provider);
    if (!offers(cloud, 'domains')) return [];
    const zones = await cloud.listDomains(signal);
    const sample = descriptorOf({ provider }).dns?.sampleZone;
    if (zones.length > 0 || sample === undefined) return zones.toSorted();
    await cloud.createDomain(sample, signal);
    return [sample];
  };

  return {
    watch: () => follower.watch(),
    followDuring: (run, work) => follower.during(run, work),
    dispose: () => follower.dispose(),
    listZones,

    async suggestDomain(provider, zone, signal) {
      return freeDomain((await (await cloudOf(provider)).listDomainRecords?.(zone, signal)) ?? [], zone);
    },

    async problemOf(provider, name, { clusterId, signal } = {}) {
      const records = await (await cloudOf(provider)).listDomainRecords?.(name.dnsZone, signal);
      const own = clusterId === undefined ? [] : (clusterStore.get(clusterId)?.dnsRecords ?? []);
      const others = records?.filter((record) => !wasCreatedFor(own, name.dnsZone, record));
      return checkDnsRecords(others, name)[0]?.message;
    },

    async zoneOf(provider, domain, signal) {
      const zones = (await listZones(provider, signal)).filter((zone) => isWithin(domain, zone));
      const [closest] = zones.toSorted((a, b) => b.length - a.length);
      if (closest !== undefined) return closest;
      throw invalidInput(describeMissingZone(domain.split('.').slice(-2).join('.')));
    },

    choiceOf(clusterId) {
      const journal = clusterStore.get(clusterId);
      const domain = journal?.domain ?? journal?.spec.domain;
      if (journal === undefined || domain === undefined || !needsDns(journal.spec)) return undefined;
      return dnsChoiceOf(journal, domain);
    },

    async check(clusterId, signal) {
      const run = await open(clusterId, signal);
      const domain = await findDomain(run);
      const report = await checkDns(run, domain, dnsChoiceOf(run.journal.data, domain));
      checks.set(clusterId, report);
      parts.changed();
      return report;
    },

    lastCheck: (clusterId) => checks.get(clusterId),
    changedRecords: changedRecordsOf,
    danglingRecords: danglingRecordsOf,

    async records(clusterId, signal) {
      const run = await open(clusterId, signal);
      const domain = await findDomain(run);
      if (dnsChoiceOf(run.journal.data, domain).kind === 'automatic') {
        throw invalidInput(
          `${domain} needs no DNS records: the address is part of the name. To use a domain of your own, run Configure Platform.`,
          'configurePlatform',
        );
      }
      const { spec } = run.journal.data;
      return renderRecords({ clusterId, domain, addresses: await findAddresses(run), arePublic: isPublic(spec) });
    },

    async hosts(clusterId, signal) {
      const run = await open(clusterId, signal);
      const domain = await findDomain(run);
      const [address = ''] = await findAddresses(run);
      const place = await run.provider.dialer.locate?.(address, HTTP_PORT, run.signal);
      return renderHosts({
        clusterId,
        domain,
        address: place?.host ?? address,
        port: place?.port,
        apiName: run.platform.routing.api?.name,
        apps: await listApps(run, run.platform.apps),
      });
    },
  };
}

/** The domain in the cluster, or the last known one if no node answers. */
async function findDomain(run: Run): Promise<string> {
  const { data } = run.journal;
  const known = await readDomain(run).catch((error: unknown) => {
    run.signal.throwIfAborted();
    run.log.info(`${run.clusterId}: the platform's domain can't be read: ${String(error)}`);
    return undefined;
  });
  const domain = known ?? data.domain ?? data.spec.domain;
  if (domain === undefined) {
    throw invalidInput(
      `The platform of ${clusterName(run.journal.data)} has no domain yet. Set one with Configure Platform.`,
      'configurePlatform',
    );
  }
  return domain;
}

/** The nodes with a router; all nodes if none can be asked. */
async function findAddresses(run: Run): Promise<string[]> {
  const addresses = await routerAddresses(run, { current: [] }).catch(() => {
    run.signal.throwIfAborted();
    return run.journal.data.nodes.flatMap(({ publicAddress }) => publicAddress ?? []);
  });
  if (addresses.length > 0) return addresses;
  throw notFound(
    `The nodes of ${clusterName(run.journal.data)} have no addresses yet. Run Resume Setup to create them.`,
    'resumeSetup',
  );
}
