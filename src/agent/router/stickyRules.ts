/** How HAProxy keeps a visitor on one process. A cookie names that process, so every router finds it. */
import { stickyModeOf, type StickyMode } from '../../core/model/appSettings';
import { field, ID_LENGTH, PROCESS_MAP, TO_CHOICES, TO_OFFSET } from './processMap';
import type { Route } from './routes';

const COOKIE = 'deis-process';
/** The cookie must outlast the app's own, and browsers keep none for more than 400 days. */
const MAX_AGE = `Max-Age=${400 * 24 * 3_600}`;

const BY_ADDRESS = `  acl sticky ${field('sticky')} -m len gt 0
  # Socket.IO outside a browser, and scripts of other sites, keep no cookies. Their address chooses the process.
  http-request set-var(txn.offset) req.hdr(x-forwarded-for),crc32(1),${TO_OFFSET} if { url_param(EIO) -m found } sticky || { req.hdr(origin) -m found } sticky`;

/** For the public frontend. */
export const addressRules = (routes: readonly Route[]): string =>
  routes.some(({ settings }) => settings.stickySessions) ? BY_ADDRESS : '';

interface Cookie {
  readonly app: string;
  readonly mode: StickyMode;
  readonly name: string;
  /** It is renewed with each cookie of the app, and outlasts a restart of the browser. */
  readonly followsApp: boolean;
}

/** Apps that share a domain would overwrite each other's cookie. The plain name is the only one that older routers know. */
export function cookieOf({ app, settings }: Route, routes: readonly Route[]): Cookie {
  const mode = stickyModeOf(settings);
  const isBehindPath = routes.some((route) => route.settings.paths.some((path) => path.app === app));
  const name = mode === 'on' && !isBehindPath ? COOKIE : `${COOKIE}-${app}`;
  return { app, mode, name, followsApp: settings.stickyOnCookie === true };
}

/** For a backend. If the cookie names a process of the app, that becomes `txn.kept` and the first of `txn.choices`. */
export function readCookie({ app, mode, name }: Cookie, condition = ''): string {
  if (mode === 'off') return '';
  const kept = `req.cook(${name}),concat(/${app}),map(${PROCESS_MAP}),set-var(txn.kept)`;
  const toKept = `  http-request set-var(txn.choices) ${kept},concat(,txn.choices) ${condition && `if ${condition}`}`;
  if (mode === 'on') return toKept;
  const ring = field('ring', `str(${app}),map(${PROCESS_MAP})`);
  return `${toKept}
  # The app may go on with its cookie when the process is gone, as PHP does. So the old id always leads to the same successor.
  http-request set-var(txn.choices) ${ring},${TO_CHOICES} if ${condition} !{ var(txn.kept) -m found } { req.cook(${name}),crc32(1),${TO_OFFSET},set-var(txn.offset) -m found }`;
}

/** For the end of a backend. `id` is an expression for the process that has answered, if `condition` holds. */
export function writeCookie({ mode, name, followsApp }: Cookie, id: string, condition: string): string {
  if (mode === 'off') return '';
  const add = (attributes: string): string =>
    `  http-response add-header Set-Cookie "${name}=%[${id}]; Path=/; HttpOnly; ${attributes}" if ${condition}`;
  const noteSent = `  http-request set-var(txn.cookie) str(none)
  http-request set-var(txn.cookie) req.cook(${name}) if { req.cook(${name}) -m len ${ID_LENGTH} }`;
  const hasMoved = `!{ ${id},strcmp(txn.cookie) eq 0 }`;
  if (!followsApp) return `${noteSent}\n${add('SameSite=Lax')} ${hasMoved}`;

  const setsCookie = '{ res.fhdr(set-cookie) -m found }';
  return `${mode === 'on' ? noteSent : ''}
  http-response allow unless ${mode === 'on' ? `${setsCookie} || ${hasMoved}` : setsCookie}
  # If pages of other sites may send the app's cookie, they must send this one too.
  acl cross_site res.fhdr(set-cookie) -i -m sub samesite=none
${add(`${MAX_AGE}; SameSite=Lax`)} !cross_site
${add(`${MAX_AGE}; SameSite=None; Secure`)} cross_site`;
}
