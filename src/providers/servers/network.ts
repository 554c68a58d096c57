import type { NetworkChoice, NetworkKind } from '../../core/model/machines/servers';
import { obstacle, warning, type Obstacle } from '../../core/model/obstacles';
import { privateCards } from './addresses';
import type { Card } from './facts';
import type { Link } from './links';
import type { Probed } from './rules';
import { groupBy } from '../../core/model/groupBy';
import { hasFirewall } from './userFirewall';

/** `privateAddress`: it is a node already. Its firewall lets no new server in, so only its own calls count. */
export type Peer = Probed & { readonly privateAddress?: string };
export type LinkBetween = (from: Peer, to: Peer, address: string) => Link | undefined;

export interface Network {
  readonly cards: ReadonlyMap<Peer, Card>;
  readonly obstacles: readonly Obstacle[];
  readonly choice?: NetworkChoice;
}

/** The smallest that IPv6 allows, and that of Tailscale. */
const MIN_MTU = 1280;
const JOIN = 'Attach all servers to one private network at their vendor, or join them with WireGuard';
const UNUSED_WIREGUARD =
  'The servers have WireGuard, but it does not carry full-size packets between all of them. So the cluster uses another network, and does not encrypt its traffic there. To use WireGuard, link each server to every other, with the same MTU.';

const namesOf = (peers: readonly Peer[]): string => peers.map(({ login }) => login.name).join(', ');
export const isNew = ({ privateAddress }: Peer): boolean => privateAddress === undefined;

type CardsOf = (peer: Peer) => Card[];

const cardsIn =
  (kind: NetworkKind | undefined): CardsOf =>
  ({ facts }) =>
    privateCards(facts).filter(({ isWireGuard }) => kind === undefined || isWireGuard === (kind === 'wireGuard'));

const fits = ({ obstacles }: Network): boolean => obstacles.length === 0;
const describeCards = ({ cards }: Network): string =>
  [...cards.values()].map(({ address, name }) => `${address} on ${name}`).join(', ');

/** A kind that the user has chosen is never replaced by the other. Without one, the first network that fits is taken. */
export function chooseNetwork(peers: readonly Peer[], link: LinkBetween, kind?: NetworkKind): Network {
  const chosen = findNetwork(peers, link, cardsIn(kind));
  const hasWireGuard = (peer: Peer): boolean => cardsIn('wireGuard')(peer).length > 0;
  if (kind !== undefined || !fits(chosen) || !peers.every(isNew) || !peers.every(hasWireGuard)) return chosen;
  const wireGuard = findNetwork(peers, link, cardsIn('wireGuard'));
  if (!fits(wireGuard)) return { ...chosen, obstacles: [warning(UNUSED_WIREGUARD)] };
  const vendor = findNetwork(peers, link, cardsIn('vendor'));
  return fits(vendor)
    ? { ...chosen, choice: { wireGuard: describeCards(wireGuard), vendor: describeCards(vendor) } }
    : chosen;
}

/** Finds the private address of each server, such that all reach each other from and at these addresses. */
function findNetwork(peers: readonly Peer[], link: LinkBetween, cardsOf: CardsOf): Network {
  const without = peers.filter((peer) => isNew(peer) && cardsOf(peer).length === 0);
  const others = peers.filter((peer) => !without.includes(peer));
  const tried = others
    .filter(isNew)
    .flatMap((hub) => cardsOf(hub).map((card) => around(others, hub, card, link, cardsOf)));
  const [best] = tried.toSorted((a, b) => a.apart.length - b.apart.length);
  const { cards = new Map<Peer, Card>(), apart = [] } = best ?? {};
  const joined = others.filter((peer) => !apart.includes(peer));
  const guarded = others.filter((peer) => isNew(peer) && hasFirewall(peer.facts));
  const outgoing =
    guarded.length === 0
      ? ''
      : ` Leave the firewall of ${namesOf(guarded)} on. It only has to allow outgoing traffic to the other servers, and the replies.`;
  return {
    cards,
    obstacles: [
      ...without.map(({ login }) => obstacle(`${login.name} has no address in a private network. ${JOIN}.`)),
      ...(apart.length === 0
        ? []
        : [
            obstacle(
              `No private network connects ${namesOf(apart)} with ${namesOf(joined)}. ${JOIN}, and allow all traffic between them at the vendor.${outgoing}`,
            ),
          ]),
      ...checkMtu(joined, cards, link),
    ],
  };
}

/** The network of one interface: each server uses the source address from which it reaches that interface. */
function around(peers: readonly Peer[], hub: Peer, card: Card, link: LinkBetween, cardsOf: CardsOf) {
  const cards = new Map([[hub, card]]);
  const reaches = (from: Peer, to: Peer, all: ReadonlyMap<Peer, Card>): boolean =>
    !isNew(to) || link(from, to, all.get(to)?.address ?? '')?.source === all.get(from)?.address;
  const apart = peers.filter((peer) => {
    if (peer === hub) return false;
    const source = link(peer, hub, card.address)?.source;
    const own = cardsOf(peer).find(({ address }) => address === source);
    if (own === undefined || own.address !== (peer.privateAddress ?? source)) return true;
    const all = new Map([...cards, [peer, own]]);
    if (![...cards.keys()].every((other) => reaches(peer, other, all) && reaches(other, peer, all))) return true;
    cards.set(peer, own);
    return false;
  });
  return { cards, apart };
}

function checkMtu(peers: readonly Peer[], cards: Network['cards'], link: LinkBetween): Obstacle[] {
  const sizes = groupBy(peers, (peer) => cards.get(peer)?.mtu ?? 0);
  const [mtu = 0] = sizes.keys();
  if (sizes.size > 1) {
    const list = [...sizes].map(([size, each]) => `${size}: ${namesOf(each)}`).join('; ');
    return [
      obstacle(`The servers have different MTUs in the private network (${list}). Set the same MTU on all of them.`),
    ];
  }
  if (cards.size === 0) return [];
  if (mtu < MIN_MTU) return [obstacle(`The private network has an MTU of ${mtu}. Use one with at least ${MIN_MTU}.`)];
  const stalls = (from: Peer, to: Peer): boolean =>
    link(from, to, cards.get(to)?.address ?? '')?.carriesFullPackets === false;
  const stalled = peers.filter((one) => peers.some((other) => stalls(one, other) || stalls(other, one)));
  const advice = "Lower the MTU of their private network interfaces to that of the vendor's network.";
  return stalled.length === 0
    ? []
    : [obstacle(`The private network drops full-size packets (MTU ${mtu}) between ${namesOf(stalled)}. ${advice}`)];
}
