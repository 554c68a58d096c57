/** The Compose services that become no app. */
import type { ActiveService } from '../read/files';
import { isServerConfiguration, mayRefuseRequests, rulesOfProxy } from '../read/proxies';
import { type Role, shortName } from '../read/roles';
import { type App } from './app';
import { hostsOf, isPublished, uses } from './parts';
import { hostOf } from './variableSigns';
import type { Link } from './link';
import type { Remarks } from '../sheet';
import { hasOpenCaveat } from './paths';
import { STORES } from './stores';
import type { Arrangement } from './arrange';
import { noteUnusedKeys } from '../../../core/deploy/project/facts/unusedKeys';

/** The other apps stay private, so only paths that limit the folder's own app decide what is public. */
const findGuardedByLabels = (apps: readonly App[]) =>
  apps.flatMap((app) =>
    app.services.filter(({ proxyLabels }) => proxyLabels.includes('access') || (app.isMain && proxyLabels.length > 0)),
  )[0];

/** It may turn requests away, or it passes only some paths of the folder's own app on. */
function hasAccessRules(proxy: ActiveService, apps: readonly App[]): boolean {
  const { fields, proxyFiles = [] } = proxy;
  const ofOthers = apps.flatMap((app) => (app.isMain ? [] : hostsOf(app)));
  const rules = rulesOfProxy(proxy).filter(({ host = '' }) => !ofOthers.includes(host));
  const passesSomePaths = rules.length > 0 && !rules.some(({ isForAllPaths }) => isForAllPaths);
  const mayRefuse = proxyFiles.some(mayRefuseRequests) || fields.includes('configs');
  return mayRefuse || passesSomePaths || findGuardedByLabels(apps) !== undefined;
}

/** As in `://db`, `user@db`, `--host db`, `host=db` and `db:5432`. */
const HOST_IN_COMMAND = /(?::\/\/(?:[^\s/]{0,200}@)?|host[= ]|\s-h )([\w.-]+)|(?<![\w.-])([\w.-]+):\d/gi;

const describeOpened = (service: string, isDividing = false): string =>
  `The proxy ${service} is left out, so its paths and passwords no longer apply. Whatever they protected becomes public, unless the app protects it too.${isDividing ? ' To keep the proxy, give it a Dockerfile that copies its configuration into its image.' : ''}`;

/** The routers take its place, but not its configuration. Traefik divides the requests by labels, and a site by its paths. */
function judgeProxy(proxy: ActiveService, apps: readonly App[], link: Link | undefined, remarks: Remarks): void {
  const { name: service, source, image, volumes } = proxy;
  const servers = apps.filter(({ web }) => web !== undefined).length;
  const isDividing = servers > 1 && !image.includes('traefik');
  const isSite = link !== undefined && hasOpenCaveat(link) && servers <= 2;
  const servesFiles = volumes.some(({ target }) => /static|media|public/.test(target));
  remarks.leaveOut(
    source,
    `The proxy ${service}, because the cluster's own routers take its place${servesFiles ? '. The app has to serve its static files itself' : ''}`,
    { isForApiCallers: true },
  );
  if (hasAccessRules(proxy, apps)) remarks.refuse(source, describeOpened(service, isDividing));
  else if (isDividing && !isSite)
    remarks.refuse(
      source,
      `The proxy ${service} divides the requests between several apps, but its configuration file is mounted from your computer, so the nodes don't have it. Give the proxy a Dockerfile that copies that file into its image.`,
    );
}

/** An image that is not known as a proxy may still be one. */
function warnOfOtherEntrances([main, ...others]: readonly App[], remarks: Remarks): void {
  if (main?.web === undefined || isPublished(main)) return;
  for (const app of others) {
    const [service] = app.services;
    if (service === undefined || app.isApi === true || uses(main.services, service)) continue;
    const isServer = service.volumes.some(({ target }) => isServerConfiguration(target));
    if (isServer || (isPublished(app) && main.services.some((each) => uses(app.services, each))))
      remarks.warn(
        service.source,
        `In the Compose file, the service ${service.name} may be the only way for visitors to reach ${main.key}. In the cluster they reach it directly, so no password or rule of that service protects it.`,
      );
  }
}

/** Beside PostgreSQL, a store that no app names is only an option. */
function judgeOtherStore(store: ActiveService, apps: readonly App[], hasPostgres: boolean, remarks: Remarks): void {
  const { name: service, source, hosts } = store;
  const image = shortName(store.image);
  const isNamed = apps.some(
    ({ services, variables }) => uses(services, store) || variables.some((each) => hosts.includes(hostOf(each) ?? '')),
  );
  if (hasPostgres && !isNamed) remarks.leaveOut(source, `The service ${service}, which no app refers to`);
  else
    remarks.refuse(
      source,
      `The service ${service} (${image || 'a data store'}) can't run here: apps have no disk of their own, and get only HTTP requests. Use PostgreSQL, Redis or a shared folder, or run it outside the cluster.`,
    );
}

/** A variable gets the address that the cluster has, but a command runs as it is written. */
function warnOfHostInCommands({ role, hosts }: ActiveService, { processes: { types, release }, sheet }: App): void {
  const store = role === 'postgres' ? 'database' : role === 'redis' ? role : undefined;
  for (const { type, command = '', source } of [...types, ...(release ? [{ ...release, type: 'release' }] : [])]) {
    const named = [...command.matchAll(HOST_IN_COMMAND)].map(([, afterSign, beforePort]) => afterSign ?? beforePort);
    const host = hosts.find((each) => named.includes(each));
    if (host !== undefined)
      sheet.warn(
        source,
        `The ${type} command has the host ${host}, which does not exist in the cluster. ${store === undefined ? 'Remove that part of the command, or give it a server outside the cluster.' : `Change the command so that it takes the address of the ${STORES[store].title} from $${STORES[store].variable}.`}`,
      );
  }
}

export function judgeOtherServices({ others, link }: Arrangement, all: readonly App[], remarks: Remarks): void {
  const apps = all.filter(({ sheet }) => !sheet.isOffered);
  const hasRole = (role: Role): boolean => others.some((each) => each.role === role);
  warnOfOtherEntrances(all, remarks);
  // The proxy that reads the labels may run outside the Compose file.
  const guarded = findGuardedByLabels(apps);
  if (guarded !== undefined && !hasRole('proxy'))
    remarks.refuse(guarded.source, describeOpened('that the labels configure'));
  for (const service of others) {
    const { name, source, role, fields } = service;
    if (role === 'tool') remarks.leaveOut(source, `The service ${name}, which is a tool for development or upkeep`);
    else if (role === 'proxy') judgeProxy(service, apps, link, remarks);
    else if (role === 'store') judgeOtherStore(service, apps, hasRole('postgres'), remarks);
    else
      remarks.leftOut.push(
        ...noteUnusedKeys(
          fields.filter((key) => key === 'command' || key === 'build'),
          source,
          name,
        ),
      );
    for (const app of apps) warnOfHostInCommands(service, app);
  }
}
