/** Docker 26 in memory, as far as the agent's unit tests need it. Status codes and messages are those of the real one. */
type Labels = Record<string, string>;
interface Spec {
  readonly Name: string;
  readonly Labels: Labels;
  readonly [field: string]: unknown;
}
interface ServiceSpec extends Spec {
  readonly Mode: { Replicated: { Replicas: number } };
  readonly TaskTemplate: { ContainerSpec: { Labels: Labels } };
}
interface Stored<S = Spec> {
  readonly ID: string;
  Version: { Index: number };
  Spec: S;
}
export interface Task {
  readonly ID: string;
  readonly ServiceID: string;
  NodeID: string;
  readonly Slot?: number;
  DesiredState: 'running' | 'shutdown';
  readonly Spec: ServiceSpec['TaskTemplate'];
  Status: { State: string; Err?: string; ContainerStatus?: { ContainerID: string; ExitCode: number } };
}
export interface Container {
  readonly Id: string;
  readonly Name: string;
  readonly Image: string;
  readonly Labels: Labels;
  readonly Env: string[];
  readonly Created: number;
  State: 'created' | 'running' | 'exited';
  ExitCode: number;
}
export interface Call {
  /** The method and the path, such as `POST /configs/create`. */
  readonly line: string;
  readonly query: URLSearchParams;
  readonly body: unknown;
}

export class Refusal extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

export function refuse(status: number, message: string): never {
  throw new Refusal(status, message);
}

const filterOf = ({ query }: Call, name: string): string[] | undefined =>
  (JSON.parse(query.get('filters') ?? '{}') as Record<string, string[]>)[name];

const hasLabels = (call: Call, labels: Labels): boolean =>
  (filterOf(call, 'label') ?? [])
    .map((filter) => filter.split('='))
    .every(([name = '', value = labels[name]]) => name in labels && labels[name] === value);

let lastIndex = 0;
const newId = (): string => `${++lastIndex}`.padStart(12, '0');

/** Swarm's objects of one kind. A name is unique, and an update must name the current version. */
class Table<S extends Spec = Spec> {
  rows: Stored<S>[] = [];

  get names(): string[] {
    return this.rows.map(({ Spec }) => Spec.Name).sort();
  }

  find(key: string): Stored<S> {
    return this.rows.find(({ ID, Spec }) => ID === key || Spec.Name === key) ?? refuse(404, `${key} not found`);
  }

  add(Spec: S, ID = newId()): Stored<S> {
    if (this.names.includes(Spec.Name)) refuse(409, `rpc error: code = AlreadyExists desc = ${Spec.Name} exists`);
    this.rows.push({ ID, Version: { Index: ++lastIndex }, Spec });
    return this.find(ID);
  }

  answer(call: Call): unknown {
    const [method, , key, action] = call.line.split(/ \/|\//);
    if (key === undefined) return this.rows.filter(({ Spec }) => hasLabels(call, Spec.Labels));
    if (key === 'create') return this.add(call.body as S);
    const row = this.find(key);
    if (method === 'DELETE') this.rows = this.rows.filter((each) => each !== row);
    if (action !== 'update') return row;
    if (Number(call.query.get('version')) !== row.Version.Index)
      refuse(500, 'rpc error: code = Unknown desc = update out of sequence');
    return Object.assign(row, { Version: { Index: ++lastIndex }, Spec: call.body });
  }
}

/** What the managers agree on. */
export class FakeSwarm {
  readonly configs = new Table();
  readonly services = new Table<ServiceSpec>();
  readonly nodes = new Table();
  tasks: Task[] = [];
  /** A new task is running, unless this function changes it. */
  onTask: (task: Task) => unknown = () => undefined;
  /** A task that has failed gets a successor whenever the tasks are listed. */
  restartsTasks = false;

  /** `reachable` has the ids of the managers that the leader reaches, and begins with the leader. */
  answer(call: Call, reachable: readonly string[]): unknown {
    const [, kind] = call.line.split('/');
    if (kind === 'configs') return this.configs.answer(call);
    if (kind === 'swarm') {
      const Spec = { Raft: { SnapshotInterval: 10_000 }, CAConfig: {} };
      return { Version: { Index: 1 }, Spec };
    }
    if (kind === 'tasks') {
      if (this.restartsTasks) this.#restart();
      const ids = filterOf(call, 'service')?.map((name) => this.services.find(name).ID);
      return this.tasks.filter(({ ServiceID }) => ids?.includes(ServiceID) ?? true);
    }
    if (kind === 'services') {
      const reply = this.services.answer(call);
      if (!call.line.startsWith('GET')) this.#schedule(reachable);
      return reply;
    }
    const describe = (node: Stored) => ({
      ...node,
      Description: { Hostname: node.Spec.Name },
      Status: { State: reachable.includes(node.ID) ? 'ready' : 'down' },
      ManagerStatus: {
        Leader: node.ID === reachable[0],
        Reachability: reachable.includes(node.ID) ? 'reachable' : 'unreachable',
        Addr: `${node.ID}:2377`,
      },
    });
    const reply = this.nodes.answer(call) as Stored | Stored[];
    return Array.isArray(reply) ? reply.map(describe) : describe(reply);
  }

