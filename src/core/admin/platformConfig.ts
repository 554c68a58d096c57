import { required } from '../model/cluster/abilities';
import { placeReservedIpStep, renameStep, reservedIpStep } from '../reservedIp/reservedIpSteps';
import type { OperatorParts } from '../operations/operatorParts';
import { refuseStoppedSetup } from '../operations/finishedSetup';
import { dnsChoiceOf, isAutomaticDomain } from '../dns/appNames';
import { dnsRecordsStep } from '../provision/dnsRecords/dnsSteps';
import { hasOwnersDomain, managedDomain, refuseTaken } from '../provision/dnsRecords/syncRecords';
import { convertPrivateKey, readPrivateKey } from '../ssh/keys/privateKey';
import { explained } from '../provision/explain';
import { parseDomain } from '../model/apps/domain';
import { invalidInput } from '../model/errors';
import { clusterName, wildcardDomain } from '../model/cluster/names';
import type { OperationContext, OwnKey } from '../model/cluster/requests';
import { PLATFORM_COMMANDS } from '../steps/tryAgain';
import { offers } from '../ports/cloud';
import type { Settings } from '../ports/admin';
import type { Run, Step } from '../ports/step';

export interface PlatformSettings {
  /** If the cluster has none, the one that Configure Platform would set. */
  readonly domain: string;
  /** The domain of the vendor's account in which the extension manages the DNS records. Absent: it manages none. */
  readonly dnsZone?: string;
  /** A name that needs no DNS records: the sslip.io name of the reserved IP or of a node. Absent while no node has an address. */
  readonly automaticDomain?: string;
  /** Absent: the provider has no reserved IPs. */
  readonly hasReservedIp?: boolean;
  /** The platform's SSH key: the cluster's own, another one, or none. Absent: it needs none. */
  readonly key?: 'cluster' | 'other' | 'none';
}

/** Omitted values stay unchanged; missing ones are filled in. */
export interface PlatformChanges {
  readonly domain?: string;
  /**
   * Manage DNS records for `domain` in this domain of the vendor's account. Null: manage none. Omitted: a new `domain` gets
   * none. Records that are no longer needed are deleted.
   */
  readonly dnsZone?: string | null;
  readonly key?: 'cluster' | OwnKey;
  /** Get a reserved IP. Without `domain`, an sslip.io name is replaced by that of the reserved IP. */
  readonly reservedIp?: boolean;
}

/** The domain and the SSH key of a platform. */
export type PlatformConfigOperations = ReturnType<typeof createPlatformConfigOperations>;

export function createPlatformConfigOperations({ deps, runner }: OperatorParts) {
  return {
    async read(clusterId: string, signal: AbortSignal): Promise<PlatformSettings> {
      const run = await runner.open(clusterId, signal);
      refuseStoppedSetup(run.journal.data);
      const settings = required(run.platform, 'settings');
      const { domain, privateKey } = await explained(run, settings.read(run));
      const key = privateKey === undefined ? 'none' : privateKey === (await readPrivateKey(run)) ? 'cluster' : 'other';
      const choice = dnsChoiceOf(run.journal.data, domain);
      const { reservedIp, nodes } = run.journal.data;
      const address =
        reservedIp?.address ?? nodes.find(({ publicAddress }) => publicAddress !== undefined)?.publicAddress;
      return {
        domain,
        ...(choice.kind === 'managed' ? { dnsZone: choice.zone } : {}),
        ...(address === undefined ? {} : { automaticDomain: wildcardDomain(address) }),
        ...(offers(run.provider.cloud, 'reservedIps') && { hasReservedIp: reservedIp !== undefined }),
        ...(settings.hasKey ? { key } : {}),
      };
    },

    async change(clusterId: string, { domain, dnsZone, key, reservedIp }: PlatformChanges, context: OperationContext) {
      const parsed = domain === undefined ? undefined : parseDomain(domain);
      if (parsed !== undefined && 'problem' in parsed) {
        throw invalidInput(parsed.problem);
      }
      const ownKey = typeof key === 'object' ? convertPrivateKey(key, deps.readOpenSshKey) : undefined;
      const privateKey =
        key === 'cluster' ? await readPrivateKey(await runner.open(clusterId, context.signal)) : ownKey;
      const changes = { ...parsed, ...(privateKey === undefined ? {} : { privateKey }) };
      const name = parsed === undefined ? undefined : { ...parsed, dnsZone };
      await runner.run({
        clusterId,
        activity: 'working',
        context,
        command: PLATFORM_COMMANDS.configure,
        needsQuorum: true,
        async before(run) {
          refuseStoppedSetup(run.journal.data);
          // Checked before the platform gets the new domain.
          if (name?.dnsZone != null) await refuseTaken(run, { domain: name.domain, zone: name.dnsZone });
          await checkReservedIp(run, reservedIp);
        },
        steps(_, platform) {
          const settings = required(platform, 'settings');
          if (key !== undefined && !settings.hasKey)
            throw invalidInput(`${platform.title} needs no SSH key. Leave it out.`);
          return [
            ...(reservedIp === true ? reservedIpSteps(settings, name === undefined) : []),
            ...settings.steps(changes),
            ...(name === undefined ? [] : [chooseZoneStep(name)]),
            dnsRecordsStep,
          ];
        },
      });
      await deps.observer.refresh(clusterId);
    },
  };
}

async function checkReservedIp({ provider, journal }: Run, isWanted: boolean | undefined): Promise<void> {
  if (isWanted === true && !offers(provider.cloud, 'reservedIps')) {
    throw invalidInput(`The provider of ${clusterName(journal.data)} has no reserved IPs. Leave out "reservedIp".`);
  }
  if (isWanted === false && journal.data.reservedIp !== undefined) {
    throw invalidInput(
      `Only Destroy Cluster deletes the reserved IP of ${clusterName(journal.data)}. Leave out "reservedIp".`,
    );
  }
  // The user has seen the earlier problem, and now either gets a reserved IP or continues without one.
  if (journal.data.reservedIpProblem !== undefined) await journal.change((data) => delete data.reservedIpProblem);
}

const reservedIpSteps = (settings: Settings, mayRename: boolean): Step[] => [
  reservedIpStep,
  placeReservedIpStep(settings),
  ...(mayRename ? [renameStep(settings, (_, domain) => isAutomaticDomain(domain ?? ''))] : []),
];

/** A domain for the platform, and where its DNS records are managed. Null: nowhere. Undefined: as before if it is the same domain. */
interface ChosenName {
  readonly domain: string;
  readonly dnsZone: string | null | undefined;
}

/** Stores the choice in the journal. Runs when the platform has the domain. */
const chooseZoneStep = ({ domain, dnsZone }: ChosenName): Step => ({
  id: 'chooseZone',
  title: 'Choose where the DNS records are',
  observe: (run) =>
    Promise.resolve(
      hasOwnersDomain(run.journal.data)
        ? dnsZone == null
        : run.journal.data.spec.dnsZone === (dnsZone ?? undefined) ||
            (dnsZone === undefined && managedDomain(run)?.domain === domain),
    ),
  apply: (run) =>
    run.journal.change((journal) => {
      const spec: { dnsZone?: string } & typeof journal.spec = { ...journal.spec };
      delete spec.dnsZone;
      delete journal.ownersDomain;
      journal.spec = { ...spec, ...(dnsZone == null ? {} : { dnsZone }) };
    }),
});
