import * as v from 'valibot';
import { Labels, openDocker, removeFromDocker } from '../docker/api';
import {
  describeProcess,
  inspectContainer,
  LABEL,
  listContainers,
  signalContainer,
  type ListedContainer,
} from '../docker/containers';
import { DRAIN_SECONDS, stopProcess } from '../health/stopProcess';
import type { Incidents } from '../cluster/incidents';
import type { Container } from '../../protocol';
import { jsonLines } from '../system/lines';
import { Changes, log, MINUTE, SECOND, sleep } from '../system/timing';
import { readDockerStart } from './portFence';
import { reportIfUnexpected } from '../system/unexpected';

/** For this part of the time before the real stop signal, a router that knows of no successor may still use the process. */
const FALLBACK_MS = 6 * SECOND;
/** A process that has failed its health check may hang, and its successor starts only when it has ended. */
const UNHEALTHY_STOP_MS = 2 * SECOND;
const SIGCONT = '18';
/** This is longer than a request to list the containers can take. */
const LISTED_MS = 10 * SECOND;
const MAX_REPLACED = 100;

const Event = v.object({
  Type: v.string(),
  Action: v.string(),
  Actor: v.object({ ID: v.string(), Attributes: Labels }),
  timeNano: v.number(),
});

/** `stoppingMs`: since Swarm began to stop it. `failures`: of its health check, in a row. */
export function toContainer(listed: ListedContainer, stoppingMs: number | undefined, failures = 0): Container {
  const isHealthy = listed.Status.includes('(healthy)');
  const port = listed.Ports.find(({ PublicPort }) => PublicPort !== undefined)?.PublicPort;
  return {
    id: listed.Id.slice(0, 12),
    ...describeProcess(listed),
    generation: listed.Labels[LABEL.generation],
    state: stoppingMs === undefined ? (isHealthy ? 'up' : 'starting') : 'stopping',
    port: isHealthy && (stoppingMs ?? 0) < FALLBACK_MS ? port : undefined,
    ...(failures > 0 && { health: failures < Number(listed.Labels[LABEL.checkRetries]) ? 'missed' : 'failing' }),
  };
}

/** The processes on this node. They come from the local Docker: in Swarm's list, tasks lose their ports at every election. */
export class OwnContainers {
  list: Container[] = [];
  /** No port in `list` is from before this start of Docker. */
  dockerStart: string | undefined;
  dockerAnswers = false;
  /** The ids of the last processes that were ended because they had no port. */
  replaced: string[] = [];
  readonly hints = new Changes();
  /** By id: when its drain began, in milliseconds since the epoch. */
  readonly #stopping = new Map<string, number>();
  /** By id: when it last met a memory limit. On cgroup v1, Docker says so of all containers that share the limit. */
  readonly #outOfMemory = new Map<string, number>();
  /** By id: when it ended. */
  readonly #ended = new Map<string, number>();
  /** By short id: when it first became healthy. Undefined from its start until then. */
  readonly #healthyAt = new Map<string, number | undefined>();
  /** The short ids of the processes with a health check of their app. */
  #checked: string[] = [];
  /** By short id: how many health checks in a row it has failed. */
  #failures = new Map<string, number>();
  readonly #incidents: Incidents;
  readonly #readAll: () => readonly Container[];
  readonly #onChange: () => void;

  /** `readAll` gives the processes of all nodes. */
  constructor(incidents: Incidents, readAll: () => readonly Container[], onChange: () => void) {
    this.#readAll = readAll;
    this.#incidents = incidents;
    this.#onChange = onChange;
  }

  failures(id: string): number {
    return this.#failures.get(id.slice(0, 12)) ?? 0;
  }

  /** Undefined also if the process had started before this agent. Docker keeps only the last checks, so it can't tell later. */
  healthyAt(id: string): number | undefined {
    return this.#healthyAt.get(id);
  }

