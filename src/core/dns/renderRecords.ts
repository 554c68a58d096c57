import { TTL_SECONDS } from '../defaults/dns';
import { wantedRecords } from '../model/machines/dns';

interface RecordsFacts {
  readonly clusterId: string;
  readonly domain: string;
  readonly addresses: readonly string[];
  readonly arePublic: boolean;
}

/** A block for a zone file (RFC 1035, 5.1), which most DNS providers import. */
export function renderRecords({ clusterId, domain, addresses, arePublic }: RecordsFacts): string {
  const records = wantedRecords(domain, addresses).map(({ type, name, data }) =>
    [`${name}.`, TTL_SECONDS, 'IN', type, type === 'CNAME' ? `${data}.` : data].join(' '),
  );
  return [
    `; Deis platform of ${clusterId}: the addresses that lead to its routers, and a wildcard for the apps.`,
    ...(arePublic ? [] : ['; The addresses are simulated. Do not use them in real DNS.']),
    ...records,
    '',
  ].join('\n');
}

interface HostsFacts {
  readonly clusterId: string;
  readonly domain: string;
  readonly address: string;
  /** Absent: 80. */
  readonly port?: number | undefined;
  /** Of the platform's API, if it has one. */
  readonly apiName: string | undefined;
  /** Undefined if the apps are unknown. */
  readonly apps: readonly string[] | undefined;
}

const EXAMPLE_APP = 'my-app';

/** A block for the hosts file, which has a line for each name. */
export function renderHosts({ clusterId, domain, address, port, apiName, apps }: HostsFacts): string {
  const isExample = apps === undefined || apps.length === 0;
  return [
    `# Deis platform of ${clusterId}. Add these lines to the hosts file, as administrator:`,
    '#   Windows: C:\\Windows\\System32\\drivers\\etc\\hosts',
    '#   macOS and Linux: /etc/hosts',
    `# Each app needs a line, because a hosts file has no wildcards.${isExample ? ` ${EXAMPLE_APP} is an example.` : ''}`,
    ...(port === undefined ? [] : [`# The cluster is simulated on this computer: use http://deis.${domain}:${port}`]),
    ...[...(apiName === undefined ? [] : [apiName]), ...(isExample ? [EXAMPLE_APP] : apps)].map(
      (name) => `${address} ${name}.${domain}`,
    ),
    '',
  ].join('\n');
}
