import { randomInt } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { ClusterError } from '../../core/model/errors';
import { obstacle, warning } from '../../core/model/obstacles';
import type { ServerLogin } from '../../core/model/machines/serverLogin';
import type { NodeConnection } from '../../core/ports/nodeConnection';
import type { FitServer, ServerCheck, ServerLogins, ServerSoftware, WantedServers } from '../../core/ports/servers';
import { isPrivate, privateCards, publicAddressOf } from './addresses';
import { readFacts } from './facts';
import { callListeners, exchangeDatagrams, listen } from './links';
import { chooseNetwork, isNew, type LinkBetween, type Peer } from './network';
import { checkServer, checkTogether, isSameMachine } from './rules';
import { hasFirewall } from './userFirewall';
import { describeServers, describeChanges } from './describe';

export interface CheckDeps {
  readonly logins: Pick<ServerLogins, 'connect'>;
  readonly resolve: (name: string, signal: AbortSignal) => Promise<readonly string[]>;
}

type Reached = Peer & { readonly node: NodeConnection };

const isReached = (each: Reached | string): each is Reached => typeof each !== 'string';

export async function checkServers(deps: CheckDeps, wanted: WantedServers, signal: AbortSignal): Promise<ServerCheck> {
  const opened: NodeConnection[] = [];
  /** A text says why the server can't be checked. */
  async function reach(server: { login: ServerLogin; privateAddress?: string }): Promise<Reached | string> {
    try {
      const node = await deps.logins.connect(server.login, signal);
      opened.push(node);
      return { ...server, node, facts: await readFacts(node, server.login, wanted.software, signal) };
    } catch (error) {
      if (!signal.aborted && !ClusterError.is(error)) throw error;
      return `Can't check ${server.login.name}: ${ClusterError.is(error) ? error.message : 'cancelled'}`;
    }
  }
  try {
    const [servers, members] = await Promise.all([
      Promise.all(wanted.logins.map((login) => reach({ login }))),
      Promise.all((wanted.cluster?.members ?? []).map(reach)),
    ]);
    signal.throwIfAborted();
    return await evaluate(deps, wanted, { servers, members: members.filter(isReached) }, signal);
  } finally {
    for (const node of opened) node.dispose();
  }
}

async function evaluate(
  { resolve }: CheckDeps,
  { software, cluster, network: kind }: WantedServers,
  found: { readonly servers: readonly (Reached | string)[]; readonly members: readonly Reached[] },
  signal: AbortSignal,
): Promise<ServerCheck> {
  const servers = found.servers.filter(isReached);
  const all = [...found.members, ...servers];
  const distinct = all.filter((one) => all.find((other) => isSameMachine(one, other)) === one);
  const network = chooseNetwork(distinct, await tryLinks(distinct, software, signal), kind);
  const isLeaving = ({ facts }: Reached): boolean =>
    facts.one('cluster') === cluster?.id &&
    facts.cards.some(({ address }) => address === cluster.leaving?.privateAddress);
  const taken = cluster?.members.find((member) =>
    servers.some((server) => network.cards.get(server)?.address === member.privateAddress),
  );
  const obstacles = [
    ...found.servers.flatMap((each) =>
      isReached(each) ? checkServer(each, software, isLeaving(each)) : obstacle(each),
    ),
    ...checkTogether(servers, found.members),
    ...network.obstacles,
    ...(taken === undefined
      ? []
      : [
          obstacle(
            `The node on ${taken.login.name} has the private address ${taken.privateAddress}. Replace that node instead.`,
          ),
        ]),
  ];
  const placed = await Promise.all(
    servers.map(async (server) => {
      const { host, jumps } = server.login;
      const resolved = isIPv4(host) || jumps.length > 0 ? [host] : await resolve(host, signal).catch(() => []);
      return { ...server, card: network.cards.get(server), publicAddress: publicAddressOf(server, resolved) };
    }),
  );
  const fit = placed.flatMap(({ login, card, publicAddress }): FitServer[] =>
    card === undefined ? [] : [{ login, privateAddress: card.address, publicAddress: publicAddress ?? card.address }],
  );
  const hidden = fit
    .filter(({ publicAddress }) => isPrivate(publicAddress))
    .map(({ login }) =>
      warning(`${login.name} has no public IPv4 address, so no visitor from the Internet reaches its router.`),
    );
  return {
    obstacles: [...obstacles, ...hidden],
    servers: obstacles.every(({ isWarning }) => isWarning) ? fit : [],
    ...(network.choice && { networkChoice: network.choice }),
    table: describeServers(placed),
    changes: describeChanges(placed, software),
  };
}

const isGuarded = (peer: Peer): boolean => isNew(peer) && hasFirewall(peer.facts);

/** A server's own firewall blocks incoming connections before the setup, and the check must not change it. */
async function tryDatagrams(peers: readonly Reached[], signal: AbortSignal): Promise<LinkBetween> {
  const port = randomInt(20_000, 30_000);
  const indexOf = (peer: Peer): number => peers.findIndex((each) => each === peer);
  const arrived = await Promise.all(
    peers.map((peer, index) => {
      const others = peers.flatMap((other) => (other === peer ? [] : privateCards(other.facts)));
      return exchangeDatagrams(peer.node, { port, name: String(index) }, others, signal);
    }),
  );
  return (from, to, address) => (isGuarded(to) ? arrived[indexOf(to)]?.get(`${indexOf(from)}@${address}`) : undefined);
}

/** Each new server listens, and all the others call it at each of its private addresses. */
async function tryLinks(
  peers: readonly Reached[],
  software: ServerSoftware,
  signal: AbortSignal,
): Promise<LinkBetween> {
  const listeners = new Map(
    await Promise.all(
      peers
        .filter(isNew)
        .map(async (peer) => [peer as Peer, await listen(peer.node, software.ports.peer, signal)] as const),
    ),
  );
  try {
    const placesFor = (from: Peer): string[] =>
      [...listeners].flatMap(([to, listener]) =>
        to === from ? [] : privateCards(to.facts).map(({ address }) => listener.at(address)),
      );
    const links = new Map(
      await Promise.all(
        peers.map(async (from) => [from as Peer, await callListeners(from.node, placesFor(from), signal)] as const),
      ),
    );
    const called: LinkBetween = (from, to, address) => links.get(from)?.get(listeners.get(to)?.at(address) ?? '');
    const heard = peers.some(isGuarded) && peers.length > 1 ? await tryDatagrams(peers, signal) : undefined;
    return (...way) => called(...way) ?? heard?.(...way);
  } finally {
    await Promise.all([...listeners.values()].map((listener) => listener.close()));
  }
}
