/** Times are in milliseconds, and sizes in bytes. */
export const SECOND = 1_000;
export const MINUTE = 60_000;
export const HOUR = 3_600_000;
export const DAY = 86_400_000;
export const MB = 1_048_576;
