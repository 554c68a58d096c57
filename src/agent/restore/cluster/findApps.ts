/** Reads a backup of the apps, and compares it with this cluster. */
import { UNDO_HOURS } from '../../../core/defaults/restore';
import { nameModes } from '../../../core/model/apps/modes';
import { isRestorable, type ClusterBackup, type FoundApp } from '../../../core/model/data/restoreCluster';
import { joinNames } from '../../../core/model/format';
import type { Input, Result } from '../../../protocol';
import type { Agent } from '../../apps/agent';
import type { AppRecord } from '../../cluster/appRecord';
import { readState, type State } from '../../cluster/state';
import { lifetimeOf } from '../../backups/author';
import { openRepository } from '../../backups/backupStreams';
import { readContents, type Contents, type SavedApp } from '../../backups/contents';
import type { Repository, TaggedBackup } from '../../backups/repository';
import { AgentError } from '../../errors';
import { canBeCertified, hasSharedQuota } from '../../https/schedule';
import { defaultHost } from '../../router/routes';
import type { Stream } from '../../stream';
import { DAY } from '../../system/timing';
import { describeSavedPaths, listSavedPaths } from './restorePaths';

/** In Docker's words. */
const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;

/** An app that has an image is never touched, even if the user has deployed it in the middle of a restore. */
export const isUnfinished = ({ restore, releases }: AppRecord): boolean =>
  restore !== undefined && restore.stage !== 'done' && releases[0]?.tag === undefined;

/** The rows are loaded before the first release, so nothing newer can be among them. Older agents did not note the backup. */
const comesFrom = ({ restore, releases }: AppRecord, { id, takenAt }: ClusterBackup): boolean =>
  (restore?.backup ?? id) === id && takenAt <= (releases.at(-1)?.createdAt ?? 0);

/** Its waiting jobs are those of an earlier backup, or of a test. A restore overwrites no keys, so the user has to delete them. */
export const hasRehearsalRedis = ({ apps, redis }: State, name: string): boolean =>
  !apps.some((each) => each.name === name) &&
  redis?.stores.some(({ app, isCache, wasPaused }) => app === name && !isCache && wasPaused === true) === true;

/** Until its configuration is stored, an app has used nothing of a backup, so it can go on with another one. */
export function stateOf(state: State, name: string, backup: ClusterBackup): FoundApp['state'] {
  const app = state.apps.find((each) => each.name === name);
  if (app === undefined) return hasRehearsalRedis(state, name) ? 'exists' : 'new';
  if (app.restore?.cluster !== backup.cluster) return 'exists';
  if (app.restore.stage === 'data') return isUnfinished(app) ? 'needsData' : 'exists';
  if (!comesFrom(app, backup)) return 'exists';
  return isUnfinished(app) ? 'needsStart' : 'restored';
}

export function describeRefusal(state: State, name: string): string {
  if (hasRehearsalRedis(state, name))
    return `A rehearsal has left the Redis of ${name}, whose old jobs would run, so nothing was loaded. Run Destroy Redis, then Restore Cluster again.`;
  const app = state.apps.find((each) => each.name === name);
  const { restore, pause, redis } = app ?? {};
  const destroy = redis === undefined ? 'Destroy App' : 'Destroy App and Destroy Redis';
  return [
    restore === undefined
      ? `The cluster already has an app named ${name}, so nothing was loaded.`
      : `${name} keeps the data of an earlier restore, so nothing was loaded${pause === undefined ? '' : ', and it stays paused'}.`,
    `To replace it with this backup, run ${destroy}, then Restore Cluster again. For the rows alone, run Restore Database.`,
    ...(app !== undefined && isUnfinished(app)
      ? ['To finish the earlier restore, choose its backup.']
      : pause === undefined
        ? []
        : ['To go on with what it has, run End Pause After Restore.']),
  ].join(' ');
}

/** No database has this id. */
const REDIS = 'Redis';

/** What a destroyed app has left, and the restored one takes over. Once it has begun to, only its record tells. */
export function findKept({ apps, databases = [], redis }: State, app: SavedApp): string[] {
  const record = apps.find(({ name }) => name === app.name);
  if (record !== undefined) return record.restore?.kept ?? [];
  const hasRedis = app.redis !== undefined && redis?.stores.some((each) => each.app === app.name) === true;
  const ids = app.databases.map(({ id }) => id).filter((id) => databases.some((each) => each.app === id));
  return hasRedis ? [...ids, REDIS] : ids;
}

