/**
 * How HAProxy counts requests. A log line for each would slow the router down, so it adds them up in a table, which the agent reads.
 *
 * It sends a line for a failure, for a slow answer, and for each request that the table misses: one whose visitor has left, and one that a process ends after
 * a reload, when its table can no longer be read.
 */

import { SLOW_SECONDS } from '../../core/defaults/traffic';
import { SECOND } from '../system/timing';
import { countersTable } from '../../adapters/net/haproxyLimits';
import { PROBE_AGENT } from '../../core/model/apps/traffic';
import { NOTE_GOOD_ANSWER, REQUEST_KEY } from './goodAnswers';
import { hideTokens } from '../../core/hiding/hideTokens';

export const ROUTER_LOG = { address: '127.0.0.1', port: 5014 } as const;
/** For each app and router. */
export const FAILURE_LINES = { max: 50, perMs: 10 * SECOND } as const;
const SLOW_MS = SLOW_SECONDS * SECOND;
/** The lines about such requests that HAProxy sends in the same time. Only the agent can tell which of them are long polls. */
const SLOW_LINES = 200;
const STREAM_TYPES = 'text/event-stream application/x-ndjson application/grpc multipart/x-mixed-replace';
/** A visitor who leaves sooner has more likely clicked on than given up. */
const PATIENCE_MS = SECOND;
/** The indexes of the table's counters. */
const COUNTER = { lines: 0, requests: 1, failed: 2, totalMs: 3, slowLines: 4 } as const;
/** The headers by which an inner frontend tells the public one about a failure. */
const OWN_ERROR = 'deis-router-error';
const PROCESS = 'deis-router-process';
/** What a line may say about its request: the router has made the error, the app asks to come back later, or it is a long poll. */
const NOTE = { ownError: '1', pause: 'pause', poll: 'poll' } as const;

/** Its keys are the names of apps, so they need not expire. */
export const COUNTING_TABLE = countersTable(`store gpc(5),gpc_rate(5,${FAILURE_LINES.perMs})`);

/** For the inner frontends. Their errors would look like the app's, and only they know which process they have asked. */
export const MARK_FAILURE = `  http-after-response set-header ${OWN_ERROR} 1 if { status ge 500 } !{ server_status ge 500 }
  http-after-response set-header ${PROCESS} %[srv_name] if { status ge 500 } !{ res.hdr(${PROCESS}) -m found }`;

/**
 * Timing can't tell a long poll from an API that hangs, so the request itself must say that it expects to wait. HAProxy judges only the
 * query, which no line may have. `isLongPoll` judges the rest, because a rule would cost every request.
 */
const MARK_LONG_POLL = `  capture request header Accept len 64
  capture request header Prefer len 32
  acl waits query -i -m reg long[_-]?poll (^|&)(wait|timeout|watch)=([1-9]|true)
  # Socket.IO answers its handshake and its POSTs at once.
  http-request set-var(txn.note) str(${NOTE.poll}) if waits || { url_param(transport) -m str polling } { url_param(sid) -m found } METH_GET`;

/** The last two are those of SockJS and CometD. */
const POLL_PATH = /long[_-]?poll|\/(?:poll|polling|xhr|cometd\/connect)\/?$/i;

/** `headers` are the captured ones, in hex. */
function isLongPoll(note: string | undefined, path: string, headers: string): boolean {
  const [accept = '', prefer = ''] = headers.split('/').map((hex) => Buffer.from(hex, 'hex').toString());
  if (accept.startsWith('text/html')) return false;
  return note === NOTE.poll || POLL_PATH.test(path) || accept.includes('text/event-stream') || /\bwait=/i.test(prefer);
}

/** They end the rules for each answer that is no failure. A fast one passes only the first. */
const NOTE_SLOW_ANSWER = `  acl answered status lt 500
  http-after-response allow if answered !{ var(txn.ms) -m int gt ${SLOW_MS} }
  acl endless status 101
  acl endless res.hdr(content-type) -i -m beg ${STREAM_TYPES}
  http-after-response allow if answered endless || answered { var(txn.note) -m str ${NOTE.poll} } !{ capture.req.hdr(0) -m beg text/html }
  http-after-response allow if answered { sc_gpc_rate(${COUNTER.slowLines},0) ${SLOW_LINES}:${SLOW_LINES + 1} }
  http-after-response sc-inc-gpc(${COUNTER.slowLines},0) if answered
  http-after-response set-log-level info if answered
  http-after-response allow if answered`;

