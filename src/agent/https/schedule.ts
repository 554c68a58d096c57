/** When a domain's certificate is ordered, and what the user is told meanwhile. */
import { LETS_ENCRYPT_HOST } from '../../core/defaults/https';
import { isStaging } from '../../core/model/apps/https';
import { isWildcard } from '../../core/model/apps/wildcards';
import type { CertificateRecord, HttpsRecord } from '../cluster/httpsRecords';
import type { State } from '../cluster/state';
import type { Certificate } from '../../protocol/https';
import { MINUTE, DAY, SECOND } from '../system/timing';
import { describeExpiry, installedFor, ownerOf } from '../router/installed';

/** Minutes after the first, second, … failed order. Let's Encrypt allows five failures for each name and hour. */
const PAUSES = [1, 5, 15, 45, 120] as const;
const LONGEST_PAUSE = 360;
/** The delay after the user enables HTTPS again. It allows at most five orders an hour, however often the user does so. */
const ASKED_PAUSE = 20;
export const ORDER_MS = 3 * MINUTE;
/** So many orders follow a Retry-After at once. Later ones also keep `PAUSES`, up to this many minutes. */
const QUICK = { orders: 10, lastPause: 15 };
/** A deploy waits for an order that is only this far away. */
const SOON_MS = 20 * SECOND;
/** An app may be created again, and Let's Encrypt issues only five certificates a week for one name. */
const KEPT_MS = 7 * DAY;

/** All users of each of these services share a quota at Let's Encrypt. */
export const hasSharedQuota = (domain: string): boolean => /\.(sslip|nip)\.io$/.test(domain);

/** For a wildcard, an authority asks for a DNS record, which the cluster can't write. */
export const canBeCertified = (domain: string): boolean =>
  domain.includes('.') && !domain.endsWith('.localhost') && !isWildcard(domain);

/** Undefined while HTTPS is off. */
export const activeAccount = ({ https }: State): HttpsRecord | undefined =>
  https?.onSince === undefined ? undefined : https;

export const recordOf = ({ certificates }: State, domain: string): CertificateRecord =>
  certificates?.find((record) => record.domain === domain) ?? { kind: 'certificate', domain };

/** A certificate is renewed with a third of its lifetime left, or half if it is short-lived, as Let's Encrypt advises. */
export const renewalTime = (now: number, expiresAt: number): number =>
  now + Math.round((expiresAt - now) * (expiresAt - now < 10 * DAY ? 1 / 2 : 2 / 3));

/** The tries at another authority don't count. */
export const triesAt = ({ tries }: CertificateRecord, { directory }: HttpsRecord): CertificateRecord['tries'] =>
  tries?.directory === directory ? tries : undefined;

/** A name with a shared quota is retried like any other, because that quota refills all the time, and a refused order uses none. */
export function nextOrderAt(record: CertificateRecord, account: HttpsRecord): number {
  const issued = record.issued?.directory === account.directory ? record.issued : undefined;
  const tries = triesAt(record, account);
  if (tries === undefined) return issued?.renewAt ?? 0;
  const { count, putOff = 0, lastAt, notBefore } = tries;
  const pauseAfter = (failures: number): number => PAUSES[failures - 1] ?? LONGEST_PAUSE;
  if (notBefore !== undefined) {
    const pause = count <= QUICK.orders ? 0 : Math.min(pauseAfter(count - QUICK.orders), QUICK.lastPause);
    return Math.max(lastAt + pause * MINUTE, notBefore);
  }
  return lastAt + Math.min(pauseAfter(count - putOff), account.acceptedAt > lastAt ? ASKED_PAUSE : Infinity) * MINUTE;
}

/** A proxy may block the nodes and still admit the authority. So a renewal is ordered once a day even if the nodes' check fails. */
export const ordersDespiteCheck = (record: CertificateRecord, account: HttpsRecord, now: number): boolean =>
  record.issued !== undefined && now - (triesAt(record, account)?.lastAt ?? -Infinity) >= DAY;

/** The domains whose visitors may trust their present certificate, but not the one that this authority would put in its place. */
export function findEndangered({ certificates = [] }: State, directory: string, now: number): string[] {
  if (new URL(directory).host === LETS_ENCRYPT_HOST) return [];
  return certificates
    .filter(
      ({ issued, unusedSince }) =>
        unusedSince === undefined &&
        issued &&
        issued.expiresAt > now &&
        issued.directory !== directory &&
        !isStaging(issued.directory),
    )
    .map(({ domain }) => domain)
    .sort();
}

/** A removed domain's failures are kept while the authority counts them: it may be added again. */
export const isForgettable = ({ tries }: CertificateRecord, now: number): boolean =>
  tries === undefined || now > Math.max(tries.lastAt + 60 * MINUTE, tries.notBefore ?? 0);

/** Whether the certificate of a domain that no app has stays for now. */
export const isKept = ({ issued, unusedSince }: CertificateRecord, now: number): boolean =>
  issued !== undefined && now < Math.min(issued.expiresAt, (unusedSince ?? now) + KEPT_MS);

/** A password must not travel unencrypted, and the owner's certificate has a redirect of its own. */
export const mayHoldRedirect = (state: State, domain: string): boolean =>
  installedFor(state, domain) === undefined &&
  state.apps.find(({ name }) => name === ownerOf(state, domain))?.modes?.password === undefined;

/** Undefined unless the domain's first redirect is held back. */
export function heldFor(state: State, domain: string): string[] | undefined {
  const holders = recordOf(state, domain).issued?.heldFor;
  return holders !== undefined && mayHoldRedirect(state, domain) ? holders : undefined;
}

function describeOrdered(state: State, domain: string, now: number): Certificate {
  const named = { domain, hasSharedQuota: hasSharedQuota(domain) };
  const account = activeAccount(state);
  if (!canBeCertified(domain)) return { ...named, state: 'impossible' };
  if (account === undefined) return { ...named, state: 'off' };
  const record = recordOf(state, domain);
  const { issued, unresolved } = record;
  const holders = heldFor(state, domain);
  const known =
    issued !== undefined && issued.expiresAt > now
      ? { ...named, expiresAt: issued.expiresAt, ...(holders && { heldFor: holders }) }
      : named;
  const nextTryAt = nextOrderAt(record, account);
  const { error, lastAt = 0 } = triesAt(record, account) ?? {};
  const problem = nextTryAt - lastAt > SOON_MS ? error : undefined;
  if (nextTryAt <= now && unresolved !== undefined) return { ...known, state: 'unresolved', problem: unresolved };
  if (problem !== undefined) return { ...known, state: 'failed', problem, nextTryAt };
  return { ...known, state: 'expiresAt' in known ? 'issued' : 'ordering' };
}

export function describeCertificate(state: State, domain: string, now: number): Certificate {
  const own = installedFor(state, domain);
  const ordered = describeOrdered(state, domain, now);
  if (own === undefined) return ordered;
  const expiry = describeExpiry(own, now);
  const problem = expiry && `Your certificate ${expiry}. Add a new one.`;
  if (own.expiresAt > now)
    return { domain, hasSharedQuota: false, state: 'issued', isOwn: true, expiresAt: own.expiresAt, problem };
  return ordered.expiresAt === undefined ? { ...ordered, isOwn: true, problem } : ordered;
}

/** Where visitors find the app that has this name. */
export const addressOf = (state: State, host: string): string =>
  `${describeCertificate(state, host, Date.now()).expiresAt === undefined ? 'http' : 'https'}://${host}`;
