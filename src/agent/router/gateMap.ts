/** The gates in HAProxy's tables. They are entries of `PROCESS_MAP`, so a change also reaches the connections that are open. */
import { tokenOf } from './gates';
import type { Route, Routing } from './routes';

/** The value of a field that does not apply. No app or password is spelled so. */
export const NONE = '-';

/**
 * A gate has two entries whose keys are the owner and the target with one of these between them. Most requests need only the token.
 * A third leads from the password to the token. That is cheaper than its hash, but its time varies, so it never admits a request.
 */
export const SIGNS = { token: '!', details: '?' } as const;

const FIELDS = ['password', 'cookie', 'openOf', 'closedBy'] as const;
export type GateField = (typeof FIELDS)[number];
/** The converter that takes a field from the details. */
export const gateField = (name: GateField): string => `field(${FIELDS.indexOf(name) + 1},/)`;

/** The apps that one password or one link opens, by name. */
const siteOf = (routes: readonly Route[], token: string): Route[] =>
  routes.filter((route) => tokenOf(route.gate) === token).sort((a, b) => (a.app < b.app ? -1 : 1));

/** `owner` has the address, and `target` answers. If a path joins two sites, either can close it, and the target's password comes first. */
function describeGate({ routes }: Routing, owner: Route, target: Route): [string, string][] {
  const closed = [target, owner].find(({ gate }) => gate?.maintenance !== undefined);
  const guarded = [target, owner].find(({ gate }) => gate?.password !== undefined);
  const { gate } = closed ?? guarded ?? {};
  const token = tokenOf(gate);
  if (token === undefined) return [];
  const password = guarded?.gate?.password?.text;
  const name = siteOf(routes, token)[0]?.app ?? target.app;
  const fields = {
    password,
    cookie: `deis-${closed === undefined ? 'pass' : 'owner'}-${name}`,
    // An open path is a part of the site's own addresses.
    openOf: closed === undefined && owner.gate?.password?.text === password ? owner.app : undefined,
    closedBy: closed?.app,
  };
  return [
    [owner.app + SIGNS.details + target.app, FIELDS.map((each) => fields[each] ?? NONE).join('/')],
    [owner.app + SIGNS.token + target.app, token],
    [gate?.maintenance?.key ?? password ?? token, token],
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
