/** The variables and the build of each release. They are stored apart from the app's record, which every node reads often. */
import * as v from 'valibot';
import { readDocker, removeFromDocker } from '../docker/api';
import { Config, create, readConfig } from './recordStore';
import { JobDefinition } from '../../protocol/jobs';
import { OriginSchema } from '../../protocol/deploy/keptPlan';
import { FileRecordSchema } from '../../protocol/deploy/appFile';
import { CommitSchema } from '../../protocol/deploy/commit';
import type { ReleaseEntry } from './appRecord';
import { readState, isUnderstood } from './state';

/** The label of releases, whose data is large and never changes. */
const RELEASE = 'deis.release';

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
  /** That command has several lines, and ends at the first that fails. In releases before version 11, only the last line decides. */
  endsAtFailingLine: v.optional(v.boolean()),
  schemaHash: v.optional(v.string()),
  /** A library of the app whose timers no pause stops. Releases before version 11 lack it. */
  scheduler: v.optional(v.string()),
  /** The public variables of its .env files by path, and a hash of each public variable that it has got. Releases before version 7 lack both. */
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
  /**
   * A worker with a command of its own gets SIGTERM. A web process gets `stopSeconds` too, and waits for its successor. Releases before
   * version 10 lack it, and keep their processes.
   */
  hasRevisedStop: v.optional(v.boolean()),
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
  /** The names of the variables in which references to databases count. All others are plain text, whatever they look like. */
  templates: v.optional(v.array(v.string())),
  build: v.optional(Build),
});
export type ReleaseData = v.InferOutput<typeof ReleaseData>;

const releaseName = (id: string): string => `deis.release.${id}`;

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
