/** How the record of a job changes. These functions are pure, and return the same record if there is nothing to write. */
import type { JobResult } from '../../core/model/apps/jobs';
import type { CronRecord } from '../../protocol/jobs';
import { MINUTE, SECOND } from '../system/timing';
import { nextDue } from './definitions/schedule';

/** A run ends itself if its node has not renewed the lease for this long. */
export const LEASE_MS = 60 * SECOND;
/** The leader frees a job after it has seen no renewal for this long. Each side measures with its own monotonic clock. */
export const ABANDONED_MS = LEASE_MS + 20 * SECOND;
/** How late a run may start. */
const LATE_MS = 5 * MINUTE;
/** As in cron, a clock that goes back further than this has been corrected, and the schedule follows it. */
const CORRECTION_MS = 180 * MINUTE;
/** Limits the work after a long outage. Further missed runs are not counted. */
const MAX_COUNTED = 2_000;

export type Run = NonNullable<CronRecord['run']>;

export interface Facts {
  readonly time: number;
  /** The job's schedules in the current release. */
  readonly schedules: string[];
  readonly recoveredAt: number;
}

export const newRecord = (id: string, app: string, { time, schedules, recoveredAt }: Facts): CronRecord => ({
  kind: 'cron',
  id,
  app,
  schedules,
  recoveredAt,
  handledUntil: time,
});

function dueTimes({ schedules, handledUntil, lastDueAt }: CronRecord, until: number): number[] {
  const times: number[] = [];
  let due = nextDue(schedules, handledUntil);
  while (due !== undefined && due <= until) {
    times.push(due);
    due = nextDue(schedules, times.length < MAX_COUNTED ? due : Math.max(due, until - LATE_MS));
  }
  // The clock may have been set far back, and then forward again.
  return lastDueAt !== undefined && lastDueAt <= until ? times.filter((time) => time > lastDueAt) : times;
}

function miss(record: CronRecord, times: readonly number[]): CronRecord {
  const lastAt = times.at(-1);
  if (lastAt === undefined) return record;
  return { ...record, missed: { count: (record.missed?.count ?? 0) + times.length, lastAt } };
}

const skipUntil = (record: CronRecord, time: number): CronRecord => ({
  ...miss(record, dueTimes(record, time)),
  handledUntil: Math.max(record.handledUntil, time),
});

/** Marks the runs that can no longer start as missed. Afterwards at most one due time is waiting. */
export function settle(record: CronRecord, facts: Facts): CronRecord {
  const { time, schedules, recoveredAt } = facts;
  // A recovered record may be out of date: a lost node may have started a run, whose lease has yet to end.
  if (recoveredAt > record.recoveredAt)
    return settle({ ...skipUntil(record, time + ABANDONED_MS), recoveredAt, request: undefined }, facts);
  if (schedules.join('\n') !== record.schedules.join('\n')) return { ...skipUntil(record, time), schedules };
  if (record.handledUntil - time > CORRECTION_MS) return { ...record, handledUntil: time };
  const requestedAt = record.request?.at;
  if (requestedAt !== undefined && Math.abs(time - requestedAt) > LATE_MS)
    return settle({ ...miss(record, [requestedAt]), request: undefined }, facts);
  const over = dueTimes(record, time).filter((due, index, all) => index < all.length - 1 || time - due > LATE_MS);
  const handledUntil = over.at(-1);
  return handledUntil === undefined ? record : { ...miss(record, over), handledUntil };
}

/** The run that may start now. It has no `dueAt` if only Run Scheduled Job Now has asked for it. */
export function findWaiting(stored: CronRecord, facts: Facts): { dueAt: number | undefined } | undefined {
  if (stored.run !== undefined) return undefined;
  const record = settle(stored, facts);
  const [dueAt] = dueTimes(record, facts.time);
  return dueAt === undefined && record.request?.at === undefined ? undefined : { dueAt };
}

/** Undefined if the run for `dueAt` is no longer waiting. */
export function begin(stored: CronRecord, facts: Facts, dueAt: number | undefined, run: Run): CronRecord | undefined {
  const waiting = findWaiting(stored, facts);
  if (waiting === undefined || waiting.dueAt !== dueAt) return undefined;
  const record = settle(stored, facts);
  return {
    ...record,
    ...(dueAt !== undefined && { handledUntil: dueAt, lastDueAt: dueAt }),
    request: record.request && { id: record.request.id },
    run,
  };
}

export const renew = (record: CronRecord, { id }: Run): CronRecord | undefined =>
  record.run?.id === id ? { ...record, run: { ...record.run, renewals: record.run.renewals + 1 } } : undefined;

export const finish = (record: CronRecord, { id, startedAt }: Run, result: Omit<JobResult, 'startedAt'>): CronRecord =>
  record.run?.id === id ? { ...record, run: undefined, last: { ...result, startedAt } } : record;

/** Frees the job, unless the lease has been renewed since `seen` was read. */
export const abandon = (record: CronRecord, seen: Run, endedAt: number): CronRecord =>
  record.run?.renewals === seen.renewals ? finish(record, seen, { outcome: 'interrupted', endedAt }) : record;
