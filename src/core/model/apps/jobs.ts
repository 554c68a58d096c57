import { JOB_HOURS } from '../../defaults/jobs';

/** All times are in milliseconds since the epoch. */
export interface JobResult {
  /** `succeeded`, `failed`, `timedOut` or `interrupted`. A newer cluster may report others. */
  readonly outcome: string;
  readonly exitCode?: number | undefined;
  readonly startedAt: number;
  readonly endedAt: number;
}

/** A command from the `cron` list of an app's app.json. */
export interface ScheduledJob {
  /** `cron.1` for the first entry of the list. The app's log uses the same name. */
  readonly name: string;
  readonly command: string;
  /** Empty if the job is paused. */
  readonly schedules: readonly string[];
  readonly nextAt?: number | undefined;
  readonly runningSince?: number | undefined;
  readonly last?: JobResult | undefined;
  /** How many runs were missed, and when the latest of them was due. */
  readonly missed?: { readonly count: number; readonly lastAt: number } | undefined;
}

/** What happened most recently. */
export function stateOfJob({ runningSince, last, missed }: ScheduledJob) {
  if (missed !== undefined && missed.lastAt > (runningSince ?? last?.startedAt ?? 0)) return 'missed';
  if (runningSince !== undefined) return 'running';
  if (last === undefined) return 'not run yet';
  return last.outcome === 'succeeded' ? 'succeeded' : 'failed';
}

/** Completes a sentence that begins with the job's name. */
export function describeResult({ outcome, exitCode }: JobResult): string {
  if (outcome === 'succeeded') return 'succeeded';
  if (outcome === 'timedOut') return `was stopped at its time limit of ${JOB_HOURS} hours`;
  if (outcome === 'interrupted') return 'was interrupted by a restart or a failure of its node';
  return exitCode === undefined ? 'failed' : `exited with code ${exitCode}`;
}

/** `2027-01-31 03:00 UTC`. */
export const formatUtc = (at: number): string => `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
