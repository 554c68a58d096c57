/** Which apps get a PostgreSQL database or a Redis. */
import { DATABASE_VARIABLE } from '../../../core/model/data/database';
import { REDIS_VARIABLE } from '../../../core/model/data/redis';
import { findHost } from '../../../core/deploy/env/hosts';
import { CONFIGURATION, findPackage, findText, type Sign } from '../../../core/deploy/project/facts/code';
import { findHostedDriver, findStore, QUEUES, REDIS } from '../../../core/deploy/project/frameworks/libraries';
import type { Service } from '../read/service';
import type { Variable } from '../read/variables';
import { has, inFolder, type App } from './app';
import { uses } from './parts';
import { envFileValueOf } from './examinedVariable';
import { YES } from '../sheet';
import { hostOf, isAbout, isRemote, sampleOf, type Store } from './variableSigns';
import type { LayoutWithTables } from './tables';
import { draftDatabase } from '../../../core/deploy/file/draft';

export const STORES = {
  database: { title: 'PostgreSQL database', role: 'postgres', variable: DATABASE_VARIABLE, addon: /postgres/ },
  redis: { title: 'Redis', role: 'redis', variable: REDIS_VARIABLE, addon: /redis|valkey/ },
} as const;

/** What shows that an app wants a store. */
interface Need {
  readonly app: App;
  readonly store: Store;
  /** The Compose service that the store replaces. */
  readonly service: Service | undefined;
  readonly library: Sign | undefined;
  /** A framework may bring its client along, so that only the configuration shows the need. */
  readonly url: Variable | undefined;
  readonly source: string;
}

export const findAddon = ({ needs }: App, pattern: RegExp): Sign | undefined =>
  needs.appJson?.addons.flatMap((sign) => (pattern.test(sign) ? { sign, source: 'app.json' } : []))[0];

/** The variable with which the user has pointed the app to a server outside the cluster, unless another points to one that is replaced. */
export function findOwnServer(
  app: App,
  isStore: (name: string, text: string) => boolean,
  textOf = (variable: Variable): string | undefined => variable.value,
): Variable | undefined {
  const written = app.variables.flatMap((variable) => {
    const text = textOf(variable) ?? '';
    return isStore(variable.name, text) && findHost(variable.name, text) !== undefined ? { variable, text } : [];
  });
  const areRemote = written.every(({ variable, text }) => isRemote(variable.name, text, app.allHosts));
  return areRemote ? written[0]?.variable : undefined;
}

/** The same with the values of `.env`. */
export const findServerInEnv = (app: App, isStore: (name: string, text: string) => boolean): Variable | undefined =>
  findOwnServer(app, isStore, (each) => envFileValueOf(each) ?? each.value);

/** The name of the variable that leads to the owner's own server. One in `.env` may be for development, so they are asked. */
function chooseOwnServer(app: App, store: Store, isLikely: boolean): string | undefined {
  const { sheet } = app;
  const { title, variable } = STORES[store];
  const isStore = (name: string, text: string): boolean => name === variable || isAbout(store, name, text);
  const written = findOwnServer(app, isStore);
  if (written !== undefined) return written.name;
  const { name = variable, own } = findServerInEnv(app, isStore) ?? {};
  const isOwn =
    sheet.isOwn(`env/${variable}`) ||
    (isLikely &&
      own !== undefined &&
      sheet.ask(store, {
        title: `${name} in ${own.source} leads to a server outside the cluster. Which ${title} should the app use?`,
        answers: [
          { label: 'A New One in the Cluster', detail: 'It starts empty, and your own server is not touched' },
          { label: 'My Own Server', detail: `The deploy offers to send ${name} from ${own.source}` },
        ],
      }) === YES);
  if (!isOwn) return undefined;
  sheet.write({ env: { [name]: { ask: true } } }, `It is the address of your own ${title}`);
  return name;
}

/** An add-on or a package that can't work without the store. */
function findRequirement(app: App, store: Store): Sign | undefined {
  const { code } = app.needs;
  const addon = findAddon(app, STORES[store].addon);
  if (store === 'redis') return addon ?? findPackage(code, QUEUES);
  const client = findStore(code, app.needs.ask);
  return addon ?? (client?.kind === 'postgres' ? client : undefined);
}

const findLibrary = (app: App, store: Store): Sign | undefined =>
  findRequirement(app, store) ?? (store === 'redis' ? findPackage(app.needs.code, REDIS) : undefined);

function findUrl({ variables }: App, store: Store): Variable | undefined {
  const isUrl = (each: Variable): boolean =>
    sampleOf({ ...each, fallback: '' }).startsWith(STORES[store].role) && sampleOf(each).includes('://');
  return variables.find(isUrl);
}

