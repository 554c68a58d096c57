/**
 * The backup of what the apps are. Each snapshot has all the files of their images, so expiry can't take an image from a snapshot that
 * stays. restic reads and uploads only the files that have changed.
 */
import { link, mkdir, readFile, rm } from 'node:fs/promises';
import * as v from 'valibot';
import { isWildcard } from '../../core/model/apps/wildcards';
import { nameModes } from '../../core/model/apps/modes';
import { siteOf } from '../../core/model/apps/sites';
import { databaseIdOf } from '../../core/model/data/databaseNames';
import { formatSize, joinNames } from '../../core/model/format';
import { formerScaleWithoutPause, scaleWithoutPause } from '../apps/releases/pause';
import { schemeOf, urlsOf } from '../cluster/databaseLinks';
import type { AppRecord } from '../cluster/appRecord';
import { domainsOfApp } from '../cluster/domainRecord';
import { keysOf } from '../cluster/gitRecord';
import { readRelease } from '../cluster/releaseRecord';
import { isUnderstood, readState, type State } from '../cluster/state';
import { AgentError, hasCode, messageOf } from '../errors';
import { readInstalled } from '../https/installedCalls';
import { readPem } from '../https/store';
import { blobsOf, listStoredTags, OWN_REGISTRY, readManifest, storedBlobFile } from '../deploy/registry';
import { replaceFile } from '../system/files';
import { lifetimeOf, type Author } from './author';
import {
  blobFile,
  BLOBS_FOLDER,
  CONTENTS_FILE,
  keysFile,
  MAX_CONTENTS_BYTES,
  parseContents,
  type Contents,
  type SavedApp,
} from './contents';
import { saveKeys } from './redisKeys';
import type { Repository } from './repository';

const ImageConfig = v.pipe(v.string(), v.parseJson(), v.object({ architecture: v.string() }));

async function describeImage(app: string, tag: string): Promise<SavedApp['image']> {
  if (!(await listStoredTags()).includes(tag))
    throw new AgentError('busy', `The node that takes the backups has yet to copy the image of ${app}.`);
  const manifest = String(await readManifest(OWN_REGISTRY, tag));
  const config = await readFile(storedBlobFile(blobsOf(manifest)[0].digest), 'utf8');
  return { manifest, ...v.parse(ImageConfig, config) };
}

function describeFolder({ backups }: State, { name, folder }: AppRecord): SavedApp['folder'] {
  if (folder === undefined) return undefined;
  const { path, bucket } = folder;
  // The key with which the user restores is valid, while the folder's own may be one that the backups had before.
  const isWithBackups = bucket?.url === `${backups?.bucket.url}/shared-folders/${name}`;
  return { path, storage: isWithBackups ? 'backups' : (bucket ?? 'local') };
}

export async function describeWithoutImage(state: State, app: AppRecord): Promise<SavedApp> {
  const { name } = app;
  const release = await readRelease(app.releases[0]);
  const stores = state.redis?.stores ?? [];
  const store = app.redis?.url === undefined ? undefined : stores.find((each) => each.app === name);
  const passwords = [...(state.databases ?? []), ...stores].map(({ password }) => password);
  return {
    name,
    id: app.id,
    site: siteOf(state.apps, app, release.build?.record?.site),
    callers: app.callers,
    copyOf: app.copyOf,
    release,
    scale: scaleWithoutPause(app),
    formerScale: formerScaleWithoutPause(app),
    stopped: app.stopped,
    settings: app.settings ?? {},
    ...(nameModes(app.modes).length > 0 && { modes: app.modes }),
    plan: app.plan,
    tableHashes: app.tableHashes,
    domains: domainsOfApp(state, name),
    certificates: await readInstalled(state, name),
    databases: [...urlsOf(app)].map(([additional, url]) => {
      const id = databaseIdOf(name, additional);
      return { id, lifetime: lifetimeOf(state, id), scheme: schemeOf(url) };
    }),
    redis: store && { memoryMb: store.memoryMb, isCache: store.isCache, hasSnapshot: !store.isCache },
    folder: describeFolder(state, app),
    copiedLogins: Object.entries(release.config).flatMap(([key, value]) =>
      passwords.some((password) => value.includes(password)) ? key : [],
    ),
  };
}

async function describeApp(state: State, app: AppRecord): Promise<SavedApp> {
  const saved = await describeWithoutImage(state, app);
  const { build } = saved.release;
  return { ...saved, image: build && (await describeImage(app.name, build.tag)) };
}

