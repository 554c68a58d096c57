import { appOf, formatTime, isOwnerOrAdmin, page, textField, times, type Reply, type UserCall } from './call';
import { badField, badRequest, forbidden, notFound, SchedulerError } from './errors';
import { randomName } from './names';
import { destroyContainers, restart, scale, statesOf } from './processes';
import { processesOf } from './queries';
import { publishApp, withdrawApp } from './registrations';
import type { App, Container } from './tables';
import { reportIfUnexpected } from '../../../unexpected';

const MAX_NAME = 64;

const view = (call: UserCall, app: App): object => ({
  uuid: app.uuid,
  id: app.id,
  owner: app.owner,
  url: `${app.id}.${call.context.etcd.peek('/deis/platform/domain') ?? 'local'}`,
  structure: app.structure,
  ...times(app),
});

export function listApps(call: UserCall): Reply {
  const { user, database } = call;
  const apps = database
    .read()
    .apps.filter((app) => user.is_superuser || app.owner === user.username || app.users.includes(user.username));
  return page(
    call,
    apps.map((app) => view(call, app)),
  );
}

export const showApp = (call: UserCall): Reply => ({ status: 200, body: view(call, appOf(call)) });

export async function createApp(call: UserCall): Promise<Reply> {
  const { user, database, platform, context } = call;
  const taken = new Set(database.read().apps.map(({ id }) => id));
  const id = textField(call, 'id', randomName(context.simulation.random, taken));
  if (id === '') throw badField('id', 'This field may not be blank.');
  if (id.length > MAX_NAME) throw badField('id', `Ensure this field has no more than ${MAX_NAME} characters.`);
  if (!/^[a-z0-9-]+$/.test(id)) throw badField('id', 'App IDs can only contain [a-z0-9-].');
  if (id === (context.etcd.peek('/deis/controller/subdomain') ?? 'deis'))
    throw badField('id', `${id} is a reserved name.`);
  if (taken.has(id)) throw badField('id', 'This field must be unique.');
  const made = database.change((tables) => {
    const owner = user.username;
    const app: App = { ...platform.record(owner), id, structure: {}, users: [] };
    const config = { ...platform.record(owner), app: id, values: {}, memory: {}, cpu: {}, tags: {} };
    const summary = `${owner} created initial release`;
    tables.apps.push(app);
    tables.configs.push(config);
    tables.releases.push({
      ...platform.record(owner),
      app: id,
      version: 1,
      summary,
      build: null,
      config: config.uuid,
    });
    return { app, summary };
  });
  await publishApp(context.etcd, id);
  platform.log(id, made.summary);
  return { status: 201, body: view(call, made.app) };
}

/** A new owner. */
export function updateApp(call: UserCall): Reply {
  const app = appOf(call);
  const owner = call.body['owner'];
  if (owner !== undefined) {
    if (!isOwnerOrAdmin(call.user, app)) throw forbidden();
    call.database.change((tables) => {
      const stored = tables.apps.find(({ id }) => id === app.id);
      if (stored === undefined || !tables.users.some(({ username }) => username === owner)) throw notFound();
      Object.assign(stored, { owner, updated: call.platform.now() });
    });
  }
  return { status: 200 };
}

export async function destroyApp(call: UserCall): Promise<Reply> {
  const { database, platform, context } = call;
  const { id } = appOf(call);
  try {
    await destroyContainers(platform, id, processesOf(database.read(), id));
  } catch (error) {
    if (!(error instanceof SchedulerError)) throw error; // The app goes all the same.
  }
  await forgetLogs(call, id);
  const domains = database.change((tables) => {
    const gone = tables.domains.filter(({ app }) => app === id);
    const others = <T extends { readonly app: string }>(rows: readonly T[]): T[] =>
      rows.filter(({ app }) => app !== id);
    tables.apps = tables.apps.filter((app) => app.id !== id);
    tables.builds = others(tables.builds);
    tables.configs = others(tables.configs);
    tables.releases = others(tables.releases);
    tables.containers = others(tables.containers);
    tables.domains = others(tables.domains);
    return gone.map(({ domain }) => domain);
  });
  await withdrawApp(context.etcd, id, domains);
  return { status: 204 };
}

