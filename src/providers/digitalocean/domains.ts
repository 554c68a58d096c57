import { TTL_SECONDS } from '../../core/defaults/dns';
import type { DomainRecord, StoredRecord } from '../../core/model/machines/dns';
import { ignoring, invalidInput } from '../../core/model/errors';
import type { CloudApi } from '../../core/ports/cloud';
import { call, callUnlessMissing, type Access } from './call';
import { checkId, segment } from './identifiers';
import { callAllPages } from './pages';
import { DomainRecordReply, DomainRecordsReply, DomainReply, DomainsReply } from './replies';
import type { Library } from './session';

type DomainCalls = Pick<
  CloudApi,
  'listDomains' | 'createDomain' | 'listDomainRecords' | 'createDomainRecord' | 'deleteDomainRecord'
>;

export function domains(access: Access): DomainCalls {
  return {
    async listDomains(signal) {
      const request = (library: Library): Promise<unknown> => library.domains.getAllDomains();
      const pages = await callAllPages(access, { what: 'listing the domains', request, signal }, DomainsReply);
      return pages.flatMap((page) => page.domains.map(({ name }) => name.toLowerCase()));
    },
    async createDomain(name, signal) {
      const reply = await call(access, {
        what: `adding the domain ${name}`,
        isPost: true,
        // Without an address, the API creates no record for the domain itself.
        request: (library) => library.domains.createDomain({ name, ip_address: '' }),
        signal,
      });
      reply.parse(DomainReply);
    },
    async listDomainRecords(domain, signal) {
      const checked = segment(domain);
      const request = (library: Library): Promise<unknown> => library.domainRecords.getAllDomainRecords(checked);
      const spec = { what: `listing the records of ${domain}`, request, signal };
      const pages = await callAllPages(access, spec, DomainRecordsReply).catch(ignoring('notFound'));
      return pages?.flatMap((page) => page.domain_records.map((record) => fromZone(domain, record)));
    },
    async createDomainRecord(domain, record, signal) {
      const checked = segment(domain);
      const body = toZone(domain, record);
      const reply = await call(access, {
        what: `creating the ${record.type} record ${record.name}`,
        isPost: true,
        request: (library) => library.domainRecords.createDomainRecord(checked, body),
        signal,
      });
      return fromZone(domain, reply.parse(DomainRecordReply).domain_record);
    },
    async deleteDomainRecord(domain, id, signal) {
      const checked = segment(domain);
      const record = checkId(id);
      await callUnlessMissing(access, {
        what: `deleting a record of ${domain}`,
        request: (library) => library.domainRecords.deleteDomainRecord(checked, record),
        signal,
      });
    },
  };
}

/** In the API, names are relative to the domain: `@` is the domain itself. */
function fromZone(domain: string, { id, type, name, data }: StoredRecord): StoredRecord {
  const isName = ['CNAME', 'NS', 'MX', 'SRV'].includes(type);
  return {
    id,
    type,
    name: name === '@' ? domain : `${name}.${domain}`.toLowerCase(),
    data: !isName ? data : data === '@' ? domain : data.replace(/\.$/, '').toLowerCase(),
  };
}

type Body = Parameters<Library['domainRecords']['createDomainRecord']>[1];

function toZone(domain: string, { type, name, data }: DomainRecord): Body {
  if (name !== domain && !name.endsWith(`.${domain}`)) {
    throw invalidInput(`${name} is not a name below ${domain}.`);
  }
  if (type !== 'A' && type !== 'CNAME') throw invalidInput(`Can't create a record of the type ${type}.`);
  return {
    type,
    name: name === domain ? '@' : name.slice(0, -domain.length - 1),
    // Without the last dot, the API refuses a name.
    data: type === 'CNAME' ? `${data}.` : data,
    ttl: TTL_SECONDS,
  };
}
