import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeEach, describe, it } from 'node:test';
import type { Container, NodeStatus, Incident } from '../../../../../../src/protocol';
import { describeApps } from '../../../../../../src/agent/daemon/status';
import { ClusterError } from '../../../../../../src/core/model/errors';
import { nodesWithRouter } from '../../../../../../src/core/model/cluster/router';
import type { NodeConnection } from '../../../../../../src/core/ports/nodeConnection';
import { swarmPlatform } from '../../../../../../src/platforms/swarm/platform';
import { Bench } from '../../../../../unit/core/watch/bench';
import type { UpkeepStatus } from '../../../../../../src/protocol/upkeep';
import { toPublicResult, toPublicSnapshot } from '../../../../../../src/core/model/cluster/publicSnapshot';
import { processesOf } from '../../../../../../src/ui/apps/appProcesses';

const bench = new Bench();
const NUMBERS = [1, 2, 3, 4, 5];

/** What the agents of five nodes answer. */
class Agents {
  /** The nodes that each of them reaches. */
  sides = [NUMBERS];
  apps = ['shop'];
  /** The node of shop's only process. */
  home: number | undefined = 2;
  withoutRouter: number | undefined;
  withoutAgent: number | undefined;
  isElecting = false;
  upkeep: Record<number, Partial<UpkeepStatus>> = {};
  incidents: Incident[] = [];
  warnings: object[] = [];
  /** Its agent times out. */
  slow: number | undefined;
  calls = 0;