  /** This is separate from `refresh`, which routers wait for: Docker does not describe a container while it starts or stops it. */
  async readFailures(): Promise<void> {
    const failures = new Map<string, number>();
    for (const id of this.#checked) {
      const count = (await inspectContainer(id))?.State.Health?.FailingStreak ?? 0;
      if (count > 0) failures.set(id, count);
    }
    if ([...failures].join() !== [...this.#failures].join()) this.hints.announce();
    this.#failures = failures;
  }

  async replace(id: string): Promise<void> {
    await signalContainer(id, 'SIGTERM');
    setTimeout(() => void signalContainer(id, 'SIGKILL'), UNHEALTHY_STOP_MS);
  }

  async refresh(): Promise<void> {
    const dockerStart = await readDockerStart();
    const listed = await listContainers([LABEL.type]).catch((error: unknown) => {
      this.dockerAnswers = false;
      throw error;
    });
    this.dockerAnswers = true;
    const running = listed.filter(({ Id }) => !this.#ended.has(Id));
    this.#checked = running.flatMap(({ Id, Labels: labels }) => (LABEL.checkRetries in labels ? Id.slice(0, 12) : []));
    const list = running.map((container) => {
      const since = this.#stopping.get(container.Id);
      return toContainer(container, since === undefined ? undefined : Date.now() - since, this.failures(container.Id));
    });
    if (JSON.stringify(list) !== JSON.stringify(this.list) || dockerStart !== this.dockerStart) {
      this.dockerStart = dockerStart;
      this.list = list;
      this.#onChange();
    }
    // A task that is made during an election can start without its port. Its successor has one.
    for (const { id, app, type, state, port } of list) {
      if (type !== 'web' || state !== 'up' || port !== undefined) continue;
      log(`A process of ${app} has no published port. Replacing it.`);
      this.replaced = [...this.replaced, id].slice(-MAX_REPLACED);
      await signalContainer(id, 'SIGKILL');
    }
    await this.#removeEnded(listed);
  }

  /** If a container ends while the disk is full, Docker can't store that, and lists it as running until it is removed. */
  async #removeEnded(listed: readonly ListedContainer[]): Promise<void> {
    for (const [id, time] of this.#ended) {
      if (Date.now() - time < LISTED_MS) continue;
      if (listed.some(({ Id }) => Id === id))
        await removeFromDocker(`/containers/${id}`, { v: true }).catch(reportIfUnexpected);
      else this.#ended.delete(id);
    }
  }

  /** Ends when Docker does. `onSwarmEvent` hints at a change of records or members. */
  async followEvents(onSwarmEvent: (configId?: string) => void): Promise<void> {
    const stream = await openDocker('/events', {
      // A process that began to stop before the agent's start still needs its signal.
      query: { since: Math.floor((Date.now() - MINUTE) / SECOND) },
      filters: {
        type: ['container', 'config', 'node'],
        event: ['start', 'kill', 'oom', 'die', 'health_status', 'create', 'update', 'remove'],
      },
      idleMs: 0,
    });
    for await (const value of jsonLines(stream)) {
      const { Type, Action, Actor, timeNano } = v.parse(Event, value);
      if (Type !== 'container') onSwarmEvent(Type === 'config' ? Actor.ID : undefined);
      if (Type !== 'container' || Actor.Attributes[LABEL.type] === undefined) continue;
      if (Action === 'kill' && !this.#stopping.has(Actor.ID)) void this.#drain(Actor, timeNano / 1e6);
      this.#noteHealth(Action, Actor.ID.slice(0, 12), timeNano / 1e6);
      if (Action === 'start') this.#ended.delete(Actor.ID);
      if (Action === 'oom') this.#outOfMemory.set(Actor.ID, timeNano / 1e6);
      if (Action === 'die') {
        if (!this.#stopping.has(Actor.ID)) this.#reportEnd(Actor, timeNano / 1e6);
        this.#outOfMemory.delete(Actor.ID);
        this.#stopping.delete(Actor.ID);
        this.#ended.set(Actor.ID, timeNano / 1e6);
      }
      this.hints.announce();
    }
  }

  #noteHealth(action: string, id: string, time: number): void {
    if (action === 'start') this.#healthyAt.set(id, undefined);
    if (action === 'die') this.#healthyAt.delete(id);
    if (action === 'health_status: healthy' && this.#healthyAt.has(id))
      this.#healthyAt.set(id, this.healthyAt(id) ?? time);
  }

  #reportEnd({ ID, Attributes }: v.InferOutput<typeof Event>['Actor'], time: number): void {
    const process = { id: ID.slice(0, 12), ...describeProcess({ Labels: Attributes }) };
    if (this.#incidents.list.some(({ id, kind }) => id === process.id && kind !== 'processor')) return;
    const exitCode = Attributes['exitCode'] ?? '0';
    if (time - (this.#outOfMemory.get(ID) ?? 0) < 5 * SECOND)
      this.#incidents.add(
        process,
        'outOfMemory',
        'The process was killed. Look for a leak, or give the app more memory.',
      );
    // Some workers end on purpose after a number of jobs.
    else if (exitCode !== '0' || process.type === 'web')
      this.#incidents.add(process, 'crashed', `The process exited with code ${exitCode}.`);
  }

  /** Whether a process that Swarm has stopped still serves, while another of its app is starting and none is up. */
  #isNeeded(longId: string): boolean {
    const own = this.list.find(({ id }) => longId.startsWith(id));
    if (own?.port === undefined || !this.#stopping.has(longId)) return false;
    const others = this.#readAll().filter(({ id, app, type }) => id !== own.id && app === own.app && type === 'web');
    return others.some(({ state }) => state === 'starting') && others.every(({ state }) => state !== 'up');
  }

  async #drain({ ID, Attributes }: v.InferOutput<typeof Event>['Actor'], time: number): Promise<void> {
    this.#stopping.set(ID, time);
    const { [LABEL.stopSignal]: signal, [LABEL.holdSeconds]: hold = '0', [LABEL.stopSeconds]: stop } = Attributes;
    if (signal === undefined || Attributes['signal'] !== SIGCONT) return;
    const sleepUntil = (end: number) => sleep(Math.max(0, end - Date.now()));
    // A new leader of Swarm stops each process whose successor merely exists. So the drain begins anew while no other process serves.
    const latest = time + Number(hold) * SECOND;
    let since = time;
    await sleepUntil(time + FALLBACK_MS - 2 * SECOND);
    while (since < latest && this.#isNeeded(ID)) {
      since = Math.min(Date.now() + SECOND, latest);
      this.#stopping.set(ID, since);
      await sleep(SECOND);
    }
    await sleepUntil(since + DRAIN_SECONDS * SECOND);
    void stopProcess(ID, signal);
    if (stop === undefined) return;
    // Swarm's grace period includes the longest wait for a successor.
    await sleep(Number(stop) * SECOND);
    if (this.#stopping.has(ID)) await signalContainer(ID, 'SIGKILL');
  }
}
