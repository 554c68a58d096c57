/** For the handlers that go on after any error. They must not hide a bug or a broken node, so such an error reaches the journal. */

import * as v from 'valibot';
import { ClusterError } from '../../core/model/errors';
import { AgentError } from '../errors';
import { log } from './timing';

/** A file or a process that has just gone, a peer that is away, a stream whose other end has left, or an app's answer that is no HTTP. */
const EXPECTED_CODE =
  /^(?:ENOENT|ENOTDIR|ENODEV|ESRCH|ENOTEMPTY|EPIPE|ETIMEDOUT|ENOTFOUND|EAI_AGAIN|ABORT_ERR)$|^(?:ECONN|EHOST|ENET|ERR_STREAM_|HPE_)/;
/** Docker's answers for an object that has gone or changed meanwhile. */
const EXPECTED_STATUSES: readonly unknown[] = [404, 409];
const MAX_REMEMBERED = 200;
const MAX_MESSAGE = 500;

const reported = new Set<string>();

function isExpected(error: Error): boolean {
  if (error instanceof AgentError || error instanceof ClusterError) return true;
  if (error.name === 'AbortError' || error.name === 'TimeoutError') return true;
  if ('status' in error && EXPECTED_STATUSES.includes(error.status)) return true;
  return 'code' in error && EXPECTED_CODE.test(String(error.code));
}

/** The message, and then the frames of the stack. */
function describe(error: Error): string[] {
  // The message of a parser quotes its input, which may hold a secret.
  const quotesInput = error instanceof SyntaxError || v.isValiError(error);
  const frames = error.stack?.split('\n').filter((line) => line.startsWith('    at ')) ?? [];
  return [quotesInput ? error.name : String(error).slice(0, MAX_MESSAGE), ...frames];
}

/** A loop meets the same error in every round, often with another id or port, so each is logged once. */
export function reportIfUnexpected(thrown: unknown): undefined {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  if (isExpected(error)) return;
  const lines = describe(error);
  const key = lines
    .slice(0, 2)
    .join()
    .replaceAll(/\w+/g, (word) => (/\d/.test(word) ? '' : word));
  if (reported.has(key)) return;
  reported.add(key);
  for (const oldest of [...reported].slice(0, -MAX_REMEMBERED)) reported.delete(oldest);
  log(`The agent goes on after an unexpected error. ${lines.join('\n')}`);
}

/** Makes a handler that reports an unexpected error, and gives `value` after any. */
export const fallBackTo =
  <T>(value: T) =>
  (error: unknown): T => {
    reportIfUnexpected(error);
    return value;
  };
