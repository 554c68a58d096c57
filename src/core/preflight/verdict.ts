import type { ClusterError, ErrorCode } from '../model/errors';
import { obstacle, type Obstacle, type Verdict } from '../model/obstacles';
import type { Answer } from './survey';

type Item = Pick<Verdict, 'subject' | 'name'>;

/** Failures after which the state is unknown, with the reason to show. */
const UNKNOWN_REASONS: Partial<Record<ErrorCode, string>> = {
  timedOut: 'no answer in time',
  cloudUnavailable: 'the API does not answer',
  rateLimited: 'too many requests',
  badReply: 'invalid reply',
};
const TOKEN_FAILURES: readonly ErrorCode[] = ['tokenMissing', 'tokenRejected'];

/** Without a valid token every question fails: the error is then reported only once, for the account. */
export const lacksToken = (account: Answer<unknown>): boolean =>
  'failure' in account && TOKEN_FAILURES.includes(account.failure.code);

export function evaluate<T>(item: Item, answer: Answer<T>, check: (value: T) => readonly Obstacle[]): Verdict {
  if ('failure' in answer) return evaluateFailure(item, answer.failure);
  const obstacles = check(answer.value);
  return { ...item, state: obstacles.some(({ isWarning }) => !isWarning) ? 'missing' : 'available', obstacles };
}

function evaluateFailure(item: Item, { code, message, remedy }: ClusterError): Verdict {
  const detail = UNKNOWN_REASONS[code];
  return detail === undefined
    ? { ...item, state: 'missing', obstacles: [obstacle(message, remedy)] }
    : { ...item, state: 'unknown', detail, obstacles: [] };
}
