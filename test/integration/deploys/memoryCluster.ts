/** A Swarm cluster in memory, whose agent serves requests with its real code. Only the builds and the routers are made up. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import tar from 'tar-stream';
import type { Agent } from '../../../src/agent/apps/agent';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import { createGitRecord, updateGit } from '../../../src/agent/cluster/gitRecord';
import { parseState, type State } from '../../../src/agent/cluster/state';
import { handleRequest, parseRequest } from '../../../src/agent/daemon/requests';
import { splitRequest } from '../../../src/agent/daemon/socketServer';
import { stagedName } from '../../../src/agent/deploy/builder';
import { parseProcfile } from '../../../src/agent/deploy/procfile';
import { tagOf } from '../../../src/agent/deploy/registry';
import { noQuorum } from '../../../src/agent/docker/api';
import { AgentError, errorEvent } from '../../../src/agent/errors';
import { gateOf } from '../../../src/agent/router/gates';
import { allNames, planRoutes, routedSettings, settingsForRouters } from '../../../src/agent/router/routes';
import type { Stream } from '../../../src/agent/stream';
import { parseDockerfile } from '../../../src/core/deploy/dockerfile/parse';
import { readStages } from '../../../src/core/deploy/dockerfile/stages';
import type { AppWarning } from '../../../src/core/model/apps/checks';
import { ClusterError } from '../../../src/core/model/errors';
import type { NodeConnection } from '../../../src/core/ports/nodeConnection';
import { CALLS, STREAMS, VERSION, type AgentEvent } from '../../../src/protocol';
import type { DatabaseStatus } from '../../../src/protocol/database/server';
import { FakeCluster } from '../../unit/agent/fakes/fakeCluster';

export const GIT_KEY = 'SHA256:key';
export const DOMAIN = 'example.test';
/** That of the first node, where the extension needs an IPv4 address. */
export const PRIVATE_ADDRESS = '192.0.2.1';

/** A file of this name makes a build fail. */
export const BROKEN = 'broken';
/** A file of this name makes a build fail for the lack of a compiler, unless the Dockerfile has its text. */
export const NATIVE = 'native';
/** A file of this name makes the processes of an image exit. */
export const CRASHES = 'crashes';

/** What an image was made of. */
export interface Image {
  /** The text of the file `code` at the top of the folder, or the name of a pulled image. */
  readonly code: string;
  /** The comment in the first line of the Dockerfile. */
  readonly dockerfile: string;
  readonly stage: string;
  readonly crashes?: boolean;
}

async function unpack(body: Stream['body']): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for await (const entry of Readable.from(body).pipe(tar.extract())) files.set(entry.header.name, await text(entry));
  return files;
}

export class MemoryCluster {
  readonly nodes: FakeCluster;
  /** The asked agent says that it has this version, and refuses the requests that need a later one. */
  version = VERSION;
  /** A field of the requests that the agents don't store, as earlier ones would not. */
  forgets: string | undefined;
  builds = 0;
  /** The files of the last build, by their names. */
  sent = new Map<string, string>();
  /** The connection is lost during each such stream, and the agent does not notice. */
  losesConnectionIn: string | undefined;
  /** Once, the agent finds no leader when a deploy of several apps comes to this one. */
  losesLeaderAt: string | undefined;
  /** What the look after a deploy finds, and what an old agent finds before one. */
  warnings: AppWarning[] = [];
  /** What the status says about the database server. */
  database: DatabaseStatus | undefined;
  #next: { readonly name: string; readonly app: string | undefined; readonly work: () => unknown } | undefined;
  readonly #images = new Map<string, Image>();
  #queue: Promise<unknown> = Promise.resolve();

  private constructor(t: TestContext) {
    this.nodes = new FakeCluster(t);
  }

  static async start(t: TestContext): Promise<MemoryCluster> {
    const cluster = new MemoryCluster(t);
    await cluster.#start();
    return cluster;
  }

