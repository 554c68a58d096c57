/** The schemas of an app and its parts. */
import * as v from 'valibot';
import { SETTING_LIMITS } from '../../core/defaults/apps';
import { PATH_LIMITS } from '../../core/defaults/router';
import { prefixProblem } from '../../core/model/apps/appPaths';
import { healthCheckProblem, internalNameProblem, memoryProblem } from '../../core/model/apps/appSettings';
import { AppWarning } from '../checks';
import { Certificate } from '../https';
import { JobStatus } from '../jobs';
import {
  appDomainProblem,
  commandLineProblem,
  commandProblem,
  configKeyProblem,
  domainProblem,
  networkProblem,
} from '../rules';
import { AppName, validatedText } from '../schemas';
import { FolderStatus } from '../folders';
import { Callers } from './callers';
import { Modes } from './modes';

export const Domain = validatedText(domainProblem);
/** It may be a wildcard. */
export const AppDomain = validatedText(appDomainProblem);
export const Command = validatedText(commandProblem);

const AppPath = v.object({
  prefix: validatedText(prefixProblem),
  app: AppName,
  strip: v.exactOptional(v.literal(true)),
});

/** Only the settings that the owner has chosen. `AppSettings` in core describes them. */
export const Settings = v.object({
  memoryMb: v.exactOptional(
    v.nullable(
      v.pipe(
        v.number(),
        v.check(
          (megabytes) => memoryProblem(megabytes) === undefined,
          ({ input }) => memoryProblem(input) ?? '',
        ),
      ),
    ),
  ),
  healthCheck: v.exactOptional(validatedText(healthCheckProblem)),
  buildValues: v.exactOptional(
    v.pipe(v.array(validatedText(configKeyProblem)), v.maxLength(SETTING_LIMITS.buildValues)),
  ),
  stickySessions: v.exactOptional(v.boolean()),
  stickyOnCookie: v.exactOptional(v.boolean()),
  prefersHttps: v.exactOptional(v.boolean()),
  compression: v.exactOptional(v.boolean()),
  primaryDomain: v.exactOptional(v.nullable(Domain)),
  refuseStalePushes: v.exactOptional(v.boolean()),
  isPrivate: v.exactOptional(v.boolean()),
  commands: v.exactOptional(v.pipe(v.array(validatedText(commandLineProblem)), v.maxLength(SETTING_LIMITS.commands))),
  internalName: v.exactOptional(v.nullable(validatedText(internalNameProblem))),
  paths: v.exactOptional(v.pipe(v.array(AppPath), v.maxLength(PATH_LIMITS.count))),
});

export const Networks = v.pipe(v.array(validatedText(networkProblem)), v.maxLength(SETTING_LIMITS.trustedProxies));

/** Something that went wrong with one process. */
export const Incident = v.object({
  /** The id of the process's container. */
  id: v.string(),
  app: v.string(),
  type: v.string(),
  number: v.number(),
  version: v.number(),
  /** An `IncidentKind`, or a kind that only a newer agent knows. */
  kind: v.string(),
  /** When it was last seen, in milliseconds since the epoch. */
  at: v.number(),
  /** Sentences for the user. Other nodes read them without a login, so they never quote the app's output. */
  detail: v.string(),
});
export type Incident = v.InferOutput<typeof Incident>;

export const Release = v.object({
  version: v.number(),
  /** `Deploy 4e3d2f1`, `Set A, B`, `Roll back to v3`. */
  summary: v.string(),
  /** Milliseconds since the epoch. */
  createdAt: v.number(),
  /** The computer or git key that has made it, if that is known. */
  by: v.optional(v.string()),
  /** False: it was made before the first deploy, or its image has been removed. */
  canRollBack: v.boolean(),
});
export type Release = v.InferOutput<typeof Release>;

export const Process = v.object({
  type: v.string(),
  number: v.number(),
  version: v.number(),
  /** `down`: wanted, but on no node that answers. */
  state: v.picklist(['starting', 'up', 'stopping', 'down']),
  /** The private address of its node. */
  node: v.optional(v.string()),
});
export type Process = v.InferOutput<typeof Process>;

export const App = v.object({
  name: v.string(),
  /** The wanted number for every type of the current release. Empty before the first deploy. */
  scale: v.record(v.string(), v.number()),
  processes: v.array(Process),
  /** What they use together. Absent if none runs, or a node does not tell. */
  memoryMb: v.optional(v.number()),
  /** The domains that were added to the app, which excludes APP.domain. The primary one is first. */
  domains: v.array(v.string()),
  /** One for APP.domain and for each of its own. Absent at an agent without HTTPS. */
  certificates: v.optional(v.array(Certificate)),
  /** Newest first. The first is the current one. */
  releases: v.array(Release),
  configNames: v.array(v.string()),
  /** Those of them whose value is empty. */
  emptyNames: v.optional(v.array(v.string())),
  /** Names what the app has in place of what its deis.jsonc says. */
  differsFromFile: v.optional(v.array(v.string())),
  /** The kind of change that is under way, such as `deploy`. */
  busyWith: v.optional(v.string()),
  /** The version of the processes that still serve although their change has failed. */
  rejectedVersion: v.optional(v.number()),
  /** Absent at an agent without settings. */
  settings: v.optional(Settings),
  /** The newest of each kind that the current release has had lately, newest first. */
  incidents: v.optional(v.array(Incident)),
  /** All processes of a type fail their health check or keep ending. */
  isFailing: v.optional(v.boolean()),
  requestFailures: v.optional(
    v.object({
      percent: v.number(),
      since: v.number(),
      release: v.optional(v.number()),
      hasEnded: v.optional(v.boolean()),
    }),
  ),
  warnings: v.optional(v.array(AppWarning)),
  jobs: v.optional(v.array(JobStatus)),
  folder: v.optional(FolderStatus),
  /** It was restored, and the user has yet to say that the old cluster is gone. */
  isPaused: v.optional(v.boolean()),
  modes: v.optional(Modes),
  /** Absent at an agent before version 11. */
  callers: v.optional(Callers),
  /** The app that it is a staging copy of. */
  copyOf: v.optional(v.string()),
});
export type App = v.InferOutput<typeof App>;
