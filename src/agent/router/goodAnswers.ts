/** HAProxy notes when each path has last worked. The agent asks only about the paths that have failed. */
import * as v from 'valibot';
import { DAY } from '../system/timing';

export const ANSWERS_KEPT_MS = DAY;

/** A full table drops the paths that have not been asked for the longest. */
export const ANSWERS_TABLE = `backend answers
  stick-table type integer size 10k expire ${ANSWERS_KEPT_MS} store http_req_cnt`;

/** An expression for a hash of the app, the method and the path. */
export const REQUEST_KEY = 'method,djb2,xor(txn.pathHash)';
export const RequestKey = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 32 - 1));

/** An app that has refused a form's input has not shown that it can accept any. */
export const NOTE_GOOD_ANSWER = `  http-request set-var(txn.pathHash) path,concat(,txn.app),djb2
  http-response track-sc3 ${REQUEST_KEY} table answers if { status lt 400 } || METH_GET { status lt 500 }`;

export const GoodAnswers = v.object({ key: RequestKey, count: v.number(), lastAt: v.number() });
export type GoodAnswers = v.InferOutput<typeof GoodAnswers>;

export const showGoodAnswers = (keys: readonly number[]): string =>
  keys.map((key) => `show table answers key ${key}`).join('; ');

/** Each answer renews its row, so the time until that expires tells the time of the last one. */
export const parseGoodAnswers = (shown: string): GoodAnswers[] =>
  [...shown.matchAll(/ key=(\d+) .* exp=(\d+) .*http_req_cnt=(\d+)/g)].map(([, key, leftMs, count]) => ({
    key: Number(key),
    count: Number(count),
    lastAt: Date.now() - ANSWERS_KEPT_MS + Number(leftMs),
  }));