  get #state(): State {
    return parseState([...this.nodes.swarm.configs.rows] as never);
  }

  get records(): AppRecord[] {
    return this.#state.apps;
  }

  record(app: string): AppRecord {
    return this.records.find(({ name }) => name === app) ?? assert.fail(`There is no app ${app}.`);
  }

  /** What Swarm runs for a process type. Undefined: nothing. */
  running(app: string, type = 'web') {
    const service = this.nodes.swarm.services.rows.find(({ Spec }) => Spec.Name === `${app}_${type}`);
    if (service === undefined) return undefined;
    const { Image: name, Env } = service.Spec.TaskTemplate.ContainerSpec as never as { Image: string; Env: string[] };
    const own = Env.filter((entry) => !entry.startsWith('PYTHONUNBUFFERED='));
    const env = Object.fromEntries(own.map((entry) => entry.split(/=(.*)/s, 2))) as Record<string, string>;
    return { ...this.#imageNamed(name), env };
  }

  /** From now on, the first node has a process of each type of `app`, which has written this. */
  async write(app: string, ...data: object[]): Promise<void> {
    const [node] = this.nodes.nodes;
    // A report takes time to arrive, so it has a process for each later release too.
    node.report.containers = Object.keys(this.record(app).scale).flatMap((type, index) =>
      Array.from({ length: 12 }, (_, version) => ({
        id: `${index}a${version}`,
        app,
        type,
        number: 1,
        version,
        state: 'up',
      })),
    );
    node.writtenData = data.map((each) => ({ holdsCode: false, ...each }));
    await this.nodes.until(() => node.agent.peers.lastReport(node.address)?.containers[0]?.app === app);
  }

  /** Runs `work` before the next such request is served. */
  before(name: string, work: () => unknown, app?: string): void {
    this.#next = { name, app, work };
  }

  refuseOnce(name: string, app: string): void {
    this.before(name, () => Promise.reject(new AgentError('invalidInput', 'The test refuses this.')), app);
  }

  /** Runs the agent's code, one piece of work at a time. */
  onAgent<T>(work: (agent: Agent) => Promise<T>): Promise<T> {
    const result = this.#queue.then(() => this.nodes.run(work));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  /** A stream with these bytes, which are read before the simulated node gets them. */
  async streamOf(body: AsyncIterable<Buffer> | [], send: Stream['send'], signal?: AbortSignal): Promise<Stream> {
    const bytes = await buffer(Readable.from(body));
    return {
      signal: signal ?? new AbortController().signal,
      body: Readable.from([bytes]),
      send,
      drained: async () => undefined,
    };
  }

  /** What SSH would be to the first node. */
  readonly connection = {
    endpoint: { name: 'node-1' },
    dispose: () => undefined,
    request: async ({ body }: { body: { text: string } }) => {
      const stream = await this.streamOf([], () => undefined);
      return { status: 200, body: JSON.stringify(await this.#serve(body.text, CALLS, stream)) };
    },
    exec: async (_command: string[], { stdin = '', stdinStream = Readable.from([Buffer.from(stdin)]), ...options }) => {
      const { onStdout, signal } = options as { onStdout: (text: string) => void; signal: AbortSignal };
      const send = (event: AgentEvent): void => {
        onStdout(`${JSON.stringify(event)}\n`);
        if (event.event !== 'app' || event.app !== this.losesLeaderAt) return;
        this.losesLeaderAt = undefined;
        throw noQuorum();
      };
      const { line, body } = await splitRequest(stdinStream);
      if ((JSON.parse(line) as { name: string }).name === this.losesConnectionIn) {
        await this.#serve(line, STREAMS, await this.streamOf(body, () => undefined));
        throw new ClusterError('The connection was lost.', { code: 'sshClosed' });
      }
      send(await this.#serve(line, STREAMS, await this.streamOf(body, send, signal)));
      signal.throwIfAborted();
      return { exitCode: 0 };
    },
  } as unknown as NodeConnection;

  async #serve(line: string, offered: typeof CALLS | typeof STREAMS, stream: Stream): Promise<AgentEvent> {
    const { name, input, oldestAgent } = JSON.parse(line) as {
      name: string;
      input: { app?: string };
      oldestAgent: number;
    };
    try {
      const next = this.#next;
      if (next?.name === name && (next.app ?? input.app) === input.app) {
        this.#next = undefined;
        await next.work();
      }
      if (name === 'status') return { event: 'done', result: this.#status() };
      if (this.version < oldestAgent) throw new AgentError('incompatible', 'The agent is too old.');
      if (name === 'visitApp') return { event: 'done', result: { status: 200 } };
      if (name === 'checkApp') return { event: 'done', result: { warnings: this.warnings } };
      const known = JSON.stringify(JSON.parse(line), (key, value: unknown) =>
        key === this.forgets ? undefined : value,
      );
      const request = parseRequest(known, offered);
      const result = await this.onAgent((agent) => handleRequest(agent, stream, request));
      return { event: 'done', result };
    } catch (error) {
      return errorEvent(error);
    }
  }

  #status() {
    return {
      agent: { version: this.version, oldestClient: 1, sha256: '' },
      nodeId: 'node-1',
      address: 'node-1',
      hasQuorum: true,
      members: [],
      domain: DOMAIN,
      parts: { docker: true, router: true, registry: true, agent: true },
      containers: [],
      missingImages: 0,
      database: this.database,
      disk: { freeBytes: 9e9, totalBytes: 1e10 },
    };
  }

  #imageNamed(name: string): Image {
    return this.#images.get(name.slice(name.lastIndexOf(':') + 1)) ?? assert.fail(`There is no image ${name}.`);
  }

  #addImage(id: string, image: Image): void {
    const Id = `sha256:${createHash('sha256').update(JSON.stringify(image)).digest('hex')}`;
    this.#images.set(tagOf(Id), image);
    const described = { Id, Size: 1, Config: { Cmd: ['serve'], ExposedPorts: { '80/tcp': {} } } };
    this.nodes.interceptOnce(new RegExp(`^GET /images/${stagedName(id)}/json`), () => described);
  }

  async #start(): Promise<void> {
    const { nodes, swarm } = this.nodes;
    const builder = {
      makeRoom: async () => undefined,
      pull: async (_: Stream, id: string, { image }: { image: string }) => {
        this.#addImage(id, { code: image, dockerfile: '', stage: '' });
        return {};
      },
      build: async ({ body }: Stream, id: string) => {
        const files = (this.sent = await unpack(body));
        if (files.has(BROKEN)) throw new AgentError('buildFailed', 'The build has failed.');
        const dockerfile = files.get('Dockerfile') ?? '';
        this.builds++;
        const lacksCompiler = files.has(NATIVE) && !dockerfile.includes(files.get(NATIVE) ?? '');
        if (lacksCompiler)
          throw new AgentError('buildFailed', 'The build has failed.', [
            'gyp ERR! find Python',
            'gyp ERR! stack Error: not found: make',
          ]);
        const last = readStages(parseDockerfile(dockerfile)).at(-1);
        this.#addImage(id, {
          code: files.get('code') ?? '',
          dockerfile: /^# (.*)/.exec(dockerfile)?.[1] ?? '',
          stage: last?.name ?? last?.parent?.name ?? '',
          crashes: files.has(CRASHES),
        });
        return { procfile: parseProcfile(files.get('Procfile')) };
      },
    };
    const images = { stored: new Set(), add: (_name: string, _tag: string, claim: () => unknown) => claim() };
    for (const node of nodes) {
      // Without routes, the agent sends no request to a router.
      Object.assign(node.agent, { builder, images, router: { served: { routes: [] } } });
      node.report = { agentVersion: VERSION };
      node.progress = (app) => {
        const state = this.#state;
        const record = state.apps.find(({ name }) => name === app);
        // Without its hosts, the agent would ask each router 120 times about a new app.
        const hosts = planRoutes(state, []).routes.flatMap((route) => (route.app === app ? allNames(route) : []));
        const ids = Array.from({ length: record?.scale['web'] ?? 0 }, () => '');
        const { gateChangedAt } = gateOf(record ?? {}) ?? {};
        const routed = { hosts, ids, settings: routedSettings(settingsForRouters(record ?? {})), gateChangedAt };
        return { tags: [...this.#images.keys()], routed };
      };
    }
    swarm.restartsTasks = true;
    swarm.onTask = (task) => {
      const { Image: name } = task.Spec.ContainerSpec as never as { Image: string };
      if (this.#imageNamed(name).crashes === true)
        task.Status = { State: 'failed', ContainerStatus: { ContainerID: '', ExitCode: 1 } };
    };
    await this.nodes.start();
    await this.nodes.pass(5);
    await this.onAgent(async () => {
      await createGitRecord({ privateFile: '', publicLine: 'ssh-ed25519 host' });
      const key = { fingerprint: GIT_KEY, comment: 'test', line: 'ssh-ed25519 key', addedAt: 0 };
      await updateGit((record) => ({ ...record, keys: [key] }));
    });
  }
}
