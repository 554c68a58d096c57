/** Reads a backup of the apps, and compares it with this cluster. */
import type { FoundApp } from '../../core/model/clusterBackups';
import { appOfDatabase } from '../../core/model/databaseNames';
import { formatSize, joinNames } from '../../core/model/format';
import type { Input, Result } from '../../protocol';
import type { Agent } from '../apps/agent';
import { readState, type AppRecord, type State } from '../cluster/records';
import { openRepository } from '../database/backups/backupStreams';
import { CONTENTS_FILE, MOST_CONTENTS_BYTES, parseContents } from '../database/backups/contents';
import type { Contents, SavedApp } from '../database/backups/contents';
import type { Repository, TaggedBackup } from '../database/backups/repository';
import { AgentError } from '../errors';
import { canBeCertified, hasSharedQuota } from '../https/schedule';
import { defaultHost } from '../routing/routes';
import type { Stream } from '../stream';

/** In Docker's words. */
const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;

export async function readContents(repository: Repository, id: string): Promise<Contents> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of repository.readFile(id, CONTENTS_FILE)) {
    chunks.push(chunk);
    if ((bytes += chunk.length) > MOST_CONTENTS_BYTES)
      throw new AgentError(
        'failed',
        `The description of the apps exceeds the limit of ${formatSize(MOST_CONTENTS_BYTES)}. Choose another backup.`,
      );
  }
  return parseContents(Buffer.concat(chunks).toString());
}

/** An app that has an image is never touched, even if the user has deployed it in the middle of a restore. */
export const isUnfinished = ({ restore, releases }: AppRecord): boolean =>
  restore !== undefined && restore.stage !== 'done' && releases[0]?.tag === undefined;

export function stateOf(state: State, name: string, cluster: string): FoundApp['state'] {
  const app = state.apps.find((each) => each.name === name);
  if (app === undefined) {
    const kept = [...(state.databases ?? []), ...(state.redis?.stores ?? [])];
    return kept.some((each) => appOfDatabase(each.app) === name) ? 'exists' : 'new';
  }
  if (app.restore?.cluster !== cluster) return 'exists';
  if (!isUnfinished(app)) return 'restored';
  return app.restore.stage === 'data' ? 'needsData' : 'needsStart';
}

/** The app's name below the old cluster's domain comes along, unless it only worked there, as one with an IP address in it. */
export function domainsOf(state: State, { domain }: Contents, app: SavedApp): string[] {
  const former = domain === undefined || app.settings.isPrivate === true ? [] : [`${app.name}.${domain}`];
  const moving = former.filter((host) => canBeCertified(host) && !hasSharedQuota(host));
  return [...new Set([...app.domains, ...moving])].filter((host) => host !== defaultHost(state, app.name));
}

/** `dumps` are the old cluster's, newest first. A round dumps the databases before it saves the apps. */
export function chooseDump(
  dumps: readonly TaggedBackup[],
  { id, lifetime }: SavedApp['databases'][number],
  until: number,
): TaggedBackup | undefined {
  const own = dumps.filter((dump) => dump.app === id && dump.lifetime === lifetime);
  return own.find(({ takenAt }) => takenAt <= until) ?? own.at(-1);
}

export function findObstacle({ name, image }: SavedApp, lacking: readonly string[]): string | undefined {
  if (image !== undefined && image.architecture !== ARCHITECTURE)
    return `The image of ${name} is for ${image.architecture} processors, and the nodes have ${ARCHITECTURE}, so it is not restored. Deploy the app from its source afterwards, which keeps the restored configuration and data.`;
  return lacking.length === 0
    ? undefined
    : `The bucket has no backup of the database ${joinNames(lacking)}, so ${name} is not started. Fill it with Restore Database, then run Restore Cluster again.`;
}

const listNotes = ({ name, redis, folder, copiedLogins }: SavedApp): string[] =>
  [
    redis && `The Redis of ${name} starts empty, because backups don't hold its queues, sessions and caches.`,
    folder?.storage === 'local' &&
      `The files of ${name} in ${folder.path} were in a volume on a computer, and are not in the backup. Move them with Copy from Shared Folder and Copy to Shared Folder before you destroy the old cluster.`,
    folder !== undefined &&
      folder.storage !== 'local' &&
      `The shared folder of ${name} stays in ${folder.storage === 'backups' ? 'the bucket of the backups' : folder.storage.url}. Its files are not copied, so keep that bucket.`,
    copiedLogins.length > 0 &&
      `These values of ${name} contain the password of a database or a Redis, which is another one in this cluster: ${joinNames(copiedLogins)}. Set them again.`,
  ].filter((note) => typeof note === 'string');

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
  const [contents, state] = [await readContents(repository, backup.id), await readState()];
  const dumps = await repository.listOfCluster(backup.cluster);
  const apps = contents.apps.map((app) => {
    const databases = app.databases.map((database) => ({
      id: database.id,
      // The dumps may have gone on while the backups of the apps were failing.
      backup: chooseDump(dumps, database, isNewest ? Infinity : backup.takenAt),
    }));
    const found = stateOf(state, app.name, backup.cluster);
    const lacking = found === 'needsStart' ? [] : databases.flatMap((each) => (each.backup ? [] : each.id));
    return {
      ...{ name: app.name, state: found, isPrivate: app.settings.isPrivate === true, databases, redis: app.redis },
      ...{ domains: domainsOf(state, contents, app), obstacle: findObstacle(app, lacking), notes: listNotes(app) },
    };
  });
  const used = new Set(apps.flatMap(({ databases }) => databases.map((each) => each.id)));
  return { ...backup, apps, otherDatabases: [...new Set(dumps.map(({ app }) => app))].filter((app) => !used.has(app)) };
}
