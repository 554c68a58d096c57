import * as v from 'valibot';
import { abortReason } from '../../adapters/net/abort';
import { createClock } from '../../adapters/net/clock';
import { ignoring } from '../../core/model/errors';
import { parseJson } from '../../core/parse/reply';
import type { Clock } from '../../core/ports/host';
import { lost, Refusal, refused, timedOut, unreadable, type Request } from './failures';
import { send, type Library, type Query, type RawReply } from './session';

/** Timeout of one request, in real milliseconds: the network is real even if the provider's time is not. */
const CALL_MS = 30_000;
const ATTEMPTS = 4;
const FIRST_PAUSE_MS = 1_000;
/** DigitalOcean's burst limit ends within a minute. For the hourly limit, the user gets an error instead. */
const MAX_PAUSE_MS = 60_000;

export interface Access {
  /** Read for each request, so that a new token or a restarted practice cloud is used at once. */
  endpoint(): Promise<{ readonly origin: string; readonly token: string }>;
  /** The provider's time, for the pauses between two attempts. */
  readonly clock: Clock;
  /** Default: 30 s. */
  readonly callMs?: number;
}

const realTime = createClock();

export interface CallSpec {
  readonly what: string;
  readonly isPost?: boolean;
  readonly moreScopes?: Request['moreScopes'];
  readonly query?: Query;
  readonly request: (library: Library) => Promise<unknown>;
  readonly signal?: AbortSignal | undefined;
}

/** A successful reply: 2xx with JSON, or empty after a DELETE. */
export interface Reply {
  readonly json: unknown;
  readonly origin: string;
  /** Throws badReply if the reply does not match the schema, or outcomeUnknown after a POST. */
  parse<T extends v.GenericSchema>(schema: T): v.InferOutput<T>;
}

/**
 * Makes one call with a deadline. GET, PUT and DELETE are repeated with growing pauses if the failure may be temporary. A
 * POST is repeated only if the rate limit refused it, because then it had no effect.
 */
export async function call(access: Access, spec: CallSpec): Promise<Reply> {
  for (let attempt = 1; ; attempt += 1) {
    const result = await tryOnce(access, spec);
    if (!(result instanceof Refusal)) {
      return result;
    }
    const pauseMs = result.retryAfterMs ?? FIRST_PAUSE_MS * 2 ** (attempt - 1);
    const isSafe = spec.isPost !== true || result.failure.code === 'rateLimited'; // Refused before it had an effect.
    const mayRepeat = result.isTemporary && isSafe && attempt < ATTEMPTS && pauseMs <= MAX_PAUSE_MS;
    if (!mayRepeat) {
      throw result.failure;
    }
    await access.clock.sleep(pauseMs, spec.signal);
  }
}

/** Like `call`, but resolves with undefined for 404. */
export const callUnlessMissing = (access: Access, spec: CallSpec): Promise<Reply | undefined> =>
  call(access, spec).catch(ignoring('notFound'));

async function tryOnce(access: Access, spec: CallSpec): Promise<Reply | Refusal> {
  spec.signal?.throwIfAborted();
  const endpoint = await access.endpoint();
  const request: Request = { what: spec.what, isPost: spec.isPost ?? false, moreScopes: spec.moreScopes, ...endpoint };
  const deadline = realTime.deadline(access.callMs ?? CALL_MS, spec.signal);
  try {
    const session = { ...endpoint, signal: deadline.signal, ...(spec.query !== undefined && { query: spec.query }) };
    const outcome = await send(session, spec.request);
    if (spec.signal?.aborted === true) {
      throw abortReason(spec.signal);
    }
    if ('lost' in outcome) {
      return deadline.hasPassed ? timedOut(request) : lost(request, outcome.lost);
    }
    return read(request, outcome.reply, access.clock.now());
  } finally {
    deadline.dispose();
  }
}

function read(request: Request, reply: RawReply, now: number): Reply | Refusal {
  if (reply.status < 200 || reply.status > 299) {
    return refused(request, reply, now);
  }
  const json = reply.status === 204 ? {} : parseJson(reply.text);
  if (json === undefined) {
    const type = reply.headers['content-type'] ?? 'no content type';
    // Incomplete JSON may be complete at the next attempt. Other content types come from another server.
    return /json/i.test(type)
      ? unreadable(request, reply, 'incomplete or invalid JSON', true)
      : unreadable(request, reply, `unexpected content type ${type.slice(0, 60)}`);
  }
  return {
    json,
    origin: request.origin,
    parse(schema) {
      const parsed = v.safeParse(schema, json);
      if (!parsed.success) {
        const where = parsed.issues.map((issue) => v.getDotPath(issue) ?? 'the whole reply').slice(0, 3);
        throw unreadable(request, reply, `unexpected ${where.join(', ')}`).failure;
      }
      return parsed.output;
    },
  };
}
