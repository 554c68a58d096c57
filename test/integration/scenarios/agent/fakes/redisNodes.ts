/**
 * Nodes that run the agent's real loops for one Redis in simulated time. A client writes to every server that takes itself for a primary,
 * and `lost` has the acknowledged writes that a later primary lacked.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import { PassThrough, Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import type { Agent } from '../../../../../src/agent/apps/agent';
import { ClusterView } from '../../../../../src/agent/cluster/clusterView';
import type { Report } from '../../../../../src/agent/cluster/peers';
import { RECORD } from '../../../../../src/agent/cluster/recordStore';
import type { RedisRecord, Store } from '../../../../../src/agent/cluster/redisRecord';
import { encode } from '../../../../../src/agent/redis/client';
import { keepRedis } from '../../../../../src/agent/redis/keepRedis';
import { PROGRAM } from '../../../../../src/agent/redis/units';
import { transport, type RequestOptions } from '../../../../../src/agent/system/http';
import { Changes, now, repeat, SECOND, sleep } from '../../../../../src/agent/system/timing';
import { REDIS_FOLDER, REDIS_HOST, REDIS_PORTS, REDIS_SETTINGS } from '../../../../../src/protocol/redis';
import { FakeSwarm, Refusal, refuse, type Call } from '../../../../unit/agent/fakes/fakeDocker';
import { FakeSystem, type Machine } from '../../../../unit/agent/fakes/fakeSystem';
import { FakeValkey, type Write } from '../../../../unit/agent/fakes/fakeValkey';

const SETTINGS = `${REDIS_SETTINGS}/shop-1`;
const DAMAGED_LOG = `${REDIS_FOLDER}/shop-1/appendonlydir`;
const TICK_MS = 250;

/** One process of a node's agent. */
interface AgentProcess extends Machine {
  isOn: boolean;
  readonly node: RedisNode;
  readonly agent: Agent;
  readonly hints: Changes;
  readonly heard: Map<string, { at: number; report: Partial<Report> }>;
}

export class RedisNode {
  agentVersion = 10;
  process: AgentProcess | undefined;
  server: FakeValkey | undefined;
  disk: readonly Write[] = [];
  beforeDamage: readonly Write[] = [];
  /** How likely its server is to get the new writes in one tick. */
  speed = 1;
  /** What its agent knew at some earlier time, and starts with. */
  known: Agent['view']['known'] = { members: [], state: { apps: [], domains: [] } };
  readonly files = new Map(
    [PROGRAM, REDIS_SETTINGS, `${SETTINGS}/valkey-server`, `${SETTINGS}/valkey-sentinel`].map((file) => [file, '']),
  );
  readonly commands: string[] = [];
  hasBrokenRelay = false;
  /** Its Docker does not count for Swarm. */
  isOff = false;

  constructor(readonly address: string) {}

  /** Gives the exit code of the last command. */
  runCommand(): number {
    const command = this.commands.at(-1) ?? '';
    if (command.includes(' mv ')) this.files.set(command.split(' ').at(-1) ?? '', '');
    if (command.includes('valkey-check-aof --fix') && this.files.delete(DAMAGED_LOG)) this.disk = this.beforeDamage;
    return Number(command.includes('valkey-check-aof') && this.files.has(DAMAGED_LOG));
  }
}

export class RedisNodes {
  readonly swarm = new FakeSwarm();
  readonly nodes: RedisNode[] = [];
  readonly log: string[] = [];
  readonly acknowledged: Write[] = [];
  readonly lost = new Set<number>();
  /** These reach each other, but no other node. Their Docker goes on answering reads with what it knew. */
  cutOff: readonly RedisNode[] = [];
  /** False while Swarm holds an election of its own. */
  hasLeader = true;
  /** Called before and after each write to the record, and each command that changes a server's term or role. */
  onStep: (actor: RedisNode) => void = () => undefined;
  readonly #system: FakeSystem<Machine>;
  readonly #lastReads = new Map<string, unknown>();
  #count = 0;

