import type { OperatorParts } from '../../../core/cluster/operatorParts';
import { dnsChoiceOf } from '../../../core/dns/dnsChoice';
import { chooseZoneStep } from '../../../core/dns/records/chooseZone';
import { dnsRecordsStep } from '../../../core/dns/records/dnsSteps';
import { refuseTaken } from '../../../core/dns/records/syncRecords';
import { ClusterError } from '../../../core/model/errors';
import { explained } from '../../../core/machines/explain';
import { createConfigureStep } from './configureStep';
import { deisctlStep } from './deisctlStep';
import { parseDomain } from '../../../core/model/domain';
import { wildcardDomain } from '../../../core/model/names';
import { convertPrivateKey, readPrivateKey } from '../../../core/keys/privateKey';
import { PLATFORM_COMMANDS } from '../../../core/plan/tryAgain';
import type { OperationContext, OwnKey } from '../../../core/model/requests';
import { readPlatformConfig } from '../clients/storedConfig';
import { domainOf } from '../../../core/nodes/readDomain';

export interface PlatformSettings {
  /** The domain in etcd. If none is set, the one that Configure Platform would set. */
  readonly domain: string;
  /** The domain of the DigitalOcean account in which the extension manages the DNS records. Absent: it manages none. */
  readonly dnsZone?: string;
  /** A name that needs no DNS records: the sslip.io name of a node. Absent while no node has an address. */
  readonly automaticDomain?: string;
  /** Which SSH key is in etcd: the cluster's own, another one, or none. */
  readonly key: 'cluster' | 'other' | 'none';
}

/** Omitted values stay unchanged; missing ones are filled in. */
export interface PlatformChanges {
  readonly domain?: string;
  /**
   * Manage DNS records for `domain` in this domain of the DigitalOcean account. Null: manage none. Omitted: a new `domain` gets
   * none. Records that are no longer needed are deleted.
   */
  readonly dnsZone?: string | null;
  readonly key?: 'cluster' | OwnKey;
}

/** The domain and the SSH key of a platform. */
export interface PlatformConfigOperations {
  read(clusterId: string, signal: AbortSignal): Promise<PlatformSettings>;
  change(clusterId: string, changes: PlatformChanges, context: OperationContext): Promise<void>;
}

export function createPlatformConfigOperations({ deps, jobs }: OperatorParts): PlatformConfigOperations {
  return {
    async read(clusterId, signal) {
      const run = await jobs.open(clusterId, signal);
      const { domain: found, privateKey } = await explained(run, readPlatformConfig(run));
      const domain = found ?? domainOf(run);
      const choice = dnsChoiceOf(run.journal.data, domain);
      const address = run.journal.data.nodes.find(({ publicAddress }) => publicAddress !== undefined)?.publicAddress;
      return {
        domain,
        ...(choice.kind === 'digitalocean' ? { dnsZone: choice.zone } : {}),
        ...(address === undefined ? {} : { automaticDomain: wildcardDomain(address) }),
        key: privateKey === undefined ? 'none' : privateKey === (await readPrivateKey(run)) ? 'cluster' : 'other',
      };
    },

    async change(clusterId, { domain, dnsZone, key }, context) {
      const parsed = domain === undefined ? undefined : parseDomain(domain);
      if (parsed !== undefined && 'problem' in parsed) {
        throw new ClusterError(parsed.problem, { code: 'invalidInput' });
      }
      const ownKey = typeof key === 'object' ? convertPrivateKey(key, deps.readOpenSshKey) : undefined;
      const privateKey = key === 'cluster' ? await readPrivateKey({ clusterId, secrets: deps.secrets }) : ownKey;
      const changes = { ...parsed, ...(privateKey === undefined ? {} : { privateKey }) };
      const name = parsed === undefined ? undefined : { ...parsed, dnsZone };
      const steps = [
        deisctlStep,
        createConfigureStep(changes),
        ...(name === undefined ? [] : [chooseZoneStep(name)]),
        dnsRecordsStep,
      ];
      await jobs.run({
        clusterId,
        activity: 'working',
        context,
        command: PLATFORM_COMMANDS.configure,
        needsQuorum: true,
        async before(run) {
          // Checked before the platform gets the new domain.
          if (name?.dnsZone != null) await refuseTaken(run, { domain: name.domain, zone: name.dnsZone });
        },
        steps: () => steps,
      });
      await deps.observer.refresh(clusterId);
    },
  };
}
