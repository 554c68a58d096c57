/** The lines of a plan about data: databases, Redis, shared folders, and what the cluster can't keep. */
import path from 'node:path';
import { DATABASE_VARIABLE } from '../../model/database';
import { REDIS_VARIABLE } from '../../model/redis';
import { folderPathProblem } from '../../model/folders';
import { CONFIGURATION, findPackage, findText, type Sign } from '../facts/code';
import { findStore, findUploads, QUEUES, REDIS, findHostedDriver } from '../frameworks/libraries';
import type { App } from './app';
import type { Service } from './compose';
import { uses, type Facts } from './parts';
import type { Note, Situation } from './plan';
import { shortName } from './roles';
import { findHost, hostOf, isAbout, sampleOf, type Store } from './valueRules';
import { isRemote, writtenOf } from './values';
import { findVolumes } from './volumes';
import { noteUnusedKeys } from '../facts/unusedKeys';

const STORES = {
  database: { role: 'postgres', title: 'PostgreSQL database', variable: DATABASE_VARIABLE, addon: /postgres/ },
  redis: { role: 'redis', title: 'Redis', variable: REDIS_VARIABLE, addon: /redis|valkey/ },
} as const;
const OTHER_ADDON = /mysql|jawsdb|cleardb|maria|mongo/;

const findAddon = ({ needs }: App, pattern: RegExp): Sign | undefined =>
  needs.appJson?.addons.flatMap((sign) => (pattern.test(sign) ? { sign, source: 'app.json' } : []))[0];

/** The value with which the user has pointed the app to a server outside the cluster, unless another points to one that is replaced. */
export function findOwnServer(app: App, isStore: (name: string, text: string) => boolean): string | undefined {
  const written = app.all.flatMap((each) => {
    const text = writtenOf(each, app.edit('own').isChosen === true) ?? '';
    return isStore(each.name, text) && findHost(each.name, text) !== undefined ? { ...each, text } : [];
  });
  return written.every(({ name, text }) => isRemote(name, text, new Set(app.allHosts))) ? written[0]?.name : undefined;
}

/** A host that the code names, although it reads no value for the store. */
function findFixedHost({ all, needs }: App, store: Store, hosts: readonly string[]): string | undefined {
  const read = all.filter(({ isRead }) => isRead === true);
  if (read.some((each) => isAbout(store, each.name, sampleOf(each), hosts.includes(hostOf(each) ?? ''))))
    return undefined;
  const { role } = STORES[store];
  const names = hosts.filter((host) => /^[\w-]+$/.test(host));
  const local = String.raw`localhost|127\.0\.0\.1`;
  const inUrl = String.raw`["']${role}[\w+]*://(?:[^\s/"']{1,200}@)?(?:${[...names, local].join('|')})["':/]`;
  const asHost = String.raw`\bhost["']? ?[:=] ?["'](?:${[...names, `(?:${local})(?<=${role}[^]{0,300})`].join('|')})["']`;
  const found = findText(needs.code, CONFIGURATION, new RegExp(`${inUrl}|${asHost}`, 'i'));
  // In other files, such a host is mostly a default that the environment overrides.
  return found.find(({ source }) => /\.(?:py|[cm]?[jt]s)$/.test(source))?.place;
}

