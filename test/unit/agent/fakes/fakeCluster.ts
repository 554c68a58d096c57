/** Nodes that run the agent's real code in simulated time. Docker, the registry and the other agents answer from memory. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import type { Agent } from '../../../../src/agent/apps/agent';
import { withRelease } from '../../../../src/agent/apps/releases/releases';
import { addressesOf, ClusterView } from '../../../../src/agent/cluster/clusterView';
import { SlowRequests } from '../../../../src/agent/traffic/slowRequests';
import { HOLD_MS, Peers, type Progress, type Report } from '../../../../src/agent/cluster/peers';
import { createAppRecord, updateApp, type AppRecord } from '../../../../src/agent/cluster/appRecord';
import { newId, RECORD } from '../../../../src/agent/cluster/recordStore';
import { storeRelease, type Build } from '../../../../src/agent/cluster/releaseRecord';
import { Outages } from '../../../../src/agent/cluster/outages';
import { ImageStore } from '../../../../src/agent/deploy/imageStore';
import { OWN_REGISTRY } from '../../../../src/agent/deploy/registry';
import { IdleTimeoutError, transport, type RequestOptions, type Target } from '../../../../src/agent/system/http';
import { Changes, repeat, SECOND, sleep } from '../../../../src/agent/system/timing';
import { HEALTH_PATH, PORTS } from '../../../../src/protocol';
import { FakeEngine, FakeSwarm, Refusal, refuse, type Call } from './fakeDocker';
import { FakeRegistry } from './fakeRegistry';
import { FakeSystem, type Machine } from './fakeSystem';
import { RULES } from '../../../../src/agent/gate/rules';

export const BUILD: Build = { tag: 'a', port: 80, stopSignal: '', commands: { web: null } };

/** A request whose client stays connected and ignores all events. */
export const UNREAD_STREAM = {
  signal: new AbortController().signal,
  body: Readable.from([]),
  send: () => undefined,
  drained: () => Promise.resolve(),
};

export class FakeNode implements Machine {
  isOn = true;
  /** Its agent answers no other agent, but Swarm still reaches the node. */
  isStalled = false;
  readonly files = new Map<string, string>();
  readonly commands: string[] = [];
  readonly log: string[] = [];
  /** The lines that the agent itself has added to the logs of apps. */
  readonly keptLines: string[] = [];
  readonly docker = new FakeEngine();
  readonly registry = new FakeRegistry();
  freeBytes = 9e9;
  program = { output: '', code: 0 };
  /** What it tells other agents, in addition to its changes and alerts. */
  report: Partial<Report> = {};
  progress: Progress | ((app: string) => Progress) = { tags: [] };
  /** What it finds on the disks of any app's processes. */
  writtenData: unknown = [];
  /** Those of all apps. An agent without it is too old to know the question. */
  slow: SlowRequests | undefined = new SlowRequests();
  readonly agent: Agent;

  /** The address is also its id in Swarm. */
  constructor(readonly address: string) {
    const peers = new Peers(() => undefined);
    const view: ClusterView = new ClusterView(
      { members: [], state: { apps: [], domains: [] } },
      (member) => peers.answers(member),
      () => peers.follow(addressesOf(view.known.members)),
    );
    const addLines: Agent['traffic']['addLines'] = ({ name }, { process, version }, texts) =>
      void this.keptLines.push(...texts.map((text) => `${name} ${process} v${version}: ${text}`));
    const parts = {
      address,
      view,
      peers,
      outages: new Outages(),
      traffic: {
        addLines,
        addCheckLine: ({ name }: AppRecord, text: string) => void this.keptLines.push(`${name}: ${text}`),
      },
      images: new ImageStore(view, peers),
      news: new Changes(),
    };
    this.agent = {
      ...parts,
      changes: new Set(),
      rules: RULES,
      waitingPushes: new Set(),
      database: {},
      alerts: { coversQuorum: false },
    } as Agent;
  }
}

/** Takes over a request to Docker. `send` carries it out. */
type Interceptor = (send: () => unknown, node: FakeNode) => unknown;

export class FakeCluster {
  readonly swarm = new FakeSwarm();
  /** The first node of the majority leads. */
  readonly nodes: readonly [FakeNode, FakeNode, FakeNode];
  /** The nodes that reach no other node. */
  cutOff: readonly FakeNode[] = [];
  /** A leader that has lost its majority answers reads for about 19 seconds more. Its writes hang. */
  formerLeader: FakeNode | undefined;
  /** The requests to Docker that change something, as `POST /configs/create`. */
  readonly writes: string[] = [];
  readonly system: FakeSystem<FakeNode>;
  readonly #interceptors = new Map<RegExp, Interceptor>();

  /** The addresses of the nodes are `prefix` and a digit. */
  constructor(test: TestContext, prefix = 'node-') {
    this.nodes = [new FakeNode(`${prefix}1`), new FakeNode(`${prefix}2`), new FakeNode(`${prefix}3`)];
    this.system = new FakeSystem(test);
    this.system.replace(transport, 'send', (node, target: Target, path: string, options: RequestOptions) =>
      this.#send(node, target, path, options),
    );
    for (const { address } of this.nodes)
      this.swarm.nodes.add({ Name: address, Role: 'manager', Availability: 'active', Labels: {} }, address);
  }

  /** Starts on each node the loop that reads Swarm, and then the loops under test. */
  async start(startLoops: (agent: Agent, node: FakeNode) => unknown = () => undefined): Promise<void> {
    for (const node of this.nodes)
      this.system.on(node, () => repeat('cluster', 2 * SECOND, () => node.agent.view.refresh()));
    await this.pass(0);
    for (const node of this.nodes) await this.system.on(node, () => startLoops(node.agent, node));
  }

