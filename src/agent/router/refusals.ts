/** The calls between apps that this node's router has refused. HAProxy notes them in a table, also while the agent is down. */
import type { Report } from '../cluster/peers';
import { DAY, SECOND } from '../system/timing';
import { CALL_SIGN } from './calls';

export type RefusedCall = NonNullable<Report['refusedCalls']>[number];

export const REFUSALS = 'refusals';
const KEPT_MS = DAY;
const MAX_REPORTED = 100;
/** So that one app can't push the refusals of all others out of the report. */
const MAX_OF_CALLER = 10;

export const REFUSALS_TABLE = `backend ${REFUSALS}
  stick-table type string len 130 size 1k expire ${KEPT_MS}`;
export const READ_REFUSALS = `show table ${REFUSALS}`;

const ROW = new RegExp(` key=([a-z\\d-]+)${CALL_SIGN}([a-z\\d-]+) .*exp=(\\d+)`, 'g');

/** A reload empties the table, so the known ones stay. `answer` is that to `READ_REFUSALS`. The newest come first. */
export function addRefusals(known: readonly RefusedCall[], answer: string, time = Date.now()): RefusedCall[] {
  const calls = new Map(known.map((call) => [call.caller + CALL_SIGN + call.target, call]));
  for (const [, caller = '', target = '', leftMs] of answer.matchAll(ROW)) {
    const key = caller + CALL_SIGN + target;
    const at = time - KEPT_MS + Number(leftMs);
    // Each reading gives a slightly different time for the same call.
    if (at > (calls.get(key)?.at ?? 0) + SECOND) calls.set(key, { caller, target, at });
  }
  const counts = new Map<string, number>();
  return [...calls.values()]
    .filter(({ at }) => time - at < KEPT_MS)
    .sort((a, b) => b.at - a.at)
    .filter(({ caller }) => {
      const earlier = counts.get(caller) ?? 0;
      counts.set(caller, earlier + 1);
      return earlier < MAX_OF_CALLER;
    })
    .slice(0, MAX_REPORTED);
}
