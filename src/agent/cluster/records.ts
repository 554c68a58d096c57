/** The records that make up the state of the cluster. */
import { createHash, randomBytes } from 'node:crypto';
import { RedisRecord } from './redisRecord';
import * as v from 'valibot';
import { DEFAULT_SETTINGS, type AppSettings } from '../../core/model/appSettings';
import { ignoreMissing, readDocker, removeFromDocker } from '../docker/api';
import { AgentError, hasCode } from '../errors';
import { CALLS, Domain, Networks, Settings } from '../../protocol';
import { AppName } from '../../protocol/schemas';
import { DatabaseServerRecord } from './databaseServerRecord';
import { CertificateRecord, HttpsRecord } from './httpsRecords';
import { Config, create, createRecord, parseRecord, readConfig, RECORD, recordOf, update, upsert } from './recordStore';
import { MoverSettings, Purpose } from '../../protocol/upkeep';
import { DatabaseLogin } from '../../protocol/database/apps';
import { BackupsRecord } from '../../protocol/backups';
import { ChecksRecord } from '../../protocol/checks';
import { FolderRecord } from '../../protocol/folders';
import { ProductionNotes } from '../../protocol/production';
import { AlertSettings } from '../../protocol/alerts';
import { AlertsRecord } from './alertsRecord';
import { RebootsRecord } from './rebootsRecord';
import { CronRecord, JobDefinition } from '../../protocol/jobs';
import { KeptPlanSchema, OriginSchema } from '../../protocol/deploy/keptPlan';
import { FileRecordSchema, FileSummarySchema } from '../../protocol/deploy/appFile';
import { CommitSchema } from '../../protocol/deploy/commit';
import { TableHashes } from '../../protocol/deploy/tables';

/** The label of releases, whose data is large and never changes. */
const RELEASE = 'deis.release';

// The objects are loose, so that an agent keeps what a newer one has written.
/** A git push, with the release that it made. */
const Push = v.looseObject({ commit: v.string(), version: v.number() });
export type Push = v.InferOutput<typeof Push>;

const ReleaseEntry = v.looseObject({
  id: v.string(),
  version: v.number(),
  summary: v.string(),
  createdAt: v.number(),
  by: v.optional(v.string()),
  /** The tag of the release's image, as long as the image is kept. */
  tag: v.optional(v.string()),
  /** The push from which its image was built. */
  push: v.optional(Push),
  /** A copy of the build's commit. */
  commit: v.optional(v.looseObject(CommitSchema.entries)),
  /** A copy of the build's scheduled jobs, in the current release only. */
  cron: v.optional(v.array(JobDefinition)),
  /** What its deis.jsonc says, in the current release only. */
  file: v.optional(FileSummarySchema),
});
export type ReleaseEntry = v.InferOutput<typeof ReleaseEntry>;

