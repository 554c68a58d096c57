import { warning, type Verdict } from '../model/obstacles';
import { WITHOUT_RESERVED_IP } from '../model/cluster/reservedIp';
import type { Survey } from './survey';
import { evaluate } from './verdict';

const subject = 'Reserved IP';

/** Whether the cluster will get no reserved IP, although one was requested. */
export const lacksReservedIp = (verdicts: readonly Verdict[]): boolean =>
  verdicts.some((verdict) => verdict.subject === subject && verdict.state === 'missing');

/** This is only a warning, because the setup continues without a reserved IP. */
export function evaluateReservedIps(answer: NonNullable<Survey['reservedIps']>): Verdict {
  if ('failure' in answer) {
    if (answer.failure.code !== 'tokenForbidden') {
      return { ...evaluate({ subject, name: '1 needed' }, answer, () => []), state: 'unknown', obstacles: [] };
    }
    const message = `The token lacks the scopes reserved_ip (read, create, update, delete). ${WITHOUT_RESERVED_IP}`;
    return { subject, name: '1 needed', state: 'missing', obstacles: [warning(message, 'setToken')] };
  }
  const { count, limit = Infinity } = answer.value;
  const name = `${count}${limit === Infinity ? '' : ` of ${limit}`} in use, 1 more needed`;
  return count < limit
    ? { subject, name, state: 'available', obstacles: [] }
    : {
        subject,
        name,
        state: 'missing',
        obstacles: [warning(`Reserved IP limit reached: ${name}. ${WITHOUT_RESERVED_IP}`)],
      };
}
