/** How many lines `deis logs` shows. */
export const DEFAULT_LINES = 200;

export const SESSION_LIMITS = {
  minutes: 60,
  /** For the variables on standard input. */
  inputBytes: 500_000,
  /** For all those variables, and for a pause within a dump. */
  inputSeconds: 60,
  /** After this time without reading, a reader no longer keeps a command alive that may be blocking others. */
  stalledSeconds: 10,
} as const;
