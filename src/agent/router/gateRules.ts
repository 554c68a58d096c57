/** How HAProxy asks for a password, and closes a site. Calls between apps pass, and challenges for certificates are answered earlier. */
import { PROBE_AGENT } from '../../core/model/apps/traffic';
import { RUN_FOLDER } from '../system/files';
import { HOST_MAP, reply } from './appBackends';
import { gateField, NONE } from './gateMap';
import { LEAVES } from './pathRules';
import { PROCESS_MAP } from './processMap';
import type { Route } from './routes';

export const OWNER_PATH = '/.well-known/deis-open';
const OPEN_MAP = `${RUN_FOLDER}/open.map`;
const pageFile = (app: string): string => `${RUN_FOLDER}/closed.${app}.html`;

const RETRY_SECONDS = 600;
/** Browsers keep no cookie for longer. */
const COOKIE_SECONDS = 400 * 24 * 3_600;

const DEFAULT_PAGE = [
  '<!doctype html><html lang=en><meta name=viewport content=width=device-width><title>Closed for maintenance</title>',
  "<body style='font-family:system-ui,sans-serif;margin:20vh auto;max-width:30em;padding:1em'>",
  '<h1>Closed for maintenance</h1><p>This site will be back soon. Please try again later.</p></body></html>',
].join('');

const hasPaths = (routes: readonly Route[]): boolean => routes.some(({ settings }) => settings.paths.length > 0);

/** The last slash keeps `/webhooks` from matching `/webhooks-admin`. */
const listOpenPaths = (routes: readonly Route[]): string[] =>
  routes.flatMap(({ app, gate }) => gate?.password?.open.map((prefix) => `${app}${prefix}/`) ?? []);

const listPages = (routes: readonly Route[]) =>
  routes.flatMap(({ app, gate }) =>
    gate?.maintenance?.page === undefined ? [] : { app, page: gate.maintenance.page },
  );

/** A page is a file of its own, so HAProxy never reads it as configuration. */
export const gateFiles = (routes: readonly Route[]): (readonly [string, string])[] => [
  [
    OPEN_MAP,
    listOpenPaths(routes)
      .map((key) => `${key} open\n`)
      .join(''),
  ],
  ...listPages(routes).map(({ app, page }) => [pageFile(app), page] as const),
];

/** For the public frontend, before `pathRules` choose another app. */
export const noteOwner = (routes: readonly Route[]): string =>
  hasPaths(routes) ? '  http-request set-var(txn.owner) var(txn.app)' : '';

/** `txn.path` is the path as the visitor has sent it. If `pathRules` exist, they have noted it. */
const openRules = (routes: readonly Route[]): string[] =>
  listOpenPaths(routes).length === 0
    ? []
    : [
        ...(hasPaths(routes) ? [] : ['  http-request set-var(txn.path) path if gated !admitted']),
        `  http-request set-var(txn.in) str(open) if gated !admitted { ${gateField('openOf')},concat(,txn.path,/),map_beg(${OPEN_MAP}) -m found } !{ var(txn.path) -i -m reg '${LEAVES}' }`,
      ];

const IS_STOPPED = `gated !admitted || gated { path ${OWNER_PATH} }`;
/** It must be the first choice of a backend. */
export const CHOOSE_GATE = `  use_backend gate if ${IS_STOPPED}`;

const setCookie = (domain: string, condition: string): string =>
  `  http-after-response add-header Set-Cookie "%[${gateField('cookie')}]=%[var(txn.token)]; Path=/${domain}; Max-Age=${COOKIE_SECONDS}; HttpOnly; SameSite=Lax%[var(txn.secure)]" if ${condition}`;

/**
 * For the public frontend, after `pathRules` and before `COUNTING_RULES`, so that a refused request is not counted. A browser repeats the
 * password with each request, so only that value of the Authorization header is removed. The cookie lets the app's own values through.
 */
