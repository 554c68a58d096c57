/** Which apps get a PostgreSQL database or a Redis. */
import { DATABASE_VARIABLE } from '../../../../model/database';
import { REDIS_VARIABLE } from '../../../../model/redis';
import { findHost } from '../../../env/hosts';
import { CONFIGURATION, findPackage, findText, type Code, type Sign } from '../../facts/code';
import { findHostedDriver, findStore, QUEUES, REDIS } from '../../frameworks/libraries';
import type { Service } from '../read/service';
import type { Variable } from '../read/variables';
import { editOf, inFolder, isMain, propose, refuse, sendsOwn, type App } from './app';
import { leaveOut, type Finding, type Proposal } from './findings';
import { uses } from './parts';
import { writtenOf } from './value';
import { hostOf, isAbout, isRemote, sampleOf, type Store } from './valueSigns';
import type { LayoutWithTables } from './tables';

export const STORES = {
  database: { role: 'postgres', variable: DATABASE_VARIABLE, addon: /postgres/ },
  redis: { role: 'redis', variable: REDIS_VARIABLE, addon: /redis|valkey/ },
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

/** The value with which the user has pointed the app to a server outside the cluster, unless another points to one that is replaced. */
export function findOwnServer(app: App, isStore: (name: string, text: string) => boolean): string | undefined {
  const written = app.variables.flatMap((each) => {
    const text = writtenOf(each, sendsOwn(app)) ?? '';
    return isStore(each.name, text) && findHost(each.name, text) !== undefined ? { name: each.name, text } : [];
  });
  return written.every(({ name, text }) => isRemote(name, text, app.allHosts)) ? written[0]?.name : undefined;
}

/** Up to version 0.6.0, every list of packages counted. An app keeps the store that it has got for one of them. */
function codeFor(app: App, store: Store): Code {
  const { code } = app.needs;
  const isKept = hasStore(app, store) || editOf(app, STORES[store].role).isChosen === true;
  return isKept ? { ...code, packages: [...code.packages, ...(code.notInstalled ?? [])] } : code;
}

const hasStore = ({ found }: App, store: Store): boolean =>
  (store === 'database' ? found?.hasDatabase : found?.hasRedis) === true;

/** An add-on or a package that can't work without the store. */
function findRequirement(app: App, store: Store): Sign | undefined {
  const code = codeFor(app, store);
  const addon = findAddon(app, STORES[store].addon);
  if (store === 'redis') return addon ?? findPackage(code, QUEUES);
  const client = findStore(code, app.needs.ask);
  return addon ?? (client?.kind === 'postgres' ? client : undefined);
}

const findLibrary = (app: App, store: Store): Sign | undefined =>
  findRequirement(app, store) ?? (store === 'redis' ? findPackage(codeFor(app, store), REDIS) : undefined);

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

function findOwnStore({ app, store }: Need): string | undefined {
  const { variable } = STORES[store];
  if (app.found?.configNames.includes(variable) === true) return variable;
  return findOwnServer(app, (name, text) => name === variable || isAbout(store, name, text));
}

export const furtherDatabasesOf = ({ needs }: App): readonly string[] => needs.ask('furtherDatabases')[0]?.value ?? [];

function proposeStore(need: Need, hasVectorInSql: boolean): { readonly proposal: Proposal } {
  const { app, store, service, library, source } = need;
  const isDatabase = store === 'database';
  const isDone = hasStore(app, store);
  const ownServer = isDone ? undefined : findOwnStore(need);
  const isLikely = isLikelyUsed(need);
  const furtherNames = isDatabase ? furtherDatabasesOf(app) : [];
  const hasVector =
    isDatabase &&
    (hasVectorInSql ||
      service?.image.includes('vector') === true ||
      findPackage(app.needs.code, 'pgvector') !== undefined);
  return propose(app, STORES[store].role, {
    step: isDatabase ? { kind: 'database', names: furtherNames, hasVector } : { kind: 'redis' },
    reason: {
      kind: 'store',
      store,
      furtherNames,
      hasVector,
      ownServer,
      service: service?.name,
      library: library?.sign,
      isLikely,
    },
    source,
    isDone,
    isChosen: isDone || (isLikely && ownServer === undefined),
  });
}

/** The code names a host, although it reads no value for the store. */
function refuseHostInCode({ app, store, service }: Need): Finding[] {
  const hosts = service?.hosts ?? [];
  const read = app.variables.filter(({ isRead }) => isRead === true);
  if (read.some((each) => isAbout(store, each.name, sampleOf(each), hosts.includes(hostOf(each) ?? '')))) return [];
  const { role } = STORES[store];
  const names = hosts.filter((host) => /^[\w-]+$/.test(host));
  const local = String.raw`localhost|127\.0\.0\.1`;
  const inUrl = String.raw`["']${role}[\w+]*://(?:[^\s/"']{1,200}@)?(?:${[...names, local].join('|')})["':/]`;
  const asHost = String.raw`\bhost["']? ?[:=] ?["'](?:${[...names, `(?:${local})(?<=${role}[^]{0,300})`].join('|')})["']`;
  const found = findText(app.needs.code, CONFIGURATION, new RegExp(`${inUrl}|${asHost}`, 'i'));
  // In other files, such a host is mostly a default that the environment overrides.
  const place = found.find(({ source }) => /\.(?:py|[cm]?[jt]s)$/.test(source))?.place;
  return place === undefined ? [] : [refuse(app, { kind: 'hostInCode', source: inFolder(app, place), store })];
}

function leaveOutExtension({ service, source }: Need): Finding[] {
  const name = /postgis|timescale/.exec(service?.image ?? '')?.[0];
  return name === undefined ? [] : [leaveOut({ kind: 'extension', source, name })];
}

const refuseSecondServices = ({ app, store, service, source }: Need, services: readonly Service[]): Finding[] =>
  services
    .filter((other) => other !== service && !other.image.includes('bouncer') && uses(app.services, other))
    .map(({ name }) => refuse(app, { kind: 'secondStore', source, store, service: name, app: app.name }));

/** `owners` are the apps that have the store afterwards. A service goes to the first app that needs it. */
export function assignStore(store: Store, apps: readonly App[], { others, parts, tableFiles }: LayoutWithTables) {
  const services = others.filter(({ role }) => role === STORES[store].role);
  const owners: App[] = [];
  const findings: Finding[] = [];
  // A site's data belongs to its API, whatever packages its pages list.
  const servers = apps
    .filter((app) => app.isStatic !== true)
    .sort((a, b) => Number(b.isApi ?? false) - Number(a.isApi ?? false));
  for (const need of listNeeds(store, servers, services, parts.length === 1)) {
    const { app, service, source } = need;
    const owner = owners[0]?.name;
    if (service !== undefined && owner !== undefined) {
      findings.push(refuse(app, { kind: 'sharedStore', source, store, service: service.name, app: app.name, owner }));
      continue;
    }
    const line = proposeStore(
      need,
      tableFiles.sql.some(({ hasVector }) => hasVector),
    );
    findings.push(line);
    if (!line.proposal.isChosen && !line.proposal.isDone) continue;
    if (owner !== undefined && owners[0]?.isApi === true && isMain(app))
      findings.push(refuse(app, { kind: 'storeOfApi', source, store, app: app.name, owner }));
    owners.push(app);
    findings.push(...refuseHostInCode(need), ...leaveOutExtension(need), ...refuseSecondServices(need, services));
  }
  return { store, owners, findings };
}