/** Returns the apps that have the store afterwards. A service goes to the first app that needs it. */
export function addStores(store: Store, apps: readonly App[], { others, parts }: Facts): Set<App> {
  const { role, title, variable, addon } = STORES[store];
  const services = others.filter((other) => other.role === role);
  const neededOf = (app: App): Sign | undefined => {
    const { code, ask } = app.needs;
    const client =
      store === 'redis' ? findPackage(code, QUEUES) : [findStore(code, ask)].find((each) => each?.kind === 'postgres');
    return findAddon(app, addon) ?? client;
  };
  // A second Dockerfile in one folder need not use the folder's packages.
  const hasOwnCode = (app: App): boolean => apps.find(({ build }) => build?.place === app.build?.place) === app;
  const libraryOf = (app: App): Sign | undefined =>
    hasOwnCode(app) || isNamed(app)
      ? (neededOf(app) ?? (store === 'redis' ? findPackage(app.needs.code, REDIS) : undefined))
      : undefined;
  const isNamed = (app: App): boolean => services.some((service) => uses(app.services, service));
  const sure = apps.filter((app) => libraryOf(app) !== undefined || (app.build === undefined && isNamed(app)));
  const users =
    sure.length > 0 ? sure : apps.filter((app) => isNamed(app) || (services.length > 0 && parts.length === 1));
  const having = new Set<App>();
  for (const app of apps) {
    const { needs, found, name } = app;
    const library = libraryOf(app);
    const service = users.includes(app)
      ? (services.find((each) => uses(app.services, each)) ?? services[0])
      : undefined;
    // A framework may bring its client along, so that only the configuration shows the need.
    const value = app.all.find(
      (each) =>
        parts.length === 1 && sampleOf({ ...each, fallback: '' }).startsWith(role) && sampleOf(each).includes('://'),
    );
    const source = service?.source ?? (library && app.inFolder(library.source)) ?? value?.source;
    if (source === undefined) continue;
    const [owner] = having;
    if (service !== undefined && owner !== undefined) {
      app.refuse(
        `${name} and ${owner.name} share the service ${service.name}, but a ${title} belongs to one app. Build both from one Dockerfile.`,
        source,
      );
      continue;
    }
    const isDone = (store === 'database' ? found?.hasDatabase : found?.hasRedis) === true;
    const own =
      found?.configNames.includes(variable) === true
        ? variable
        : findOwnServer(app, (key, text) => key === variable || isAbout(store, key, text));
    // Many apps only use a Redis if they have one.
    const isLikely =
      store === 'database'
        ? findHostedDriver(needs.code) === undefined
        : (service ?? neededOf(app) ?? value ?? needs.ask('worker')[0]) !== undefined;
    const names = needs.ask('furtherDatabases')[0]?.value ?? [];
    const reason =
      service === undefined ? library && `, for ${library.sign}` : `, in place of the service ${service.name}`;
    const what = store === 'database' && names.length > 0 ? `${title}s: the app's own, ${names.join(', ')}` : title;
    const hasVector = service?.image.includes('vector') === true || findPackage(needs.code, 'pgvector') !== undefined;
    const step =
      store === 'database' ? ({ kind: 'database', names, hasVector } as const) : ({ kind: 'redis' } as const);
    const text =
      own !== undefined && !isDone
        ? `${what}, in place of your own ${own}`
        : `${what}${hasVector && store === 'database' ? ' with pgvector' : ''}${reason ?? ''}${isLikely ? '' : '. It is only offered: add it if the app needs one'}`;
    if (!app.add(role, step, text, source, { isDone, isChosen: isDone || (isLikely && own === undefined) }) && !isDone)
      continue;
    having.add(app);
    const fixed = findFixedHost(app, store, service?.hosts ?? []);
    if (fixed !== undefined)
      app.refuse(
        `The code names the host of its ${title}, but the cluster's has another address and password. Read ${variable} in this line.`,
        app.inFolder(fixed),
      );
    const extension = /postgis|timescale/.exec(service?.image ?? '')?.[0];
    if (extension !== undefined)
      app.leaveOut(
        `The extension ${extension}, which the cluster's PostgreSQL lacks. A migration that needs it fails`,
        source,
      );
    for (const other of services.filter(
      (each) => each !== service && !each.image.includes('bouncer') && uses(app.services, each),
    ))
      app.refuse(
        `${name} also uses the service ${other.name}, but its values would point to the same ${title}.`,
        source,
      );
  }
  return having;
}

/** A VOLUME, or the folder of a library. `path` is where the files go in the container, if that is known. */
export function findUploadFolder({ code, ask, image }: App['needs']): (Sign & { path?: string }) | undefined {
  // An app with SQLite tends to keep that beside its uploads, as Rails does.
  if (findStore(code, ask)?.kind === 'sqlite') return undefined;
  const library = findUploads(code, ask);
  const top =
    library &&
    image
      .placesOf(library.source)
      .find((place) => place.endsWith(`/${library.source}`))
      ?.slice(0, -library.source.length);
  const usual = library && path.posix.resolve(top ?? image.workDir, library.path);
  const declared = image.last('VOLUME').map((volume) => path.posix.resolve(image.workDir, volume))[0];
  const isOfLibrary = declared === undefined || (usual !== undefined && declared.startsWith(`${usual}/`));
  const [found, place = '$'] = isOfLibrary ? [library, usual] : [{ sign: 'a VOLUME', source: 'Dockerfile' }, declared];
  const isValid = !place.includes('$') && image.isKnown(place) && folderPathProblem(place) === undefined;
  return found && { sign: found.sign, source: found.source, ...(isValid && { path: place }) };
}

