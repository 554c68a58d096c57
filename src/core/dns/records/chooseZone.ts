import type { Step } from '../../ports/step';
import { hasOwnersDomain, managedDomain } from './syncRecords';

/** A domain for the platform, and where its DNS records are managed. Null: nowhere. Undefined: as before if it is the same domain. */
export interface ChosenName {
  readonly domain: string;
  readonly dnsZone: string | null | undefined;
}

/** Stores the choice in the journal. Runs when the platform has the domain. */
export const chooseZoneStep = ({ domain, dnsZone }: ChosenName): Step => ({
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
