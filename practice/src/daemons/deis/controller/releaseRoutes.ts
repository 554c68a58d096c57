import { appOf, mapField, page, textField, times, type Call, type Reply, type UserCall } from './call';
import { badField, badRequest, notFound, Refusal, SchedulerError, ServerError } from './errors';
import { destroyContainers } from './processes';
import { buildOf, configOf, latestRelease } from './queries';
import { publishConfig } from './registrations';
import { release } from './releases';
import type { App, Build, Config, Release } from './tables';

const MAX_IMAGE = 256;

const viewBuild = ({ owner, app, image, sha, procfile, dockerfile, uuid, ...rest }: Build): object => ({
  owner,
  app,
  image,
  sha,
  procfile,
  dockerfile,
  uuid,
  ...times(rest),
});
export const viewConfig = ({ owner, app, values, memory, cpu, tags, uuid, ...rest }: Config): object => ({
  owner,
  app,
  values,
  memory,
  cpu,
  tags,
  uuid,
  ...times(rest),
});
const viewRelease = ({ owner, app, version, summary, build, config, uuid, ...rest }: Release): object => ({
  owner,
  app,
  version,
  summary,
  build,
  config,
  uuid,
  ...times(rest),
});

const released = ({ version }: Release): Record<string, string> => ({
  'Deis-Release': String(version),
  'X-Deis-Release': String(version),
});

export function listBuilds(call: UserCall): Reply {
  const { id } = appOf(call);
  const builds = call.database.read().builds.filter(({ app }) => app === id);
  return page(call, builds.reverse().map(viewBuild));
}

export async function createBuild(call: UserCall): Promise<Reply> {
  const { build, made } = await deployBuild(call, appOf(call));
  return { status: 201, body: viewBuild(build), headers: released(made) };
}

/** A build makes a release. Processes of types that the new Procfile does not have end first. */
export async function deployBuild(call: UserCall, app: App): Promise<{ build: Build; made: Release }> {
  const { platform, database, user } = call;
  const image = textField(call, 'image');
  if (image.length > MAX_IMAGE) throw badField('image', `Ensure this field has no more than ${MAX_IMAGE} characters.`);
  const sha = textField(call, 'sha', '');
  const dockerfile = textField(call, 'dockerfile', '');
  const lines = Object.entries(mapField(call, 'procfile')).filter(([, line]) => line !== null);
  const procfile = Object.fromEntries(lines.map(([type, line]) => [type, String(line)]));

  const before = database.read();
  const previous = before.builds.findLast((build) => build.app === app.id);
  const ended = Object.keys(previous?.procfile ?? {}).filter((type) => procfile[type] === undefined);
  await destroyContainers(
    platform,
    app.id,
    before.containers.filter((container) => container.app === app.id && ended.includes(container.type)),
  );
  const { build, config } = database.change((tables) => {
    const next = { ...platform.record(user.username), app: app.id, image, sha, procfile, dockerfile };
    tables.builds.push(next);
    return { build: next, config: configOf(tables, latestRelease(tables, app.id)) };
  });
  platform.context.log(`INFO ${app.id}: build ${app.id}-${build.uuid.slice(0, 7)} created`);
  return { build, made: await release(platform, { app, user: user.username, build, config }) };
}

export function showConfig(call: UserCall): Reply {
  const { id } = appOf(call);
  const tables = call.database.read();
  return { status: 200, body: viewConfig(configOf(tables, latestRelease(tables, id))) };
}

/** Apps whose configuration is being changed. */
const changing = new WeakMap<object, Set<string>>();

export async function changeConfig(call: UserCall): Promise<Reply> {
  const app = appOf(call);
  const { platform, context } = call;
  const busy = changing.get(context) ?? new Set<string>();
  changing.set(context, busy);
  if (busy.has(app.id)) throw new Refusal(409, { error: 'Config changes already in progress.\n' });
  const changes = checkedChanges(call);
  busy.add(app.id);
  try {
    const { config, build } = platform.database.change((tables) => {
      const previous = tables.configs.findLast((one) => one.app === app.id);
      const next: Config = {
        ...platform.record(call.user.username),
        app: app.id,
        values: merge(previous?.values, changes.values),
        memory: merge(previous?.memory, changes.memory),
        cpu: merge(previous?.cpu, changes.cpu),
        tags: merge(previous?.tags, changes.tags),
      };
      tables.configs.push(next);
      return { config: next, build: buildOf(tables, latestRelease(tables, app.id)) };
    });
    await publishConfig(context.etcd, config);
    const sent = Object.keys(changes.values);
    const made = await release(platform, { app, user: call.user.username, build, config, sent });
    const own = build === undefined ? {} : { DEIS_APP: app.id, DEIS_RELEASE: `v${made.version}` };
    return {
      status: 201,
      body: viewConfig({ ...config, values: { ...config.values, ...own } }),
      headers: released(made),
    };
  } finally {
    busy.delete(app.id);
  }
}

type Changes<T> = Readonly<Record<string, T | null>>;

function merge<T>(old: Readonly<Record<string, T>> = {}, changes: Changes<T>): Record<string, T> {
  const merged = Object.entries<T | null>({ ...old, ...changes });
  return Object.fromEntries(merged.filter((entry): entry is [string, T] => entry[1] !== null));
}

