import { randomBytes } from 'node:crypto';
import { holderOf, readReservedIp } from '../reservedIp/readReservedIp';
import type { Remedy } from '../model/errors';
import { localHost } from '../model/cluster/names';
import { HTTP_PORT } from '../model/network';
import { describeMoving } from '../model/cluster/reservedIp';
import { HEALTH_CHECK_PATH } from '../model/cluster/router';
import { hasOpenedPorts } from '../provision/firewall';
import type { Journal } from '../model/cluster/journal';
import type { PlatformRun } from '../ports/platform';
import type { Run } from '../ports/step';
import { describeStrayApps, listApps, resolveApps, type AppName, type DnsChoice } from './appNames';
import { WHEN_A_NODE_DIES } from '../model/machines/servers';
import { type ProviderName, hasAccount, hasHostFirewall, descriptorOf, vendorWord } from '../model/machines/providers';

/** A server to which the platform's names point. */
export interface DnsServer {
  readonly address: string;
  /** Absent: the address does not belong to the cluster. */
  readonly node?: string;
  /** A router answers on port 80. */
  readonly answers: boolean;
}

export interface DnsReport {
  /** `limited`: apps can be reached, but something is wrong or not fault tolerant. */
  readonly state: 'working' | 'limited' | 'failed';
  /** What is wrong, and what to do. */
  readonly message: string;
  /** What corrects it. Absent: Configure Platform. */
  readonly remedy?: Remedy;
  readonly domain: string;
  readonly names: readonly { readonly name: string; readonly addresses: readonly string[] }[];
  readonly servers: readonly DnsServer[];
  /** For a practice cluster: the address of the platform's API for programs on this computer. */
  readonly localUrl?: string;
}

/** What was found out about a domain. */
export interface DnsFacts {
  readonly domain: string;
  readonly choice: DnsChoice;
  /** The name of the platform's API. Without one, the domain itself. */
  readonly name: string;
  /** Of `name`. */
  readonly main: readonly string[];
  /** Of another name below the domain, which only a wildcard covers. */
  readonly app: readonly string[];
  /** The own name of each app. Undefined: the apps are unknown. */
  readonly apps: readonly AppName[] | undefined;
  readonly servers: readonly DnsServer[];
  /** The title of the platform's API, if it does not answer. */
  readonly silentApi?: string | undefined;
  /** The addresses to which the names should point. */
  readonly nodes: readonly string[];
  readonly arePortsOpened: boolean;
  readonly reservedIp?: Journal['reservedIp'];
  readonly provider: ProviderName;
}

type Verdict = Pick<DnsReport, 'state' | 'message' | 'remedy'>;

/** Resolves what a user would type, and asks the routers behind it. */
export async function checkDns(run: PlatformRun, domain: string, choice: DnsChoice): Promise<DnsReport> {
  const { names } = run.provider;
  const { data } = run.journal;
  const { api } = run.platform.routing;
  const name = api === undefined ? domain : `${api.name}.${domain}`;
  const appName = `check-${randomBytes(4).toString('hex')}.${domain}`;
  const [main, app] = await Promise.all([names.resolve(name, run.signal), names.resolve(appName, run.signal)]);
  const servers = await Promise.all(
    [...new Set([...main, ...app])].map(async (address): Promise<DnsServer> => {
      const status = await names.ask({ address, host: appName, path: HEALTH_CHECK_PATH }, run.signal);
      const node = address === data.reservedIp?.address ? await findHolder(run) : nodeAt(data, address);
      return { address, answers: status === 200, ...(node === undefined ? {} : { node }) };
    }),
  );
  const router = servers.find(({ address, answers }) => answers && main.includes(address));
  const isUp =
    router !== undefined &&
    (api === undefined ||
      (await names.ask({ address: router.address, host: name, path: api.check.path }, run.signal)) ===
        api.check.status);
  const listed = isUp ? await listApps(run, run.platform.apps) : undefined;
  const apps = router && (await resolveApps(run, domain, choice, listed));
  const facts: DnsFacts = {
    domain,
    choice,
    name,
    main,
    app,
    apps,
    servers,
    silentApi: isUp ? undefined : api?.title,
    nodes: data.nodes.flatMap(({ publicAddress }) => publicAddress ?? []),
    arePortsOpened: hasOpenedPorts(data),
    reservedIp: data.reservedIp,
    provider: data.spec.provider,
  };
  const localUrl = router && api && (await localUrlOf(run, router.address, api.name));
  return {
    ...evaluateDns(facts),
    domain,
    names: [
      { name, addresses: main },
      { name: appName, addresses: app },
      ...(apps ?? []).map((one) => ({ name: one.name, addresses: one.addresses })),
    ],
    servers,
    ...(localUrl === undefined ? {} : { localUrl }),
  };
}