const AppRecord = v.looseObject({
  kind: v.literal('app'),
  name: AppName,
  /** Absent if an agent before version 5 has created the app. */
  createdAt: v.optional(v.number()),
  /** Newest first. Only releases that have run are here. */
  releases: v.array(ReleaseEntry),
  configNames: v.array(v.string()),
  scale: v.record(v.string(), v.number()),
  /** The process counts of the types that earlier releases had and this one lacks. */
  formerScale: v.optional(v.record(v.string(), v.number())),
  /** The types that someone has scaled to 0, unlike those that have never run. */
  stopped: v.optional(v.array(v.string())),
  restarts: v.record(v.string(), v.number()),
  settings: v.optional(v.looseObject(Settings.entries)),
  /** The Host header for the health path. It changes only when the web processes are replaced. */
  checkHost: v.optional(v.string()),
  /** The health check connects as the routers do. It changes together with `checkHost`. */
  checkConnects: v.optional(v.boolean()),
  /** It also waits until the process has taken that connection. */
  checkWaits: v.optional(v.boolean()),
  /** Present if the database of the app's name belongs to this app. `url` is in no release, so a rollback does not affect it. */
  database: v.optional(v.looseObject({ url: v.optional(v.string()) })),
  /** The same for the databases `APP.NAME`. */
  furtherDatabases: v.optional(v.array(v.looseObject({ name: v.string(), url: v.optional(v.string()) }))),
  folder: v.optional(FolderRecord),
  /** Present if the Redis of the app's name belongs to this app. Without `url`, Add Redis has not finished. */
  redis: v.optional(v.looseObject({ url: v.optional(v.string()) })),
  /** These three may change while another node has the lock. `builtOn` is the address of the node that has the build cache. */
  plan: v.optional(KeptPlanSchema),
  builtOn: v.optional(v.string()),
  checks: v.optional(ChecksRecord),
  /** Of the files that create its tables, as they were when a deploy last ran or named them. */
  tableHashes: v.optional(TableHashes),
  /** Of the schema with which `init` has run. It counts until the app has a release. */
  schemaHash: v.optional(v.string()),
  /** The tag of the base image of the last build, also of one that is running or has failed. Nodes need not have it. */
  base: v.optional(v.string()),
  /** An image that is built, and waits for its release. `id` is that of its stored data. */
  prepared: v.optional(v.looseObject({ id: v.string(), tag: v.string(), at: v.number() })),
  /** The last git push that was released. */
  lastPush: v.optional(Push),
  /** The id of the last change whose lock a rollback has taken. */
  stoppedBuild: v.optional(v.string()),
  /** The backup from which the app comes. `stage` is `data` until its rows are back, then `start`, and then `done`. */
  restore: v.optional(
    v.looseObject({
      cluster: v.string(),
      backup: v.optional(v.string()),
      stage: v.string(),
      /** What it has taken over from a destroyed app. */
      kept: v.optional(v.array(v.string())),
    }),
  ),
  /** Present until the user says that the old cluster is gone. It has the scale, the names and the alerts of that cluster. */
  pause: v.optional(
    v.looseObject({
      scale: v.record(v.string(), v.number()),
      hosts: v.array(v.string()),
      alerts: v.optional(AlertSettings),
    }),
  ),
  /** The lock. `id` is also that of the release being made, `tag` its new image. `container` is running its release command. */
  change: v.optional(
    v.looseObject({
      id: v.string(),
      node: v.string(),
      /** The kind of change, such as `deploy`. The field keeps its released name. */
      job: v.string(),
      /** It has changed nothing that runs so far, so a rollback may take the lock. */
      isBuilding: v.optional(v.boolean()),
      tag: v.optional(v.string()),
      container: v.optional(v.string()),
      /** The shared folder that the nodes must mount before the app gets it. */
      folder: v.optional(FolderRecord),
      /** The user wants that release command killed. */
      isStopRequested: v.optional(v.boolean()),
    }),
  ),
});
export type AppRecord = v.InferOutput<typeof AppRecord>;

export const settingsOf = (app: Pick<AppRecord, 'settings'>): AppSettings => ({ ...DEFAULT_SETTINGS, ...app.settings });

/** An empty list of paths is not stored, because an older agent would report it in its `routedSettings`. */
export function withSettings(app: AppRecord, changes: v.InferOutput<typeof Settings>): AppRecord {
  const settings = { ...app.settings, ...changes };
  if (settings.paths?.length === 0) delete settings.paths;
  return { ...app, settings };
}

/** It outlives its app. `lifetime` tells its backups from those of a destroyed database with the same name. */
const DatabaseRecord = v.looseObject({
  kind: v.literal('database'),
  ...DatabaseLogin.entries,
  lifetime: v.optional(v.string()),
  /** Present until an app has connected. See `database/apps/firstConnection.ts`. */
  ownSessions: v.optional(v.number()),
});
export type DatabaseRecord = v.InferOutput<typeof DatabaseRecord>;

const DomainRecord = v.looseObject({ kind: v.literal('domain'), domain: Domain, app: AppName });

