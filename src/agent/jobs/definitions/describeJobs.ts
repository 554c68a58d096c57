import { createHash } from 'node:crypto';
import { formatUtc } from '../../../core/model/apps/jobs';
import { isWorkPaused, type AppRecord } from '../../cluster/appRecord';
import type { State } from '../../cluster/state';
import type { JobDefinition, JobStatus } from '../../../protocol/jobs';
import { nextDue } from './schedule';

/** `id` is the name of the job's record. It stays the same across releases for as long as the command does. */
export type AppJob = JobDefinition & { readonly id: string; readonly app: string };

export const jobsOf = ({ name: app, releases: [release], pause, modes }: AppRecord): AppJob[] =>
  (release?.cron ?? []).map((job) => ({
    ...job,
    ...(isWorkPaused({ pause, modes }) && { schedules: [] }),
    app,
    id: `deis.cron.${createHash('sha256').update(`${app} ${job.command}`).digest('hex').slice(0, 40)}`,
  }));

export const describeJobs = (state: State, app: AppRecord, time: number): JobStatus[] =>
  jobsOf(app).map(({ id, name, command, schedules }) => {
    const { last, missed, run, request, handledUntil = 0 } = state.cron?.find((record) => record.id === id) ?? {};
    const nextAt = nextDue(schedules, Math.max(time, handledUntil));
    return { name, command, schedules, last, missed, nextAt, runningSince: run?.startedAt ?? request?.at };
  });

/** A line for the output of a deploy. */
export function announceJob({ name, command, schedules }: JobDefinition, time: number): string {
  const next = nextDue(schedules, time);
  const when = next === undefined ? 'is paused' : `(${schedules.join('; ')}) runs next at ${formatUtc(next)}`;
  return `Scheduled job ${name} ${when}: ${command.replace(/\p{Cc}+/gu, ' ')}`;
}

export function warnOfLostJobs(old: AppRecord, app: AppRecord): string[] {
  if (jobsOf(old).length === 0 || jobsOf(app).length > 0) return [];
  return ['This release has no scheduled jobs, so the earlier ones no longer run. Jobs are defined in app.json.'];
}
