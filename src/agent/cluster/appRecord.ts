/** The record of an app. */
import * as v from 'valibot';
import { DEFAULT_SETTINGS, type AppSettings } from '../../core/model/apps/appSettings';
import { pausesWork } from '../../core/model/apps/modes';
import { ignoreMissing, removeFromDocker } from '../docker/api';
import { AgentError, hasCode } from '../errors';
import { Settings } from '../../protocol';
import { AppName } from '../../protocol/schemas';
import { ModesRecord } from './modesRecord';
import { createRecord, parseRecord, readConfig, update } from './recordStore';
import { SITE_FIELDS } from './siteRecord';
import { ChecksRecord } from '../../protocol/checks';
import { FolderRecord } from '../../protocol/folders';
import { AlertSettings } from '../../protocol/alerts';
import { JobDefinition } from '../../protocol/jobs';
import { KeptPlanSchema } from '../../protocol/deploy/keptPlan';
import { FileSummarySchema } from '../../protocol/deploy/appFile';
import { CommitSchema } from '../../protocol/deploy/commit';
import { TableHashes } from '../../protocol/deploy/tables';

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
  /** Its variables whose value is empty, in the current release only. */
  emptyNames: v.optional(v.array(v.string())),
});
export type ReleaseEntry = v.InferOutput<typeof ReleaseEntry>;

export const AppRecord = v.looseObject({
  kind: v.literal('app'),
  name: AppName,
  /** Absent if an agent before version 5 has created the app. */
  createdAt: v.optional(v.number()),
  /** They may change while another node has the lock. */
  ...SITE_FIELDS,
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
  /** They may change while another node has the lock. */
  modes: v.optional(ModesRecord),
  /** The Host header for the health path. It changes only when the web processes are replaced. */
  checkHost: v.optional(v.string()),
  /** The health check connects as the routers do. It changes together with `checkHost`. */
  checkConnects: v.optional(v.boolean()),
  /** It also waits until the process has taken that connection. */
  checkWaits: v.optional(v.boolean()),
  /** One run of it looks for the listener several times. */
  checkLingers: v.optional(v.boolean()),
  /** It also asks the agent whether the process must wait because of its home page. */
  checkAsks: v.optional(v.boolean()),
  /** Present if the database of the app's name belongs to this app. `url` is in no release, so a rollback does not affect it. */
  database: v.optional(v.looseObject({ url: v.optional(v.string()) })),
  /** The same for the databases `APP.NAME`. */
  furtherDatabases: v.optional(v.array(v.looseObject({ name: v.string(), url: v.optional(v.string()) }))),
  folder: v.optional(FolderRecord),
  /** Present until a change that has given a new shared folder the image's files succeeds. `place` is the address in its bucket, or empty. */
  newFolder: v.optional(v.looseObject({ place: v.string(), hasBegun: v.boolean(), hasEnded: v.optional(v.boolean()) })),
  /** Present if the Redis of the app's name belongs to this app. Without `url`, Add Redis has not finished. */
  redis: v.optional(v.looseObject({ url: v.optional(v.string()) })),
  /** These three may change while another node has the lock. `builtOn` is the address of the node that has the build cache. */
  plan: v.optional(KeptPlanSchema),
  builtOn: v.optional(v.string()),
  checks: v.optional(ChecksRecord),
  /** Of the files that create its tables, as they were when a deploy last ran or named them. */
  tableHashes: v.optional(TableHashes),
  /** The same without comments, by the hash of each file. */
  tableCodeHashes: v.optional(TableHashes),
  /** The script of `init` that has begun to create the tables, and has not succeeded. */
  unfinishedInit: v.optional(v.string()),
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
      /** The id of the Redis that had no keys when the restore began to fill it. */
      filledRedis: v.optional(v.string()),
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
      /** Its new processes get visitors although their home page fails. */
      skipsHomePage: v.optional(v.boolean()),
    }),
  ),
});
export type AppRecord = v.InferOutput<typeof AppRecord>;

export const settingsOf = (app: Pick<AppRecord, 'settings'>): AppSettings => ({ ...DEFAULT_SETTINGS, ...app.settings });

/** Whether the app's scheduled jobs and workers are paused: after a restore, by the user, or for maintenance. */
export const isWorkPaused = ({ pause, modes }: Pick<AppRecord, 'pause' | 'modes'>): boolean =>
  pause !== undefined || pausesWork(modes);

/** An empty list of paths is not stored, because an older agent would report it in its `routedSettings`. */
export function withSettings(app: AppRecord, changes: v.InferOutput<typeof Settings>): AppRecord {
  const settings = { ...app.settings, ...changes };
  if (settings.paths?.length === 0) delete settings.paths;
  return { ...app, settings };
}

export const appName = (app: string): string => `deis.app.${app}`;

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

export const newAppRecord = (name: string): AppRecord => ({
  kind: 'app',
  name,
  createdAt: Date.now(),
  releases: [],
  configNames: [],
  scale: {},
  restarts: {},
});

export const createAppRecord = (
  name: string,
  marks: Pick<AppRecord, 'restore' | 'pause' | 'settings' | 'modes' | keyof typeof SITE_FIELDS> = {},
): Promise<boolean> => createRecord(appName(name), { ...newAppRecord(name), ...marks });

export const readApp = async (app: string): Promise<AppRecord> =>
  parseRecord(AppRecord, await readConfig(appName(app)).catch(explainMissing(app)));

export const updateApp = (app: string, edit: (record: AppRecord) => AppRecord): Promise<AppRecord> =>
  update(appName(app), AppRecord, edit).catch(explainMissing(app));

export const removeAppRecord = (app: string): Promise<void> => removeFromDocker(`/configs/${appName(app)}`);
