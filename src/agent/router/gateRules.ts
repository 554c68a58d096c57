/** How HAProxy asks for a password, and closes a site. Calls between apps pass, and challenges for certificates are answered earlier. */
import { PROBE_AGENT } from '../../core/model/apps/traffic';
import { CLOSED_TEXT, PASSWORD_REALM } from '../../core/model/cluster/router';
import { RUN_FOLDER } from '../system/files';
import { HOST_MAP, reply } from './appBackends';
import { gateField, NONE, SIGNS, type GateField } from './gateMap';
import { TO_HASH } from './gates';
import { LEAVES } from './pathRules';
import { PROCESS_MAP } from './processMap';
import type { Route } from './routes';
import { WILDCARD_MAP } from './wildcardRules';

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

const lookUp = (routes: readonly Route[], sign: string): string =>
  `var(txn.${hasPaths(routes) ? 'owner' : 'app'}),concat(${sign},txn.app),map(${PROCESS_MAP})`;
const detail = (routes: readonly Route[], name: GateField): string =>
  `${lookUp(routes, SIGNS.details)},${gateField(name)}`;

const STRANGER = 'gated !has_cookie !has_password';

/** `txn.path` is the path as the visitor has sent it. If `pathRules` exist, they have noted it. `OPTIONS *` has none. */
function stopStrangers(routes: readonly Route[]): string {
  if (listOpenPaths(routes).length === 0) return `  http-request allow if ${STRANGER}`;
  // This condition is always met. Unlike a rule, it costs only the requests of strangers.
  const notePath = hasPaths(routes) ? '' : '!{ path,set-var(txn.path),length lt 0 } ';
  const isBelowOpenPath = `{ ${detail(routes, 'openOf')},concat(,txn.path,/),map_beg(${OPEN_MAP}),set-var(txn.open) -m found }`;
  return `  http-request allow if ${STRANGER} ${notePath}!${isBelowOpenPath} || { var(txn.open) -m found } { var(txn.path) -i -m reg '${LEAVES}' }`;
}

/** The owner may open the link again, and her browser may still send the site's password. */
const whileClosed = (routes: readonly Route[]): string =>
  routes.some(({ gate }) => gate?.maintenance !== undefined)
    ? `  http-request allow if gated { path ${OWNER_PATH} }
  http-request del-header Authorization if gated { http_auth_pass,set-var(txn.given) -m found } { ${detail(routes, 'password')},secure_memcmp(txn.given) -m bool }`
    : '';

/** It has no Domain, because others may run hosts below the cluster's domain, above all at sslip.io. So each address asks once. */
const setCookie = (routes: readonly Route[]): string =>
  `  http-after-response add-header Set-Cookie "%[${detail(routes, 'cookie')}]=%[var(txn.token)]; Path=/; Max-Age=${COOKIE_SECONDS}; HttpOnly; SameSite=Lax%[var(txn.forwardedProto,http),regsub(^http,),regsub(s,;Secure)]" if { var(txn.entered) -m bool }`;

/**
 * For the public frontend, after `pathRules` and before `COUNTING_RULES`. `allow` skips all further rules, so a stopped request is not
 * counted, and gets no process. Each rule costs every request about 0.4%, which is why conditions do much of the work.
 *
 * A browser repeats the password with each request, so only that value of the Authorization header is removed. The cookie lets the app's
 * own values through. CDNs prefer headers such as CDN-Cache-Control and Surrogate-Control to Cache-Control.
 */
export const gateRules = (routes: readonly Route[]): string => `
  http-request set-var(txn.token) ${lookUp(routes, SIGNS.token)} if !inside
  acl gated var(txn.token) -m found
  acl has_cookie req.cook(),secure_memcmp(txn.token) -m bool
  acl has_password http_auth_pass,${TO_HASH},secure_memcmp(txn.token),set-var(txn.entered) -m bool
  acl has_password http_auth_pass,secure_memcmp(txn.token),set-var(txn.entered) -m bool
${stopStrangers(routes)}
${whileClosed(routes)}
  http-request del-header Authorization if gated { http_auth_pass,map(${PROCESS_MAP}),secure_memcmp(txn.token) -m bool }
  http-after-response add-header X-Robots-Tag noindex if gated
  http-after-response del-header cache-control -m end if gated
  http-after-response del-header surrogate-control if gated
  http-after-response add-header Cache-Control "private, no-store" if gated
${setCookie(routes)}`;

/** It precedes the choice of the app's own backend. A stopped request has no entry, and meets no condition of the other backends. */
export const CHOOSE_GATE = '  use_backend gate if gated !{ var(txn.entry) -m found }';

const closedPage = (content: string, condition: string): string =>
  `  http-request return status 503 content-type "text/html; charset=utf-8" ${content} hdr retry-after ${RETRY_SECONDS} hdr cache-control no-store if ${condition}`;

const ORIGIN = 'req.hdr(origin),field(3,/),host_only';
const TOKEN_OF_ORIGIN = `var(txn.from),concat(${SIGNS.token},txn.from),map(${PROCESS_MAP})`;
const echo = (from: string, to: string): string => `hdr access-control-allow-${to} %[req.fhdr(${from})]`;

/** It has no servers, so nothing that comes here reaches an app. */
export const gateBackend = (routes: readonly Route[]): string => `backend gate
  acl link path ${OWNER_PATH}
  http-request set-var(txn.entered) url_param(key),secure_memcmp(txn.token) if link
  http-request return status 303 hdr location / hdr cache-control no-store if link
  http-request set-var(txn.from) ${ORIGIN},field(2,.,0),map(${WILDCARD_MAP})
  http-request set-var(txn.from) ${ORIGIN},map(${HOST_MAP})
  # A browser sends no cookie with a preflight. The request that follows needs one, and the app decides who may read its answer.
  http-request return status 204 ${echo('origin', 'origin')} ${echo('access-control-request-method', 'methods')} ${echo('access-control-request-headers', 'headers')} hdr access-control-allow-credentials true if METH_OPTIONS { req.hdr(access-control-request-method) -m found } { ${TOKEN_OF_ORIGIN},secure_memcmp(txn.token) -m bool }
  # The dashboard asks whether the app is up, and takes each 5xx for an outage.
  acl probe req.fhdr(user-agent) -m str ${PROBE_AGENT}
  ${reply(503, 'The app has no running process.')} if probe !{ str(app.),concat(,txn.app),nbsrv gt 0 }
  http-request set-var(txn.closedBy) ${detail(routes, 'closedBy')}
  acl open var(txn.closedBy) -m str -- ${NONE}
  # This leaves out noindex, with which a search engine might drop a site that is only closed for the night.
  http-request unset-var(txn.token) if !open
  ${reply(403, CLOSED_TEXT)} if probe !open
${listPages(routes)
  .map(({ app }) => closedPage(`file ${pageFile(app)}`, `{ var(txn.closedBy) -m str ${app} }`))
  .join('\n')}
${closedPage(`string "${DEFAULT_PAGE}"`, '!open')}
  ${reply(401, 'This site needs a password. The user name does not matter.')} hdr www-authenticate 'Basic realm="${PASSWORD_REALM}"'`;
