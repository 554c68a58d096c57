/** Which of the owner's certificates serves a name. The cluster goes on ordering its own, which take over if the owner's ends. */
import { EXPIRY_WARNING_DAYS } from '../../core/defaults/https';
import { dayOf } from '../../core/model/apps/https';
import { covers } from '../../core/model/apps/wildcards';
import { domainsOfApp } from '../cluster/domainRecord';
import type { InstalledRecord } from '../cluster/installedRecord';
import type { State } from '../cluster/state';
import { defaultHost } from './routes';
import { DAY, MINUTE } from '../system/timing';

const WARNING_MS = EXPIRY_WARNING_DAYS * DAY;

/** Those of a private app count too, so that it keeps its certificates. */
export const namesOfApp = (state: State, app: string): string[] =>
  [defaultHost(state, app) ?? [], domainsOfApp(state, app)].flat();

export const ownerOf = (state: State, domain: string): string | undefined =>
  state.apps.find(({ name }) => defaultHost(state, name) === domain)?.name ??
  state.domains.find((each) => each.domain === domain)?.app;

/** Another certificate takes over shortly before this one expires, so that there is no gap. */
export const isEnding = ({ expiresAt }: InstalledRecord): boolean => expiresAt < Date.now() + MINUTE;

/** Those that could serve the domain, the best first: a valid one, then one with the exact name, then the one that was added last. */
function candidatesFor(state: State, domain: string): InstalledRecord[] {
  const rank = (each: InstalledRecord): number => (isEnding(each) ? 0 : 2) + Number(each.names.includes(domain));
  return (state.installed ?? [])
    .filter(({ names, app }) => names.some((name) => covers(name, domain)) && app === ownerOf(state, domain))
    .sort((a, b) => rank(b) - rank(a) || b.addedAt - a.addedAt);
}

/** It may have expired. */
export const installedFor = (state: State, domain: string): InstalledRecord | undefined =>
  candidatesFor(state, domain)[0];

/** It serves a domain, or will do so when an earlier certificate has expired. */
export const isNeeded = (state: State, record: InstalledRecord): boolean =>
  namesOfApp(state, record.app).some(
    (domain) => candidatesFor(state, domain).find(({ addedAt }) => addedAt >= record.addedAt) === record,
  );

export const domainsServedBy = (state: State, { app, id }: InstalledRecord): string[] =>
  namesOfApp(state, app).filter((domain) => installedFor(state, domain)?.id === id);

/** Such as "expires on 2027-03-01". Undefined while more than 30 days are left. */
export const describeExpiry = ({ expiresAt }: InstalledRecord, now: number): string | undefined =>
  expiresAt - now > WARNING_MS ? undefined : `${expiresAt > now ? 'expires' : 'expired'} on ${dayOf(expiresAt)}`;