export const isOwnBackup = ({ backups }: State, { cluster }: ClusterBackup): boolean => backups?.cluster === cluster;

export const findNameOwner = ({ apps }: State, { name, settings: { internalName } }: SavedApp): string | undefined =>
  apps.find(
    (each) => each.name !== name && typeof internalName === 'string' && each.settings?.internalName === internalName,
  )?.name;

/** The app's name below the old cluster's domain comes along, unless it only worked there, as one with an IP address in it. */
export function domainsOf(state: State, { domain }: Contents, app: SavedApp): string[] {
  const former = domain === undefined || app.settings.isPrivate === true ? [] : [`${app.name}.${domain}`];
  const moving = former.filter((host) => canBeCertified(host) && !hasSharedQuota(host));
  return [...new Set([...app.domains, ...moving])].filter((host) => host !== defaultHost(state, app.name));
}

/**
 * `dumps` are the old cluster's, newest first. A round dumps the databases before it saves the apps. If a month has ended in between,
 * the month's last backup of the apps outlives its dump, and the next dump is much closer than the one of the month before.
 */
export function chooseDump(
  dumps: readonly TaggedBackup[],
  { id, lifetime }: SavedApp['databases'][number],
  until: number,
): TaggedBackup | undefined {
  const own = dumps.filter((dump) => dump.app === id && dump.lifetime === lifetime);
  const before = own.find(({ takenAt }) => takenAt <= until);
  const after = own.findLast(({ takenAt }) => takenAt > until);
  if (before === undefined || after === undefined) return before ?? after;
  return until - before.takenAt > 2 * DAY && after.takenAt - until < DAY ? after : before;
}

export function findObstacle({ name, image }: SavedApp, lacking: readonly string[]): string | undefined {
  if (image !== undefined && image.architecture !== ARCHITECTURE)
    return `The image of ${name} is for ${image.architecture} processors, and the nodes have ${ARCHITECTURE}, so it is not restored. Deploy the app from its source afterwards, which keeps the restored configuration and data.`;
  return lacking.length === 0
    ? undefined
    : `The bucket has no backup of the database ${joinNames(lacking)}, so ${name} is not started. Fill it with Restore Database, then run Restore Cluster again.`;
}

function explainEmpty({ isCache, hasSnapshot }: NonNullable<SavedApp['redis']>): string {
  if (isCache) return 'a cache is not backed up';
  return hasSnapshot === undefined
    ? 'this backup is from before Redis was backed up'
    : 'its keys could not be saved in this backup. An earlier backup may have them';
}

function listNotes(state: State, app: SavedApp, kept: readonly string[], own: readonly string[]): string[] {
  const { name, redis, folder, copiedLogins, scale, settings } = app;
  const replaced = kept.filter((id) => id !== REDIS && !own.includes(id));
  const stopped = Object.keys(scale).filter((type) => scale[type] === 0);
  const owner = findNameOwner(state, app);
  return [
    own.length > 0 &&
      `${name} gets back the database ${joinNames(own)} that was kept when it was destroyed, with its latest rows, so no backup of it is loaded. For the rows of a backup, run Restore Database afterwards.`,
    replaced.length > 0 &&
      `The backup replaces the rows that a destroyed app has left in the database ${joinNames(replaced)}. For ${UNDO_HOURS} hours, Restore Database can undo that.`,
    kept.includes(REDIS)
      ? `${name} gets the Redis that a destroyed app has left, with its keys and waiting jobs. Keys of the backup are loaded only if it has none. To start without the old keys, run Destroy Redis before the restore.`
      : redis !== undefined &&
        redis.hasSnapshot !== true &&
        `The Redis of ${name} starts empty, because ${explainEmpty(redis)}.`,
    app.modes !== undefined &&
      `${name} comes back with these settings, which App Settings can change: ${joinNames(nameModes(app.modes))}.`,
    stopped.length > 0 &&
      `The backup has ${name} with ${joinNames(stopped)} scaled to 0, so no such process starts. Run Scale App afterwards.`,
    owner !== undefined &&
      `${name} does not get its internal name ${settings.internalName}, because ${owner} has it here. Choose one in App Settings.`,
    folder?.storage === 'local' &&
      `The files of ${name} in ${folder.path} were in a volume on a computer, and are not in the backup. Move them with Copy from Shared Folder and Copy to Shared Folder on the app's Shared folder row, before you destroy the old cluster.`,
    folder !== undefined &&
      folder.storage !== 'local' &&
      `The shared folder of ${name} stays in ${folder.storage === 'backups' ? 'the bucket of the backups' : folder.storage.url}. Its files are not copied, so keep that bucket.`,
    copiedLogins.length > 0 &&
      `These variables of ${name} contain the password of a database or a Redis, which may be another one now: ${joinNames(copiedLogins)}. Set them again.`,
  ].filter((note) => typeof note === 'string');
}

