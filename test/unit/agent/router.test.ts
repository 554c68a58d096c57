import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { listeningPattern } from '../../../src/agent/health/checkSpec';
import { hasMajority } from '../../../src/agent/cluster/members';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import type { State } from '../../../src/agent/cluster/state';
import { isUneven } from '../../../src/agent/daemon/reconcile';
import type { Container } from '../../../src/protocol';
import { haproxyFiles } from '../../../src/agent/router/haproxyConfig';
import { toContainer } from '../../../src/agent/router/ownContainers';
import { planRoutes } from '../../../src/agent/router/routes';
import { describeApps } from '../../../src/agent/daemon/status';

const app = (name: string, web = 3): AppRecord => ({
  kind: 'app',
  name,
  releases: [{ id: 'r', version: 2, summary: 'Deploy', createdAt: 1, tag: 't' }],
  configNames: [],
  scale: { web },
  restarts: {},
});

const state = (apps: AppRecord[], domains: Record<string, string> = {}): State => ({
  cluster: { kind: 'cluster', secret: 's', domain: 'example.com' },
  apps,
  domains: Object.entries(domains).map(([domain, owner]) => ({ kind: 'domain', domain, app: owner })),
});

const web = (id: string, more: Partial<Container> = {}): Container => ({
  id,
  app: 'shop',
  type: 'web',
  number: 1,
  version: 2,
  state: 'up',
  port: 32_768,
  ...more,
});

const routedIds = (apps: AppRecord[], containers: Container[]): string[] | undefined =>
  planRoutes(state(apps), [{ address: '10.0.0.1', containers }]).routes[0]?.servers.map(({ id }) => id);

describe("The agent's routes", () => {
  it('lead only to healthy processes of the same app', () => {
    const others = [web('b', { app: 'blog' }), web('c', { state: 'starting', port: undefined })];
    assert.deepEqual(routedIds([app('shop')], [web('a'), ...others]), ['a']);
  });

  it('use a stopping process only while no successor is known', () => {
    const old = web('a', { state: 'stopping' });
    assert.deepEqual(routedIds([app('shop')], [old]), ['a']);
    assert.deepEqual(routedIds([app('shop')], [old, web('b')]), ['b']);
    assert.deepEqual(routedIds([app('shop', 0)], [old]), []);
  });

  it('give up a stopping process before it gets its signal', () => {
    const listed = {
      Id: 'a',
      Created: 0,
      State: 'running',
      Status: 'Up (healthy)',
      Labels: {},
      Ports: [{ PublicPort: 7 }],
    };
    assert.deepEqual(
      [undefined, 0, 8_000].map((ms) => toContainer(listed, ms).port),
      [7, 7, undefined],
    );
    assert.equal(toContainer({ ...listed, Status: 'Up (unhealthy)' }, undefined).port, undefined);
  });

  it("keep an app's address from another app that has it as a domain", () => {
    const { routes } = planRoutes(
      state([app('blog'), app('shop')], { 'shop.example.com': 'blog', 'a.test': 'blog' }),
      [],
    );
    assert.deepEqual(
      routes.map(({ hosts }) => hosts),
      [['blog.example.com', 'a.test'], ['shop.example.com']],
    );
  });
});

describe("The agent's health check", () => {
  const ANY6 = '0'.repeat(32);
  for (const [what, local, socketState, isHealthy] of [
    ['0.0.0.0', '00000000:1F90', '0A', true],
    ['::', `${ANY6}:1F90`, '0A', true],
    ["the container's address", '020011AC:1F90', '0A', true],
    ['127.0.0.1', '0100007F:1F90', '0A', false],
    ['::1', '00000000000000000000000001000000:1F90', '0A', false],
    ['::ffff:127.0.0.1', '0000000000000000FFFF00000100007F:1F90', '0A', false],
    ['another port', '00000000:1F91', '0A', false],
    ['a connection that is closing', '020011AC:1F90', '06', false],
  ] as const)
    it(`${isHealthy ? 'accepts' : 'refuses'} ${what}`, () => {
      const line = `   0: ${local} 00000000:0000 ${socketState} 00000000:00000000 00:00000000`;
      assert.equal(new RegExp(listeningPattern(8_080)).test(line), isHealthy);
    });
});

describe("The agent's view of a fault", () => {
  it('has no quorum while a leader answers that reaches two of five', () => {
    const members = (reachable: number) =>
      [0, 1, 2, 3, 4].map((index) => ({
        id: `${index}`,
        hostname: '',
        address: '',
        isManager: true,
        state: 'ready',
        isLeader: index === 0,
        isReachable: index < reachable,
      }));
    assert.deepEqual([hasMajority(members(3)), hasMajority(members(2)), hasMajority([])], [true, false, false]);
  });

  it('shows a process as down if no living node has it', () => {
    const containers = [web('a', { number: 2 }), web('b', { number: 1, version: 1, state: 'stopping' })];
    const [shop] = describeApps(state([app('shop')]), [{ address: '10.0.0.1', containers }]);
    assert.deepEqual(
      shop?.processes.map((process) => `${process.number} v${process.version} ${process.state}`),
      ['1 v2 down', '1 v1 stopping', '2 v2 up', '3 v2 down'],
    );
  });

  it('moves a process only if that evens the nodes out', () => {
    const on = (nodes: string) => nodes.split('').map((nodeId) => ({ nodeId }));
    assert.equal(isUneven(on('aab'), ['a', 'b', 'c']), true);
    assert.equal(isUneven(on('aab'), ['a', 'b']), false);
    assert.equal(isUneven(on('ab'), ['a', 'b', 'c']), false);
    assert.equal(isUneven(on('aaa'), []), false);
  });
});

describe("A password's cookie", () => {
  it("is not sent to the other hosts below the cluster's domain, also if the site has several addresses", () => {
    const modes = { password: { text: 'a'.repeat(20), open: [] } };
    const routing = planRoutes(state(['shop', 'shop-api'].map((name) => ({ ...app(name), modes }))), []);
    const files = [...haproxyFiles('10.0.0.1', routing).values()].join();
    assert.match(files, /Set-Cookie .*txn\.token/);
    assert.doesNotMatch(files, /Domain=/i);
  });
});
