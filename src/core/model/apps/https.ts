import { LETS_ENCRYPT_HOST, MAX_BUNDLE_BYTES } from '../../defaults/https';
import { joinNames } from '../format';

/** What is known about the certificate of one domain. Times are in milliseconds since the epoch. */
export interface Certificate {
  readonly domain: string;
  /**
   * `off`: the terms are not accepted. `impossible`: the name exists on one computer only, or is a wildcard. `unresolved`: it does not lead to the
   * cluster. `givenUp`: an agent of protocol 9 does not try again. The last three of the list may also describe a renewal.
   */
  readonly state: 'off' | 'impossible' | 'ordering' | 'issued' | 'unresolved' | 'failed' | 'givenUp';
  /** Present while the routers serve a valid certificate. */
  readonly expiresAt?: number | undefined;
  readonly problem?: string | undefined;
  readonly nextTryAt?: number | undefined;
  /** It is a name of sslip.io or nip.io. */
  readonly hasSharedQuota: boolean;
  /** The owner has installed it. It has a `problem` from 30 days before it expires. */
  readonly isOwn?: boolean | undefined;
  /** Present while HTTP is not redirected yet. It names the variables that the redirect waits for, or none during a deploy. */
  readonly heldFor?: readonly string[] | undefined;
}

export const describeHeldRedirect = (heldFor: readonly string[]): string =>
  heldFor.length === 0
    ? 'The certificate came late, so HTTP is not redirected to HTTPS until the deploy has ended.'
    : `HTTP is not redirected to HTTPS yet, because the address has http:// in ${joinNames(heldFor)}. Change it to https://, as Update Variables does. If a build reads the variable, deploy again afterwards.`;

/** Such as 2027-03-01, in UTC. */
export const dayOf = (time: number): string => new Date(time).toISOString().slice(0, 10);

export const BUNDLE_TOO_LARGE = `A certificate with its chain and key may have at most ${MAX_BUNDLE_BYTES} bytes. Leave out all else.`;

export const bundleSizeProblem = ({ length }: { readonly length: number }): string | undefined =>
  length > MAX_BUNDLE_BYTES ? BUNDLE_TOO_LARGE : undefined;

/** For sentences such as "Accept the terms of …". */
export function authorityTitle(directory: string): string {
  const host = URL.canParse(directory) ? new URL(directory).host : directory;
  return host === LETS_ENCRYPT_HOST ? "Let's Encrypt" : host;
}

/** Whether this ACME directory is a service for trials, whose certificates no browser trusts. */
export const isStaging = (directory: string): boolean => /^https:\/\/acme-staging\b/i.test(directory);

export const SHARED_QUOTA =
  "All users of sslip.io share a quota at Let's Encrypt, and those of nip.io another. One is used up at times, so the certificate may come late. If it does, add the same name with the other ending as a domain, or a domain of your own.";

/** `https://shop.example.com` if the name has a certificate. */
export const addressOfHost = (host: string, certificates: readonly Certificate[] = []): string =>
  `${certificates.some(({ domain, expiresAt }) => domain === host && expiresAt !== undefined) ? 'https' : 'http'}://${host}`;

/** The names of these apps that have a certificate. */
export const secureHostsOf = (apps: readonly { readonly certificates?: readonly Certificate[] }[]): string[] =>
  apps.flatMap(({ certificates = [] }) =>
    certificates.flatMap((one) => (one.expiresAt === undefined ? [] : one.domain)),
  );

/** The scheme and the host of an address without a port or a login. */
const ORIGIN = /\b(http|ws)s?:\/\/([\w.-]+)(?![\w.:@-])/g;

/** The variables that lead to one of these names without TLS, as they should be. A list that has both forms is meant that way. */
export function findHttpVariables(
  values: Readonly<Record<string, string>>,
  secureHosts: readonly string[],
): Record<string, string> {
  const changed = Object.entries(values).flatMap(([name, value]) => {
    const origins = new Set(value.match(ORIGIN));
    const next = value.replaceAll(ORIGIN, (origin, scheme: string, host: string) => {
      const secure = `${scheme}s://${host}`;
      return secureHosts.includes(host) && !origins.has(secure) ? secure : origin;
    });
    return next === value ? [] : [[name, next] as const];
  });
  return Object.fromEntries(changed);
}

/** On this computer, TLS ends at the proxy in front of the routers, which tells them so with this `Forwarded` header. */
export const FORWARDED_BY_FRONT = 'by=_deis-front;proto=https';

export const BROWSER_WILL_ASK =
  'The cluster makes its own certificate, so the browser warns that the connection is not private. Choose Advanced, and continue to the site.';

export const LOCAL_REFUSES_OWN = "A cluster on this computer makes its own certificates, and can't serve another one.";

export const WILDCARD_NEEDS_OWN = 'For HTTPS, a wildcard needs a certificate of your own. Add one in App Settings.';