/** The services go to the apps that have a client for them. If none has, they go to those that name them. */
function listNeeds(store: Store, apps: readonly App[], services: readonly Service[], isAlone: boolean): Need[] {
  const signs = apps.map((app) => {
    const named = services.find((service) => uses(app.services, service));
    // A second Dockerfile in one folder need not use the folder's packages.
    const hasOwnCode = apps.find(({ build }) => build?.place === app.build?.place) === app;
    const library = hasOwnCode || named !== undefined ? findLibrary(app, store) : undefined;
    return { app, named, library, isSure: library !== undefined || (app.build === undefined && named !== undefined) };
  });
  const isAnySure = signs.some(({ isSure }) => isSure);
  return signs.flatMap(({ app, named, library, isSure }) => {
    const isOnlyServer = isAlone || (app.isApi === true && app.services.length === 0);
    const isUser = isAnySure ? isSure : named !== undefined || isOnlyServer;
    const service = isUser ? (named ?? services[0]) : undefined;
    const url = isOnlyServer ? findUrl(app, store) : undefined;
    const source = service?.source ?? (library && inFolder(app, library.source)) ?? url?.source;
    return source === undefined ? [] : { app, store, service, library, url, source };
  });
}

/** Many apps only use a Redis if they have one, and a vendor's driver can't reach the cluster's PostgreSQL. */
function isLikelyUsed({ app, store, service, url }: Need): boolean {
  if (store === 'database') return findHostedDriver(app.needs.code) === undefined;
  return (service ?? findRequirement(app, store) ?? url ?? app.needs.ask('worker')[0]) !== undefined;
}

export const additionalDatabasesOf = ({ needs }: App): readonly string[] =>
  needs.ask('additionalDatabases')[0]?.value ?? [];

/** The code names a host, although it reads no variable for the store. */
function refuseHostInCode({ app, store, service }: Need): void {
  const hosts = service?.hosts ?? [];
  const read = app.variables.filter(({ isRead }) => isRead === true);
  if (read.some((each) => isAbout(store, each.name, sampleOf(each), hosts.includes(hostOf(each) ?? '')))) return;
  const { role } = STORES[store];
  const names = hosts.filter((host) => /^[\w-]+$/.test(host));
  const local = String.raw`localhost|127\.0\.0\.1`;
  const inUrl = String.raw`["']${role}[\w+]*://(?:[^\s/"']{1,200}@)?(?:${[...names, local].join('|')})["':/]`;
  const asHost = String.raw`\bhost["']? ?[:=] ?["'](?:${[...names, `(?:${local})(?<=${role}[^]{0,300})`].join('|')})["']`;
  const found = findText(app.needs.code, CONFIGURATION, new RegExp(`${inUrl}|${asHost}`, 'i'));
  // In other files, such a host is mostly a default that the environment overrides.
  const place = found.find(({ source }) => /\.(?:py|[cm]?[jt]s)$/.test(source))?.place;
  if (place !== undefined)
    app.sheet.refuse(
      inFolder(app, place),
      `The host of the ${STORES[store].title} is written in the code, but the one in the cluster has another address and password. Change this line so that it reads ${STORES[store].variable}.`,
    );
}

function writeStore(need: Need, hasVectorInSql: boolean): void {
  const { app, store, service, library } = need;
  const sign = service === undefined ? library?.sign : `the service ${service.name}`;
  const source = sign === undefined ? need.source : `${sign} in ${need.source}`;
  const ownServer = chooseOwnServer(app, store, isLikelyUsed(need));
  const hasVector =
    hasVectorInSql ||
    service?.image.includes('vector') === true ||
    findPackage(app.needs.code, 'pgvector') !== undefined;
  const keys = store === 'redis' ? { redis: true } : { database: draftDatabase(additionalDatabasesOf(app), hasVector) };
  if (ownServer !== undefined) app.sheet.writeUnless(`${ownServer} names a server of your own`, keys, source);
  else app.sheet.writeUnless(isLikelyUsed(need) ? undefined : 'the app may not need it', keys, source);
}

/** A service goes to the first app that needs it. */
export function assignStore(store: Store, apps: readonly App[], { others, parts, tableFiles }: LayoutWithTables): void {
  const services = others.filter(({ role }) => role === STORES[store].role);
  // A site's data belongs to its API, whatever packages its front end lists.
  const servers = apps
    .filter((app) => app.isStatic !== true)
    .sort((a, b) => Number(b.isApi ?? false) - Number(a.isApi ?? false));
  for (const need of listNeeds(store, servers, services, parts.length === 1)) {
    const { app, service, source } = need;
    const owner = servers.find((each) => has(each, store));
    if (service !== undefined && owner !== undefined) {
      app.sheet.refuse(
        source,
        `${app.key} and ${owner.key} share the service ${service.name}, but a ${STORES[store].title} belongs to one app. Build both from one Dockerfile.`,
      );
      continue;
    }
    writeStore(
      need,
      tableFiles.sql.some(({ hasVector }) => hasVector),
    );
    if (!has(app, store)) continue;
    if (owner?.isApi === true && app.isMain)
      app.sheet.refuse(
        source,
        `${app.key} and ${owner.key} both use a ${STORES[store].title}, but each gets its own. If they need the same data, build both from one Dockerfile.`,
      );
    refuseHostInCode(need);
    const name = /postgis|timescale/.exec(service?.image ?? '')?.[0];
    if (name !== undefined)
      app.sheet.leaveOut(
        source,
        `The extension ${name}, which the cluster's PostgreSQL lacks. A migration that needs it fails`,
      );
    for (const other of services)
      if (other !== service && !other.image.includes('bouncer') && uses(app.services, other))
        app.sheet.refuse(
          source,
          `${app.key} also uses the service ${other.name}, but the plan would point the variables for both services to the same ${STORES[store].title}.`,
        );
  }
}
