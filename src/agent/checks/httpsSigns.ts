/** How an app shows that it needs HTTPS, or does not notice that it has it. */
import { BROWSER_WILL_ASK } from '../../core/model/apps/https';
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

/** `uncertified`: HTTPS is on, but the address at which visitors reach the app has no certificate. */
export type SiteHttps = HttpsOffer | 'uncertified';

/** Why visitors can't have HTTPS, and what to do about it. */
const LACKS = {
  off: { kind: 'needsHttps', cause: 'which is off in this cluster', advice: 'Run Enable HTTPS' },
  uncertified: {
    kind: 'needsCertificate',
    cause: 'but the app has no certificate yet',
    advice: 'Wait for the certificate, which the cluster orders by itself',
  },
} as const;

/** `page` is the answer at the end of the home page's redirects, and `all` has the probes too. */
export function findHttpsNeed(offer: SiteHttps, page: Answer, all: readonly Answer[]): Finding[] {
  if (offer === 'on') return [];
  const overHttp = loginCookies(all.filter((answer) => !isSecure(answer)));
  const needsCookie = !isSecure(page) && all.some(setsSecureCookie) && overHttp.every(hasSecureFlag);
  const cookieCause = "The app's cookie works only over HTTPS, so its logins and forms fail over HTTP.";
  if (offer === 'local') {
    // Browsers don't upgrade requests to localhost, and most accept a secure cookie from it, if the app sends it.
    if (!needsCookie || overHttp.length > 0) return [];
    const text = `${cookieCause} Open it with https:// on the same port. ${BROWSER_WILL_ASK}`;
    return [{ kind: 'needsHttps', subject: 'secure cookie', text }];
  }
  const { kind, cause, advice } = LACKS[offer];
  const warn = (subject: string, text: string): Finding[] => [{ kind, subject, text }];
  if (isSecure(page)) return warn('redirect', `The app sends its visitors to HTTPS, ${cause}. ${advice}.`);
  if (upgradesRequests(page))
    return warn(
      'upgrade-insecure-requests',
      `The first page tells browsers to load its scripts and styles and to send its forms over HTTPS, ${cause}. ${advice}, or remove upgrade-insecure-requests from its Content-Security-Policy, where Helmet puts it by default.`,
    );
  return needsCookie ? warn('secure cookie', `${cookieCause} ${advice}.`) : [];
}

/** A page that sets a cookie may redirect to itself just once. */
export function findRedirectLoop(page: Answer, next: URL | undefined): Finding[] {
  if (!isSecure(page) || next?.href !== page.url.href || page.headers['set-cookie'] !== undefined) return [];
  const text =
    'The first page redirects to itself over HTTPS, so browsers give up. Usually the app ignores the header X-Forwarded-Proto. Set SECURE_PROXY_SSL_HEADER in Django, or "trust proxy" in Express.';
  return [{ kind: 'redirectLoop', subject: 'HTTPS', text }];
}