const needsFormat2 = ({ domains, certificates = [], modes }: SavedApp): boolean =>
  domains.some(isWildcard) || certificates.length > 0 || modes !== undefined;

function formatFor(apps: readonly SavedApp[]): Contents['format'] {
  if (apps.some(({ callers }) => callers !== undefined)) return 3;
  return apps.some(needsFormat2) ? 2 : 1;
}

/** It names each field, so that the provider's token and the cluster's own secrets stay out of the bucket. */
export async function describeCluster(state: State): Promise<Contents> {
  if (!isUnderstood(state))
    throw new AgentError(
      'failed',
      `It could lack an app, because these records can't be read: ${joinNames(state.unreadable ?? [])}. Run Update Nodes.`,
    );
  const apps: SavedApp[] = [];
  const certificates: Contents['certificates'] = [];
  // An app whose restore has yet to load its rows would come back empty.
  for (const app of state.apps)
    if (app.restore?.stage !== 'data' || app.releases[0]?.tag !== undefined) apps.push(await describeApp(state, app));
  for (const { kind, domain, issued, hasPlainProxy } of state.certificates ?? []) {
    const pem = issued && (await readPem(issued.id));
    if (pem !== undefined) certificates.push({ record: { kind, domain, issued, hasPlainProxy }, pem });
  }
  const keys = keysOf(state.git);
  return {
    format: formatFor(apps),
    domain: state.cluster?.domain,
    trustedProxies: state.cluster?.trustedProxies ?? [],
    gitKeys: keys.flatMap(({ line, comment, apps: named }) => (named === undefined ? { line, comment } : [])),
    limitedGitKeys: keys.flatMap(({ line, comment, apps: named }) => (named ? { line, comment, apps: named } : [])),
    alerts: state.alerts?.settings ?? state.apps.find(({ pause }) => pause?.alerts)?.pause?.alerts,
    https: state.https,
    certificates,
    apps,
  };
}

async function removeStaged(): Promise<void> {
  for (const path of [CONTENTS_FILE, BLOBS_FOLDER]) await rm(path, { recursive: true, force: true });
}

function serialize(contents: Contents): string {
  const json = JSON.stringify(contents);
  if (Buffer.byteLength(json) > MAX_CONTENTS_BYTES)
    throw new AgentError(
      'failed',
      `The configuration of all apps together exceeds the limit of ${formatSize(MAX_CONTENTS_BYTES)}. Remove large values.`,
    );
  // What a restore would refuse must not count as a backup.
  parseContents(json);
  return json;
}

/** Resolves with the failures, and notes in `contents` which keys the backup lacks. */
async function stageKeys(state: State, contents: Contents, signal: AbortSignal): Promise<unknown[]> {
  const failures: unknown[] = [];
  for (const store of state.redis?.stores ?? []) {
    const redis = contents.apps.find(({ name }) => name === store.app)?.redis;
    if (redis?.hasSnapshot !== true) continue;
    await saveKeys(store, keysFile(store.app), signal).catch((error: unknown) => {
      signal.throwIfAborted();
      failures.push(error);
      redis.hasSnapshot = false;
    });
  }
  return failures;
}

/** If the keys of a Redis can't be saved, it saves all else before it rejects. */
export async function saveApps(
  repository: Pick<Repository, 'backUpApps'>,
  author: Author,
  signal: AbortSignal,
): Promise<{ hasRedis: boolean }> {
  const state = await readState();
  const contents = await describeCluster(state);
  const digests = contents.apps.flatMap(({ image }) => (image ? blobsOf(image.manifest) : [])).map((b) => b.digest);
  await removeStaged();
  try {
    await mkdir(BLOBS_FOLDER, { mode: 0o700 });
    // Hard links take no room, and keep the files if the registry removes an image meanwhile.
    for (const digest of new Set(digests)) await link(storedBlobFile(digest), blobFile(digest));
    const failures = await stageKeys(state, contents, signal);
    await replaceFile(CONTENTS_FILE, serialize(contents), 0o600);
    await repository.backUpApps([CONTENTS_FILE, BLOBS_FOLDER], author);
    if (failures.length > 0)
      throw new AgentError(
        failures.every((error) => hasCode(error, 'busy')) ? 'busy' : 'failed',
        `${failures.map(messageOf).join(' ')} All else was saved.`,
      );
    return { hasRedis: contents.apps.some(({ redis }) => redis?.hasSnapshot === true) };
  } finally {
    await removeStaged();
  }
}
