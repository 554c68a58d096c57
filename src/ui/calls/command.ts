import type { Services } from './services';
import type { Call } from '../target';

/**
 * Resolves the target, asks for confirmation and calls the operator with a progress notification. A program that called the
 * command gets the result.
 */
export type Command = (services: Services, call: Call) => Promise<unknown>;
