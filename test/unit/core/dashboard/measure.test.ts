import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { after, before, describe, it } from 'node:test';
import { ClusterError } from '../../../../src/core/model/errors';
import { measure, routersOf } from '../../../../src/core/dashboard/measure';
import { parseLine, toLine } from '../../../../src/core/dashboard/sample';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import type { Provider } from '../../../../src/core/ports/provider';
import { unitSeen } from '../../../samples';
import { FakeTime } from '../watch/fakeTime';
import { FakeWorld } from '../watch/fakeWorld';
import { DEIS } from '../../../software';

const { signal } = new AbortController();

const redirect = (host: string) => [308, { location: `http://${host}/`, 'x-redirect-by': 'deis' }, ''] as const;
/** By host. The routers' own answers are those of 0.10.0. */
const ANSWERS: Record<string, readonly [number, Record<string, string>, string]> = {
  staging: [401, { 'www-authenticate': 'Basic realm="Enter the password, with any user name"' }, ''],
  closed: [403, { 'content-length': '37' }, 'This site is closed for maintenance.\n'],
  login: [401, { 'www-authenticate': 'Basic realm="Shop"' }, ''],
  forbidden: [403, { 'content-length': '0' }, ''],
  old: redirect('secure'),
  secure: redirect('empty.example.com'),
  loop: redirect('loop'),
};

describe('Measuring availability', () => {
  let router: Server;
  let failures = 0;
  let provider: Provider;
  const requests: string[] = [];
  before(async () => {
    router = createServer((request, response) => {
      const { host = '' } = request.headers;
      requests.push(`${host}${request.url ?? ''}`);
      const answer = ANSWERS[host];
      if (answer !== undefined) {
        response.writeHead(answer[0], answer[1]).flushHeaders();
        setImmediate(() => response.end(answer[2]));
        return;
      }
      failures -= 1;
      const isKnown = !host.startsWith('gone.');
      const hasPage = isKnown ? !host.startsWith('shop.') : request.url?.startsWith('/health-check');
      const status = failures >= 0 ? 502 : host.startsWith('empty.') ? 503 : hasPage === true ? 200 : 404;
      response.writeHead(status).end();
    }).listen(0, '127.0.0.1');
    await once(router, 'listening');
    const { port } = router.address() as AddressInfo;
    // 203.0.113.1 is the router; the others refuse.
    const connect = (address: string): Promise<net.Socket> =>
      address === '203.0.113.1'
        ? Promise.resolve(net.connect(port, '127.0.0.1'))
        : Promise.reject(new Error('refused'));
    const clock = new FakeTime();
    provider = {
      ...new FakeWorld().provider(),
      dialer: { connect, probe: () => Promise.resolve(true) },
      clock: {
        now: () => clock.now(),
        sleep: () => Promise.resolve(),
        deadline: (ms, until) => clock.deadline(ms, until),
      },
    };
  });
  after(() => router.close());
  const first = { name: 'router/1', address: '203.0.113.1' };
  const expecting = (...sites: { name: string; address?: string }[]) => ({
    sites: sites.map((site) => ({ ...site, isExpected: true })),
    wanted: sites.length,
  });

  it('Each sample asks routers for their health check, and apps by their host name through a router that answers', async () => {
    const routers = expecting({ name: 'router/2', address: '203.0.113.2' }, { name: 'router/3' }, first);
    const apps = ['shop', 'empty', 'gone'].map((name) => ({ name, host: `${name}.example.com` }));

    assert.deepEqual(await measure(provider, { routers, apps }, signal), {
      up: ['router/1', 'app/shop'],
      down: ['router/2', 'router/3', 'app/empty', 'app/gone'],
    });
    assert.ok(requests.includes('203.0.113.1/health-check'));
    assert.ok(requests.includes('shop.example.com/'));
  });

  it("Only an app's own answer counts, and an app for which a router answers is stored as not measured", async () => {
    const apps = ['staging', 'closed', 'login', 'forbidden', 'old', 'loop'].map((name) => ({ name, host: name }));
    const answers = (await measure(provider, { routers: expecting(first), apps }, signal)) ?? assert.fail();

    assert.deepEqual(answers, {
      up: ['router/1', 'app/login', 'app/forbidden'],
      down: ['app/old'],
      gated: ['app/staging', 'app/closed', 'app/loop'],
    });
    const sample = { at: 0, coversMs: 0, nodes: {}, ...answers };
    assert.deepEqual(parseLine(toLine(sample)), sample);
  });

  it('Availability does not count one lost request as an outage', async () => {
    failures = 1;
    assert.deepEqual(await measure(provider, { routers: expecting(first), apps: [] }, signal), {
      up: ['router/1'],
      down: [],
    });
  });

  it('Apps do not count as down while the platform is stopped or uninstalled, so that no router should run', async () => {
    const apps = [{ name: 'shop', host: 'shop.example.com' }];
    assert.deepEqual(await measure(provider, { routers: expecting(), apps }, signal), { up: [], down: [] });
  });

  it('The history measures nothing while this computer is offline', async () => {
    const routers = expecting({ name: 'router/2', address: '203.0.113.2' });
    assert.deepEqual(await measure(provider, { routers, apps: [] }, signal), { up: [], down: ['router/2'] });

    const getAccount = (): Promise<never> =>
      Promise.reject(new ClusterError('No answer.', { code: 'cloudUnavailable' }));
    const offline = { ...provider, cloud: { ...provider.cloud, getAccount } };
    assert.equal(await measure(offline, { routers, apps: [] }, signal), undefined);
    assert.equal(await measure(offline, { routers: expecting(), apps: [] }, signal), undefined);
  });

  const unit = (number: number): string => `deis-router@${number}.service`;
  /** Only deis-1 answers. `places` are the nodes of the routers 1, 2 and so on, as fleet last told them. */
  function measureAt(places: readonly (string | undefined)[], before: string[], stopped: string[] = []) {
    const cluster = {
      nodes: [1, 2, 3].map((i) => ({ name: `deis-${i}`, publicAddress: `203.0.113.${i}` })),
      units: places.flatMap((node, i) => (node ? { ...unitSeen(unit(i + 1), 'active running'), node } : [])),
      missingUnits: places.flatMap((node, i) => (node ? [] : unit(i + 1))),
      software: DEIS,
      platform: { state: 'complete', missing: [], stopped },
    } as unknown as ClusterSnapshot;
    return measure(provider, { routers: routersOf(cluster, before), apps: [] }, signal);
  }

  it('The outage of a router belongs to the node on which it ran, also while it waits for another one', async () => {
    const outage = { up: ['router/deis-1'], down: ['router/deis-3'] };
    assert.deepEqual(await measureAt(['deis-3', 'deis-1'], []), outage);
    assert.deepEqual(await measureAt([undefined, 'deis-1'], ['router/deis-1', 'router/deis-3']), outage);
  });

  it('A router that has moved, or that the user has stopped, has no outage', async () => {
    const none = { up: ['router/deis-1'], down: [] };
    assert.deepEqual(await measureAt(['deis-3'], ['router/deis-3']), none, 'fleet last saw it on deis-3');
    assert.deepEqual(await measureAt(['deis-1', 'deis-2'], ['router/deis-2'], [unit(2)]), none);
  });
});
