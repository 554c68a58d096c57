/** How an app shows that it needs HTTPS, or does not notice that it has it. */
import { BROWSER_WILL_ASK } from '../../core/model/https';
import type { Finding } from '../../protocol/checks';
import type { HttpsOffer } from '../router/httpsOffer';
import type { Answer } from './debugSigns';

const isSecure = ({ url }: Answer): boolean => url.protocol === 'https:';
const hasSecureFlag = (cookie: string): boolean => /; ?secure(?:;|$)/i.test(cookie);

/** An app works without a cookie for its language or its theme, which scripts may read. */
const loginCookies = (answers: readonly Answer[]): string[] =>
  answers
    .flatMap(({ headers }) => headers['set-cookie'] ?? [])
    .filter((cookie) => /; ?httponly|^[\w.-]{0,40}[cx]srf/i.test(cookie));

export const setsSecureCookie = (answer: Answer): boolean => loginCookies([answer]).some(hasSecureFlag);

/** Helmet sends this directive by default. Browsers ignore it in anything but a page. */
function upgradesRequests({ status, headers, policies = [] }: Answer): boolean {
  const all = [headers['content-security-policy'] ?? [], policies].flat().join(';');
  const isPage = status < 300 && /html/i.test(headers['content-type'] ?? '');
  return isPage && all.split(/[;,]/).some((each) => each.trim().toLowerCase() === 'upgrade-insecure-requests');
}

const needsHttps = (subject: string, text: string): Finding[] => [{ kind: 'needsHttps', subject, text }];

/** `page` is the answer at the end of the first page's redirects, and `all` has the probes too. */
export function findHttpsNeed(offer: HttpsOffer, page: Answer, all: readonly Answer[]): Finding[] {
  if (offer === 'on') return [];
  if (isSecure(page))
    return offer === 'local'
      ? []
      : needsHttps('redirect', 'The app sends its visitors to HTTPS, which is off in this cluster. Run Enable HTTPS.');
  // Browsers don't upgrade requests to localhost.
  if (offer === 'off' && upgradesRequests(page))
    return needsHttps(
      'upgrade-insecure-requests',
      'The first page tells browsers to load its scripts and styles and to send its forms over HTTPS, which is off in this cluster. Run Enable HTTPS, or remove upgrade-insecure-requests from its Content-Security-Policy, where Helmet puts it by default.',
    );
  const overHttp = loginCookies(all.filter((answer) => !isSecure(answer)));
  if (!all.some(setsSecureCookie) || !overHttp.every(hasSecureFlag)) return [];
  const cause = "The app's cookie works only over HTTPS, so its logins and forms fail over HTTP.";
  if (offer === 'off') return needsHttps('secure cookie', `${cause} Run Enable HTTPS.`);
  // Most browsers accept a secure cookie from localhost, if the app sends it.
  if (overHttp.length > 0) return [];
  return needsHttps('secure cookie', `${cause} Open it with https:// on the same port. ${BROWSER_WILL_ASK}`);
}

/** A page that sets a cookie may redirect to itself just once. */
export function findRedirectLoop(page: Answer, next: URL | undefined): Finding[] {
  if (!isSecure(page) || next?.href !== page.url.href || page.headers['set-cookie'] !== undefined) return [];
  const text =
    'The first page redirects to itself over HTTPS, so browsers give up. Usually the app ignores the header X-Forwarded-Proto. Set SECURE_PROXY_SSL_HEADER in Django, or "trust proxy" in Express.';
  return [{ kind: 'redirectLoop', subject: 'HTTPS', text }];
}