export function addStorage(app: App, hasDatabase: boolean, { lacksBucket = false }: Situation): void {
  const { needs, found } = app;
  const volumes = findVolumes(app, hasDatabase);
  const isElsewhere = (name: string, text = ''): boolean =>
    /^(?:(?:DATABASE|POSTGRES)_URL|MONGO\w*UR[LI]|(?:DB|MYSQL)_HOST)$/.test(name) ||
    /^(?:mongo|mysql|postgres)/.test(text);
  const hasOwnStore =
    hasDatabase ||
    found?.configNames.some((name) => isElsewhere(name)) === true ||
    findOwnServer(app, isElsewhere) !== undefined;
  const store = findStore(needs.code, needs.ask);
  const other = findAddon(app, OTHER_ADDON) ?? (store?.kind === 'other' ? store : undefined);
  for (const name of needs.appJson?.addons ?? [])
    if (![STORES.database.addon, STORES.redis.addon, OTHER_ADDON].some((pattern) => pattern.test(name)))
      app.leaveOut(`The add-on ${name}, which only Heroku has`, 'app.json');
  const named = needs.ask('edits').flatMap(({ value }) => value.map(({ source }) => source));
  const driver = findHostedDriver(needs.code);
  if (driver !== undefined && (hasDatabase || !hasOwnStore))
    app.refuse(
      `The app uses ${driver.sign}, which speaks HTTPS or WebSocket and can't reach the cluster's PostgreSQL. Switch to pg, or give the app your own ${DATABASE_VARIABLE}.`,
      app.inFolder(driver.source),
    );
  else if (!hasOwnStore && other !== undefined)
    app.refuse(
      `The app uses ${other.sign}, but PostgreSQL is the only database that the cluster keeps when nodes fail. Switch to it, or use a database outside the cluster.`,
      app.inFolder(other.source),
    );
  else if (!hasOwnStore && store?.kind === 'sqlite' && !named.includes(store.source))
    app.refuse(
      `The app uses SQLite (${store.sign}). Each process would have its own file, and lose it at every deploy. Switch to PostgreSQL.`,
      app.inFolder(store.source),
    );
  const uploads = findUploadFolder(needs);
  const place = app.edit('folder').text ?? volumes?.path ?? uploads?.path;
  const source = volumes?.source ?? app.inFolder(uploads?.source ?? '');
  const isDone = found?.hasFolder === true;
  if (place === undefined && uploads === undefined) return;
  const isChosen = isDone || (place !== undefined && !lacksBucket);
  const reason = volumes === undefined ? `for ${uploads?.sign ?? ''}` : 'in place of a volume';
  const advice = lacksBucket ? 'It needs a bucket: run Add Shared Folder. ' : '';
  const text = `Shared folder${place === undefined ? ', whose path you have to enter' : ` at ${place}`}, ${reason}`;
  app.add(
    'folder',
    { kind: 'folder', path: place ?? '' },
    isChosen ? text : `${text}. ${advice}Without it, files there are lost at each deploy`,
    source,
    { isDone, isChosen },
  );
  if (!isChosen && volumes !== undefined)
    app.refuse(
      `The files in ${volumes.path} would be lost at each deploy. Create ${app.name}, and run Add Shared Folder, which needs a bucket.`,
      source,
    );
}

/** The services that become nothing. */
export function noteOthers(
  { others }: Facts,
  apps: readonly App[],
  { leftOut, refusals }: { leftOut: Note[]; refusals: Note[] },
): void {
  const hasPostgres = others.some(({ role }) => role === 'postgres');
  const isNeeded = (service: Service): boolean =>
    apps.some(
      ({ services, all }) => uses(services, service) || all.some((each) => service.hosts.includes(hostOf(each) ?? '')),
    );
  for (const service of others) {
    const { name, role, source, image, volumes } = service;
    const note = (notes: Note[], text: string): number => notes.push({ text, source });
    if (role === 'postgres' || role === 'redis') {
      const ofServer = service.fields.filter((key) => key === 'command' || key === 'build');
      leftOut.push(...noteUnusedKeys(ofServer, source, name));
    }
    if (role === 'tool') note(leftOut, `The service ${name}, which is a tool for development or upkeep`);
    else if (role === 'proxy' && apps.filter(({ web }) => web !== undefined).length > 1 && !image.includes('traefik'))
      note(
        refusals,
        `The proxy ${name} divides the requests between several apps by a file that nodes don't have. Copy that file in with a Dockerfile.`,
      );
    else if (role === 'proxy')
      note(
        leftOut,
        `The proxy ${name}, because the cluster has routers${volumes.some(({ target }) => /static|media|public/.test(target)) ? '. The app has to serve its static files itself' : ''}`,
      );
    else if (role === 'store' && (isNeeded(service) || !hasPostgres))
      note(
        refusals,
        `The service ${name} (${shortName(image) || 'a data store'}) can't run here: apps have no disk of their own, and get only HTTP requests. Use PostgreSQL, Redis or a shared folder, or run it outside the cluster.`,
      );
    else if (role === 'store') note(leftOut, `The service ${name}, which no app names`);
    else if (volumes.some(({ target }) => target.includes('initdb')))
      note(
        leftOut,
        `The scripts that the service ${name} runs at its first start. If they create tables, run them with Open psql`,
      );
  }
}
