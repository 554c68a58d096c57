import type { JournalRecord } from '../model/cluster/journal';
import type { Run, Step } from '../ports/step';
import { ensureSameAccount } from './account';
import type { Deletions } from './deletions';
import { isSameRecord, type StoredRecord } from '../model/machines/dns';
import { partOf } from '../ports/cloud';

/** A record that exists in the account. */
export type Existing = StoredRecord & { readonly zone: string };

export interface OwnRecord extends Existing {
  /** A wildcard that points to a name for which the owner has a record. Without it, names below that one would be lost. */
  readonly isShared: boolean;
}

/** A record that the owner has changed since the cluster created it. It is the owner's now. */
export interface ChangedRecord {
  readonly was: JournalRecord;
  readonly now: Existing;
}

export interface FoundRecords {
  /** As the cluster created them. */
  readonly own: readonly OwnRecord[];
  readonly changed: readonly ChangedRecord[];
}

export const recordsOf = ({ journal }: Run): readonly JournalRecord[] => journal.data.dnsRecords ?? [];

/**
 * Whether a cluster created the record, even if the owner has changed it since. Such a record does not block the cluster's own
 * domain. If the reply with the id was lost, name, type and data identify the record, because the name was unused before.
 */
export const wasCreatedFor = (known: readonly JournalRecord[], zone: string, record: StoredRecord): boolean =>
  known.some((one) => one.zone === zone && (one.id === record.id || isSameRecord(one, record)));

/** The records in the account that were created for this cluster. Calls nothing if there are none. */
export async function findRecords(run: Run): Promise<FoundRecords> {
  const known = recordsOf(run);
  const zones = [...new Set(known.map(({ zone }) => zone))];
  const found = await Promise.all(
    zones.map(async (zone): Promise<FoundRecords> => {
      const listed = (await partOf(run.provider, 'domains').listDomainRecords(zone, run.signal)) ?? [];
      const created = known.filter((one) => one.zone === zone);
      const isOwn = (record: StoredRecord): boolean => created.some((one) => isSameRecord(one, record));
      const others = listed.filter((record) => !isOwn(record));
      const leads = others.filter(({ type }) => ['A', 'AAAA', 'CNAME'].includes(type)).map(({ name }) => name);
      return {
        own: listed
          .filter(isOwn)
          .map((record) => ({ ...record, zone, isShared: record.type === 'CNAME' && leads.includes(record.data) })),
        changed: others.flatMap((record) => {
          const was = created.find(({ id }) => id === record.id);
          return was === undefined ? [] : { was, now: { ...record, zone } };
        }),
      };
    }),
  );
  return { own: found.flatMap(({ own }) => own), changed: found.flatMap(({ changed }) => changed) };
}

/** By cluster, for the message at the end of a command. */
const changedRecords = new Map<string, readonly string[]>();

/** The records that the latest update or deletion in this window left alone, because the owner has changed them. */
export const changedRecordsOf = (clusterId: string): readonly string[] => changedRecords.get(clusterId) ?? [];

export function noteChanged({ clusterId, log }: Run, changed: readonly ChangedRecord[]): void {
  const records = changed.map(({ now }) => `${now.name} ${now.type} ${now.data.slice(0, 80)}`);
  const isNew = records.join() !== changedRecordsOf(clusterId).join();
  changedRecords.set(clusterId, records);
  if (isNew && records.length > 0)
    log.warn(`${clusterId}: DNS records that were changed by hand were kept: ${records.join(', ')}`);
}

export async function keepRecords(run: Run, isKept: (record: JournalRecord) => boolean): Promise<void> {
  if (recordsOf(run).every(isKept)) return;
  await run.journal.change((journal) => {
    const kept = (journal.dnsRecords ?? []).filter(isKept);
    if (kept.length === 0) delete journal.dnsRecords;
    else journal.dnsRecords = kept;
  });
}

/** Part of Destroy Cluster. A record that points to a deleted machine would point to the next owner of its address. */
export const deleteDnsSteps = (deletions: Deletions): readonly Step[] => [
  {
    id: 'deleteDnsRecords',
    title: 'Delete the DNS records',
    needs: 'domains',
    observe: (run) => Promise.resolve(run.journal.data.dnsRecords === undefined),
    async apply(run) {
      const { own, changed } = await findRecords(run);
      // With another team's token every record looks deleted.
      await ensureSameAccount(run);
      for (const { zone, id, isShared } of own) {
        if (isShared) continue;
        await deletions.effect(run, (signal) => partOf(run.provider, 'domains').deleteDomainRecord(zone, id, signal));
      }
      noteChanged(run, changed);
      await keepRecords(run, () => false);
    },
  },
];
