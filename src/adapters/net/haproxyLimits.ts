/** The limits of a router, as parts of HAProxy's configuration. The proxy in front of a local cluster has the same ones. */

/** For `global`. A buffer holds 32 KB of headers, their index, and the headers that a router adds. */
export const BUFFER_SIZE = 'tune.bufsize 36864';

/**
 * When all apps together have more than `total` open requests, each may have `share`. So a single app can use most of a router, and
 * there is still room for the others when many hang. A WebSocket or a stream of HTTP/2 is one request.
 */
const SHARES = [
  { total: 0, share: 1_800 },
  { total: 2_000, share: 100 },
  { total: 2_400, share: 20 },
  { total: 2_700, share: 2 },
];

export const countersTable = (options: string): string => `backend counters
  stick-table type string len 64 size 10k store conn_cur,http_req_cnt ${options}`;

/** `app` is an expression for the name of the app. Unlike `return`, `deny` closes the visitor's connection. */
export const shareRules = (app: string): string =>
  [
    `  http-request track-sc0 ${app} table counters`,
    '  http-request track-sc1 str(*) table counters',
    ...SHARES.map(
      ({ total, share }) =>
        `  http-request deny status 503 content-type text/plain string "The app has too many open requests.\\n" hdr connection close if { sc0_conn_cur gt ${share} } { sc1_conn_cur gt ${total} }`,
    ),
  ].join('\n');
