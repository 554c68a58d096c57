import { badRequest, SchedulerError } from './errors';
import { checkHealth, HealthError } from './healthCheck';
import type { Platform } from './platform';
import type { JobState } from './scheduler';
import type { Job } from './unitTemplate';
import { buildOf, configOf, jobOf, latestRelease, processesOf } from './queries';
import type { App, Build, Container, Tables } from './tables';
import { reportIfUnexpected } from '../../../unexpected';

/** A typing error such as `web=100000000` must not fill the memory that all clusters share. */
const MAX_PROCESSES = 1000;

/** Changes the number of processes. Types that are not named keep theirs. @throws Refusal */
export async function scale(
  platform: Platform,
  { app, user, structure }: { readonly app: App; readonly user: string; readonly structure: App['structure'] },
): Promise<void> {
  const { database } = platform;
  const tables = database.read();
  const build = buildOf(tables, latestRelease(tables, app.id));
  if (build === undefined) throw badRequest('No build associated with this release');
  const unknown = Object.keys(structure).find((type) => type !== 'cmd' && build.procfile[type] === undefined);
  if (unknown !== undefined) throw badRequest(`Container type ${unknown} does not exist in application`);
  if (Object.values(structure).some((count) => count > MAX_PROCESSES)) {
    throw badRequest(`The practice cloud runs up to ${MAX_PROCESSES} processes of a type`);
  }
  const words = Object.entries(structure).map(([type, count]) => `${type}=${count}`);
  platform.log(app.id, `${user} scaled containers ${words.join(' ')}`);

  const { toAdd, toRemove } = database.change((current) => planScale(platform, current, { app, structure }));
  await startContainers(platform, app.id, toAdd);
  await destroyContainers(platform, app.id, toRemove);
  database.change((current) => {
    const counts: Record<string, number> = { ...structure };
    const containers = processesOf(current, app.id);
    for (const { type } of containers) counts[type] = containers.filter((one) => one.type === type).length;
    const stored = current.apps.find(({ id }) => id === app.id);
    if (stored !== undefined) Object.assign(stored, { structure: counts, updated: platform.now() });
  });
}

function planScale(
  platform: Platform,
  tables: Tables,
  { app, structure }: { readonly app: App; readonly structure: App['structure'] },
): { toAdd: Container[]; toRemove: Container[] } {
  const { version } = latestRelease(tables, app.id);
  const toAdd: Container[] = [];
  const toRemove: Container[] = [];
  for (const [type, wanted] of Object.entries(structure)) {
    const existing = processesOf(tables, app.id).filter((container) => container.type === type);
    toRemove.push(...existing.slice(wanted).reverse());
    const highest = Math.max(0, ...existing.map(({ num }) => num));
    for (let number = 1; number <= wanted - existing.length; number += 1) {
      toAdd.push({ ...platform.record(app.owner), app: app.id, version, type, num: highest + number });
    }
  }
  tables.containers.push(...toAdd);
  return { toAdd, toRemove };
}

/** Replaces all processes by those of a new release: the new ones start first. @throws SchedulerError */
export async function deploy(platform: Platform, app: App, user: string): Promise<void> {
  const { database } = platform;
  const { existing, next } = database.change((tables) => {
    const { version } = latestRelease(tables, app.id);
    const existing = processesOf(tables, app.id);
    const next = existing.map(({ type, num }) => ({ ...platform.record(app.owner), app: app.id, version, type, num }));
    tables.containers.push(...next);
    return { existing, next };
  });
  await startContainers(platform, app.id, next);
  await destroyContainers(platform, app.id, existing);

  const tables = database.read();
  const build = buildOf(tables, latestRelease(tables, app.id));
  const isNew = Object.keys(tables.apps.find(({ id }) => id === app.id)?.structure ?? {}).length === 0;
  if (isNew && build !== undefined) await scale(platform, { app, user, structure: firstStructure(build) });
}

/** One process: `web` for what was built by a buildpack or has a Procfile, else the image's own command. */
function firstStructure({ sha, dockerfile, procfile }: Build): App['structure'] {
  const types = Object.keys(procfile);
  const isImage =
    sha === '' || (dockerfile !== '' && types.length === 0) || (types.length > 0 && !types.includes('web'));
  return isImage ? { cmd: 1 } : { web: 1 };
}