const PROCESS_TYPES = 'Process types can only contain [a-z]';

/** @throws Refusal 400 */
function checkedChanges(call: UserCall): {
  readonly values: Changes<string>;
  readonly memory: Changes<string>;
  readonly cpu: Changes<number>;
  readonly tags: Changes<string>;
} {
  const values = mapField(call, 'values');
  const memory = mapField(call, 'memory');
  const tags = mapField(call, 'tags');
  const cpu = mapField(call, 'cpu');
  const problem = 'Config keys must start with a letter or underscore and only contain [A-z0-9_]';
  check('values', Object.keys(values), /^[a-z_]+[a-z0-9_]*$/i, problem);
  check('memory', setKeys(memory), /^[a-z]+/, PROCESS_TYPES);
  const format = 'Limit format: <number><unit>, where unit = B, K, M or G';
  check('memory', setValues(memory), /^[0-9]+(?:MB|KB|GB|[BKMG])$/i, format);
  check('cpu', setKeys(cpu), /^[a-z]+/, PROCESS_TYPES);
  check('cpu', setValues(cpu), /^[0-9]+$/, 'CPU shares must be an integer');
  if (setValues(cpu).some((shares) => Number(shares) > 1024)) {
    throw badField('cpu', 'CPU shares must be between 0 and 1024');
  }
  check('tags', setKeys(tags), /^[A-Za-z]+$/, 'Tag keys can only contain [a-z]');
  check('tags', setValues(tags), /^\w+$/, 'Invalid tag value');
  const shares = Object.entries(cpu).map(([type, value]) => [type, value === null ? null : Number(value)] as const);
  return { values, memory, cpu: Object.fromEntries(shares), tags };
}

const setKeys = (map: Changes<string>): string[] => Object.keys(map).filter((key) => map[key] !== null);
const setValues = (map: Changes<string>): string[] => Object.values(map).filter((value) => value !== null);

function check(field: string, words: readonly string[], pattern: RegExp, problem: string): void {
  if (words.some((word) => !pattern.test(word))) throw badField(field, problem);
}

export function listReleases(call: UserCall): Reply {
  const { id } = appOf(call);
  const releases = call.database.read().releases.filter(({ app }) => app === id);
  return page(call, releases.reverse().map(viewRelease));
}

export function showRelease(call: UserCall): Reply {
  const { id } = appOf(call);
  const found = call.database
    .read()
    .releases.find(({ app, version }) => app === id && String(version) === call.path['version']);
  if (found === undefined) throw notFound();
  return { status: 200, body: viewRelease(found) };
}

/** A new release with the build and the configuration of an old one; without `version` of the one before the last. */
export async function rollBack(call: UserCall): Promise<Reply> {
  const app = appOf(call);
  const tables = call.database.read();
  const given = call.body['version'];
  const version = given === undefined || given === '' ? latestRelease(tables, app.id).version - 1 : Number(given);
  if (version < 1) throw badRequest('version cannot be below 0');
  const old = tables.releases.find((one) => one.app === app.id && one.version === version);
  if (old === undefined) throw notFound();
  const user = call.user.username;
  const made = await release(call.platform, {
    app,
    user,
    build: buildOf(tables, old),
    config: configOf(tables, old),
    summary: `${user} rolled back to v${version}`,
  }).catch((error: unknown) => {
    // The real controller stumbles over the release that it has withdrawn.
    throw error instanceof SchedulerError ? new ServerError(error.reason) : error;
  });
  return { status: 201, body: { version: made.version } };
}

/** What deis-builder asks and tells, with a key of its own in place of a login. */
export function builderConfig(call: UserCall): Reply {
  const tables = call.database.read();
  return { status: 200, body: viewConfig(configOf(tables, latestRelease(tables, appOf(call).id))) };
}

/** If the processes do not start, the real controller too answers with 200 and the release that goes on. */
export async function builderBuild(call: UserCall): Promise<Reply> {
  const app = appOf(call);
  try {
    await deployBuild(call, app);
  } catch (error) {
    if (!(error instanceof SchedulerError)) throw error;
  }
  const { version } = latestRelease(call.database.read(), app.id);
  const domain = call.context.etcd.peek('/deis/platform/domain') ?? 'local';
  return { status: 200, body: { release: { version }, domains: [`${app.id}.${domain}`] } };
}

export function builderPush(call: UserCall): Reply {
  const app = appOf(call);
  const fields = ['sha', 'fingerprint', 'receive_user', 'receive_repo', 'ssh_connection', 'ssh_original_command'];
  const given = Object.fromEntries(fields.map((name) => [name, textField(call, name)]));
  const { uuid, owner, ...rest } = call.platform.record(call.user.username);
  return { status: 201, body: { uuid, owner, app: app.id, ...given, ...times(rest) } };
}

/** The app and the user are in the request's body. */
export function byBuilder(route: (call: UserCall) => Reply | Promise<Reply>) {
  return (call: Call): Reply | Promise<Reply> => {
    const user = call.database.read().users.find(({ username }) => username === call.body['receive_user']);
    if (user === undefined) throw notFound();
    return route({ ...call, user, path: { app: String(call.body['receive_repo']) } });
  };
}
