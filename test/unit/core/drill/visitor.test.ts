import assert from 'node:assert/strict';
import type { Duplex } from 'node:stream';
import { describe, it } from 'node:test';
import { unreachable } from '../../../../src/adapters/net/dialer';
import { AdaptiveTimeout } from '../../../../src/core/drill/adaptiveTimeout';
import { lookUp, Visitor } from '../../../../src/core/drill/visitor';
import { ClusterError } from '../../../../src/core/model/errors';
import type { Log } from '../../../../src/core/ports/host';
import { FakeClock } from '../../fakes/fakeClock';
import { FakeWorld } from '../watch/fakeWorld';
import { answer } from './webServer';

const UP = '203.0.113.1';
const OFF = '203.0.113.2';
const REFUSING = '203.0.113.3';
const BOOTING = '203.0.113.4';
const OUTSIDE = '192.0.2.9';
const NAME = 'shop.example.com';

/** Visits a name with these addresses. Without any in `dns.addresses`, the name servers are down. */
function visit(...addresses: string[]) {
  const clock = new FakeClock();
  const dns: { addresses: string[] | undefined } = { addresses };
  const connect = async (address: string, _port: number, signal: AbortSignal): Promise<Duplex> => {
    if (address === REFUSING) throw unreachable(address, 'refuses the connection', 'ECONNREFUSED');
    if (address === OFF) await clock.sleep(3_600_000, signal);
    if (address === BOOTING) await clock.sleep(8_000, signal);
    return answer(address === OUTSIDE ? 301 : 200);
  };
  const resolve = (): Promise<string[]> =>
    dns.addresses === undefined
      ? Promise.reject(new ClusterError('No name server answers.', { code: 'cloudUnavailable' }))
      : Promise.resolve(dns.addresses);
  const base = new FakeWorld().provider();
  const log: Log = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };
  const probe = {
    provider: { ...base, clock, dialer: { ...base.dialer, connect }, names: { ...base.names, resolve } },
    log,
    timeout: new AdaptiveTimeout(clock),
    target: { routers: [UP], host: NAME, status: 200 },
    signal: new AbortController().signal,
  };
  const nodes = new Map([UP, OFF, REFUSING, BOOTING].map((address, i) => [address, `deis-${i + 1}`]));
  const visitor = new Visitor(probe, { name: NAME, addresses, nodes, isManaged: false });
  /** `.` is an answer, `x` a failure. */
  const request = async (times: number): Promise<string> => {
    let signs = '';
    while (signs.length < times) signs += (await visitor.request()).isAnswered ? '.' : 'x';
    return signs;
  };
  return { clock, dns, probe, visitor, request };
}

describe('The visitor of a fault drill', () => {
  it('gets no answer if the only address of the name is off, though other routers run', async () => {
    assert.equal(await visit(OFF).request(2), 'xx');
  });

  it('fails at a dead address, even if the next one answers or the node comes up while it waits', async () => {
    assert.equal(await visit(UP, OFF).request(4), '.x.x');
    assert.equal(await visit(BOOTING).request(1), 'x');
  });

  it('tries the next address after a refusal, which takes no time', async () => {
    assert.deepEqual(await visit(REFUSING, UP).visitor.request(), { isAnswered: true, detours: 1, status: 200 });
    assert.equal(await visit(REFUSING).request(1), 'x');
  });

  it('gets no answer from a name that does not resolve, or from another server that only redirects', async () => {
    assert.deepEqual([await visit().request(1), await visit(OUTSIDE).request(1)], ['x', 'x']);
  });

  it('notices changed records after a minute, and keeps its addresses while no name server answers', async () => {
    const { clock, dns, visitor, request } = visit(REFUSING);
    dns.addresses = [UP];
    assert.equal(await request(1), 'x');

    clock.jump(60_000);
    const at = clock.now();
    assert.equal(await request(1), '.');

    dns.addresses = undefined;
    clock.jump(60_000);
    assert.deepEqual([await request(1), visitor.changes], ['.', [{ at, addresses: [UP] }]]);
  });

  it('does not wait for an IPv6 address beside an IPv4 address', async () => {
    assert.deepEqual(await lookUp(visit('2001:db8::1', UP, UP).probe, NAME), [UP]);
  });
});
