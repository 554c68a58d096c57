import * as v from 'valibot';
import { AlertSettings } from '../../protocol/alerts';

export const ALERTS_NAME = 'deis.alerts';

/** The JSON format sends these fields as they are, so `docs/alerts.md` lists them. */
const Message = v.object({
  id: v.string(),
  time: v.string(),
  cluster: v.string(),
  status: v.picklist(['problem', 'resolved', 'test']),
  kind: v.string(),
  subject: v.string(),
  mayFail: v.number(),
  text: v.string(),
});
export type Message = v.InferOutput<typeof Message>;

/** A problem that has been reported. It is kept for a while after its end, so that a recurrence is recognized. */
const Alarm = v.looseObject({
  kind: v.string(),
  subject: v.string(),
  isRecurring: v.boolean(),
  endedAt: v.optional(v.number()),
  /** When it was last reported or repeated. Agents before version 6 don't note that. */
  toldAt: v.optional(v.number()),
});
export type Alarm = v.InferOutput<typeof Alarm>;

/** An alarm and its message are stored in one write, so a crash can't separate them. */
export const Ledger = v.object({
  alarms: v.array(Alarm),
  /** The messages to deliver, oldest first. */
  outbox: v.array(Message),
  /** No delivery starts during a pause. Each node times it from when it first sees the id, so clocks need not agree. */
  pause: v.optional(v.object({ id: v.string(), ms: v.number() })),
  failure: v.optional(v.object({ count: v.number(), problem: v.string() })),
});
export type Ledger = v.InferOutput<typeof Ledger>;

export const EMPTY_LEDGER: Ledger = { alarms: [], outbox: [] };

export const AlertsRecord = v.looseObject({
  kind: v.literal('alerts'),
  cluster: v.string(),
  settings: AlertSettings,
  ledger: v.looseObject(Ledger.entries),
  heartbeatProblem: v.optional(v.string()),
  /** When planned work on nodes was last seen, to the minute. */
  maintainedAt: v.optional(v.number()),
  maintenance: v.optional(v.object({ addresses: v.array(v.string()), at: v.number(), ms: v.number() })),
});
export type AlertsRecord = v.InferOutput<typeof AlertsRecord>;