  constructor(
    test: TestContext,
    private readonly random: () => number,
    size = 5,
    agentVersion = 10,
  ) {
    this.#system = new FakeSystem(test);
    this.#system.replace(fs, 'readdirSync', () => []);
    this.#system.replace(net, 'connect', (own, to: net.TcpNetConnectOpts) => this.#connect(own as AgentProcess, to));
    this.#system.replace(transport, 'send', (own, _, path: string, options: RequestOptions) =>
      this.#askDocker(own as AgentProcess, path, options),
    );
    syncBuiltinESMExports();
    for (let count = 0; count < size; count++) this.addNode().agentVersion = agentVersion;
    const members = this.nodes.map(({ address }) => address);
    const store = { id: 'shop-1', app: 'shop', slot: 0, password: 'a', secret: 'b', generation: 'first', members };
    this.putRecord('deis.redis', {
      kind: 'redis',
      stores: [{ ...store, memoryMb: 32, isCache: false }],
      destroyed: [],
    });
    this.#system.on({ isOn: true, files: new Map(), commands: [], log: this.log }, async () => {
      for (;;) await sleep(TICK_MS).then(() => this.#tick());
    });
  }

  get store(): Store {
    const record = JSON.parse(this.swarm.configs.find('deis.redis').Spec.Labels[RECORD] ?? '') as RedisRecord;
    return record.stores[0] as Store;
  }

  get primary(): RedisNode | undefined {
    return this.nodes.find(({ address }) => address === this.store.elected?.address);
  }

  putRecord(Name: string, record: object): void {
    this.swarm.configs.rows = this.swarm.configs.rows.filter(({ Spec }) => Spec.Name !== Name);
    this.swarm.configs.add({ Name, Labels: { [RECORD]: JSON.stringify(record) }, Data: '' });
  }

  editStore(changes: Partial<Store>): void {
    this.putRecord('deis.redis', { kind: 'redis', stores: [{ ...this.store, ...changes }], destroyed: [] });
  }

  /** Whether the node's proxy leads to the port of a server whose relay passes its check. */
  bypassesRelay({ files }: RedisNode): boolean {
    const settings = files.get(`${SETTINGS}/proxy.conf`) ?? '';
    const [, sent = '', expected = ''] = /tcp-check send "(.*)"\s+tcp-check expect rstring (\S+)/.exec(settings) ?? [];
    const request = sent.split('\\r\\n').map((line) => encode(line.split(' ')));
    const server = this.nodes.find((node) => this.#isServing(node))?.server;
    const reply = server?.answer(request.join(''), []) ?? '';
    return settings.includes(`:${REDIS_PORTS.server}`) && new RegExp(expected).test(reply);
  }

  addNode(): RedisNode {
    const node = new RedisNode(`10.0.0.${this.nodes.length + 1}`);
    this.nodes.push(node);
    this.join(node);
    this.startAgent(node);
    return node;
  }

  join({ address }: RedisNode): void {
    this.swarm.nodes.add({ Name: address, Role: 'manager', Availability: 'active', Labels: {} }, address);
  }

  remove(node: RedisNode): void {
    this.swarm.nodes.rows = this.swarm.nodes.rows.filter(({ ID }) => ID !== node.address);
  }

  startAgent(node: RedisNode): void {
    if (node.process !== undefined) return;
    const heard: AgentProcess['heard'] = new Map();
    const hints = new Changes();
    const peers = {
      answers: (address: string) => now() - (heard.get(address)?.at ?? -Infinity) < 5 * SECOND,
      lastReport: (address: string) => heard.get(address)?.report,
    };
    const view = new ClusterView(node.known, peers.answers, () => hints.announce());
    const agent = { address: node.address, view, peers, news: new Changes() } as Agent;
    const { files, commands } = node;
    node.process = {
      isOn: true,
      files,
      commands,
      log: this.log,
      node,
      agent,
      hints,
      heard,
      get program() {
        return { output: '', code: node.runCommand() };
      },
    };
    this.#system.on(node.process, () => {
      repeat('cluster', 2 * SECOND, () => view.refresh(), view.hints);
      keepRedis(agent, hints, () => Promise.resolve());
    });
  }

  killAgent(node: RedisNode): void {
    if (node.process !== undefined) node.process.isOn = false;
    node.process = undefined;
  }

  /** Its log lacks the last writes, of which it may have confirmed some. */
  killServer(node: RedisNode, forgets = Math.floor(this.random() * 12)): void {
    const { writes } = node.server ?? {};
    if (writes !== undefined) node.disk = writes.slice(0, Math.max(1, writes.length - forgets));
    node.server = undefined;
  }

  /** Its server does not start until the agent has set the log aside or cut it. The damage is before the last `unreadable` writes. */
  damageLog(node: RedisNode, unreadable = 5): void {
    Object.assign(node, { beforeDamage: node.server?.writes.slice(0, -unreadable), server: undefined, disk: [] });
    node.files.set(DAMAGED_LOG, '').set(`${DAMAGED_LOG}/appendonly.aof.manifest`, 'file a.incr.aof seq 1 type i\n');
  }

  powerOff(node: RedisNode, forgets?: number): void {
    node.isOff = true;
    for (const key of this.#lastReads.keys()) if (key.startsWith(`${node.address} `)) this.#lastReads.delete(key);
    node.files.delete(`${SETTINGS}/server.conf`);
    this.killAgent(node);
    this.killServer(node, forgets);
  }

  /** Ends every fault of the node. */
  mend(node: RedisNode): void {
    node.isOff = false;
    this.cutOff = this.cutOff.filter((each) => each !== node);
    this.startAgent(node);
    Object.assign(node.server ?? {}, { isStalled: false, hasFullDisk: false });
    for (const run of node.server?.late.splice(0) ?? []) run();
  }

  pass(seconds: number, isDone?: () => boolean): Promise<void> {
    return this.#system.pass(seconds, isDone);
  }

  #reaches(from: RedisNode, to: RedisNode): boolean {
    return !from.isOff && !to.isOff && this.cutOff.includes(from) === this.cutOff.includes(to);
  }

  /** The replicas that are connected to the node's server and answer. */
  #replicasOf(node: RedisNode): FakeValkey[] {
    return this.nodes.flatMap((each) =>
      this.#reaches(node, each) && each.server?.link === node.server && each.server?.isStalled === false
        ? each.server
        : [],
    );
  }

  #isServing(node: RedisNode): boolean {
    const { server } = node;
    if (server === undefined || server.follows !== undefined || server.isStalled || server.hasFullDisk) return false;
    if (server.isBusy) return false;
    return !node.hasBrokenRelay && this.#replicasOf(node).length >= server.neededReplicas;
  }

  #tick(): void {
    for (const node of this.nodes) {
      const file = node.files.get(`${SETTINGS}/server.conf`);
      if (file !== undefined && !node.files.has(DAMAGED_LOG))
        node.server ??= new FakeValkey(`run${++this.#count}`, file, node.disk);
      this.#replicate(node);
      this.#hear(node);
    }
    for (const node of this.nodes) this.#write(node);
  }

  #replicate(node: RedisNode): void {
    const { server } = node;
    if (server === undefined || server.isStalled) return;
    const source = this.nodes.find((each) => each.address === server.follows && this.#reaches(node, each))?.server;
    if (source?.admits(server) !== true) server.link = undefined;
    else if (!source.isStalled && this.random() < node.speed)
      Object.assign(server, { link: source, writes: source.writes });
  }

  #hear(node: RedisNode): void {
    const own = node.process;
    for (const other of this.nodes) {
      if (own === undefined || other.process === undefined || !this.#reaches(node, other) || this.random() < 0.3)
        continue;
      const report = {
        agentVersion: other.agentVersion,
        redis: { isInstalled: false, copies: {}, ...other.process.agent.redis },
      };
      own.heard.set(other.address, { at: now(), report });
    }
    if (own !== undefined && this.random() < 0.02) node.known = own.agent.view.known;
  }

  #write(node: RedisNode): void {
    const { server } = node;
    if (server === undefined || !this.#isServing(node)) return;
    const number = ++this.#count;
    const write = { number, stamp: server.term === undefined ? '1' : `${server.term}:${server.writes.length}` };
    server.writes = [...server.writes, write];
    server.held.push(write);
    const replicas = this.#replicasOf(node);
    const confirmed = server.held.filter(
      (each) => replicas.filter(({ writes }) => writes.includes(each)).length >= server.neededReplicas,
    );
    if (confirmed.length === 0) return;
    server.held = server.held.slice(confirmed.length);
    const has = new Set(server.writes);
    for (const each of this.acknowledged) if (!has.has(each)) this.lost.add(each.number);
    this.acknowledged.push(...confirmed);
  }

  #connect(own: AgentProcess, { host, port }: net.TcpNetConnectOpts): PassThrough {
    const socket = new PassThrough();
    const { node } = own;
    const write = (request: string): void => {
      const isStep = /REPLICAOF|replica-priority/.test(request);
      if (isStep && own.isOn) this.onStep(node);
      const serving = this.nodes.find((each) => this.#reaches(node, each) && this.#isServing(each));
      const isOpen = port !== REDIS_PORTS.relay || serving === node;
      const server = host === REDIS_HOST ? serving?.server : isOpen ? node.server : undefined;
      const run = (): void => {
        const reply = server?.answer(
          request,
          this.nodes.flatMap((each) => each.server ?? []),
        );
        if (isStep) this.onStep(node);
        if (own.isOn && !socket.destroyed) for (const chunk of [reply ?? '', null]) socket.push(chunk);
      };
      if (!own.isOn) return;
      if (server?.isStalled === true) server.late.push(run);
      else run();
    };
    const onTimeout = (ms: number, giveUp: () => void) => {
      const timer = setTimeout(giveUp, ms);
      socket.on('close', () => this.#system.on(own, () => clearTimeout(timer)));
    };
    return Object.assign(socket, { setTimeout: onTimeout, write });
  }

  async #askDocker(own: AgentProcess, path: string, { method = 'GET', body }: RequestOptions): Promise<Readable> {
    const { pathname, searchParams: query } = new URL(path, 'http://node');
    const line = `${method} ${pathname.replace(/^\/v1\.\d+/, '')}`;
    const reply = (statusCode: number, value: unknown): Readable =>
      Object.assign(Readable.from([Buffer.from(JSON.stringify(value))]), { statusCode, headers: {} });
    // The timers of a process that has been killed never fire.
    const step = async (): Promise<void> => {
      if (own.isOn && method !== 'GET') this.onStep(own.node);
      if (!own.isOn || method !== 'GET') await sleep(this.random() * 300);
    };
    try {
      await step();
      const value = this.#askSwarm(own.node, { line, query, body: typeof body === 'string' ? JSON.parse(body) : null });
      if (method !== 'GET') for (const { process } of this.nodes) process?.agent.view.hints.announce();
      await step();
      return reply(200, value);
    } catch (error) {
      if (error instanceof Refusal) return reply(error.status, { message: error.message });
      throw error;
    }
  }

  #askSwarm(node: RedisNode, call: Call): unknown {
    if (call.line === 'GET /info')
      return { Swarm: { NodeID: node.address, LocalNodeState: 'active', ControlAvailable: true } };
    const members = this.swarm.nodes.names;
    const reachable = this.nodes.flatMap((each) =>
      members.includes(each.address) && this.#reaches(node, each) ? each.address : [],
    );
    const key = `${node.address} ${call.line}`;
    if (this.hasLeader && reachable.length > members.length / 2 && members.includes(node.address))
      this.#lastReads.set(key, structuredClone(this.swarm.answer(call, reachable)));
    else if (!this.cutOff.includes(node) || !call.line.startsWith('GET') || !this.#lastReads.has(key))
      refuse(500, 'rpc error: code = Unknown desc = The swarm does not have a leader.');
    return this.#lastReads.get(key);
  }
}
