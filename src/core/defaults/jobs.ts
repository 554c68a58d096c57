export const JOB_LIMITS = {
  /** The entries of `cron` in app.json, and the length of each command. */
  jobs: 20,
  jobCommand: 1_000,
} as const;

/** A run is stopped after this time, as in Dokku. */
export const JOB_HOURS = 24;

export const KEPT_RUNS = 3;

export const JOB_STOP_SECONDS = 10;
