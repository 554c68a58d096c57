/** When a domain's certificate is ordered, and what the user is told meanwhile. */
import { isStaging, LETS_ENCRYPT_HOST } from '../../core/model/apps/https';
import { isWildcard } from '../../core/model/apps/wildcards';
import type { CertificateRecord, HttpsRecord } from '../cluster/httpsRecords';
import type { State } from '../cluster/state';
import type { Certificate } from '../../protocol/https';
import { MINUTE, DAY } from '../system/timing';
import { describeExpiry, installedFor } from '../router/installed';

/** Minutes after the first, second, … failed order. Let's Encrypt allows five failures for each name and hour. */
const PAUSES = [1, 5, 15, 45, 120] as const;
const LONGEST_PAUSE = 360;
/** The delay after the user enables HTTPS again. It allows at most five orders an hour, however often the user does so. */
const ASKED_PAUSE = 20;
export const ORDER_MS = 3 * MINUTE;

/** All users of these services share one quota at Let's Encrypt. */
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
  const isAskedAgain = account.acceptedAt > tries.lastAt;
  const pause = Math.min(PAUSES[tries.count - 1] ?? LONGEST_PAUSE, isAskedAgain ? ASKED_PAUSE : Infinity);
  return Math.max(tries.lastAt + pause * MINUTE, tries.notBefore ?? 0);
}

/** A proxy may block the nodes and still admit the authority. So a renewal is ordered once a day even if the nodes' check fails. */
export const ordersDespiteCheck = (record: CertificateRecord, account: HttpsRecord, now: number): boolean =>
  record.issued !== undefined && now - (triesAt(record, account)?.lastAt ?? -Infinity) >= DAY;

/** The domains whose visitors may trust their present certificate, but not the one that this authority would put in its place. */
export function findEndangered({ certificates = [] }: State, directory: string, now: number): string[] {
  if (new URL(directory).host === LETS_ENCRYPT_HOST) return [];
  return certificates
    .filter(
      ({ issued }) =>
        issued && issued.expiresAt > now && issued.directory !== directory && !isStaging(issued.directory),
    )
    .map(({ domain }) => domain)
    .sort();
}

/** A removed domain's failures are kept while the authority counts them: it may be added again. */
export const isForgettable = ({ tries }: CertificateRecord, now: number): boolean =>
  tries === undefined || now > Math.max(tries.lastAt + 60 * MINUTE, tries.notBefore ?? 0);

function describeOrdered(state: State, domain: string, now: number): Certificate {
  const named = { domain, hasSharedQuota: hasSharedQuota(domain) };
  const account = activeAccount(state);
  if (!canBeCertified(domain)) return { ...named, state: 'impossible' };
  if (account === undefined) return { ...named, state: 'off' };
  const record = recordOf(state, domain);
  const { issued, unresolved } = record;
  const known = issued !== undefined && issued.expiresAt > now ? { ...named, expiresAt: issued.expiresAt } : named;
  const nextTryAt = nextOrderAt(record, account);
  const problem = triesAt(record, account)?.error;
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