const loggerOf = ({ context }: UserCall): string =>
  `http://${context.etcd.peek('/deis/logs/host') ?? '127.0.0.1'}:8088`;

async function forgetLogs(call: UserCall, app: string): Promise<void> {
  const { simulation, host, signal } = call.context;
  try {
    await simulation.fetch(host, { url: `${loggerOf(call)}/${app}/`, method: 'DELETE', headers: {}, signal });
  } catch (error) {
    call.platform.log(app, `Error deleting existing application logs: ${String(error)}`, 'WARNING');
  }
}

export async function readLogs(call: UserCall): Promise<Reply> {
  const { id } = appOf(call);
  const { simulation, host, signal } = call.context;
  const lines = encodeURIComponent(call.query.get('log_lines') ?? '100');
  const failure = { status: 500, text: `Error accessing logs for ${id}`, headers: { 'content-type': 'text/plain' } };
  try {
    const url = `${loggerOf(call)}/${id}?log_lines=${lines}`;
    const reply = await simulation.fetch(host, { url, method: 'GET', headers: {}, signal });
    if (reply.status === 204 || reply.status === 404) return { status: 204 };
    return reply.status === 200 ? { ...failure, status: 200, text: reply.body } : failure;
  } catch (error) {
    reportIfUnexpected(error);
    signal.throwIfAborted();
    return failure;
  }
}

export async function scaleApp(call: UserCall): Promise<Reply> {
  const app = appOf(call);
  const structure: Record<string, number> = {};
  for (const [type, count] of Object.entries(call.body)) {
    const number = typeof count === 'string' && /^\s*[+-]?\d+\s*$/.test(count) ? Number(count) : count;
    if (typeof number !== 'number') {
      throw badRequest(`Invalid scaling format: invalid literal for int() with base 10: '${String(count)}'`);
    }
    structure[type] = Math.trunc(number);
  }
  if (Object.values(structure).some((count) => count < 0)) {
    throw badRequest("[u'Must be greater than or equal to zero']");
  }
  await scale(call.platform, { app, user: call.user.username, structure });
  return { status: 204 };
}

async function viewProcesses(call: UserCall, containers: readonly Container[]): Promise<object[]> {
  const states = await statesOf(call.platform, containers);
  return containers.map((container, index) => ({
    owner: container.owner,
    app: container.app,
    release: `v${container.version}`,
    type: container.type,
    num: container.num,
    state: states[index],
    created: formatTime(container.created),
    updated: formatTime(container.updated),
    uuid: container.uuid,
  }));
}

/** Those that the path names by type and number; without a type all but those of `deis run`. */
function chosen(call: UserCall): Container[] {
  const { id } = appOf(call);
  const { type, num } = call.path;
  const tables = call.database.read();
  const all = type === undefined ? processesOf(tables, id) : tables.containers.filter(({ app }) => app === id);
  return all
    .filter((container) => type === undefined || container.type === type)
    .filter((container) => num === undefined || String(container.num) === num);
}

export async function listProcesses(call: UserCall): Promise<Reply> {
  return page(call, await viewProcesses(call, chosen(call)));
}

export async function showProcess(call: UserCall): Promise<Reply> {
  const [found] = await viewProcesses(call, chosen(call).slice(0, 1));
  if (found === undefined) throw notFound();
  return { status: 200, body: found };
}

export async function restartProcesses(call: UserCall): Promise<Reply> {
  const containers = chosen(call);
  await restart(call.platform, call.path['app'] ?? '', containers);
  return { status: 200, body: await viewProcesses(call, containers) };
}
