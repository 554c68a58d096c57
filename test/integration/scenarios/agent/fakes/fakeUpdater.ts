/** Swarm's rolling updates, with processes that take time to start and to stop, and hold database connections meanwhile. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { SPARE_CONNECTIONS, SPARE_PREFIX } from '../../../../../src/agent/apps/variables/spareLogin';
import { LABEL } from '../../../../../src/agent/docker/containers';
import { transport } from '../../../../../src/agent/system/http';
import { repeat } from '../../../../../src/agent/system/timing';
import type { FakeCluster } from '../../../../unit/agent/fakes/fakeCluster';
import type { Task } from '../../../../unit/agent/fakes/fakeDocker';

export const SHARE = 37;
const REFUSAL = 'FATAL: too many connections for role "app_shop"';
const START_MS = 8_000;
const STOP_MS = 12_000;
const RESTART_MS = 2_000;

/** What a process does when it connects, halfway through its start. */
export interface Behaviour {
  /** It fails if it gets fewer connections. */
  readonly needs: number;
  /** It takes every connection that is free, until it has so many. */
  readonly pool: number;
  /** It fails with this line, whatever it gets. */
  readonly error?: string | undefined;
  /** It fails with this line once it has its connections. */
  readonly laterError?: string | undefined;
  /** What it prints when it is refused. */
  readonly refusal?: string;
}

export interface Process extends Task {
  startsAt: number;
  /** The predecessor whose end it waits for. */
  after?: Process | undefined;
  endsAt?: number;
  held: number;
  behaviour?: Behaviour;
  output?: string;
}

interface UpdateConfig {
  readonly Parallelism: number;
  readonly Order: string;
  readonly Delay?: number;
  readonly Monitor: number;
  readonly FailureAction: string;
}
interface Update {
  readonly index: number;
  readonly slots: number[];
  readonly workers: { task?: Process; at: number }[];
  busyAt: number;
  /** The tasks that it has made. */
  readonly made: Process[];
  isPaused?: boolean;
}
type Service = FakeCluster['swarm']['services']['rows'][number];

const PRIMARY = { timeline: 1, standbys: [], awaited: 0, connections: 100, sizes: {}, isReadOnly: false };

export const replyOf = (text: string, statusCode = 200, headers = {}) =>
  Object.assign(Readable.from([Buffer.from(text)]), { statusCode, headers }) as never;

export const labelOf = ({ Spec }: Task, label: string): string => Spec.ContainerSpec.Labels[label] ?? '';
const isAlive = ({ Status }: Task): boolean => ['starting', 'running'].includes(Status.State);
const isWanted = ({ DesiredState }: Task): boolean => DesiredState === 'running';
const hasSpareLogin = ({ Spec }: Task): boolean => JSON.stringify(Spec).includes(`//${SPARE_PREFIX}`);
const isCurrent = (task: Task, { Spec }: Service): boolean =>
  JSON.stringify(task.Spec) === JSON.stringify(Spec.TaskTemplate);

export class FakeUpdater {
  readonly processes: Process[] = [];
  behaviourOf: (version: number, type: string) => Behaviour = () => ({ needs: 1, pool: 10 });
  /** By how many milliseconds a process starts later than usual. */
  delayOf: (version: number, type: string) => number = () => 0;
  /** Whether the health check of a web process that listens has passed. */
  passes: (process: Process) => boolean = () => true;
  /** What PostgreSQL's log has. */
  readonly refusals: { readonly role: string; readonly at: number }[] = [];
  /** The fewest web processes that have served at any moment. */
  fewestServing = Infinity;
  readonly #incidents: object[] = [];
  readonly #updates = new Map<string, Update>();