/** For the public frontend, just before `shareRules`, which choose the row of the table. */
export const COUNTING_RULES = `  log ${ROUTER_LOG.address}:${ROUTER_LOG.port} len 700 format raw local0
  option dontlognull
  log-format "request %[var(txn.app)] @%[var(txn.process)]/%s/%[var(txn.choices)] =%[${REQUEST_KEY}]/%[capture.req.hdr(0),hex]/%[capture.req.hdr(1),hex] %[var(txn.start)] %[var(txn.ms)] %[var(txn.note)] %ST %Ta %ts %HM %HPO"
  http-request set-var(txn.start) date(0,ms) if { var(txn.app) -m found } !{ req.fhdr(user-agent) -m str ${PROBE_AGENT} }
${MARK_LONG_POLL}
${NOTE_GOOD_ANSWER}
  # The router's own 400 and 408 go to a visitor who has left. Without txn.start, this sets nothing.
  http-after-response set-var(txn.ms) date(0,ms),sub(txn.start) unless { var(proc.replaced) -m found } || { status 400 408 } !{ server_status 400 408 }
  acl counted var(txn.ms) -m found
  http-after-response sc-inc-gpc(${COUNTER.requests},0) if counted
  http-after-response sc-add-gpc(${COUNTER.totalMs},0) var(txn.ms) if counted
  http-after-response set-log-level silent if counted || !{ var(txn.start) -m found }
${NOTE_SLOW_ANSWER}
  http-after-response set-var(txn.process) res.hdr(${PROCESS})
  http-after-response del-header ${PROCESS}
  http-after-response set-var(txn.note) str(${NOTE.pause}) if { status 503 } { res.hdr(retry-after) -m found }
  http-after-response allow if { var(txn.note) -m str ${NOTE.pause} }
  http-after-response set-var(txn.note) str(${NOTE.ownError}) if !{ server_status ge 500 } || { res.hdr(${OWN_ERROR}) -m found }
  http-after-response del-header ${OWN_ERROR}
  http-after-response sc-inc-gpc(${COUNTER.failed},0) if counted
  # This rule keeps the rate at its limit. A far higher one was last written 25 days ago, and its clock has wrapped since.
  http-after-response allow if !counted || { sc_gpc_rate(${COUNTER.lines},0) ${FAILURE_LINES.max}:${FAILURE_LINES.max + 1} }
  http-after-response sc-inc-gpc(${COUNTER.lines},0)
  http-after-response set-log-level info`;

export const READ_COUNTERS = 'show info; show table counters';
export const STOP_COUNTERS = 'experimental-mode on; set var proc.replaced bool(1)';

export interface RequestCounts {
  readonly requests: number;
  readonly failed: number;
  readonly totalMs: number;
}

export const addCounts = (a: RequestCounts, b: RequestCounts): RequestCounts => ({
  requests: a.requests + b.requests,
  failed: a.failed + b.failed,
  totalMs: a.totalMs + b.totalMs,
});

const ROW = / key=([a-z\d-]+) .* gpc1=(\d+) gpc2=(\d+) gpc3=(\d+)/g;
const pidOf = (answer: string): string | undefined => /^Pid: (\d+)/m.exec(answer)?.[1];
const rowsOf = (answer: string) =>
  new Map([...answer.matchAll(ROW)].map(([, app = '', ...values]) => [app, values.map(Number)]));

/** The requests to each app between two answers to `READ_COUNTERS`. */
export function countsBetween(before: string, after: string): Map<string, RequestCounts> {
  const old = rowsOf(pidOf(before) === pidOf(after) ? before : '');
  const added = new Map<string, RequestCounts>();
  for (const [app, values] of rowsOf(after)) {
    // The counters have 32 bits, and wrap around.
    const [requests = 0, failed = 0, totalMs = 0] = values.map(
      (value, index) => (value - (old.get(app)?.[index] ?? 0)) >>> 0,
    );
    if (requests > 0) added.set(app, { requests, failed, totalMs });
  }
  return added;
}