const Production = v.looseObject({ ...ProductionNotes.entries, dismissed: v.array(v.string()) });
type Production = v.InferOutput<typeof Production>;

/** `secret` lets agents read each other's logs and ask for an invitation. `recoveredAt` grows with each Recover Quorum. */
const ClusterRecord = v.looseObject({
  kind: v.literal('cluster'),
  secret: v.string(),
  domain: v.optional(Domain),
  recoveredAt: v.optional(v.number()),
  trustedProxies: v.optional(Networks),
  production: v.optional(Production),
});

/** The private host key is a secret. `revision` grows with each change. */
const GitRecord = v.looseObject({
  kind: v.literal('git'),
  revision: v.number(),
  hostKey: v.object({ privateFile: v.string(), publicLine: v.string() }),
  keys: CALLS.gitAccess.result.entries.keys,
  appPort: v.optional(v.number()),
});
export type GitRecord = v.InferOutput<typeof GitRecord>;

/** The one node that may go down now, by its address. */
const TurnRecord = v.looseObject({
  kind: v.literal('turn'),
  address: v.optional(v.string()),
  purposes: v.array(Purpose),
  drains: v.boolean(),
  renewedAt: v.number(),
  /** The weekly window has taken it for `reboot`, not a user's command. */
  isWeekly: v.optional(v.boolean()),
  /** The last node that began to install updates, until it has reported that it works. */
  unproven: v.optional(v.string()),
  /** By address: since when a node's automatic updates leave out what would drain it, because an app keeps data there. */
  waitingSince: v.optional(v.record(v.string(), v.number())),
});
export type TurnRecord = v.InferOutput<typeof TurnRecord>;

/** What the leader needs to move the reserved IP. `tries` counts its calls to do so. */
const MoverRecord = v.looseObject({
  kind: v.literal('mover'),
  ...MoverSettings.entries,
  tries: v.number(),
  problem: v.optional(v.string()),
});
export type MoverRecord = v.InferOutput<typeof MoverRecord>;

export const State = v.object({
  git: v.optional(GitRecord),
  turn: v.optional(TurnRecord),
  reboots: v.optional(RebootsRecord),
  mover: v.optional(MoverRecord),
  cluster: v.optional(ClusterRecord),
  apps: v.array(AppRecord),
  domains: v.array(DomainRecord),
  databases: v.optional(v.array(DatabaseRecord)),
  databaseServer: v.optional(DatabaseServerRecord),
  redis: v.optional(RedisRecord),
  backups: v.optional(BackupsRecord),
  alerts: v.optional(AlertsRecord),
  cron: v.optional(v.array(CronRecord)),
  https: v.optional(HttpsRecord),
  certificates: v.optional(v.array(CertificateRecord)),
  /** The names of the records that are damaged, or that only a newer agent understands. */
  unreadable: v.optional(v.array(v.string())),
});
export type State = v.InferOutput<typeof State>;
const Build = v.object({
  tag: v.string(),
  commit: v.optional(CommitSchema),
  /** PORT in the app's configuration overrides this. */
  port: v.number(),
  stopSignal: v.string(),
  /** By process type. Null stands for the image's own command. */
  commands: v.record(v.string(), v.nullable(v.string())),
  releaseCommand: v.optional(v.string()),
  /** A plan has chosen that command, and no file of the project declares it. Releases before version 5 lack it. */
  isReleaseChosen: v.optional(v.boolean()),
  schemaHash: v.optional(v.string()),
  /** The public values of its .env files by path, and a hash of each public value that it has got. Releases before version 7 lack both. */
  publicFiles: v.optional(v.record(v.string(), v.record(v.string(), v.string()))),
  publicHashes: v.optional(v.record(v.string(), v.string())),
  /** Who has sent each of those files. Releases before version 8 lack it. */
  publicSenders: v.optional(v.record(v.string(), v.array(v.string()))),
  origin: v.optional(OriginSchema),
  /** The name of the image, if it was not built. */
  pulled: v.optional(v.string()),
  /** The deis.jsonc that it was deployed with. A deploy of only the code keeps that of the release before. */
  record: v.optional(FileRecordSchema),
  /** The names of the secrets that earlier releases have got from a deis.jsonc. */
  formerSecrets: v.optional(v.array(v.string())),
  /** By process type. */
  stopSeconds: v.optional(v.record(v.string(), v.number())),
  cron: v.optional(v.array(JobDefinition)),
  /** The image's own command must be process 1, as that of s6-overlay. */
  hasOwnInit: v.optional(v.boolean()),
  /** The image's HEALTHCHECK, with durations in nanoseconds. Releases that version 1 of the agent made lack it. */
  check: v.optional(
    v.object({
      command: v.array(v.string()),
      interval: v.number(),
      timeout: v.number(),
      startPeriod: v.number(),
      retries: v.number(),
    }),
  ),
  /** The shell of a worker waits for all that its command has started. Releases that version 1 made lack it, and keep their processes. */
  waitsForChildren: v.optional(v.boolean()),
  /** Its containers get PYTHONUNBUFFERED. Releases before version 6 lack it, and keep their processes. */
  isUnbuffered: v.optional(v.boolean()),
  volumes: v.optional(v.array(v.string())),
});
export type Build = v.InferOutput<typeof Build>;

