import * as v from 'valibot';
import { ErrorReply } from '../../../practice/src/protocol';
import { ClusterError, isCancelled } from '../../core/model/errors';
import type { Clock } from '../../core/ports/host';
import { answerTimeout } from '../../core/steps/poll';
import { linkSignals } from '../../adapters/net/abort';
import { call, unexpected, type PracticeAddress, type PracticeCall, type PracticeReply } from './get';

/** Real milliseconds: the practice process answers from its own memory. */
const ANSWER_MS = 10_000;

export interface Asked {
  readonly open: () => Promise<PracticeAddress>;
  readonly clock: Clock;
}

/** Sends a request to the practice process. @throws ClusterError practiceUnavailable */
export async function ask({ open, clock }: Asked, what: PracticeCall, signal?: AbortSignal): Promise<PracticeReply> {
  const address = await open();
  const limit = linkSignals(answerTimeout(clock, ANSWER_MS), ...(signal ? [signal] : []));
  try {
    return await call(address, what, limit.signal);
  } catch (error) {
    if (signal?.aborted === true && isCancelled(error)) throw error;
    throw new ClusterError('The practice cloud does not answer. Try again to restart it.', {
      code: 'practiceUnavailable',
      cause: error,
    });
  } finally {
    limit.dispose();
  }
}

/** @throws ClusterError invalidInput, notFound, practiceUnavailable */
export function parse<T extends v.GenericSchema>(schema: T, reply: PracticeReply, path: string): v.InferOutput<T> {
  if (reply.status >= 300) throw refused(reply, path);
  const result = v.safeParse(schema, reply.body);
  if (result.success) return result.output;
  throw unexpected(path, reply.status);
}

/** The error for a reply that is no success. It has the practice cloud's own message. */
export function refused({ status, body }: PracticeReply, path: string): ClusterError {
  const words = v.safeParse(ErrorReply, body);
  if (!words.success || status < 400 || status >= 500) return unexpected(path, status);
  // eslint-disable-next-line local/no-reading-messages -- it only completes the simulator's reply
  const message = /[.!?]$/.test(words.output.message) ? words.output.message : `${words.output.message}.`;
  return new ClusterError(message, { code: status === 404 ? 'notFound' : 'invalidInput' });
}
