import * as v from 'valibot';
import { ClusterError } from '../../core/model/errors';
import { scopeOf } from './scopes';
import { parseJson } from '../../core/parse/reply';
import { ErrorReply } from './replies';
import type { Lost, RawReply } from './session';

/** Converts failures into ClusterErrors. The library's own errors are dropped, because they contain the token. */

export interface Request {
  /** For the message, such as `creating the droplets`. */
  readonly what: string;
  /** False for GET, PUT and DELETE, which can be repeated safely. */
  readonly isPost: boolean;
  /** The scopes that it needs beside those of its path. */
  readonly moreScopes?: readonly string[] | undefined;
  readonly origin: string;
  readonly token: string;
}

/** Errors before a connection was made, so that the request had no effect. */
const NEVER_SENT =
  /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|ENETUNREACH|EHOSTUNREACH|ERR_TLS_|CERT_|DEPTH_ZERO_|SELF_SIGNED_|UNABLE_TO_)/;
/** For some seconds after its upload, a key can't be read or used, and can't be uploaded again either. */
const NEW_KEY = /invalid key identifiers|SSH Key is already in use/i;
const MAX_MESSAGE_LENGTH = 300;

export class Refusal extends Error {
  constructor(
    readonly failure: ClusterError,
    /** Whether the same request may succeed soon. */
    readonly isTemporary: boolean,
    /** How long the API asks to wait. */
    readonly retryAfterMs?: number,
  ) {
    super(failure.message);
  }
}

export function timedOut(request: Request): Refusal {
  return lost(request, { code: 'ETIMEDOUT', hadStarted: false });
}

export function lost(request: Request, { code, hadStarted }: Lost): Refusal {
  const place = new URL(request.origin).host;
  if (request.isPost && !NEVER_SENT.test(code)) {
    return outcomeUnknown(request, `the reply from ${place} was lost (${code})`);
  }
  const failure = hadStarted
    ? new ClusterError(`The reply from ${place} to ${request.what} is incomplete (${code}). Try again.`, {
        code: 'badReply',
      })
    : new ClusterError(
        `Can't reach ${place} (${code}), so ${request.what} failed. Check the network connection, then try again.`,
        { code: 'cloudUnavailable' },
      );
  return new Refusal(failure, true);
}

export function unreadable(request: Request, reply: RawReply, why: string, isTemporary = false): Refusal {
  const { host } = new URL(request.origin);
  if (request.isPost) {
    return outcomeUnknown(request, `the reply from ${host} is invalid (${why})`);
  }
  const message = `The reply from ${host} to ${request.what} (status ${reply.status}) is invalid: ${why}. Try again later.`;
  return new Refusal(new ClusterError(message, { code: 'badReply' }), isTemporary);
}

function outcomeUnknown(request: Request, why: string): Refusal {
  const message = `Can't tell whether ${request.what} succeeded: ${why}. It is safe to try again, because the extension first checks what exists in the account.`;
  return new Refusal(
    new ClusterError(message, { code: 'outcomeUnknown', remedy: 'tryAgain', cause: new Error(why) }),
    false,
  );
}

/** Any status outside 2xx. `now` in milliseconds of the provider's time. */
export function refused(request: Request, reply: RawReply, now: number): Refusal {
  const details = `${request.what}: ${describe(request, reply)}`;
  const fail = (sentence: string, code: ClusterError['code'], remedy?: ClusterError['remedy']): ClusterError =>
    new ClusterError(sentence, { code, ...(remedy !== undefined && { remedy }) });
  switch (reply.status) {
    case 401:
      return new Refusal(
        fail(`DigitalOcean rejected the token (${details}). Set a valid one.`, 'tokenRejected', 'setToken'),
        false,
      );
    case 403:
      return new Refusal(
        fail(
          `The token lacks a permission (${details}). ${describeNeededToken(request, reply)}`,
          'tokenForbidden',
          'setToken',
        ),
        false,
      );
    case 404:
      return new Refusal(
        fail(`DigitalOcean found no such resource (${details}). Refresh, then try again.`, 'notFound', 'refresh'),
        false,
      );
    case 429: {
      const waitMs = retryAfterMs(reply, now);
      const until = waitMs === undefined ? 'a few minutes' : `${Math.ceil(waitMs / 1000)} seconds`;
      const sentence = `DigitalOcean's rate limit has been reached (${details}). Try again in ${until}.`;
      return new Refusal(fail(sentence, 'rateLimited'), true, waitMs);
    }
    default:
      return otherStatus(request, reply, details);
  }
}

function describeNeededToken({ moreScopes }: Request, { method, path }: RawReply): string {
  const scope = scopeOf(method, path, moreScopes);
  return scope === undefined
    ? 'Set one with full access.'
    : `It needs the scope ${scope}: set a token with this scope, or with full access.`;
}

function otherStatus(request: Request, reply: RawReply, details: string): Refusal {
  if (reply.status >= 500) {
    return request.isPost
      ? outcomeUnknown(request, `the API failed (${details})`)
      : new Refusal(
          new ClusterError(`DigitalOcean's API failed (${details}). Try again later.`, {
            code: 'cloudUnavailable',
          }),
          true,
        );
  }
  if (reply.status >= 300 && reply.status < 400) {
    return new Refusal(
      new ClusterError(
        `${new URL(request.origin).host} redirects to another address. The token is not sent there; check the address in the settings.`,
        { code: 'badReply', remedy: 'openSettings' },
      ),
      false,
    );
  }
  if (reply.status === 422 && NEW_KEY.test(reply.text)) {
    const message = `DigitalOcean refused ${details}. It may not know the new SSH key yet. Try again in a few minutes.`;
    return new Refusal(
      new ClusterError(message, { code: 'cloudRefused', remedy: 'tryAgain', isAboutNewKey: true }),
      false,
    );
  }
  const sentence = `DigitalOcean refused ${details}. Fix the cause, then try again.`;
  return new Refusal(new ClusterError(sentence, { code: 'cloudRefused' }), false);
}

/** The API's message and the request id, for which DigitalOcean's support asks. */
function describe(request: Request, reply: RawReply): string {
  const parsed = v.safeParse(ErrorReply, parseJson(reply.text));
  if (!parsed.success) {
    return `status ${reply.status}`;
  }
  const { message, request_id } = parsed.output;
  // eslint-disable-next-line local/no-reading-messages -- these are the API's words
  const details = message.replaceAll(request.token, '[token]').replace(/\s+/g, ' ').trim().slice(0, MAX_MESSAGE_LENGTH);
  return request_id === undefined ? details : `${details} (request ${request_id.slice(0, 64)})`;
}

/** From `retry-after` in seconds, else from `ratelimit-reset`, the time when the hourly limit ends (epoch seconds). */
function retryAfterMs(reply: RawReply, now: number): number | undefined {
  const seconds = Number(reply.headers['retry-after'] ?? Number.NaN);
  if (Number.isFinite(seconds)) {
    return Math.max(0, seconds * 1000);
  }
  const reset = Number(reply.headers['ratelimit-reset'] ?? Number.NaN);
  return Number.isFinite(reset) ? Math.max(0, reset * 1000 - now) : undefined;
}