  constructor(private readonly cluster: FakeCluster) {
    const { swarm, nodes } = cluster;
    cluster.intercept(/^GET \/tasks/, (send) => {
      swarm.tasks = this.processes.filter((each) => isWanted(each) || Date.now() - (each.endsAt ?? 0) < 5_000);
      return send();
    });
    // Swarm acts on a write before the next one arrives.
    cluster.intercept(/^POST \/services/, async (send) => {
      const reply = await send();
      this.#step();
      return reply;
    });
    Object.defineProperty(nodes[0], 'report', { get: () => this.#report() });
    // psql prints how many connections of a login are free.
    Object.defineProperty(nodes[0], 'program', { get: () => ({ output: `${SHARE - this.held}`, code: 0 }) });
    const { send } = transport;
    // The fake cluster puts the real function back.
    transport.send = async (target, path, options) => {
      if (!path.startsWith('/refusals')) return await send(target, path, options);
      const query = new URL(path, 'http://node').searchParams.get('query') ?? '';
      const { roles, seconds } = JSON.parse(query) as { roles: string[]; seconds: number };
      return replyOf(
        `${this.refusals.some(({ role, at }) => roles.includes(role) && Date.now() - at <= seconds * 1000)}`,
      );
    };
    for (const node of nodes)
      node.progress = () => ({ tags: [], routed: { hosts: [], ids: this.serving('web').map(({ ID }) => ID) } });
    cluster.on(nodes[2], () => repeat('swarm', 1_000, async () => this.#step()));
  }

  get held(): number {
    return this.#heldWith(false);
  }

  get hasSpareLogins(): boolean {
    return this.processes.filter(isAlive).some(hasSpareLogin);
  }

  serving(type: string): Process[] {
    return this.processes.filter(
      (each) => isWanted(each) && each.Status.State === 'running' && labelOf(each, LABEL.type) === type,
    );
  }

  /** Those of all processes that are alive, also if they are starting or stopping. */
  get versions(): string {
    return this.processes
      .filter(isAlive)
      .map((each) => labelOf(each, LABEL.version))
      .join();
  }

  /** As if Swarm had had nothing to update for so long. */
  ageUpdates(ms: number): void {
    for (const update of this.#updates.values()) update.busyAt -= ms;
  }

  /** A new leader begins every update anew, unless it is paused. */
  elect(): void {
    for (const [id, { isPaused }] of this.#updates) if (isPaused !== true) this.#updates.delete(id);
  }

  #heldWith(isSpare: boolean): number {
    const own = this.processes.filter((each) => isAlive(each) && hasSpareLogin(each) === isSpare);
    return own.reduce((sum, { held }) => sum + held, 0);
  }

  /** The port on its node. */
  portOf(process: Process): number {
    return 30_000 + this.processes.indexOf(process);
  }

  get containers() {
    return this.processes.filter(isAlive).map((each) => ({
      id: each.ID,
      app: 'shop',
      type: labelOf(each, LABEL.type),
      number: each.Slot,
      version: Number(labelOf(each, LABEL.version)),
      state: isWanted(each) ? (each.Status.State === 'running' ? 'up' : 'starting') : 'stopping',
      ...(this.serving('web').includes(each) && { port: this.portOf(each) }),
    }));
  }

  #report() {
    const appTroubles =
      this.held < 0.9 * SHARE ? [] : [{ app: 'shop', kind: 'connections', count: this.held, most: SHARE }];
    const database = { appTroubles, primary: PRIMARY };
    return { containers: this.containers, incidents: this.#incidents.slice(-10), database, agentVersion: 11 };
  }

  #add({ ID: ServiceID, Spec }: Service, Slot: number, startsAt: number, after?: Process): Process {
    const ID = `abc${this.processes.length}`;
    const Status = { State: 'ready', ContainerStatus: { ContainerID: ID, ExitCode: 0 } };
    const task = { ID, ServiceID, NodeID: `node-${(Slot % 3) + 1}`, Slot, Spec: Spec.TaskTemplate, Status };
    const process: Process = { ...task, DesiredState: 'running', startsAt, after, held: 0 };
    process.startsAt += this.delayOf(Number(labelOf(process, LABEL.version)), labelOf(process, LABEL.type));
    this.processes.push(process);
    return process;
  }

  #stop(processes: readonly Process[]): void {
    for (const each of processes) Object.assign(each, { DesiredState: 'shutdown', endsAt: Date.now() + STOP_MS });
  }

  #inSlot({ ID }: Service, slot: number): Process[] {
    return this.processes.filter((each) => isWanted(each) && each.ServiceID === ID && each.Slot === slot);
  }

  #step(): void {
    const services = this.cluster.swarm.services.rows;
    const fits = ({ ServiceID, Slot = 0 }: Process) =>
      services.some(({ ID, Spec }) => ID === ServiceID && Slot <= Spec.Mode.Replicated.Replicas);
    this.#stop(this.processes.filter((each) => isWanted(each) && !fits(each)));
    for (const service of services) this.#update(service);
    for (const process of [...this.processes]) this.#live(process, services);
    this.fewestServing = Math.min(this.fewestServing, this.serving('web').length);
  }

  /** Each write begins the update anew, and so does its end. A slot that has a current task already loses its others at once. */
  #update(service: Service): void {
    const { Parallelism, Order, Delay = 0, Monitor, FailureAction } = service.Spec['UpdateConfig'] as UpdateConfig;
    const last = this.#updates.get(service.ID);
    if (
      last?.index !== service.Version.Index ||
      (last.isPaused !== true && Date.now() - last.busyAt >= Monitor / 1e6)
    ) {
      const all = Array.from({ length: service.Spec.Mode.Replicated.Replicas }, (_, index) => index + 1);
      for (const slot of all) if (this.#inSlot(service, slot).length === 0) this.#add(service, slot, Date.now());
      const slots = all.filter((slot) =>
        this.#inSlot(service, slot).some((each, at) => at > 0 || !isCurrent(each, service)),
      );
      const workers = Array.from({ length: Parallelism }, () => ({ at: 0 }));
      this.#updates.set(service.ID, {
        index: service.Version.Index,
        slots: slots.reverse(),
        workers,
        made: [],
        busyAt: Date.now(),
      });
    }
    const update = this.#updates.get(service.ID) ?? assert.fail();
    const { slots, workers, made } = update;
    update.isPaused = FailureAction === 'pause' && made.some(({ Status }) => Status.State === 'failed');
    // The slots that it has begun are finished.
    if (update.isPaused) slots.length = 0;
    if (slots.length > 0 || workers.some(({ task, at }) => task !== undefined || at > Date.now()))
      update.busyAt = Date.now() + 1;
    for (const worker of workers) {
      const { task } = worker;
      if (task !== undefined) {
        if (['ready', 'starting'].includes(task.Status.State)) continue;
        if (task.Status.State === 'running')
          this.#stop(this.#inSlot(service, task.Slot ?? 0).filter((each) => each !== task));
        delete worker.task;
      }
      const slot = Date.now() < worker.at ? undefined : slots.shift();
      if (slot === undefined) continue;
      worker.at = Date.now() + Delay / 1e6;
      const old = this.#inSlot(service, slot);
      const kept = old.find((each) => isCurrent(each, service));
      if (kept !== undefined || Order === 'stop-first') this.#stop(old.filter((each) => each !== kept));
      if (kept !== undefined) continue;
      worker.task = this.#add(service, slot, Date.now(), Order === 'stop-first' ? old[0] : undefined);
      made.push(worker.task);
    }
  }

  #live(process: Process, services: readonly Service[]): void {
    const { Status } = process;
    const type = labelOf(process, LABEL.type);
    const version = Number(labelOf(process, LABEL.version));
    if (!isWanted(process) && (Status.State === 'ready' || (isAlive(process) && Date.now() > (process.endsAt ?? 0))))
      Status.State = 'shutdown';
    if (process.after !== undefined && isAlive(process.after)) process.startsAt = Date.now() + 1;
    if (Status.State === 'ready' && Date.now() >= process.startsAt) Status.State = 'starting';
    if (!isAlive(process) || Date.now() - process.startsAt < START_MS / 2) return;
    const {
      needs,
      pool,
      laterError,
      refusal = REFUSAL,
      ...rest
    } = (process.behaviour ??= this.behaviourOf(version, type));
    const free = hasSpareLogin(process) ? SPARE_CONNECTIONS - this.#heldWith(true) : SHARE - this.held;
    const error = rest.error ?? (process.held + free < needs ? refusal : laterError);
    if (rest.error === undefined && process.held + free < pool)
      this.refusals.push({ role: `${hasSpareLogin(process) ? SPARE_PREFIX : 'app_'}shop`, at: Date.now() });
    if (error === undefined) {
      process.held = Math.min(pool, process.held + free);
      const listens = isWanted(process) && Status.State === 'starting' && Date.now() - process.startsAt >= START_MS;
      if (listens && (type !== 'web' || this.passes(process))) Status.State = 'running';
      return;
    }
    const service = services.find(({ ID }) => ID === process.ServiceID);
    if (isWanted(process) && service !== undefined) this.#add(service, process.Slot ?? 0, Date.now() + RESTART_MS);
    Object.assign(process, { DesiredState: 'shutdown', endsAt: Date.now(), output: error });
    process.Status = { State: 'failed', ContainerStatus: { ContainerID: process.ID, ExitCode: 1 } };
    this.#incidents.push({
      id: process.ID,
      app: 'shop',
      type,
      number: 1,
      version,
      kind: 'crashed',
      at: Date.now(),
      detail: '',
    });
  }
}
