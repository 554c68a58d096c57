/** A DNS record. Names are complete, in lower case and without the last dot: `*.apps.example.com`. */
export interface DomainRecord {
  readonly type: string;
  readonly name: string;
  /** The address, or the name that a CNAME points to. */
  readonly data: string;
}

/** A record in a domain of the account. */
export interface StoredRecord extends DomainRecord {
  readonly id: number;
}

export const isSameRecord = (a: DomainRecord, b: DomainRecord): boolean =>
  a.type === b.type && a.name === b.name && a.data === b.data;

export const isWithin = (name: string, domain: string): boolean => name === domain || name.endsWith(`.${domain}`);

/** The records of a platform: an address for each node with a router, and a wildcard for the apps. */
export const wantedRecords = (domain: string, addresses: readonly string[]): DomainRecord[] =>
  addresses.length === 0
    ? []
    : [
        ...addresses.map((data) => ({ type: 'A', name: domain, data })),
        { type: 'CNAME', name: `*.${domain}`, data: domain },
      ];

/**
 * The first record because of which `domain` can't be used for a platform. A wildcard does not cover names that exist, and a
 * CNAME does not allow others of its name (RFC 1034, 4.3.3 and 3.6.2).
 */
export const findTaken = (
  records: readonly DomainRecord[],
  { domain, zone }: { readonly domain: string; readonly zone: string },
): DomainRecord | undefined =>
  records.find(
    ({ type, name }) =>
      (name === domain && ['A', 'AAAA', 'CNAME'].includes(type)) ||
      name === `*.${domain}` ||
      isWithin(name, `deis.${domain}`) ||
      // The name is delegated to other name servers.
      (type === 'NS' && name !== zone && isWithin(domain, name)),
  );

/** The first of apps, apps2, apps3 … below the zone that has no records. */
export function freeDomain(records: readonly DomainRecord[], zone: string): string {
  for (let n = 1; ; n++) {
    const domain = `apps${n === 1 ? '' : n}.${zone}`;
    if (findTaken(records, { domain, zone }) === undefined) return domain;
  }
}

/** What to tell the user about a taken name. */
export const describeTaken = (taken: DomainRecord, domain: string, free: string): string =>
  `${domain} is taken: the account has the record "${taken.name} ${taken.type} ${taken.data.slice(0, 80)}", which ` +
  `the extension will not change. Use another name, such as ${free}, or delete the record in the control panel.`;

/** The error for a domain that was removed from the account, or never was in it. */
export const describeMissingZone = (zone: string): string =>
  `The account has no domain ${zone}. Add it in the control panel, or choose another domain.`;
