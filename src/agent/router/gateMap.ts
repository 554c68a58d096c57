/** The gates in HAProxy's tables. They are entries of `PROCESS_MAP`, so a change also reaches the connections that are open. */
import { hasLocalHttps, localHost } from '../../core/model/cluster/names';
import { tokenOf } from './gates';
import type { Route, Routing } from './routes';

/** The value of a field that does not apply. No app, domain or password is spelled so. */
export const NONE = '-';

/** A gate has two entries, whose keys are the owner and the target with one of these between them. Most requests need only the token. */
export const SIGNS = { token: '!', details: '?' } as const;

const FIELDS = ['password', 'cookie', 'cookieDomain', 'openOf', 'closedBy'] as const;
export type GateField = (typeof FIELDS)[number];
/** The converter that takes a field from the details. */
export const gateField = (name: GateField): string => `field(${FIELDS.indexOf(name) + 1},/)`;

/** The apps that one password or one link opens, by name. */
const siteOf = (routes: readonly Route[], token: string): Route[] =>
  routes.filter((route) => tokenOf(route.gate) === token).sort((a, b) => (a.app < b.app ? -1 : 1));

/** `owner` has the address, and `target` answers. If a path joins two sites, either can close it, and the target's password comes first. */
function describeGate({ routes, domain }: Routing, owner: Route, target: Route): [string, string][] {
  const closed = [target, owner].find(({ gate }) => gate?.maintenance !== undefined);
  const guarded = [target, owner].find(({ gate }) => gate?.password !== undefined);
  const { gate } = closed ?? guarded ?? {};
  const token = tokenOf(gate);
  if (token === undefined) return [];
  const password = guarded?.gate?.password?.text;
  const site = siteOf(routes, token);
  const name = site[0]?.app ?? target.app;
  const hasSeveralAddresses = site.filter(({ hosts }) => hosts.length > 0).length > 1;
  const fields = {
    password,
    cookie: `deis-${closed === undefined ? 'pass' : 'owner'}-${name}`,
    // The cluster's other apps get this cookie too, but they can call the site without it anyway.
    cookieDomain: hasSeveralAddresses ? (hasLocalHttps(domain) ? localHost(name) : domain) : undefined,
    // An open path is a part of the site's own addresses.
    openOf: closed === undefined && owner.gate?.password?.text === password ? owner.app : undefined,
    closedBy: closed?.app,
  };
  return [
    [owner.app + SIGNS.details + target.app, FIELDS.map((each) => fields[each] ?? NONE).join('/')],
    [owner.app + SIGNS.token + target.app, token],
  ];
}

/** Without a path, the owner is also the target. */
export function gateEntries(routing: Routing): Map<string, string> {
  const { routes } = routing;
  return new Map(
    routes.flatMap((owner) =>
      routes
        .filter((target) => target === owner || owner.settings.paths.some(({ app }) => app === target.app))
        .flatMap((target) => describeGate(routing, owner, target)),
    ),
  );
}
