/** Which of the owner's certificates serves a name. The cluster goes on ordering its own, which take over if the owner's ends. */
import { dayOf } from '../../core/model/apps/https';
import { covers } from '../../core/model/apps/wildcards';
import { domainsOfApp } from '../cluster/domainRecord';
import type { InstalledRecord } from '../cluster/installedRecord';
import type { State } from '../cluster/state';
import { defaultHost } from '../router/routes';
import { DAY } from '../system/timing';

const WARNING_MS = 30 * DAY;

/** Those of a private app count too, so that it keeps its certificates. */
export const namesOfApp = (state: State, app: string): string[] =>
  [defaultHost(state, app) ?? [], domainsOfApp(state, app)].flat();

const ownerOf = (state: State, domain: string): string | undefined =>
  state.apps.find(({ name }) => defaultHost(state, name) === domain)?.name ??
  state.domains.find((each) => each.domain === domain)?.app;

/** The one that was added last, also if it has expired. */
export function installedFor(state: State, domain: string): InstalledRecord | undefined {
  const covering = state.installed?.filter(({ names }) => names.some((name) => covers(name, domain))) ?? [];
  return covering.filter(({ app }) => app === ownerOf(state, domain)).sort((a, b) => b.addedAt - a.addedAt)[0];
}

export const domainsServedBy = (state: State, { app, id }: InstalledRecord): string[] =>
  namesOfApp(state, app).filter((domain) => installedFor(state, domain)?.id === id);

/** Such as "expires on 2027-03-01". Undefined while more than 30 days are left. */
export const describeExpiry = ({ expiresAt }: InstalledRecord, now: number): string | undefined =>
  expiresAt - now > WARNING_MS ? undefined : `${expiresAt > now ? 'expires' : 'expired'} on ${dayOf(expiresAt)}`;
