/** The lines of a plan about data: databases, Redis, shared folders, and what the cluster can't keep. */
import { DATABASE_VARIABLE } from '../../model/databases';
import { REDIS_VARIABLE } from '../../model/redis';
import type { Sign } from '../signs';
import type { App } from './app';
import type { Service } from './compose';
import { uses, type Facts } from './parts';
import type { Note, Situation } from './plan';
import { findVolumes } from './processes';
import { shortName } from './roles';
import { hostOf, sampleOf } from './valueRules';

const STORES = {
  postgres: { title: 'PostgreSQL database', variable: DATABASE_VARIABLE, url: /^(?:jdbc:|)postgres/ },
  redis: { title: 'Redis', variable: REDIS_VARIABLE, url: /^rediss?:/ },
} as const;

/** Returns the apps that have the store afterwards. A service goes to the first app that needs it. */
export function addStores(role: keyof typeof STORES, apps: readonly App[], { others, parts }: Facts): Set<App> {
  const { title, variable, url } = STORES[role];
  const services = others.filter((other) => other.role === role);
  const libraryOf = ({ needs }: App): Sign | undefined =>
    role === 'postgres' ? needs.postgres : (needs.queue ?? needs.redis);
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
    // A framework may bring its client along, so that only the example of the configuration shows the need.
    const isAsked = (each: (typeof app.all)[number]): boolean =>
      url.test(sampleOf(each)) ||
      (each.name === DATABASE_VARIABLE &&
        role === 'postgres' &&
        each.example === '' &&
        (needs.sqlite ?? needs.otherStore) === undefined);
    const value =
      parts.length === 1
        ? app.all.find((each) => (each.example ?? each.value ?? each.own) !== undefined && isAsked(each))
        : undefined;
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
    const isDone = (role === 'postgres' ? found?.hasDatabase : found?.hasRedis) === true;
    const hasOwn = !isDone && found?.configNames.includes(variable) === true;
    // Many apps only use a Redis if they have one.
    const isLikely =
      role === 'postgres' ||
      service !== undefined ||
      needs.queue !== undefined ||
      (others.length === 0 && (needs.worker ?? value) !== undefined);
    const names = needs.furtherNames ?? [];
    const reason =
      service === undefined ? library && `, for ${library.sign}` : `, in place of the service ${service.name}`;
    const what = role === 'postgres' && names.length > 0 ? `${title}s: the app's own, ${names.join(', ')}` : title;
    const hasVector = service?.image.includes('vector') === true;
    const step = role === 'postgres' ? ({ kind: 'database', names, hasVector } as const) : ({ kind: 'redis' } as const);
    const text = hasOwn
      ? `${what}, in place of your own ${variable}`
      : `${what}${hasVector ? ' with pgvector' : ''}${reason ?? ''}`;
    if (app.add(role, step, text, source, { isDone, isChosen: isLikely && !hasOwn }) || isDone) having.add(app);
    const fixed = needs.fixedHosts?.find(({ sign }) => having.has(app) && service?.hosts.includes(sign) === true);
    if (fixed !== undefined)
      app.refuse(
        `The code connects to the host ${fixed.sign}, but the ${title} has its own address and password. Read them from ${variable}.`,
        app.inFolder(fixed.source),
      );
    const extension = having.has(app) ? /postgis|timescale/.exec(service?.image ?? '')?.[0] : undefined;
    // A published image usually works without it.
    if (extension !== undefined && app.build === undefined)
      app.leaveOut(`The extension ${extension}, which the cluster's PostgreSQL lacks`, source);
    else if (extension !== undefined) app.refuse(`The cluster's PostgreSQL lacks the extension ${extension}.`, source);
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

export function addStorage(app: App, hasDatabase: boolean, { lacksBucket = false }: Situation): void {
  const { needs, found } = app;
  const volumes = findVolumes(app, hasDatabase);
  const hasOwnStore = hasDatabase || found?.configNames.includes(DATABASE_VARIABLE) === true;
  for (const { text, source } of volumes.leftOut) app.leaveOut(text, source);
  for (const { text, source } of volumes.refusals) app.refuse(text, source);
  if (!hasOwnStore && needs.otherStore !== undefined)
    app.refuse(
      `The app uses ${needs.otherStore.sign}, but PostgreSQL is the only database that the cluster keeps when nodes fail. Switch to it, or use a database outside the cluster.`,
      app.inFolder(needs.otherStore.source),
    );
  else if (!hasOwnStore && needs.sqlite !== undefined && needs.postgres === undefined)
    app.refuse(
      `The app uses SQLite (${needs.sqlite.sign}). Each process would have its own file, and lose it at every deploy. Switch to PostgreSQL.`,
      app.inFolder(needs.sqlite.source),
    );
  const { uploads } = needs;
  const path = app.edit('folder').text ?? volumes.folder?.path ?? uploads?.path;
  const source = volumes.folder?.source ?? app.inFolder(uploads?.source ?? '');
  const isDone = found?.hasFolder === true;
  const reason = volumes.folder === undefined ? `for ${uploads?.sign ?? ''}` : 'in place of a volume';
  if (path === undefined && uploads === undefined) return;
  const text = `Shared folder${path === undefined ? ', whose path you have to enter' : ` at ${path}`}, ${reason}${lacksBucket && !isDone ? '. It needs a bucket: run Add Shared Folder' : ''}`;
  app.add('folder', { kind: 'folder', path: path ?? '' }, text, source, {
    isDone,
    isChosen: isDone || (path !== undefined && !lacksBucket),
  });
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
  }
}