const CAUSES: Readonly<Record<string, string>> = {
  502: 'the process closed the connection, or its answer was not valid',
  503: 'no process accepted the request',
  504: 'the process did not answer in time',
};

/** `state` is HAProxy's termination state. */
function describeCause(status: string, state: string, isOwnError: boolean): string | undefined {
  if (!isOwnError) return undefined;
  return status === '503' && state === 'PR' ? 'the app has too many open requests' : CAUSES[status];
}

/** A router of version 5 names no processes, and one of version 6 no key or headers. They write lines until their last request has ended. */
const LINE =
  /^request ([a-z\d-]+) (?:@(\S+) )?(?:=(\d+|-)\/(\S+) )?(\d+) (\S+) (\S+) (-?\d+) (\d+) (\S\S) (\S+) ([^\s?#]*)/;

interface RouterLine {
  readonly app: string;
  /** The id of the process that has answered, or else of the one that was asked first. */
  readonly processId: string | undefined;
  /** Absent if the table has the request. */
  readonly counts?: RequestCounts;
  /** The text for the app's log. */
  readonly failure?: string;
  /** Present if the visitor has waited long, and not for a long poll. `text` is for the app's log, unless `failure` is. */
  readonly slow?: { readonly request: string; readonly ms: number; readonly text: string };
  /** Present if the request has failed, and its process may be the cause. */
  readonly failed?: {
    readonly key: number;
    readonly method: string;
    readonly path: string;
    readonly outcome: Outcome;
    readonly startedAt: number;
    readonly endedAt: number;
  };
}

type Outcome = number | 'closed' | 'unanswered';

/** Undefined if no process has had the request. */
function outcomeOf(status: string, isOwnError: boolean): Outcome | undefined {
  if (!isOwnError) return Number(status);
  if (status === '502') return 'closed';
  return status === '504' ? 'unanswered' : undefined;
}

export function parseRouterLine(line: string): RouterLine | undefined {
  const [
    ,
    app,
    servers = '',
    key,
    headers = '',
    start,
    countedMs,
    note,
    status = '',
    ms,
    state = '',
    method = '',
    path = '',
  ] = LINE.exec(line) ?? [];
  if (app === undefined) return undefined;
  const totalMs = Number(ms);
  const hasLeft = /^C[QCH]/.test(state) && countedMs === '-';
  const isLogged = hasLeft ? totalMs >= PATIENCE_MS : Number(status) >= 500 && note !== NOTE.pause;
  const hasLeftPoll = hasLeft && isLongPoll(note, path, headers);
  const counts = { requests: 1, failed: Number(isLogged && !hasLeftPoll), totalMs };
  const cause = hasLeft ? 'the visitor gave up waiting' : describeCause(status, state, note === NOTE.ownError);
  const request = `${method} ${hideTokens(path)}`.replaceAll(/[^ -~]/g, '?');
  const failure = `${request} ${hasLeft ? 'no answer' : status} after ${totalMs} ms${cause === undefined ? '' : `: ${cause}`}`;
  const outcome = hasLeft ? 'unanswered' : outcomeOf(status, note === NOTE.ownError);
  const sent = { key: Number(key), method, path, startedAt: Number(start), endedAt: Number(start) + totalMs };
  const isOfProcess = counts.failed > 0 && outcome !== undefined && Number.isInteger(sent.key);
  // The total time includes the answer's body, which may be a stream.
  const waitedMs = hasLeft ? totalMs : Number(countedMs);
  const isSlow = waitedMs > SLOW_MS && !isLongPoll(note, path, headers);
  return {
    app,
    processId: /[\da-f]{12}/.exec(servers)?.[0],
    ...(countedMs === '-' && { counts }),
    ...(isLogged && { failure }),
    ...(isSlow && { slow: { request, ms: waitedMs, text: `${request} ${status} after ${waitedMs} ms` } }),
    ...(isOfProcess && { failed: { ...sent, outcome } }),
  };
}
