import { invalidInput } from '../../model/errors';
import { effect } from '../account';
import type { Journal, JournalRecord } from '../../model/cluster/journal';
import type { Run } from '../../ports/step';
import { checkDnsRecords } from './checkDnsRecords';
import {
  findRecords,
  keepRecords,
  noteChanged,
  recordsOf,
  wasCreatedFor,
  type Existing,
  type FoundRecords,
} from '../ownRecords';
import { isSameRecord, isWithin, wantedRecords, type DomainRecord } from '../../model/machines/dns';
import { routerAddresses } from './routerNodes';
import { partOf } from '../../ports/cloud';

/** A name whose DNS records this cluster manages. */
export interface ManagedDomain {
  readonly domain: string;
  readonly zone: string;
}

/** Whether the owner has set the platform's domain by hand. All DNS records stay as they are then. */
export const hasOwnersDomain = ({ domain, ownersDomain }: Readonly<Journal>): boolean =>
  ownersDomain !== undefined && ownersDomain === domain;

/** Undefined if the user chose no managed records, or has given the platform another domain since. */
export function managedDomain({
  journal,
}: {
  readonly journal: Pick<Run['journal'], 'data'>;
}): ManagedDomain | undefined {
  const { spec, domain = spec.domain } = journal.data;
  const { dnsZone: zone } = spec;
  const isManaged = !hasOwnersDomain(journal.data) && zone !== undefined && domain !== undefined;
  return isManaged && isWithin(domain, zone) ? { domain, zone } : undefined;
}

export interface RecordChanges extends Pick<FoundRecords, 'changed'> {
  readonly wanted: readonly DomainRecord[];
  readonly missing: readonly DomainRecord[];
  /** Records of this cluster that it no longer needs. */
  readonly surplus: readonly Existing[];
}

/**
 * Compares the account with what the cluster needs. Calls nothing if there are no managed records. `without`: a node that is about
 * to leave.
 */
export async function compareRecords(run: Run, without?: string): Promise<RecordChanges> {
  const target = managedDomain(run);
  const { own, changed } = await findRecords(run);
  noteChanged(run, changed);
  const removable = own.filter(({ isShared }) => !isShared);
  if (target === undefined) return { wanted: [], missing: [], surplus: removable, changed };
  const current = own.filter(({ type, name }) => type === 'A' && name === target.domain).map(({ data }) => data);
  const wanted = wantedRecords(target.domain, await routerAddresses(run, { current, without }));
  return {
    wanted,
    missing: wanted.filter(
      (record) =>
        !own.some((other) => isSameRecord(other, record)) &&
        // The owner has pointed this name elsewhere.
        !changed.some(({ was }) => was.name === record.name),
    ),
    surplus: removable.filter((record) => !wanted.some((other) => isSameRecord(other, record))),
    changed,
  };
}

/** Creates the missing records, then deletes the surplus ones, so that the name is never without an address. */
export async function applyRecords(run: Run, { wanted, missing, surplus, changed }: RecordChanges): Promise<void> {
  const target = managedDomain(run);
  if (target !== undefined && missing.length > 0) {
    await refuseTaken(run, target);
    for (const record of missing) await createRecord(run, target.zone, record);
  }
  for (const record of surplus) {
    await effect(run, (signal) => partOf(run.provider, 'domains').deleteDomainRecord(record.zone, record.id, signal));
  }
  // Also forgets records that the user has deleted.
  await keepRecords(
    run,
    (one) =>
      one.zone === target?.zone &&
      wanted.some((record) => isSameRecord(record, one) || (record.name === one.name && isChanged(one, changed))),
  );
}

/** Deletes the records with this address, which another account's machine may get. The others are the owner's concern. */
export async function deleteAddress(run: Run, address: string | undefined): Promise<void> {
  const { own } = await findRecords(run);
  for (const { zone, id, data, isShared } of own) {
    if (data !== address || isShared) continue;
    await effect(run, (signal) => partOf(run.provider, 'domains').deleteDomainRecord(zone, id, signal));
  }
  await keepRecords(run, ({ data }) => data !== address);
}

const isChanged = (record: JournalRecord, changed: FoundRecords['changed']): boolean =>
  changed.some(({ was }) => was.zone === record.zone && was.id === record.id);

/**
 * Rejects if the domain is not in the account, or if the name has records that were not created for this cluster.
 * @throws ClusterError invalidInput
 */
export async function refuseTaken(run: Run, { domain, zone }: ManagedDomain): Promise<void> {
  const records = await partOf(run.provider, 'domains').listDomainRecords(zone, run.signal);
  const others = records?.filter((record) => !wasCreatedFor(recordsOf(run), zone, record));
  const [problem] = checkDnsRecords(others, { domain, dnsZone: zone });
  if (problem !== undefined) {
    throw invalidInput(problem.message, 'configurePlatform');
  }
}

async function createRecord(run: Run, zone: string, { type, name, data }: DomainRecord): Promise<void> {
  // Stored before the call, so that the record is found if the reply is lost.
  await run.journal.change((journal) => {
    const others = (journal.dnsRecords ?? []).filter(
      (one) => one.zone !== zone || !isSameRecord(one, { type, name, data }),
    );
    journal.dnsRecords = [...others, { zone, type, name, data }];
  });
  const { id } = await effect(run, (signal) =>
    partOf(run.provider, 'domains').createDomainRecord(zone, { type, name, data }, signal),
  );
  await run.journal.change((journal) => {
    journal.dnsRecords = (journal.dnsRecords ?? []).map((one) =>
      one.zone === zone && isSameRecord(one, { type, name, data }) ? { ...one, id } : one,
    );
  });
}

/** Whether the account lists every record that was created. */
export async function areRecordsListed(run: Run): Promise<boolean> {
  const { own, changed } = await findRecords(run);
  return recordsOf(run).every((one) => isChanged(one, changed) || own.some((record) => isSameRecord(record, one)));
}