export const gateRules = (routes: readonly Route[]): string => `
  http-request set-var(txn.token) ${gateField('token', `var(txn.${hasPaths(routes) ? 'owner' : 'app'}),concat(!,txn.app),map(${PROCESS_MAP}),set-var(txn.gate)`)} if !inside
  acl gated var(txn.token) -m found
  acl admitted var(txn.in) -m found
  http-request del-header Authorization if gated { http_auth_pass,sha2(256),hex,set-var(txn.given) -m found } { ${gateField('hash')},secure_memcmp(txn.given) -m bool }
  http-request set-var(txn.in) str(cookie) if gated { req.cook(),secure_memcmp(txn.token) -m bool }
  http-request set-var(txn.in) str(new) if gated !admitted { var(txn.given),secure_memcmp(txn.token) -m bool }
${openRules(routes).join('\n')}
  http-request allow if ${IS_STOPPED}
  # With noindex, a search engine might drop a site that is only closed for the night.
  http-after-response set-header X-Robots-Tag noindex if gated !{ status 503 }
  http-after-response set-header Cache-Control "private, no-cache" if gated !{ res.hdr(cache-control) -i -m str no-store }
  # CDNs prefer these to Cache-Control.
  http-after-response del-header cdn-cache-control -m end if gated
  http-after-response del-header surrogate-control if gated
  acl entered var(txn.in) -m str new
  http-after-response set-var-fmt(txn.secure) "; Secure" if entered { var(txn.forwardedProto) -m str https }
${setCookie('', 'entered')}
${setCookie(`; Domain=%[${gateField('cookieDomain')}]`, `entered !{ ${gateField('cookieDomain')} -m str -- ${NONE} }`)}`;

const closedPage = (content: string, condition: string): string =>
  `  http-request return status 503 content-type "text/html; charset=utf-8" ${content} hdr retry-after ${RETRY_SECONDS} hdr cache-control no-store if ${condition}`;

const TOKEN_OF_ORIGIN = gateField(
  'token',
  `req.hdr(origin),field(3,/),host_only,map(${HOST_MAP}),set-var(txn.from),concat(!,txn.from),map(${PROCESS_MAP})`,
);
const echo = (from: string, to: string): string => `hdr access-control-allow-${to} %[req.fhdr(${from})]`;

/** It has no servers, so nothing that comes here reaches an app. */
export const gateBackend = (routes: readonly Route[]): string => `backend gate
  acl link path ${OWNER_PATH}
  http-request set-var(txn.in) str(new) if link { url_param(key),secure_memcmp(txn.token) -m bool }
  http-request return status 303 hdr location / hdr cache-control no-store if link
  # A browser sends no cookie with a preflight. The request that follows needs one, and the app decides who may read its answer.
  http-request return status 204 ${echo('origin', 'origin')} ${echo('access-control-request-method', 'methods')} ${echo('access-control-request-headers', 'headers')} hdr access-control-allow-credentials true if METH_OPTIONS { req.hdr(access-control-request-method) -m found } { ${TOKEN_OF_ORIGIN},secure_memcmp(txn.token) -m bool }
  # The dashboard asks whether the app is up, and takes each 5xx for an outage.
  acl probe req.fhdr(user-agent) -m str ${PROBE_AGENT}
  ${reply(503, 'The app has no running process.')} if probe !{ str(app.),concat(,txn.app),nbsrv gt 0 }
  acl open ${gateField('closedBy')} -m str -- ${NONE}
  ${reply(403, 'This site is closed for maintenance.')} if probe !open
${listPages(routes)
  .map(({ app }) => closedPage(`file ${pageFile(app)}`, `{ ${gateField('closedBy')} -m str ${app} }`))
  .join('\n')}
${closedPage(`string "${DEFAULT_PAGE}"`, '!open')}
  ${reply(401, 'This site needs a password. The user name does not matter.')} hdr www-authenticate 'Basic realm="Enter the password, with any user name"'`;
