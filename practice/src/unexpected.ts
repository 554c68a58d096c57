/** Tells the practice cloud's own bugs from the failures that it simulates, and logs the bugs. */

/** A simulated failure that needs no class of its own. A plain Error counts as a bug. */
export class SimulatedError extends Error {}

const BUILT_IN: readonly unknown[] = [Error, TypeError, RangeError, ReferenceError, SyntaxError];
/** The code of a failed system call, such as ECONNRESET, of a stream that has ended early, or of an SSH client's reason to disconnect. */
const EXPECTED_CODE = /^(?:E[A-Z]+$|ABORT_ERR$|ERR_STREAM_|\d+$)/;
const MAX_REPORTS = 1000;

/** A daemon meets the same bug at every heartbeat, so each is logged once. */
const reported = new Set<string>();

export function report(error: unknown): void {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  if (reported.has(text) || reported.size >= MAX_REPORTS) return;
  reported.add(text);
  process.stderr.write(`The practice cloud hit an unexpected error: ${text}\n`);
}

/** For a handler that goes on after any error, as the simulated program would. */
export function reportIfUnexpected(error: unknown): undefined {
  if (!(error instanceof Error) || !BUILT_IN.includes(error.constructor)) return;
  if (!('code' in error && EXPECTED_CODE.test(String(error.code)))) report(error);
}

/** Makes a handler of errors that logs an unexpected one before it recovers. */
export function recoverWith<T>(recover: () => T): (error: unknown) => T {
  return (error) => {
    reportIfUnexpected(error);
    return recover();
  };
}
