/** The Compose services that become no app. */
import type { ActiveService } from '../read/files';
import { isServerConfiguration, mayRefuseRequests, rulesOfProxy } from '../read/proxies';
import { shortName } from '../read/roles';
import { isMain, type App } from './app';
import { leaveOut, type Finding } from './findings';
import { hostsOf, isPublished, uses } from './parts';
import { hostOf } from './valueSigns';

/** The other apps stay private, so only paths that limit the folder's own app decide what is public. */
const findGuardedByLabels = (apps: readonly App[]) =>
  apps.flatMap((app) =>
    app.services.filter(({ proxyLabels }) => proxyLabels.includes('access') || (isMain(app) && proxyLabels.length > 0)),
  )[0];

/** It may turn requests away, or it passes only some paths of the folder's own app on. */
function hasAccessRules(proxy: ActiveService, apps: readonly App[]): boolean {
  const { fields, proxyFiles = [] } = proxy;
  const ofOthers = apps.flatMap((app) => (isMain(app) ? [] : hostsOf(app)));
  const rules = rulesOfProxy(proxy).filter(({ host = '' }) => !ofOthers.includes(host));
  const passesSomePaths = rules.length > 0 && !rules.some(({ isForAllPaths }) => isForAllPaths);
  const mayRefuse = proxyFiles.some(mayRefuseRequests) || fields.includes('configs');
  return mayRefuse || passesSomePaths || findGuardedByLabels(apps) !== undefined;
}

/** The routers take its place, but not its configuration. Traefik divides the requests by labels, and a site by its paths. */
function judgeProxy(proxy: ActiveService, apps: readonly App[], isSite: boolean): Finding[] {
  const { name: service, source, image, volumes } = proxy;
  const isDividing = apps.filter(({ web }) => web !== undefined).length > 1 && !image.includes('traefik');
  const servesFiles = volumes.some(({ target }) => /static|media|public/.test(target));
  const omission = leaveOut({ kind: 'proxy', source, service, servesFiles });
  if (hasAccessRules(proxy, apps))
    return [omission, { obstacle: { kind: 'configuredProxy', source, service, isDividing } }];
  return [isDividing && !isSite ? { obstacle: { kind: 'dividingProxy', source, service } } : omission];
}

/** The proxy that reads the labels may run outside the Compose file. */
export function judgeLabels(others: readonly ActiveService[], apps: readonly App[]): Finding[] {
  const source = findGuardedByLabels(apps)?.source;
  if (source === undefined || others.some(({ role }) => role === 'proxy')) return [];
  return [{ obstacle: { kind: 'configuredProxy', source, service: undefined, isDividing: false } }];
}

/** An image that is not known as a proxy may still be one. Versions 0.6.0 and 0.7.0 accepted such a project, so a program goes on. */
export function warnOfOtherEntrances([main, ...others]: readonly App[]): Finding[] {
  if (main?.web === undefined || isPublished(main)) return [];
  return others.flatMap((app) => {
    const [service] = app.services;
    const isServer = service?.volumes.some(({ target }) => isServerConfiguration(target)) === true;
    const callsMain = isPublished(app) && main.services.some((each) => uses(app.services, each));
    if (service === undefined || app.isApi === true || uses(main.services, service) || !(isServer || callsMain))
      return [];
    return {
      warning: { kind: 'otherEntrance', source: service.source, service: service.name, app: main.name },
    } as const;
  });
}

/** Beside PostgreSQL, a store that no app names is only an option. */
function judgeOtherStore(store: ActiveService, apps: readonly App[], hasPostgres: boolean): Finding {
  const { name: service, source, image, hosts } = store;
  const isNamed = apps.some(
    ({ services, variables }) => uses(services, store) || variables.some((each) => hosts.includes(hostOf(each) ?? '')),
  );
  if (hasPostgres && !isNamed) return leaveOut({ kind: 'unusedStore', source, service });
  return { obstacle: { kind: 'otherStore', source, service, image: shortName(image) } };
}

/** The cluster's PostgreSQL and Redis have their own configuration. */
function leaveOutSetup({ name: service, source, fields }: ActiveService): Finding[] {
  const keys = fields.filter((key) => key === 'command' || key === 'build');
  return [leaveOut({ kind: 'unusedKeys', source, service, keys })];
}

/** As in `://db`, `user@db`, `--host db`, `host=db` and `db:5432`. */
const HOST_IN_COMMAND = /(?::\/\/(?:[^\s/]{0,200}@)?|host[= ]|\s-h )([\w.-]+)|(?<![\w.-])([\w.-]+):\d/gi;

/** A value gets the address that the cluster has, but a command runs as it is written. Earlier versions accepted it, so a program goes on. */
function warnOfHostInCommands({ role, hosts }: ActiveService, apps: readonly App[]): Finding[] {
  const store = role === 'postgres' ? 'database' : role === 'redis' ? role : undefined;
  const commands = apps.flatMap(({ processes: { types, release } }) => [
    ...types,
    ...(release === undefined ? [] : [{ ...release, type: 'release' }]),
  ]);
  return commands.flatMap(({ type, command = '', source }) => {
    const named = [...command.matchAll(HOST_IN_COMMAND)].map(([, afterSign, beforePort]) => afterSign ?? beforePort);
    const host = hosts.find((each) => named.includes(each));
    return host === undefined ? [] : ({ warning: { kind: 'hostInCommand', source, type, host, store } } as const);
  });
}

/** `isSite`: the only apps that get requests are pages and their API, which browsers can be given a way to. */
export function judgeOtherServices(others: readonly ActiveService[], apps: readonly App[], isSite: boolean): Finding[] {
  const hasPostgres = others.some(({ role }) => role === 'postgres');
  const judged = others.flatMap((service) => {
    if (service.role === 'tool') return leaveOut({ kind: 'tool', source: service.source, service: service.name });
    if (service.role === 'proxy') return judgeProxy(service, apps, isSite);
    if (service.role === 'store') return judgeOtherStore(service, apps, hasPostgres);
    return leaveOutSetup(service);
  });
  return [...judged, ...others.flatMap((service) => warnOfHostInCommands(service, apps))];
}
