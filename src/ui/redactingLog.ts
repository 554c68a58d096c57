import type { Redactor } from '../core/hiding/redact';
import type { Log } from '../core/ports/host';

/** Wraps a log. Secrets are removed from messages and from all causes of an error. */
export function redactingLog(log: Log, redactor: Redactor): Log {
  return {
    debug: (message) => log.debug(redactor.redact(message)),
    info: (message) => log.info(redactor.redact(message)),
    warn: (message) => log.warn(redactor.redact(message)),
    error: (message, error) => log.error(redactor.redact([message, ...describeCauses(error)].join('\n  caused by '))),
  };
}

/** The chain of causes as text, with stack traces for unexpected errors only. */
function describeCauses(error: unknown): string[] {
  const lines: string[] = [];
  for (let cause = error, depth = 0; cause !== undefined && depth < 8; depth++) {
    if (!(cause instanceof Error)) {
      lines.push(typeof cause === 'string' ? cause : typeof cause);
      break;
    }
    lines.push(cause.name === 'ClusterError' ? `${cause.name}: ${cause.message}` : (cause.stack ?? cause.message));
    cause = cause.cause;
  }
  return lines;
}
