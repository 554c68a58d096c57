import { isWithin, type DomainRecord } from '../model/machines/dns';
import { joinNames } from '../model/format';
import type { Journal } from '../model/cluster/journal';
import type { PlatformApps } from '../ports/apps';
import { partOf } from '../ports/cloud';
import type { Run } from '../ports/step';
import { managedDomain } from '../provision/dnsRecords/syncRecords';
import { onAnyNode } from '../ssh/nodes';

/** Where the platform's names come from: sslip.io, records that the extension manages at the vendor, or the user's own DNS. */
export type DnsChoice =
  { readonly kind: 'automatic' } | { readonly kind: 'managed'; readonly zone: string } | { readonly kind: 'own' };

/** Names that contain the address to which they point. */
export const isAutomaticDomain = (domain: string): boolean => /\.(?:sslip|nip|xip)\.io$/.test(domain);

export function dnsChoiceOf(data: Readonly<Journal>, domain: string): DnsChoice {
  const managed = managedDomain({ journal: { data } });
  if (managed?.domain === domain) return { kind: 'managed', zone: managed.zone };
  return { kind: isAutomaticDomain(domain) ? 'automatic' : 'own' };
}

/** The system's resolver works on this many names at once. More would wait, and pass their time limit. */
const AT_ONCE = 4;
const MAX_NAMED = 3;

/** The own name of an app, such as `blog.apps.example.com`. */
export interface AppName {
  readonly name: string;
  readonly addresses: readonly string[];
  /** If the name has no address: the record at the vendor that makes the name exist, so that no wildcard covers it (RFC 4592, 2.2). */
  readonly hiddenBy?: DomainRecord;
}

/** Undefined if the platform can't be asked, for example without a login. */
export const listApps = (run: Run, apps: PlatformApps): Promise<string[] | undefined> =>
  tolerate(run, 'the apps', async () => (await apps.list(run)).map(({ id }) => id));

const listRunningApps = (run: Run): Promise<string[] | undefined> =>
  tolerate(run, 'the units', () =>
    onAnyNode(run, async (node) => (await run.platform.routing.readRunning(node, run.signal)).apps),
  );

async function tolerate<T>(run: Run, what: string, read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.debug(`${run.clusterId}: ${what} are unknown: ${String(error)}`);
    return undefined;
  }
}

/** `listed`: all apps. Without them, those with a process are taken. Undefined: the apps are unknown. */
export async function resolveApps(
  run: Run,
  domain: string,
  choice: DnsChoice,
  listed: readonly string[] | undefined,
): Promise<AppName[] | undefined> {
  const { names } = run.provider;
  const apps = listed ?? (await listRunningApps(run));
  if (apps === undefined) return undefined;
  const left = apps.toSorted().map((app) => `${app}.${domain}`);
  const resolve = async (name: string): Promise<AppName> => ({
    name,
    addresses: await names.resolve(name, run.signal),
  });
  const found: AppName[] = [];
  while (left.length > 0) found.push(...(await Promise.all(left.splice(0, AT_ONCE).map(resolve))));
  if (choice.kind !== 'managed' || found.every(({ addresses }) => addresses.length > 0)) return found;
  const records = await tolerate(run, 'the DNS records', () =>
    partOf(run.provider, 'domains').listDomainRecords(choice.zone, run.signal),
  );
  return found.map((app) => {
    const hiddenBy = app.addresses.length > 0 ? undefined : records?.find(({ name }) => isWithin(name, app.name));
    return hiddenBy === undefined ? app : { ...app, hiddenBy };
  });
}

/** Which apps don't get the addresses of the wildcard, and what to do about the first. Undefined: all get them. */
export function describeStrayApps(
  apps: readonly AppName[],
  mainName: string,
  domain: string,
  wildcard: readonly string[],
): string | undefined {
  const isCovered = ({ addresses }: AppName): boolean =>
    addresses.every((address) => wildcard.includes(address)) && wildcard.every((one) => addresses.includes(one));
  const [first, ...others] = apps
    .filter((app) => !isCovered(app))
    .sort((a, b) => Number(a.addresses.length > 0) - Number(b.addresses.length > 0));
  if (first === undefined) return undefined;
  const named = joinNames(
    others.map(({ name }) => name),
    MAX_NAMED,
  );
  const rest = others.length === 0 ? '' : ` The wildcard does not cover ${named} either.`;
  return `${describeStrayApp(first, mainName, domain)}${rest}`;
}

function describeStrayApp({ name, addresses, hiddenBy }: AppName, mainName: string, domain: string): string {
  if (addresses.length > 0) {
    return `${name} points to ${addresses.join(', ')}, unlike other names below ${domain}. If that is not intended, delete its own record, or its line in the hosts file.`;
  }
  const record =
    hiddenBy === undefined
      ? `a record at or below this name, such as a TXT record for _acme-challenge.${name},`
      : `the ${hiddenBy.type} record of ${hiddenBy.name}`;
  // A name with a CNAME can't have other records.
  const addition = hiddenBy?.name === name ? 'the A records of' : 'a CNAME record to';
  return `${name} has no address, so this app can't be reached: ${record} hides the wildcard. Delete that record, or give ${name} ${addition} ${mainName}.`;
}