/** `dumps` are those of the backup's cluster, newest first. */
export function describeApp(
  state: State,
  contents: Contents,
  app: SavedApp,
  { backup, dumps, isNewest }: { backup: ClusterBackup; dumps: readonly TaggedBackup[]; isNewest: boolean },
): Result<'readClusterBackup'>['apps'][number] {
  const kept = findKept(state, app);
  const databases = app.databases.map((database) => {
    const { id, lifetime } = database;
    // Loading a backup of this very database could only lose rows.
    if (
      kept.includes(id) &&
      lifetimeOf(state, id) === lifetime &&
      (lifetime !== undefined || isOwnBackup(state, backup))
    )
      return { id, isKept: true };
    // The dumps may have gone on while the backups of the apps were failing.
    return { id, backup: chooseDump(dumps, database, isNewest ? Infinity : backup.takenAt) };
  });
  const own = databases.flatMap(({ id, isKept }) => (isKept === true ? id : []));
  const takenAt = Math.max(backup.takenAt, ...databases.map((each) => each.backup?.takenAt ?? 0));
  const found = stateOf(state, app.name, { ...backup, takenAt });
  const lacking = databases.flatMap(({ id, backup }) =>
    backup || own.includes(id) || found === 'needsStart' ? [] : id,
  );
  const isForeign = (id: string): boolean => (id === REDIS ? !isOwnBackup(state, backup) : !own.includes(id));
  const { partners, notes } = describeSavedPaths(state, listSavedPaths(contents, app.name), backup);
  return {
    name: app.name,
    state: found,
    isPrivate: app.settings.isPrivate === true,
    databases,
    redis: app.redis,
    domains: domainsOf(state, contents, app),
    obstacle: findObstacle(app, lacking),
    inherits: kept.length === 0 ? 'nothing' : kept.some(isForeign) ? 'foreign' : 'own',
    refusal: isRestorable({ state: found }) ? undefined : describeRefusal(state, app.name),
    partners,
    notes: [...listNotes(state, app, kept, own), ...notes],
  };
}

export async function listClusterBackups(
  _: Agent,
  { signal }: Stream,
  { bucket }: Input<'listClusterBackups'>,
): Promise<Result<'listClusterBackups'>> {
  return { backups: await (await openRepository(bucket, signal)).listApps() };
}

export async function findBackup(repository: Repository, id: string) {
  const all = await repository.listApps();
  const backup = all.find((each) => each.id.startsWith(id));
  if (backup === undefined)
    throw new AgentError('notFound', `The bucket has no backup ${id} of apps. It may have expired.`);
  return { ...backup, isNewest: backup === all.find(({ cluster }) => cluster === backup.cluster) };
}

export async function readClusterBackup(
  _: Agent,
  { signal }: Stream,
  { bucket, id }: Input<'readClusterBackup'>,
): Promise<Result<'readClusterBackup'>> {
  const repository = await openRepository(bucket, signal);
  const { isNewest, ...backup } = await findBackup(repository, id);
  const contents = await readContents(repository, backup.id);
  const state = await readState();
  const dumps = await repository.listOfCluster(backup.cluster);
  const apps = contents.apps.map((app) => describeApp(state, contents, app, { backup, dumps, isNewest }));
  const used = new Set(apps.flatMap(({ databases }) => databases.map((each) => each.id)));
  return { ...backup, apps, otherDatabases: [...new Set(dumps.map(({ app }) => app))].filter((app) => !used.has(app)) };
}