async function startContainers(platform: Platform, app: string, containers: readonly Container[]): Promise<void> {
  if (containers.length === 0) return;
  const { scheduler, database } = platform;
  const tables = database.read();
  await each(platform, containers, 'create', async (container) =>
    scheduler.create(jobFrom(platform, tables, container)),
  );
  if ((await statesOf(platform, containers)).some((state) => state !== 'created')) {
    await abort(platform, app, containers, 'aborting, failed to create some containers');
  }
  await each(platform, containers, 'start', async (container) => scheduler.start(jobOf(container)));
  if ((await statesOf(platform, containers)).some((state) => state !== 'up')) {
    platform.log(app, 'warning, some containers failed to start', 'WARNING');
  }
  const config = tables.configs.filter((one) => one.app === app).at(-1);
  if (config?.values['HEALTHCHECK_URL'] === undefined) return;
  try {
    await checkHealth(platform, app, { containers, values: config.values });
  } catch (error) {
    if (!(error instanceof HealthError)) throw error;
    await abort(platform, app, containers, 'aborting, app containers failed to respond to health check');
  }
}

async function abort(platform: Platform, app: string, containers: readonly Container[], why: string): Promise<never> {
  platform.log(app, why, 'ERROR');
  await destroyContainers(platform, app, containers);
  throw new SchedulerError(why);
}

/** @throws SchedulerError if one is still there */
export async function destroyContainers(
  platform: Platform,
  app: string,
  containers: readonly Container[],
): Promise<void> {
  if (containers.length === 0) return;
  await each(platform, containers, 'destroy', async (container) => platform.scheduler.destroy(jobOf(container)));
  const states = await statesOf(platform, containers);
  const gone = new Set(containers.filter((_, index) => states[index] === 'destroyed').map(({ uuid }) => uuid));
  platform.database.change((tables) => {
    tables.containers = tables.containers.filter(({ uuid }) => !gone.has(uuid));
  });
  if (gone.size < containers.length) {
    const why = 'aborting, failed to destroy some containers';
    platform.log(app, why, 'ERROR');
    throw new SchedulerError(why);
  }
}

export async function restart(platform: Platform, app: string, containers: readonly Container[]): Promise<void> {
  if (containers.length === 0) return;
  const { scheduler } = platform;
  await each(platform, containers, 'stop', async (container) => scheduler.stop(jobOf(container)));
  if ((await statesOf(platform, containers)).some((state) => state !== 'created')) {
    platform.log(app, 'warning, some containers failed to stop', 'WARNING');
  }
  await each(platform, containers, 'start', async (container) => scheduler.start(jobOf(container)));
  if ((await statesOf(platform, containers)).some((state) => state !== 'up')) {
    platform.log(app, 'warning, some containers failed to start', 'WARNING');
  }
}

export const statesOf = (platform: Platform, containers: readonly Container[]): Promise<JobState[]> =>
  Promise.all(containers.map((container) => platform.scheduler.state(jobOf(container))));

/** All at once. What goes wrong with one is logged: the state of the others tells whether to go on. */
async function each(
  platform: Platform,
  containers: readonly Container[],
  what: string,
  work: (container: Container) => Promise<void>,
): Promise<void> {
  await Promise.all(
    containers.map(async (container) => {
      try {
        await work(container);
      } catch (error) {
        reportIfUnexpected(error);
        platform.context.signal.throwIfAborted();
        const reason = error instanceof SchedulerError ? error.reason : String(error);
        const level = what === 'start' ? 'WARNING' : 'ERROR';
        platform.log(container.app, `${jobOf(container)} (${what}): ${reason}`, level);
      }
    }),
  );
}

function jobFrom({ context }: Platform, tables: Tables, container: Container): Job {
  const { app, type, version } = container;
  const release = tables.releases.find((one) => one.app === app && one.version === version);
  const build = release && buildOf(tables, release);
  const config = release && configOf(tables, release);
  const memory = config?.memory[type];
  const cpu = config?.cpu[type];
  return {
    name: jobOf(container),
    image: `${app}:v${version}`,
    command: commandOf(build, type),
    ...(memory !== undefined && { memory: `-m ${memory.toLowerCase()} --memory-swap=-1` }),
    ...(cpu !== undefined && { cpu: `-c ${cpu}` }),
    hostname: hostnameOf(context, jobOf(container)),
    tags: { ...config?.tags, ...(hasPlacement(context) && { dataPlane: 'true' }) },
  };
}

/** The owner has given the nodes roles. */
const hasPlacement = ({ etcd }: Platform['context']): boolean =>
  /^(?:true|1)$/i.test(etcd.peek('/deis/platform/enablePlacementOptions') ?? '');

function hostnameOf({ etcd }: Platform['context'], job: string): string {
  const wanted = etcd.peek('/deis/controller/unitHostname');
  return wanted === 'application' ? `-h ${job.replaceAll('_', '.')}` : wanted === 'server' ? '-h %H' : '';
}

/** Images run the Procfile's line themselves; what a buildpack built has a runner that knows the types. */
function commandOf(build: Build | undefined, type: string): string {
  const isImage = build !== undefined && (build.dockerfile !== '' || build.sha === '');
  const line = isImage ? build.procfile[type] : undefined;
  if (line !== undefined) return `bash -c '${line}'`;
  return isImage && type === 'cmd' ? '' : `start ${type}`;
}