const nodeAt = ({ nodes }: Readonly<Journal>, address: string): string | undefined =>
  nodes.find(({ publicAddress }) => publicAddress === address)?.name;

const findHolder = async (run: Run): Promise<string | undefined> =>
  holderOf(run, await readReservedIp(run).catch(() => undefined))?.name;

/** Browsers resolve every name below `localhost` to this computer, and routers only read the first part of a name. */
export async function localUrlOf(run: Run, address: string, name: string): Promise<string | undefined> {
  const place = await run.provider.dialer.locate?.(address, HTTP_PORT, run.signal).catch(() => undefined);
  return place === undefined ? undefined : `http://${localHost(name)}:${place.port}`;
}

const failed = (message: string, remedy?: Remedy): Verdict => ({
  state: 'failed',
  message,
  ...(remedy === undefined ? {} : { remedy }),
});
const limited = (message: string): Verdict => ({ state: 'limited', message });

export function evaluateDns(facts: DnsFacts): Verdict {
  return (
    checkName(facts) ??
    checkAnswers(facts) ??
    checkWildcard(facts) ??
    checkApps(facts) ??
    checkSilentServers(facts) ??
    describeWorking(facts)
  );
}

const nameServers = (zone: string, provider: ProviderName): string =>
  `set ${descriptorOf({ provider }).dns?.nameServers ?? "your provider's servers"} as the name servers of ${zone} at your registrar`;

function checkName({ domain, name, choice, main, app, provider }: DnsFacts): Verdict | undefined {
  if (main.length > 0) return undefined;
  if (app.length > 0) {
    return failed(
      `${name} has no address, though other names below ${domain} have one. Delete the record below ${name} that hides the wildcard.`,
    );
  }
  const missing = `${name} does not exist in DNS.`;
  switch (choice.kind) {
    case 'automatic':
      return failed(
        `${missing} The service sslip.io is down, or your network blocks it. Run Configure Platform to use another domain.`,
      );
    case 'managed':
      return failed(
        `${missing} If ${choice.zone} is new at ${vendorWord({ provider })}, ${nameServers(choice.zone, provider)}. If its records were deleted, run Configure Platform to create them again.`,
      );
    case 'own':
      return failed(
        `${missing} Run Copy DNS Records and create the records at your DNS provider. New records may take some minutes.`,
      );
  }
}

const describe = (servers: readonly DnsServer[]): string =>
  servers.map(({ address, node }) => node ?? address).join(', ');