export const ReleaseData = v.object({
  config: v.record(v.string(), v.string()),
  /** The names of the values in which references to databases count. All others are plain text, whatever they look like. */
  templates: v.optional(v.array(v.string())),
  build: v.optional(Build),
});
export type ReleaseData = v.InferOutput<typeof ReleaseData>;

export const newId = (): string => randomBytes(12).toString('hex');

export const CLUSTER_NAME = 'deis.cluster';
const GIT_NAME = 'deis.git';
const appName = (app: string): string => `deis.app.${app}`;
/** The id of a further database is too long for the released prefix. */
export const databaseRecordName = (id: string): string => `deis.${id.includes('.') ? 'db' : 'app-database'}.${id}`;
const releaseName = (id: string): string => `deis.release.${id}`;
/** A name has 64 characters at most. */
const domainName = (domain: string): string =>
  `deis.domain.${createHash('sha256').update(domain).digest('hex').slice(0, 40)}`;

const listRecords = (idleMs: number) =>
  readDocker(v.array(Config), '/configs', { filters: { label: [RECORD] }, idleMs });

export const readState = async (idleMs = 10_000): Promise<State> => parseState(await listRecords(idleMs));

/** Gives a `readState` for a loop. It parses the records again only if one has changed. */
export function createStateReader(idleMs: number): () => Promise<State> {
  let last: { readonly texts: string; readonly state: State } | undefined;
  return async () => {
    const configs = await listRecords(idleMs);
    const texts = configs
      .map(({ Spec }) => `${Spec.Name} ${Spec.Labels[RECORD]}`)
      .sort()
      .join();
    if (texts !== last?.texts) last = { texts, state: parseState(configs) };
    return last.state;
  };
}

export function parseState(configs: v.InferOutput<typeof Config>[]): State {
  const records = configs.sort((a, b) => (a.Spec.Name < b.Spec.Name ? -1 : 1)).map(recordOf);
  const state = {
    turn: records.find((record) => v.is(TurnRecord, record)),
    reboots: records.find((record) => v.is(RebootsRecord, record)),
    mover: records.find((record) => v.is(MoverRecord, record)),
    cluster: records.find((record) => v.is(ClusterRecord, record)),
    git: records.find((record) => v.is(GitRecord, record)),
    apps: records.filter((record) => v.is(AppRecord, record)),
    domains: records.filter((record) => v.is(DomainRecord, record)),
    databaseServer: records.find((record) => v.is(DatabaseServerRecord, record)),
    redis: records.find((record) => v.is(RedisRecord, record)),
    backups: records.find((record) => v.is(BackupsRecord, record)),
    alerts: records.find((record) => v.is(AlertsRecord, record)),
    databases: records.filter((record) => v.is(DatabaseRecord, record)),
    cron: records.filter((record) => v.is(CronRecord, record)),
    https: records.find((record) => v.is(HttpsRecord, record)),
    certificates: records.filter((record) => v.is(CertificateRecord, record)),
  };
  const read = new Set<unknown>(Object.values(state).flat().filter(Boolean));
  return { ...state, unreadable: configs.flatMap(({ Spec }, index) => (read.has(records[index]) ? [] : Spec.Name)) };
}