  answer(i: number, call: string): unknown {
    this.calls++;
    if (i === this.withoutAgent) throw new ClusterError('refused', { code: 'commandFailed' });
    if (i === this.slow) throw new ClusterError('No answer in time.', { code: 'timedOut' });
    const side = this.sides.find((each) => each.includes(i)) ?? [];
    if (call === 'status') return this.#status(i, side);
    const releases = [{ version: 2, summary: '', createdAt: 0 }];
    const apps = this.apps.map((name) => ({ name, scale: { web: 1 }, releases, restarts: {}, configNames: [] }));
    const nodes = side.map((each) => ({ address: `10.0.0.${each}`, containers: this.#containers(each) }));
    return {
      apps: describeApps(
        { apps, domains: [] } as unknown as Parameters<typeof describeApps>[0],
        nodes,
        this.incidents,
      ).map((app) => ({ ...app, warnings: this.warnings })),
      isCurrent: true,
    };
  }

  #containers(i: number): Container[] {
    return i === this.home ? [{ id: 'c', app: 'shop', type: 'web', number: 1, version: 2, state: 'up' }] : [];
  }

  #status(i: number, side: readonly number[]): NodeStatus {
    const hasQuorum = side.length >= 3 && !this.isElecting;
    return {
      agent: { version: 1, oldestClient: 1, sha256: '' },
      address: `10.0.0.${i}`,
      nodeId: `n${i}`,
      hasQuorum,
      members: NUMBERS.map((each) => ({
        id: `n${each}`,
        hostname: '',
        address: `10.0.0.${each}`,
        isManager: true,
        state: 'ready',
        isLeader: hasQuorum && each === side[0],
        isReachable: hasQuorum,
        answers: side.includes(each),
      })),
      parts: { docker: true, router: i !== this.withoutRouter, registry: true, agent: true },
      containers: this.#containers(i),
      missingImages: 0,
      disk: { freeBytes: 1, totalBytes: 1 },
      upkeep: { isRebootDue: false, isDiskFull: false, missingPackages: [], ...this.upkeep[i] },
    };
  }
}

describe('Watching a Swarm cluster', () => {
  bench.renewForEachTest();

  let agents: Agents;
  beforeEach(async () => {
    agents = new Agents();
    const cluster = bench.world.cluster();
    const connect = async (name: string, signal?: AbortSignal): Promise<NodeConnection> => {
      const node = await cluster.connect(name, signal);
      const request: NodeConnection['request'] = async ({ body }) => {
        await node.exec(['true'], signal && { signal });
        const call = (JSON.parse(body?.text ?? '') as { name: string }).name;
        const result = agents.answer(Number(name.slice(-1)), call);
        return { status: 200, headers: {}, body: JSON.stringify({ event: 'done', result }) };
      };
      return { ...node, request };
    };
    await bench.watch({ platform: swarmPlatform, connect });
  });
  const processes = (): string[] =>
    toPublicSnapshot(bench.cluster)
      .units.filter(({ isGlobal }) => !isGlobal)
      .map(({ name, node, isStale }) => `${name} ${node ?? ''}${isStale ? ' stale' : ''}`);

  it('a healthy cluster has a leader, four parts and a router on each node, and its processes', () => {
    const { state, summary, nodes, units } = bench.cluster;
    assert.deepEqual([state, summary], ['healthy', '5 of 5 Swarm members are up; 2 may fail']);
    assert.deepEqual(
      nodes.map(({ vote }) => vote),
      ['leader', 'follower', 'follower', 'follower', 'follower'],
    );
    assert.equal(units.filter(({ machineId }) => machineId === bench.node('deis-3').machineId).length, 4);
    assert.equal(nodesWithRouter(bench.cluster).length, 5);
    assert.deepEqual(processes(), ['shop_v2.web.1.service deis-2']);
  });

  it('a program gets the released field names, also if the cluster is a part of a result', () => {
    const cluster = toPublicSnapshot(bench.cluster);
    assert.equal(cluster.nodes.filter(({ etcd }) => etcd === 'leader').length, 1);
    assert.deepEqual(toPublicResult(bench.cluster), cluster);
    assert.deepEqual(toPublicResult({ node: 'deis-6', cluster: bench.cluster }), { node: 'deis-6', cluster });
  });

  it('the process of a dead node is not confirmed until it runs elsewhere', async () => {
    bench.world.powerOff('deis-2');
    agents.sides = [[1, 3, 4, 5]];
    await bench.nextLook();
    assert.deepEqual(
      [processes(), toPublicSnapshot(bench.cluster).missingUnits],
      [['shop_v2.web.1.service deis-2 stale'], []],
    );

    agents.home = 4;
    await bench.nextLook();
    assert.deepEqual(processes(), ['shop_v2.web.1.service deis-4']);
  });

  it('a reboot that is due is no trouble; a drain and a full disk are', async () => {
    agents.upkeep = { 1: { isRebootDue: true } };
    await bench.nextLook();
    assert.deepEqual([bench.node('deis-1').upkeep, bench.cluster.state], [{ isRebootDue: true }, 'healthy']);

    agents.upkeep = { 2: { turn: { address: '10.0.0.2', purposes: ['reboot'], drains: true } } };
    await bench.nextLook();
    assert.deepEqual([bench.node('deis-1').upkeep, bench.cluster.trouble], [undefined, 'drained: deis-2']);

    agents.upkeep = { 3: { isDiskFull: true } };
    await bench.nextLook();
    assert.equal(bench.cluster.trouble, 'the disk is full on deis-3');
  });

  it('a process that runs nowhere is missing, and is no trouble of the cluster', async () => {
    agents.home = undefined;
    await bench.nextLook();
    assert.deepEqual(
      [toPublicSnapshot(bench.cluster).missingUnits, bench.cluster.state],
      [['shop_v2.web.1.service'], 'healthy'],
    );
  });

  it('a quiet cluster shows a split within seconds, and the processes of both sides', async () => {
    await bench.world.time.advance(60_000);
    agents.sides = [
      [1, 4, 5],
      [2, 3],
    ];
    await bench.world.time.advance(4_000);
    assert.equal(
      bench.cluster.summary,
      '3 of 5 Swarm members are up; none may fail; deis-2, deis-3 are cut off from the others',
    );
    assert.deepEqual(processes(), ['shop_v2.web.1.service deis-2']);
  });

  it('a leader that has not noticed the loss of its majority is not shown as leader', async () => {
    ['deis-3', 'deis-4', 'deis-5'].forEach((name) => bench.world.powerOff(name));
    await bench.nextLook();
    assert.deepEqual([bench.cluster.state, bench.node('deis-1').vote], ['noQuorum', 'member']);
  });

  it('a warning about data stays without quorum, because a power-off would still erase that data', async () => {
    agents.warnings = [{ kind: 'sqlite', subject: '/app/shop.db', text: 'The database is at risk.' }];
    await bench.nextLook();
    assert.equal(bench.cluster.appWarnings?.length, 1);
    agents.sides = [[1, 2], [3, 4], [5]];
    await bench.nextLook();
    await bench.nextLook();
    assert.deepEqual(
      [bench.cluster.state, bench.cluster.appWarnings?.map(({ kind }) => kind)],
      ['noQuorum', ['sqlite']],
    );
  });

  it('members that reach each other again are electing', async () => {
    agents.sides = [[1, 2], [3, 4], [5]];
    await bench.world.time.advance(60_000);
    assert.equal(bench.cluster.state, 'noQuorum');

    Object.assign(agents, { sides: [NUMBERS], isElecting: true });
    await bench.nextLook();
    assert.equal(bench.cluster.summary, '5 of 5 Swarm members are up; electing a leader');
  });

  it('members whose certificates have expired are not electing', async () => {
    agents.isElecting = true;
    for (const i of NUMBERS)
      agents.upkeep[i] = { swarmFailure: { reason: 'its certificate has expired', isExpired: true } };
    await bench.nextLook();
    assert.equal(bench.cluster.state, 'noQuorum', bench.cluster.summary);
  });

  it('a node that returns never shows the processes that it had before', async () => {
    bench.world.powerOff('deis-2');
    agents.home = undefined;
    await bench.nextLook();
    const shown = new Set<string>();
    bench.observer.onDidChange(() => processes().forEach((process) => shown.add(process)));

    bench.world.setStatus('deis-2', 'active');
    bench.world.node('deis-2').ssh = 'open';
    await bench.world.time.advance(30_000);
    assert.equal(bench.node('deis-2').state, 'ready');
    assert.deepEqual([...shown], ['shop_v2.web.1.service deis-2 stale']);
  });

  it('a router that is down is trouble at once, and needs a repair when no boot explains it', async () => {
    agents.withoutRouter = 3;
    await bench.observer.refresh();
    assert.deepEqual(
      [bench.cluster.trouble, bench.cluster.isRepairable],
      ['haproxy.service does not answer on deis-3', undefined],
    );
    assert.equal(nodesWithRouter(bench.cluster).length, 4);

    await bench.world.time.advance(60_000);
    assert.equal(bench.cluster.isRepairable, true);
  });

  it('nothing else on a node is confirmed while its agent is down', async () => {
    agents.withoutAgent = 2;
    await bench.nextLook();
    assert.equal(bench.cluster.trouble, 'deis-agent.service does not answer on deis-2');
    assert.deepEqual(processes(), ['shop_v2.web.1.service deis-2 stale']);
  });

  it('a refresh makes no more calls with 100 apps than with 10', async () => {
    const countCalls = async (apps: number): Promise<number> => {
      Object.assign(agents, { apps: Array.from({ length: apps }, (_, i) => `app-${i}`), calls: 0 });
      await bench.observer.refresh();
      await bench.world.time.settle();
      assert.equal(toPublicSnapshot(bench.cluster).missingUnits.length, apps);
      return agents.calls;
    };
    assert.equal(await countCalls(10), await countCalls(100));
  });

  it('programs and the cache file get the names of apiVersion 1', async () => {
    const published = toPublicSnapshot(bench.cluster);
    const name = 'shop_v2.web.1.service';
    const place = { node: 'deis-2', machineId: 'n2', isGlobal: false, isStale: false };
    assert.deepEqual(published.units.at(-1), {
      name,
      load: 'loaded',
      active: 'active',
      sub: 'running',
      hash: '',
      ...place,
    });
    assert.equal(published.nodes[0]?.etcd, 'leader');
    assert.doesNotMatch(JSON.stringify(published), /"(vote|processes)":/);

    const file = path.join(bench.cacheFolder, `${published.id}.seen.json`);
    await bench.until(() => existsSync(file));
    const stored = readFileSync(file, 'utf8');
    assert.ok(stored.includes(`"wanted":[{"unit":"${name}","isDown":false}]`), stored);
    assert.ok(stored.includes(`"processes":[{"unit":"${name}","state":"up","isFailing":false}]`), stored);

    bench.observer.dispose();
    bench.observer = bench.open();
    bench.observer.track(bench.world.cluster({ platform: swarmPlatform }));
    await bench.until(() => processes().length > 0);
    assert.deepEqual(processes(), [`${name} deis-2 stale`]);
  });

  it('a process that has crashed waits for its restart, not for a node', async () => {
    const states = (): string[] => processesOf(bench.cluster, 'shop').map(({ state }) => state);
    agents.home = undefined;
    await bench.nextLook();
    assert.deepEqual(states(), ['waiting for a node']);

    const at = bench.world.time.now();
    agents.incidents = [{ id: 'c', app: 'shop', type: 'web', number: 1, version: 2, kind: 'crashed', at, detail: '' }];
    await bench.nextLook();
    assert.deepEqual(states(), ['waiting to restart']);
  });

  it('nothing on a node is confirmed while its agent times out', async () => {
    agents.slow = 2;
    await bench.nextLook();
    assert.deepEqual(processes(), ['shop_v2.web.1.service deis-2 stale']);
    assert.equal(nodesWithRouter(bench.cluster).length, 4);
  });
});
