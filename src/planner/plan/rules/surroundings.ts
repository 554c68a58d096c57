/** What the variables of an app can point to, once the apps and their stores are chosen. */
import { referenceTo as refer } from '../../../core/deploy/file/references';
import { isPublicName } from '../../../core/model/apps/buildVariables';
import { variableOf } from '../../../core/model/data/databaseNames';
import { REDIS_VARIABLE } from '../../../core/model/data/redis';
import { findUses, namesWithDefault } from '../../../core/deploy/dockerfile/buildVariables';
import { readPorts } from '../../../core/deploy/dockerfile/exposedPorts';
import { parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import { ENV_FILES } from '../../../core/deploy/source/publicVariables';
import type { ActiveService } from '../read/files';
import { has, isPrivateApp, type App } from './app';
import { additionalDatabasesOf } from './stores';
import type { Destination, Surroundings } from './examinedVariable';
import { COMMON_VARIABLES, sampleOf, type Store } from './variableSigns';

/** What all apps of the folder share. */
export interface Network extends Pick<Surroundings, 'hosts' | 'localPorts' | 'site'> {
  /** The apps that are deployed. */
  readonly apps: readonly App[];
}

function destinationOf({ role }: ActiveService): Destination {
  if (role === 'postgres') return 'database';
  return role === 'redis' ? role : 'gone';
}

/** The ports at which the app answers on the developer's computer. */
function localPortsOf({ web, variables, build }: App): string[] {
  if (web !== undefined) return web.ports.map(({ published }) => published).filter(Boolean);
  const named = variables.find(({ name }) => name === 'PORT');
  return [sampleOf(named ?? { name: 'PORT' }) || String(readPorts(build?.text ?? '', true).port)];
}

/** `apps` are those of `all` that are deployed. */
export function mapNetwork(all: readonly App[], apps: readonly App[], others: readonly ActiveService[]): Network {
  const hosts = new Map<string, Destination>();
  for (const service of others) for (const host of service.hosts) hosts.set(host, destinationOf(service));
  for (const app of all)
    for (const host of app.services.flatMap((service) => service.hosts))
      hosts.set(host, apps.includes(app) ? { app: app.key } : 'gone');
  // Of two apps with one port, the first counts.
  const ports = apps
    .toReversed()
    .flatMap((app) => localPortsOf(app).map((port) => [port, { app: app.key, isPrivate: isPrivateApp(app) }] as const));
  return { apps, hosts, localPorts: new Map(ports) };
}

function findBuiltIn({ needs: { ownVariables, image, copiedFiles } }: App): Set<string> {
  const inFiles = ownVariables.filter(({ name, source }) => isPublicName(name) && ENV_FILES.includes(source));
  const uses = findUses(
    parseDockerfile(image.text),
    inFiles.map(({ name }) => name),
  );
  const copied = inFiles.filter(({ source }) => copiedFiles.includes(source));
  const withDefault = namesWithDefault(uses);
  return new Set([...uses, ...copied].map(({ name }) => name).filter((name) => !withDefault.includes(name)));
}

export function surroundingsOf(app: App, { apps, hosts, localPorts, site }: Network): Surroundings {
  const stores = (['database', 'redis'] as const).filter((store) => has(app, store));
  const variablesOf = (store: Store): string[] =>
    store === 'redis' ? [REDIS_VARIABLE] : ['', ...additionalDatabasesOf(app)].map(variableOf);
  const meanings = [COMMON_VARIABLES, ...app.needs.ask('values').map(({ value }) => value)];

  return {
    app: app.key,
    needs: app.needs,
    apiNeeds: apps.find(({ key }) => key === site?.api)?.needs,
    builtIn: findBuiltIn(app),
    port: app.processes.port ?? readPorts(app.needs.image.text, true).port,
    stores,
    provided: stores.flatMap(variablesOf),
    hosts,
    localPorts,
    site,
    internalHosts: apps.length > 1 ? [refer(app.key, 'internalHost'), ...(app.web?.hosts.slice(0, 1) ?? [])] : [],
    meanings: new Map(meanings.flatMap((each) => Object.entries(each))),
    variables: new Map(app.variables.map((each) => [each.name, each])),
  };
}