  #restart(): void {
    const failed = this.tasks.filter(
      ({ DesiredState, Status }) => DesiredState === 'running' && Status.State === 'failed',
    );
    for (const task of failed) {
      const next: Task = { ...task, ID: newId(), Status: { State: 'running' } };
      task.DesiredState = 'shutdown';
      this.onTask(next);
      this.tasks.push(next);
    }
  }

  /** Swarm never moves a task. It adds one on the emptiest node, and removes one from the fullest. */
  #schedule(reachable: readonly string[]): void {
    const active = reachable.filter((id) => this.nodes.find(id).Spec['Availability'] === 'active');
    this.tasks = this.services.rows.flatMap(({ ID: ServiceID, Spec: { Mode, TaskTemplate } }) => {
      const own = this.tasks.filter(
        (task) =>
          task.DesiredState === 'running' &&
          task.ServiceID === ServiceID &&
          JSON.stringify(task.Spec) === JSON.stringify(TaskTemplate),
      );
      const load = (node: string): number => own.filter(({ NodeID }) => NodeID === node).length;
      while (own.length < Mode.Replicated.Replicas) {
        const [NodeID = ''] = active.toSorted((a, b) => load(a) - load(b));
        const Status = { State: 'running' };
        const task: Task = {
          ID: newId(),
          ServiceID,
          NodeID,
          Slot: own.length + 1,
          DesiredState: 'running',
          Spec: TaskTemplate,
          Status,
        };
        this.onTask(task);
        own.push(task);
      }
      return own.toSorted((a, b) => load(a.NodeID) - load(b.NodeID)).slice(0, Mode.Replicated.Replicas);
    });
  }
}

/** The containers and images of one node. They need no quorum. */
export class FakeEngine {
  containers: Container[] = [];
  /** Each start of a container, also of those that have been removed since. */
  readonly started: Container[] = [];
  /** An image's id is the name that it had first. */
  images: { readonly Id: string; RepoTags: string[] }[] = [];

  addImage(name: string, RepoTags = [name]): void {
    this.images.push({ Id: name, RepoTags });
  }

  addContainer(fields: Partial<Container>): Container {
    const defaults = { Id: newId(), Name: '', Image: '', Labels: {}, Env: [], ExitCode: 0 };
    const container: Container = { ...defaults, Created: Date.now() / 1000, State: 'running', ...fields };
    this.containers.push(container);
    return container;
  }

  answer(call: Call): unknown {
    return call.line.includes(' /images/') ? this.#answerImages(call) : this.#answerContainers(call);
  }

  #answerContainers(call: Call): unknown {
    const [method, , key, action] = call.line.split(/ \/|\//);
    if (key === 'json')
      return this.containers
        .filter(
          ({ Labels, State }) => hasLabels(call, Labels) && (State === 'running' || call.query.get('all') === 'true'),
        )
        .map((container) => ({ ...container, Status: container.State }));
    if (key === 'create')
      return this.addContainer({ ...(call.body as object), Name: call.query.get('name') ?? '', State: 'created' });
    const container = this.containers.find(({ Id, Name }) => Id === key || Name === key);
    if (container === undefined) refuse(404, `No such container: ${key}`);
    const { State, ExitCode } = container;
    if (action === 'json') return { State: { Status: State, Running: State === 'running', ExitCode } };
    if (action === 'start') this.started.push(Object.assign(container, { State: 'running' }));
    else if (action === 'stop') Object.assign(container, { State: 'exited', ExitCode: 143 });
    else if (method !== 'DELETE') throw new Error(`The fake Docker lacks ${call.line}.`);
    else if (State === 'running' && call.query.get('force') !== 'true') refuse(409, 'container is running');
    else this.containers = this.containers.filter((each) => each !== container);
    return {};
  }

  #answerImages(call: Call): unknown {
    const [, method, name = ''] = /^(\w+) \/images\/(.+?)(?:\/json)?$/.exec(call.line) ?? [];
    const isUsed = (id: string): boolean => this.containers.some(({ Image }) => Image === id);
    if (name === 'json') return this.images;
    if (name === 'create') this.addImage(call.query.get('fromImage') ?? '');
    else if (name === 'prune')
      this.images = this.images.filter(({ Id, RepoTags }) => RepoTags.length > 0 || isUsed(Id));
    else {
      const image =
        this.images.find(({ RepoTags }) => RepoTags.includes(name)) ?? refuse(404, `No such image: ${name}`);
      if (method === 'GET') return { Id: image.Id, Size: 1, Config: {} };
      if (method !== 'DELETE') throw new Error(`The fake Docker lacks ${call.line}.`);
      if (!isUsed(image.Id)) this.images = this.images.filter((each) => each !== image);
      else if (call.query.get('force') === 'true') image.RepoTags = [];
      else refuse(409, `conflict: unable to remove repository reference "${name}" (must force)`);
    }
    return {};
  }
}