/** An unreadable record may refer to any service, domain, release, image or certificate. Remove what seems unused only if this holds. */
export const isUnderstood = ({ unreadable = [] }: State): boolean => unreadable.length === 0;

/** Puts the last readable version in the place of each unreadable record, so that routers keep serving its app. */
export function withLastReadable(state: State, last: State): State {
  if (isUnderstood(state)) return state;
  const isUnreadable = (name: string): boolean => state.unreadable?.includes(name) === true;
  const { certificates = [] } = state;
  const certified = new Set(certificates.map(({ domain }) => domain));
  return {
    ...state,
    // These are never removed.
    databaseServer: state.databaseServer ?? last.databaseServer,
    redis: state.redis ?? last.redis,
    cluster: state.cluster ?? last.cluster,
    git: state.git ?? last.git,
    https: state.https ?? last.https,
    apps: [...state.apps, ...last.apps.filter(({ name }) => isUnreadable(appName(name)))],
    domains: [...state.domains, ...last.domains.filter(({ domain }) => isUnreadable(domainName(domain)))],
    databases: state.databases?.concat(
      last.databases?.filter(({ app }) => isUnreadable(databaseRecordName(app))) ?? [],
    ),
    certificates: [...certificates, ...(last.certificates ?? []).filter(({ domain }) => !certified.has(domain))],
  };
}

export const createClusterRecord = (): Promise<boolean> =>
  createRecord(CLUSTER_NAME, { kind: 'cluster', secret: newId() });

export const storeClusterDomain = (domain: string): Promise<unknown> =>
  update(CLUSTER_NAME, ClusterRecord, (record) => ({ ...record, domain }));

export const storeTrustedProxies = (trustedProxies: string[]): Promise<unknown> =>
  update(CLUSTER_NAME, ClusterRecord, (record) => ({ ...record, trustedProxies }));

export const updateProduction = (edit: (production: Production) => Production): Promise<unknown> =>
  update(CLUSTER_NAME, ClusterRecord, (record) => ({
    ...record,
    production: edit(record.production ?? { dismissed: [] }),
  }));

/** The clock that gave `at` may be behind that of the last recovery. */
export const storeRecovery = (at: number): Promise<unknown> =>
  update(CLUSTER_NAME, ClusterRecord, (record) => ({
    ...record,
    recoveredAt: Math.max(at, (record.recoveredAt ?? 0) + 1),
  }));

export const createGitRecord = (hostKey: GitRecord['hostKey']): Promise<boolean> =>
  createRecord(GIT_NAME, { kind: 'git', revision: 0, hostKey, keys: [] });

export const updateGit = (edit: (record: GitRecord) => GitRecord): Promise<GitRecord> =>
  update(GIT_NAME, GitRecord, edit);

const TURN_NAME = 'deis.turn';
const MOVER_NAME = 'deis.mover';

export const updateTurn = (edit: (turn: TurnRecord) => TurnRecord): Promise<TurnRecord> =>
  upsert<TurnRecord>(TURN_NAME, TurnRecord, { kind: 'turn', purposes: [], drains: false, renewedAt: 0 }, edit);

