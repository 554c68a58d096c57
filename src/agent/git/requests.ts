/** What a push asks of the agent, in the order in which it asks. Each request is one line. */
import * as v from 'valibot';
import { FILE_LIMITS } from '../../core/defaults/deploy';
import { STREAMS } from '../../protocol';
import { FileRecordSchema } from '../../protocol/deploy/appFile';
import { CommitSchema, HistorySchema } from '../../protocol/deploy/commit';
import { KeptPlanSchema } from '../../protocol/deploy/keptPlan';
import { OpenSqlFilesSchema, SqlFileHashes } from '../../protocol/deploy/tables';
import { Consent } from '../../protocol/gate';
import { AppName } from '../../protocol/schemas';
import { AgentError } from '../errors';

const ARCHIVE_INPUT = STREAMS.prepareArchive.input;
const { port, origin } = ARCHIVE_INPUT.entries;

/** What packing a commit finds out, and a deploy's request passes on unchanged. */
export const PACKED_FIELDS = [
  'publicValues',
  'publicFiles',
  'unreadableFiles',
  'appJson',
  'uploads',
  'schemaHash',
  'scheduler',
  'origin',
] as const;

const SENDER = { app: AppName, fingerprint: v.pipe(v.string(), v.maxLength(100)) };

/** When the push arrived, and the app's version then. */
const Arrival = v.object({ at: v.number(), version: v.number() });
export type Arrival = v.InferOutput<typeof Arrival>;

/** Whether the key may push to the app. */
const Begin = v.object({ operation: v.literal('begin'), ...SENDER });

/** Waits until the app is free, and describes it. */
const WaitForTurn = v.object({ operation: v.literal('waitForTurn'), ...SENDER, arrival: Arrival });

/** Which of these files the app's database lacks. */
const FindOpenSql = v.object({ operation: v.literal('findOpenSql'), ...SENDER, sqlFiles: SqlFileHashes });

/** Builds and releases the archive that follows the line. */
const Deploy = v.object({
  operation: v.literal('deploy'),
  ...SENDER,
  arrival: Arrival,
  /** The version of the app for which the commit was packed. */
  packedFor: v.number(),
  deploy: v.pick(ARCHIVE_INPUT, ['port', 'tables', ...PACKED_FIELDS]),
  history: HistorySchema,
  /** What the push's options allow. */
  consent: Consent,
  /** The text of the commit's deis.jsonc, if that describes the app. */
  appFile: v.optional(v.pipe(v.string(), v.maxLength(FILE_LIMITS.bytes))),
  /** A library of the app that needs sticky sessions. */
  stickyLibrary: v.optional(v.pipe(v.string(), v.maxLength(100))),
});
export type DeployRequest = v.InferOutput<typeof Deploy>;

export const PushRequest = v.variant('operation', [Begin, WaitForTurn, FindOpenSql, Deploy]);
export type PushRequest = v.InferOutput<typeof PushRequest>;

/** What the hook needs before it packs the commit. */
const PushedApp = v.object({
  version: v.number(),
  /** The commits that the push should contain. */
  expected: v.array(CommitSchema),
  /** Those of the app's settings. */
  commands: v.optional(v.array(v.string())),
  plan: v.optional(KeptPlanSchema),
  /** What the files are compared with. */
  running: v.object({
    origin,
    port,
    record: v.optional(FileRecordSchema),
    hasSqlFiles: v.optional(v.boolean()),
    /** The folder's other apps, each with the commit that it runs and what it is built from. */
    others: v.array(v.object({ app: v.string(), commit: v.optional(CommitSchema), origin })),
  }),
  isReleased: v.boolean(),
});
export type PushedApp = v.InferOutput<typeof PushedApp>;

const RESULTS = {
  // The answer of 0.10.0 lacks this field, so a push stops before such an agent can misread a later request.
  begin: v.object({ versionAtArrival: v.number() }),
  waitForTurn: PushedApp,
  findOpenSql: v.object({ openSql: v.optional(OpenSqlFilesSchema) }),
  deploy: v.object({
    /** They end the push. */
    lines: v.array(v.string()),
    /** Another change has come first, so the hook must wait and pack the commit again. */
    isOvertaken: v.optional(v.boolean()),
  }),
};

export type Operation = PushRequest['operation'];
export type PushResult<Name extends Operation = Operation> = v.InferOutput<(typeof RESULTS)[Name]>;

/** An update replaces the program and then restarts the agent, so for a moment a push and the agent may have different versions. */
export const beingUpdated = (): AgentError =>
  new AgentError(
    'agentDown',
    'The agent on this node is being updated, which has stopped this push. Push again in a minute.',
  );

/** @throws AgentError agentDown */
export function readResult<Name extends Operation>(operation: Name, result: unknown): PushResult<Name> {
  const read = v.safeParse(RESULTS[operation], result);
  if (!read.success) throw beingUpdated();
  return read.output;
}
