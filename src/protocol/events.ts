/** What the agent sends back: progress, and finally a result or an error. */
import * as v from 'valibot';
import { Refusals, RuleCode } from './gate';

export const ERROR_CODES = [
  'invalidInput',
  /** No such app, release, process type or domain; or the app has no image yet. */
  'notFound',
  /** The name or the domain is in use, or the node is in another swarm. */
  'taken',
  /** Another change of the app is under way. */
  'busy',
  /** This node reaches no leader. Another node may. */
  'noQuorum',
  'notMember',
  'diskFull',
  'buildFailed',
  'pullFailed',
  /** The registry of an image wants a login, or refuses the one given. */
  'loginRejected',
  'releaseCommandFailed',
  /** The new processes did not start. The old release runs. */
  'unhealthy',
  /** Cancelled or cut off. The old release runs. */
  'interrupted',
  /** The agent does not run on this node. */
  'agentDown',
  /** The message says which side to update. */
  'incompatible',
  /** The request needs a newer agent on some node. */
  'oldAgents',
  'failed',
] as const;
export type ErrorCode = (typeof ERROR_CODES)[number];

export const LogLine = v.object({
  /** RFC 3339 in UTC with nine decimals, so that the text sorts by time. */
  time: v.string(),
  /** `web.2`. */
  process: v.string(),
  version: v.number(),
  text: v.string(),
  isOfFailedAttempt: v.optional(v.boolean()),
});
export type LogLine = v.InferOutput<typeof LogLine>;

export const STEPS = ['upload', 'build', 'pull', 'copy', 'releaseCommand', 'start', 'route', 'undo'] as const;
export type Step = (typeof STEPS)[number];

/** `Diagnosis` in core describes it. */
const Diagnosis = v.object({
  cause: v.string(),
  nextStep: v.string(),
  advice: v.exactOptional(v.string()),
  fix: v.exactOptional(
    v.variant('kind', [
      v.object({ kind: v.picklist(['addDatabase', 'addRedis', 'pushSchema']) }),
      v.object({ kind: v.literal('setValues'), values: v.record(v.string(), v.string()) }),
      v.object({ kind: v.picklist(['addReleaseCommand', 'runAsWorker']), command: v.string() }),
    ]),
  ),
});

export const OutputName = v.picklist(['stdout', 'stderr']);
export type OutputName = v.InferOutput<typeof OutputName>;

export const AgentEvent = v.variant('event', [
  /** A step may be sent again with a new text: "Starting processes: 2 of 3". `title` and `detail` are then its two parts. */
  v.object({
    event: v.literal('step'),
    step: v.picklist(STEPS),
    text: v.string(),
    title: v.optional(v.string()),
    detail: v.optional(v.string()),
  }),
  /** One line of a build or a command, without its line break. */
  v.object({ event: v.literal('output'), text: v.string() }),
  /** Data for a terminal, as it is. The extension never gets this event. */
  v.object({ event: v.literal('bytes'), to: OutputName, bytes: v.instance(Uint8Array<ArrayBufferLike>) }),
  /** `gate` is present if a rule of the gate warns. */
  v.object({
    event: v.literal('warning'),
    text: v.string(),
    gate: v.optional(v.object({ code: RuleCode, app: v.string() })),
  }),
  /** The events that follow are about this app. The apps before it are released. */
  v.object({ event: v.literal('app'), app: v.string() }),
  /** `FoundLine` explains `broughtBy`. */
  v.object({ event: v.literal('log'), ...LogLine.entries, broughtBy: v.optional(v.string()) }),
  /** Sent every second, because the agent notices a closed channel only when it writes. */
  v.object({ event: v.literal('alive') }),
  /** Parse `result` with the request's schema. */
  v.object({ event: v.literal('done'), result: v.unknown() }),
  /** `message` is for the user. `lines` are the last of the build, the command or the processes that failed. */
  v.object({
    event: v.literal('error'),
    code: v.picklist(ERROR_CODES),
    message: v.string(),
    lines: v.optional(v.array(v.string())),
    /** A new web process has kept running, but has opened no port. */
    hasNoPort: v.optional(v.boolean()),
    /** The gate has refused the change. With consent, the same request can be sent again. */
    refusals: v.optional(Refusals),
    /** Present if `lines` no longer show the cause, because the app's values are hidden in them. An unknown kind is ignored. */
    diagnosis: v.optional(v.fallback(v.optional(Diagnosis), undefined)),
  }),
]);
export type AgentEvent = v.InferOutput<typeof AgentEvent>;

export const stepEvent = (step: (typeof STEPS)[number], title: string, detail: string): AgentEvent => ({
  event: 'step',
  step,
  text: `${title}: ${detail}`,
  title,
  detail,
});