  /** Runs `work` on a node. Time stands still, unless the test lets it pass. */
  on<T>(node: FakeNode, work: (agent: Agent) => T): T {
    return this.system.on(node, () => work(node.agent));
  }

  /** Runs `work` on a node, and lets time pass until it has ended. */
  async run<T>(work: (agent: Agent) => Promise<T>, node: FakeNode = this.nodes[0]): Promise<T> {
    let hasEnded = false;
    const result = this.on(node, work);
    void Promise.allSettled([result]).then(() => (hasEnded = true));
    await this.until(() => hasEnded);
    return await result;
  }

  pass(seconds: number): Promise<void> {
    return this.system.pass(seconds);
  }

  async until(isDone: () => boolean): Promise<void> {
    await this.system.pass(600, isDone);
    assert.ok(
      isDone(),
      `Not within ten minutes: ${String(isDone)}\n${this.nodes.flatMap(({ log }) => log).join('\n')}`,
    );
  }

  /** `line` matches the method and the path. If several match, the latest counts. */
  intercept(line: RegExp, interceptor: Interceptor): void {
    this.#interceptors.set(line, interceptor);
  }

  interceptOnce(line: RegExp, interceptor: Interceptor): void {
    this.intercept(line, (send, node) => this.#interceptors.delete(line) && interceptor(send, node));
  }

  /** Docker carries out the next such request, but its reply never comes. */
  loseReply(line: RegExp): void {
    this.interceptOnce(line, (send) => {
      send();
      throw new IdleTimeoutError();
    });
  }

  /** Stores a release, and the app if it is new. It starts no process. */
  release(name: string, build: Partial<Build> = {}): Promise<AppRecord> {
    const id = newId();
    const data = { config: {}, build: { ...BUILD, ...build } };
    return this.run(async () => {
      await createAppRecord(name);
      await storeRelease(name, id, data);
      return await updateApp(name, (app) => withRelease(app, id, '', data));
    });
  }

  /** Makes a record look as if a newer agent had written it in a form that this one does not know. */
  makeUnreadable(name: string): void {
    this.swarm.configs.find(name).Spec.Labels[RECORD] = '{"kind":"newer"}';
  }

  async #send(
    node: FakeNode,
    target: Target,
    path: string,
    { method = 'GET', body }: RequestOptions,
  ): Promise<Readable> {
    // A node that is off is in the middle of whatever it was doing, and stays there.
    if (!node.isOn) await sleep(0);
    const { pathname, searchParams: query } = new URL(path, 'http://node');
    const line = `${method} ${pathname.replace(/^\/v1\.\d+/, '')}`;
    const call = { line, query, body: typeof body === 'string' ? (JSON.parse(body) as unknown) : null };
    const reply = (statusCode: number, value: unknown): Readable => {
      const headers = {
        date: new Date(Date.now()).toUTCString(),
        'docker-content-digest': pathname.split('/').at(-1),
        location: `http://registry${pathname}?_state=`,
      };
      return Object.assign(Readable.from([Buffer.from(JSON.stringify(value))]), { statusCode, headers });
    };
    try {
      if (target === OWN_REGISTRY) return reply(200, await node.registry.answer(call, body));
      if ('host' in target) return reply(200, await this.#askPeer(node, target, call));
      const send = () => structuredClone(this.#askDocker(node, call));
      const [, interceptor] = [...this.#interceptors].findLast(([pattern]) => pattern.test(line)) ?? [];
      return reply(200, await (interceptor === undefined ? send() : interceptor(send, node)));
    } catch (error) {
      if (error instanceof Refusal) return reply(error.status, { message: error.message });
      throw error;
    }
  }

  #reachedBy(node: FakeNode): FakeNode[] {
    return this.cutOff.includes(node) ? [node] : this.nodes.filter((each) => each.isOn && !this.cutOff.includes(each));
  }

  #askDocker(node: FakeNode, call: Call): unknown {
    const isRead = call.line.startsWith('GET');
    if (!isRead) this.writes.push(call.line);
    if (call.line === 'GET /info')
      return { Swarm: { NodeID: node.address, LocalNodeState: 'active', ControlAvailable: true } };
    if (/ \/(?:containers|images)\//.test(call.line)) return node.docker.answer(call);
    const reachable = this.#reachedBy(node).map(({ address }) => address);
    if (reachable.length <= this.nodes.length / 2) {
      if (node !== this.formerLeader) refuse(500, 'rpc error: code = Unknown desc = The swarm does not have a leader.');
      if (!isRead) throw new IdleTimeoutError();
    }
    return this.swarm.answer(call, reachable);
  }

  async #askPeer(node: FakeNode, { host, port }: { host: string; port: number }, call: Call): Promise<unknown> {
    const { line, query } = call;
    if (query.get('after') === '0') await sleep(HOLD_MS);
    const peer = this.#reachedBy(node).find(({ address }) => address === host);
    if (peer === undefined || peer.isStalled) throw new IdleTimeoutError();
    if (port === PORTS.images) return await peer.registry.answer(call, undefined);
    if (line === 'GET /data') return peer.writtenData;
    if (line === 'GET /slow' && peer.slow !== undefined) return peer.slow.list;
    if (line === 'GET /progress')
      return typeof peer.progress === 'function' ? peer.progress(query.get('app') ?? '') : peer.progress;
    if (line.startsWith(`GET ${HEALTH_PATH}`)) return {};
    if (line !== 'GET /report') refuse(404, 'Not found');
    const { changes, alerts, rebootDueSince } = peer.agent;
    const disk = { freeBytes: peer.freeBytes, totalBytes: 1e10, missingImages: 0 };
    return { count: 0, containers: [], ...disk, changes: [...changes], alerts, rebootDueSince, ...peer.report };
  }
}
