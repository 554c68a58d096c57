import { hasCode } from './errors';

/** Whether a `Dialer` failed because the machine refused the connection. It is on, then: one without power is silent. */
export const isRefused = (error: unknown): boolean => error instanceof Error && hasCode(error.cause, 'ECONNREFUSED');
