import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { publicAddressOf } from '../../../../src/providers/servers/addresses';
import { chooseNetwork, type LinkBetween, type Network, type Peer } from '../../../../src/providers/servers/network';
import { probed } from './probed';

/** Addresses that differ only in their last part reach each other. */
const sameSubnet: LinkBetween = (from, _to, address) => {
  const subnet = address.replace(/\d+$/, '');
  const source = from.facts.cards.find((card) => card.address.startsWith(subnet))?.address;
  return source === undefined ? undefined : { source, carriesFullPackets: true };
};

function choose(peers: readonly Peer[], link = sameSubnet) {
  const { cards, obstacles } = chooseNetwork(peers, link);
  return {
    addresses: peers.map((peer) => cards.get(peer)?.address),
    problems: obstacles.map(({ message }) => message).join('\n'),
  };
}

const withCards = (number: number, ...address: string[]): Peer => probed(number, { address });

describe('The private network of servers', () => {
  it('is the one in which all reach each other, on a card of its own if there is a choice', () => {
    const peers = [1, 2, 3].map((n) =>
      withCards(
        n,
        `10.17.0.${n} eth0 1500`,
        `10.${n}.9.1 lonely 1500`,
        `10.0.0.${n} eth1 1450`,
        '172.17.0.1 docker0 1500',
      ),
    );
    assert.deepEqual(choose(peers), { addresses: ['10.0.0.1', '10.0.0.2', '10.0.0.3'], problems: '' });
  });

  it('names the server that is apart, also if it is the first, and one without a private address', () => {
    const { problems } = choose([
      withCards(1, '10.5.0.1 eth1 1500'),
      probed(2),
      probed(3),
      withCards(4, '203.0.113.4 eth0 1500'),
    ]);
    assert.match(
      problems,
      /^web4 has no address in a private network.*\nNo private network connects web1 with web2, web3\./,
    );
  });

  it('must work in both directions', () => {
    const oneWay: LinkBetween = (from, to, address) =>
      to.login.name === 'web3' ? undefined : sameSubnet(from, to, address);
    assert.match(choose([probed(1), probed(2), probed(3)], oneWay).problems, /connects web3 with web1, web2/);
  });

  it('must have one MTU, and carry packets of that size', () => {
    assert.match(
      choose([probed(1), probed(2), withCards(3, '10.0.0.3 eth1 1400')]).problems,
      /1500: web1, web2; 1400: web3/,
    );
    const lossy: LinkBetween = (from, to, address) => ({
      source: sameSubnet(from, to, address)?.source ?? '',
      carriesFullPackets: false,
    });
    assert.match(
      choose([probed(1), probed(2)], lossy).problems,
      /drops full-size packets \(MTU 1500\) between web1, web2/,
    );
  });

  it("is the members' for a new server, which their firewalls don't let in yet", () => {
    const cardsOf = (n: number): string[] => [`10.8.0.${n} wg0 1420`, `10.0.0.${n} eth1 1500`];
    const members = [1, 2].map((n) => ({ ...withCards(n, ...cardsOf(n)), privateAddress: `10.0.0.${n}` }));
    const guarded: LinkBetween = (from, to, address) =>
      to.privateAddress === undefined ? sameSubnet(from, to, address) : undefined;
    assert.deepEqual(choose([...members, withCards(3, ...cardsOf(3))], guarded), {
      addresses: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
      problems: '',
    });
  });
});

describe('Servers with WireGuard', () => {
  const server = (n: number, vendor = `10.0.0.${n}`, tunnel = `10.8.0.${n}`): Peer =>
    probed(n, { address: [`${vendor} enp7s0 1450`, `${tunnel} mesh 1420`], wireguard: 'mesh' });
  const both = [server(1), server(2), server(3)];
  const addressesOf = ({ cards }: Network): string => [...cards.values()].map(({ address }) => address).join(' ');

  it("keep the first network unless one is chosen, and offer the choice if the vendor's fits too", () => {
    const unasked = chooseNetwork(both, sameSubnet);
    assert.deepEqual([addressesOf(unasked), unasked.obstacles], ['10.0.0.1 10.0.0.2 10.0.0.3', []]);
    assert.deepEqual(unasked.choice, {
      wireGuard: '10.8.0.1 on mesh, 10.8.0.2 on mesh, 10.8.0.3 on mesh',
      vendor: '10.0.0.1 on enp7s0, 10.0.0.2 on enp7s0, 10.0.0.3 on enp7s0',
    });
    const chosen = chooseNetwork(both, sameSubnet, 'wireGuard');
    assert.deepEqual([addressesOf(chosen), chosen.choice], ['10.8.0.1 10.8.0.2 10.8.0.3', undefined]);
  });

  it("use the vendor's network if that is chosen, also if WireGuard comes first", () => {
    const peers = [1, 2].map((n) =>
      probed(n, { address: [`10.0.0.${n} eth0 1500`, `10.8.0.${n} wg0 1420`], wireguard: 'wg0' }),
    );
    assert.equal(addressesOf(chooseNetwork(peers, sameSubnet)), '10.8.0.1 10.8.0.2');
    assert.equal(addressesOf(chooseNetwork(peers, sameSubnet, 'vendor')), '10.0.0.1 10.0.0.2');
  });

  it('offer no choice if only WireGuard fits, or to a server that joins a cluster', () => {
    const apart = chooseNetwork([server(1), server(2), server(3, '10.5.0.3')], sameSubnet);
    assert.deepEqual([addressesOf(apart), apart.choice], ['10.8.0.1 10.8.0.2 10.8.0.3', undefined]);
    const joining = server(2);
    const joined = chooseNetwork([{ ...server(1), privateAddress: '10.8.0.1' }, joining], sameSubnet);
    assert.deepEqual([joined.cards.get(joining)?.address, joined.choice], ['10.8.0.2', undefined]);
  });

  it('warn if WireGuard does not connect them, and are refused if it was chosen', () => {
    const broken = [server(1), server(2), server(3, '10.0.0.3', '10.9.0.3')];
    const severities = ({ obstacles }: Network): boolean[] => obstacles.map(({ isWarning }) => isWarning);
    assert.deepEqual(severities(chooseNetwork(broken, sameSubnet)), [true]);
    assert.deepEqual(severities(chooseNetwork(broken, sameSubnet, 'wireGuard')), [false]);
  });
});

describe('The address for visitors', () => {
  it("is the server's public one, also if the login uses another", () => {
    assert.equal(publicAddressOf(probed(1), ['10.0.0.1']), '203.0.113.1');
  });

  it('is that of the login behind NAT, but not through a jump host', () => {
    const server = withCards(1, '10.0.0.1 eth0 1500');
    assert.equal(publicAddressOf(server, ['2001:db8::1', '198.51.100.7']), '198.51.100.7');
    assert.equal(
      publicAddressOf({ ...server, login: { ...server.login, jumps: [server.login] } }, ['198.51.100.7']),
      '10.0.0.1',
    );
  });
});
