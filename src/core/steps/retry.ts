import { ClusterError, messageOf, type ErrorCode } from '../model/errors';
import type { Clock, Log } from '../ports/host';

/**
 * Errors that may be temporary. `outcomeUnknown` is among them because a step that runs again first checks whether its
 * effect exists.
 */
const TRANSIENT: readonly ErrorCode[] = ['rateLimited', 'cloudUnavailable', 'outcomeUnknown', 'discoveryFailed'];
/** Also temporary, but a node or a platform may need more than a minute to recover. */
const slowToRecover: ErrorCode[] = ['sshUnreachable', 'sshClosed'];

/** A platform says which of its own codes are temporary. */
export const addSlowToRecover = (...codes: ErrorCode[]): void => void slowToRecover.push(...codes);

export const isTransient = (error: unknown): boolean => ClusterError.is(error, ...TRANSIENT, ...slowToRecover);

const ATTEMPTS = 5;
const SLOW_ATTEMPTS = 8;
const FIRST_WAIT_MS = 1_000;
const MAX_WAIT_MS = 30_000;

export interface RetryContext {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly log: Log;
  /** The name of the task in the log. */
  readonly what: string;
  /** Called before each pause. */
  onPause?(reason: string): void;
}

/** Retries after transient errors, with pauses that double, in provider time. */
export async function withRetry<T>(attempt: () => Promise<T>, context: RetryContext): Promise<T> {
  for (let tries = 1, waitMs = FIRST_WAIT_MS; ; tries++, waitMs = Math.min(MAX_WAIT_MS, waitMs * 2)) {
    context.signal.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      context.signal.throwIfAborted();
      const attempts = ClusterError.is(error, ...slowToRecover) ? SLOW_ATTEMPTS : ATTEMPTS;
      if (!isTransient(error) || tries >= attempts) {
        throw error;
      }
      const reason = messageOf(error);
      context.log.warn(`${context.what}: attempt ${tries} of ${attempts} failed: ${reason}`);
      context.onPause?.(reason);
      await context.clock.sleep(waitMs, context.signal);
    }
  }
}
