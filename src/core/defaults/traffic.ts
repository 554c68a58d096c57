/** For the counts of requests, and for logs. */
export const KEPT_DAYS = 7;

/** The room for logs on each node. */
export const LOG_MB = { all: 500, oneApp: 250 } as const;

/** A request is slow if the headers of its answer take longer. */
export const SLOW_SECONDS = 2;
