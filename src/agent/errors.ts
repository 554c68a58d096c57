import type { Diagnosis } from '../core/deploy/diagnosis/rule';
import type { ErrorCode, AgentEvent } from '../protocol';
import { describeRefusals, type Entrance, type Refusal } from '../core/model/gate';

/** A failure whose message is written for the user. */
export class AgentError extends Error {
  constructor(
    readonly code: ErrorCode,
    message: string,
    readonly lines?: readonly string[],
    /** The new process runs, but listens on no port. */
    readonly hasNoPort = false,
    /** Present if `lines` no longer show the cause, because values are hidden in them. */
    readonly diagnosis?: Diagnosis,
  ) {
    super(message);
  }

  /** The same failure in other words. */
  withMessage(message: string): AgentError {
    return new AgentError(this.code, message, this.lines, this.hasNoPort, this.diagnosis);
  }
}

/** The gate has stopped a change. Each entrance adds how to lift that. */
export class Refused extends AgentError {
  constructor(readonly refusals: readonly Refusal[]) {
    super('invalidInput', refusals.map(({ text }) => text).join(' '));
  }
}

/** For a push and the terminal, which print the message. */
export const wordedFor = (entrance: Entrance, error: unknown): unknown =>
  error instanceof Refused ? error.withMessage(describeRefusals(error.refusals, entrance)) : error;

export const hasCode = (error: unknown, code: ErrorCode): boolean => error instanceof AgentError && error.code === code;

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export function errorEvent(error: unknown): AgentEvent {
  const message = messageOf(error);
  const { code, lines, hasNoPort, diagnosis } = error instanceof AgentError ? error : new AgentError('failed', message);
  const isDiskFull = /no space left on device/i.test([message, ...(lines ?? [])].join('\n'));
  return {
    event: 'error',
    code: isDiskFull ? 'diskFull' : code,
    message: isDiskFull ? "The node's disk is full. Make the image smaller, or destroy an app." : message,
    ...(lines && { lines: [...lines] }),
    ...(hasNoPort && { hasNoPort }),
    ...(diagnosis && { diagnosis }),
    ...(error instanceof Refused && { refusals: error.refusals }),
  };
}
