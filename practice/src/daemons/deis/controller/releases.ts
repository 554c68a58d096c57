import { SchedulerError } from './errors';
import type { Platform } from './platform';
import { deploy } from './processes';
import { publishRelease } from './publishRelease';
import { buildOf, configOf, latestRelease } from './queries';
import type { App, Build, Config, Release } from './tables';

interface NewRelease {
  readonly app: App;
  /** A username. */
  readonly user: string;
  readonly build: Build | undefined;
  readonly config: Config;
  /** Absent: made from what is different. */
  readonly summary?: string;
  /** The variables that the request has set. */
  readonly sent?: readonly string[];
}

/** Makes a release, publishes its image and replaces the app's processes by it. @throws SchedulerError, ServerError */
export async function release(platform: Platform, wanted: NewRelease): Promise<Release> {
  const { app, user, build, config, sent = [] } = wanted;
  const made = platform.database.change((tables) => {
    const previous = latestRelease(tables, app.id);
    const summary =
      wanted.summary ??
      summaryOf(wanted, { build: buildOf(tables, previous), config: configOf(tables, previous) }, user);
    const next: Release = {
      ...platform.record(user),
      app: app.id,
      version: previous.version + 1,
      summary,
      build: build?.uuid ?? null,
      config: config.uuid,
    };
    tables.releases.push(next);
    return next;
  });
  platform.context.log(`INFO ${app.id}: release ${app.id}-v${made.version} created`);
  platform.log(app.id, made.summary);
  if (build === undefined) {
    platform.log(app.id, 'No build associated with this release to publish');
  } else {
    await publishRelease(platform.context, { build, config, release: made, sent });
  }
  try {
    await deploy(platform, app, user);
    return made;
  } catch (error) {
    if (error instanceof SchedulerError) withdraw(platform, made);
    throw error;
  }
}

/** With its processes, as far as they are still known. */
function withdraw({ database }: Platform, { app, uuid, version }: Release): void {
  database.change((tables) => {
    tables.releases = tables.releases.filter((one) => one.uuid !== uuid);
    tables.containers = tables.containers.filter((one) => one.app !== app || one.version !== version);
  });
}

type Content = Pick<NewRelease, 'build'> & { readonly config: Config };

/** `ann deployed 4e3d2f1 and ann added PORT`. */
function summaryOf(next: Content, old: Content, user: string): string {
  const parts: string[] = [];
  if (next.build !== undefined && next.build.uuid !== old.build?.uuid) {
    parts.push(`${next.build.owner} deployed ${next.build.sha === '' ? next.build.image : next.build.sha.slice(0, 7)}`);
  }
  if (next.config.uuid !== old.config.uuid) {
    const { owner } = next.config;
    const changes = differences(next.config.values, old.config.values, '');
    const limits = (['memory', 'cpu'] as const).filter(
      (name) => differences(next.config[name], old.config[name], '') !== '',
    );
    const tags = differences(next.config.tags, old.config.tags, 'tag ');
    if (changes !== '') parts.push(`${owner} ${changes}`);
    if (limits.length > 0) parts.push(`${owner} changed limits for ${limits.join(', ')}`);
    if (tags !== '') parts.push(`${owner} ${tags}`);
  }
  return parts.length === 0 ? `${user} changed nothing` : parts.join(' and ');
}

type Values = Readonly<Record<string, string | number>>;

/** `added A, B, changed C` */
function differences(next: Values, old: Values, what: string): string {
  const keys = (values: Values, holds: (key: string) => boolean): string =>
    Object.keys(values).filter(holds).join(', ');
  const groups = [
    ['added', keys(next, (key) => old[key] === undefined)],
    ['changed', keys(next, (key) => old[key] !== undefined && old[key] !== next[key])],
    ['deleted', keys(old, (key) => next[key] === undefined)],
  ] as const;
  return groups
    .filter(([, names]) => names !== '')
    .map(([verb, names]) => `${verb} ${what}${names}`)
    .join(', ');
}
