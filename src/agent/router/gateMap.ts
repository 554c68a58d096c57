/** The gates in HAProxy's tables. They are entries of `PROCESS_MAP`, so a change also reaches the connections that are open. */
import { hasLocalHttps, localHost } from '../../core/model/cluster/names';
import { tokenOf, type Gate } from './gates';
import type { Route, Routing } from './routes';

/** The value of a field that does not apply. No app, domain or hash is spelled so. */
export const NONE = '-';

const FIELDS = ['token', 'hash', 'cookie', 'cookieDomain', 'openOf', 'closedBy'] as const;
/** `entry` is an expression for a gate's entry. */
export const gateField = (name: (typeof FIELDS)[number], entry = 'var(txn.gate)'): string =>
  `${entry},field(${FIELDS.indexOf(name) + 1},/)`;

/** The apps that one password or one link opens, by name. */
const siteOf = (routes: readonly Route[], gate: Gate): Route[] =>
  routes.filter((route) => tokenOf(route.gate) === tokenOf(gate)).sort((a, b) => (a.app < b.app ? -1 : 1));

/** `owner` has the address, and `target` answers. If a path joins two sites, either can close it, and the target's password comes first. */
function describeGate({ routes, domain }: Routing, owner: Route, target: Route): string | undefined {
  const closed = [target, owner].find(({ gate }) => gate?.maintenance !== undefined);
  const guarded = [target, owner].find(({ gate }) => gate?.password !== undefined);
  const { gate } = closed ?? guarded ?? {};
  if (gate === undefined) return undefined;
  const hash = guarded?.gate?.password?.hash;
  const site = siteOf(routes, gate);
  const name = site[0]?.app ?? target.app;
  const hasSeveralAddresses = site.filter(({ hosts }) => hosts.length > 0).length > 1;
  const fields = {
    token: tokenOf(gate),
    hash,
    cookie: `deis-${closed === undefined ? 'pass' : 'owner'}-${name}`,
    // The cluster's other apps get this cookie too, but they can call the site without it anyway.
    cookieDomain: hasSeveralAddresses ? (hasLocalHttps(domain) ? localHost(name) : domain) : undefined,
    // An open path is a part of the site's own addresses.
    openOf: closed === undefined && owner.gate?.password?.hash === hash ? owner.app : undefined,
    closedBy: closed?.app,
  };
  return FIELDS.map((each) => fields[each] ?? NONE).join('/');
}

/** An entry for each `OWNER!TARGET` that has a gate. Without a path, both are the same app. */
export function gateEntries(routing: Routing): Map<string, string> {
  const { routes } = routing;
  const pairs = routes.flatMap((owner) =>
    routes
      .filter((target) => target === owner || owner.settings.paths.some(({ app }) => app === target.app))
      .map((target) => [`${owner.app}!${target.app}`, describeGate(routing, owner, target)] as const),
  );
  return new Map(pairs.flatMap(([key, entry]) => (entry === undefined ? [] : [[key, entry] as const])));
}
