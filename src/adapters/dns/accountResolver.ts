import type { DomainRecord } from '../../core/model/machines/dns';
import type { CloudApi } from '../../core/ports/cloud';

/** Services that answer with the address in a name, such as `deis.203-0-113-7.sslip.io`. */
const ADDRESS_IN_NAME = /(?:^|[.-])(\d{1,3})[.-](\d{1,3})[.-](\d{1,3})[.-](\d{1,3})\.(?:sslip|nip)\.io$/;
/** A chain of CNAMEs that is longer has a loop. */
const MAX_ALIASES = 8;

/** Resolves names from the domains of a practice account, whose names exist nowhere else. */
export const createAccountResolver =
  (cloud: CloudApi) =>
  async (name: string, signal: AbortSignal): Promise<readonly string[]> => {
    const inName = ADDRESS_IN_NAME.exec(name);
    if (inName !== null) return [inName.slice(1, 5).join('.')];
    const zones = await cloud.listDomains(signal);
    const lists = await Promise.all(zones.map((zone) => cloud.listDomainRecords(zone, signal)));
    return resolve(
      lists.flatMap((records) => records ?? []),
      name.toLowerCase(),
    );
  };

export function resolve(records: readonly DomainRecord[], name: string, aliases = 0): readonly string[] {
  const found = recordsFor(records, name);
  const alias = found.find(({ type }) => type === 'CNAME');
  if (alias !== undefined) return aliases < MAX_ALIASES ? resolve(records, alias.data, aliases + 1) : [];
  return found.filter(({ type }) => type === 'A' || type === 'AAAA').map(({ data }) => data);
}

/** A wildcard answers only for names that don't exist, also not as a part of a longer name (RFC 4592, 2.2.2 and 3.3.1). */
function recordsFor(records: readonly DomainRecord[], name: string): DomainRecord[] {
  const exists = (wanted: string): boolean =>
    records.some((record) => record.name === wanted || record.name.endsWith(`.${wanted}`));
  if (exists(name)) return records.filter((record) => record.name === name);
  const parents = name.split('.').map((_, i, labels) => labels.slice(i + 1).join('.'));
  const closest = parents.find((parent) => parent !== '' && exists(parent));
  return records.filter((record) => record.name === `*.${closest ?? ''}`);
}