/** Undefined if the cluster has no token. */
export const updateMover = (edit: (mover: MoverRecord) => MoverRecord): Promise<MoverRecord | undefined> =>
  update(MOVER_NAME, MoverRecord, edit).catch(ignoreMissing);

export async function storeMover(settings: v.InferOutput<typeof MoverSettings>): Promise<void> {
  const record = { kind: 'mover', ...settings, tries: 0 } as const;
  if (!(await createRecord(MOVER_NAME, record))) await updateMover(() => record);
}

export const removeMover = (): Promise<void> => removeFromDocker(`/configs/${MOVER_NAME}`);

export const noSuchApp = (app: string): AgentError =>
  new AgentError('notFound', `There is no app named ${app}. Create it first.`);

export function ignoreMissingApp(error: unknown): void {
  if (!hasCode(error, 'notFound')) throw error;
}

const explainMissing =
  (app: string) =>
  (error: unknown): never => {
    ignoreMissing(error);
    throw noSuchApp(app);
  };

export const createAppRecord = (
  name: string,
  marks: Pick<AppRecord, 'restore' | 'pause' | 'settings'> = {},
): Promise<boolean> =>
  createRecord(appName(name), {
    kind: 'app',
    name,
    createdAt: Date.now(),
    releases: [],
    configNames: [],
    scale: {},
    restarts: {},
    ...marks,
  });

export const readApp = async (app: string): Promise<AppRecord> =>
  parseRecord(AppRecord, await readConfig(appName(app)).catch(explainMissing(app)));

export const updateApp = (app: string, edit: (record: AppRecord) => AppRecord): Promise<AppRecord> =>
  update(appName(app), AppRecord, edit).catch(explainMissing(app));

export const updateDatabase = (id: string, edit: (record: DatabaseRecord) => DatabaseRecord): Promise<unknown> =>
  update(databaseRecordName(id), DatabaseRecord, edit);

export const removeAppRecord = (app: string): Promise<void> => removeFromDocker(`/configs/${appName(app)}`);

/** Returns the app that has the domain afterwards. */
export async function claimDomain(domain: string, app: string): Promise<string> {
  if (await createRecord(domainName(domain), { kind: 'domain', domain, app })) return app;
  return parseRecord(DomainRecord, await readConfig(domainName(domain))).app;
}

/** Leaves a domain that is another app's. */
export async function releaseDomain(domain: string, app: string): Promise<void> {
  const config = await readConfig(domainName(domain)).catch(ignoreMissing);
  if (config !== undefined && parseRecord(DomainRecord, config).app === app)
    await removeFromDocker(`/configs/${config.ID}`);
}

export const storeRelease = (app: string, id: string, data: ReleaseData): Promise<boolean> =>
  create(releaseName(id), { [RELEASE]: app }, data);

/** An app without a release has an empty config. */
export async function readRelease(release: Pick<ReleaseEntry, 'id'> | undefined): Promise<ReleaseData> {
  if (release === undefined) return { config: {} };
  const { Spec } = await readConfig(releaseName(release.id));
  return v.parse(ReleaseData, JSON.parse(Buffer.from(Spec.Data, 'base64').toString()));
}

/** Removes the data of releases that no app can use any more: those of one app, or of all. */
export async function removeUnusedReleases(app?: string): Promise<void> {
  // In this order: a release is stored only after its id is in its app's record.
  const label = [app === undefined ? RELEASE : `${RELEASE}=${app}`];
  const stored = await readDocker(v.array(Config), '/configs', { filters: { label } });
  const state = await readState();
  if (!isUnderstood(state)) return;
  const used = state.apps.flatMap(({ releases, change, prepared }) => [
    ...releases.filter(({ tag }, index) => index === 0 || tag !== undefined),
    ...[change ?? [], prepared ?? []].flat(),
  ]);
  const names = new Set(used.map(({ id }) => releaseName(id)));
  for (const { ID, Spec } of stored) if (!names.has(Spec.Name)) await removeFromDocker(`/configs/${ID}`);
}