function checkAnswers({
  domain,
  name,
  choice,
  servers,
  nodes,
  arePortsOpened,
  reservedIp,
  ...facts
}: DnsFacts): Verdict | undefined {
  if (servers.some(({ answers }) => answers)) return undefined;
  const pointsTo = `${name} points to ${describe(servers)}`;
  if (servers.some(({ node }) => node !== undefined)) {
    if (hasHostFirewall(facts)) {
      return failed(
        `${pointsTo}, where no router answers on port 80. Check the server and its vendor's firewall, or run Repair Cluster.`,
        'repairCluster',
      );
    }
    // A platform with an API of its own is installed on top of the nodes, and can be stopped.
    const start = name === domain ? 'run Repair Cluster' : 'start the platform';
    return failed(
      arePortsOpened
        ? `${pointsTo}, where no router answers on port 80. Power on the node, ${start}, or run Open Router Ports.`
        : `${pointsTo}, but port 80 is closed. Run Open Router Ports.`,
      'openRouterPorts',
    );
  }
  if (servers.some(({ address }) => address === reservedIp?.address)) {
    return failed(`${pointsTo}, the reserved IP, which leads to no node. Run Repair Cluster.`, 'repairCluster');
  }
  const wanted = reservedIp?.movesByItself === true ? [reservedIp.address] : nodes;
  return failed(`${pointsTo}, outside of this cluster. ${describeCorrection(choice, wanted, facts.provider)}`);
}

function describeCorrection(choice: DnsChoice, addresses: readonly string[], provider: ProviderName): string {
  switch (choice.kind) {
    case 'automatic':
      return 'Run Configure Platform to use another domain.';
    case 'managed':
      return `If this does not change within an hour, ${nameServers(choice.zone, provider)}.`;
    case 'own':
      return `Change its DNS records to ${addresses.join(', ')}.`;
  }
}

function checkWildcard({ domain, name, app, apps = [] }: DnsFacts): Verdict | undefined {
  if (app.length > 0) return undefined;
  const missing = apps.filter(({ addresses }) => addresses.length === 0);
  const lost = missing.length === apps.length ? 'apps' : missing.length === 0 ? 'new apps' : 'some apps';
  return limited(
    `${name} works, but ${domain} has no wildcard record, so ${lost} can't be reached. Create the record *.${domain}, or add each app to the hosts file.`,
  );
}

function checkApps({ domain, name, app, apps = [] }: DnsFacts): Verdict | undefined {
  const problem = describeStrayApps(apps, name, domain, app);
  return problem === undefined ? undefined : limited(problem);
}

function checkSilentServers({ name, choice, servers, silentApi }: DnsFacts): Verdict | undefined {
  const silent = servers.filter(({ answers }) => !answers);
  if (silent.length > 0) {
    const change =
      choice.kind === 'managed'
        ? 'The records are corrected within minutes while the Clusters view is open. Run Configure Platform to correct them now.'
        : 'Remove these addresses from DNS until a router runs there.';
    return limited(
      `${silent.length} of ${servers.length} addresses of ${name} do not answer (${describe(silent)}), so some requests are slow or fail. ${change}`,
    );
  }
  return silentApi === undefined
    ? undefined
    : limited(
        `${name} points to the routers, but ${silentApi} does not answer. Apps keep running. Wait a minute, or run Start Platform.`,
      );
}

function describeWorking({ domain, name, servers, apps, reservedIp, ...facts }: DnsFacts): Verdict {
  const names = `${name} and ${apps === undefined ? `*.${domain}` : 'the names of all apps'}`;
  const unknown = apps === undefined ? " The apps can't be listed now, so their own names were not checked." : '';
  const [only] = servers;
  if (servers.length === 1 && reservedIp !== undefined && only?.address === reservedIp.address) {
    const { address, movesByItself = false } = reservedIp;
    const message = `${names} point to the reserved IP ${address}, which ${describeMoving({ movesByItself })}.${unknown}`;
    return { state: movesByItself ? 'working' : 'limited', message };
  }
  if (servers.length === 1 && only?.node !== undefined) {
    return limited(
      `${names} point to ${only.node}. They can't be reached while this node is down. Use DNS records for several nodes to be fault tolerant.${unknown}`,
    );
  }
  return {
    state: 'working',
    message: `${names} point to ${servers.length === 1 ? 'a router' : `${servers.length} routers, and all answer`}.${unknown}${hasAccount(facts) ? '' : ` ${WHEN_A_NODE_DIES}`}`,
  };
}
