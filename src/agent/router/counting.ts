/**
 * How HAProxy counts requests. A log line for each would slow the router down, so it adds them up in a table, which the agent reads.
 *
 * It sends a line for a failure, and for each request that the table misses: one whose visitor has left, and one that a process ends after
 * a reload, when its table can no longer be read.
 */

import { SECOND } from '../system/timing';
import { countersTable } from '../../adapters/net/haproxyLimits';
import { PROBE_AGENT } from '../../core/model/traffic';

export const ROUTER_LOG = { address: '127.0.0.1', port: 5014 } as const;
/** For each app and router. */
export const FAILURE_LINES = { max: 50, perMs: 10 * SECOND } as const;
/** A visitor who leaves sooner has more likely clicked on than given up. */
const PATIENCE_MS = SECOND;
/** The indexes of the table's counters. Only the first has a rate. */
const COUNTER = { lines: 0, requests: 1, failed: 2, totalMs: 3 } as const;
const OWN_ERROR = 'deis-router-error';

/** Its keys are the names of apps, so they need not expire. */
export const COUNTING_TABLE = countersTable(`store gpc(4),gpc_rate(1,${FAILURE_LINES.perMs})`);

/** For the inner frontends, whose errors would look like the app's. */
export const MARK_OWN_ERROR = `  http-after-response set-header ${OWN_ERROR} 1 if { status ge 500 } !{ server_status ge 500 }`;

/** For the public frontend, just before `shareRules`, which choose the row of the table. */
export const COUNTING_RULES = `  log ${ROUTER_LOG.address}:${ROUTER_LOG.port} len 400 format raw local0
  option dontlognull
  log-format "request %[var(txn.app)] %[var(txn.start)] %[var(txn.ms)] %[var(txn.ownError)] %ST %Ta %ts %HM %HPO"
  http-request set-var(txn.start) date(0,ms) if { var(txn.app) -m found } !{ req.fhdr(user-agent) -m str ${PROBE_AGENT} }
  # The router's own 400 and 408 go to a visitor who has left. Without txn.start, this sets nothing.
  http-after-response set-var(txn.ms) date(0,ms),sub(txn.start) unless { var(proc.replaced) -m found } || { status 400 408 } !{ server_status 400 408 }
  acl counted var(txn.ms) -m found
  http-after-response sc-inc-gpc(${COUNTER.requests},0) if counted
  http-after-response sc-add-gpc(${COUNTER.totalMs},0) var(txn.ms) if counted
  http-after-response set-log-level silent if counted || !{ var(txn.start) -m found }
  http-after-response allow if { status lt 500 }
  http-after-response set-var(txn.ownError) bool(1) if !{ server_status ge 500 } || { res.hdr(${OWN_ERROR}) -m found }
  http-after-response del-header ${OWN_ERROR}
  http-after-response sc-inc-gpc(${COUNTER.failed},0) if counted
  http-after-response allow if !counted || { sc_gpc_rate(${COUNTER.lines},0) ge ${FAILURE_LINES.max} }
  http-after-response sc-inc-gpc(${COUNTER.lines},0)
  http-after-response set-log-level info`;

export const READ_COUNTERS = 'show info; show table counters';
export const STOP_COUNTERS = 'experimental-mode on; set var proc.replaced bool(1)';

export interface RequestCounts {
  readonly requests: number;
  readonly failed: number;
  readonly totalMs: number;
}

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

const LINE = /^request ([a-z\d-]+) \d+ (\S+) (\S+) (-?\d+) (\d+) (\S\S) (\S+) ([^\s?]*)/;

/** `counts` is absent if the table has the request, and `failure` is the text for the app's log. */
export function parseRouterLine(line: string): { app: string; counts?: RequestCounts; failure?: string } | undefined {
  const [, app, countedMs, ownError, status = '', ms, state = '', method, path] = LINE.exec(line) ?? [];
  if (app === undefined) return undefined;
  const totalMs = Number(ms);
  const hasLeft = /^C[QCH]/.test(state) && countedMs === '-';
  const hasFailed = hasLeft ? totalMs >= PATIENCE_MS : Number(status) >= 500;
  const cause = hasLeft ? 'the visitor gave up waiting' : describeCause(status, state, ownError === '1');
  const request = `${method} ${path}`.replaceAll(/[^ -~]/g, '?');
  const failure = `${request} ${hasLeft ? 'no answer' : status} after ${totalMs} ms${cause === undefined ? '' : `: ${cause}`}`;
  return {
    app,
    ...(countedMs === '-' && { counts: { requests: 1, failed: Number(hasFailed), totalMs } }),
    ...(hasFailed && { failure }),
  };
}
