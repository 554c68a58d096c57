import * as v from 'valibot';
import { Labels, openDocker, removeFromDocker, tellDocker } from '../docker/api';
import { describeProcess, LABEL, listContainers, type ListedContainer } from '../docker/containers';
import type { Container } from '../protocol';
import { jsonLines } from '../system/lines';
import { Changes, log, MINUTE, SECOND } from '../system/timing';

/** From Swarm's stop signal, which does nothing, to the real one. Swarm does not wait for routers. */
const DRAIN_MS = 10 * SECOND;
/** For this part of that time a router that knows of no successor may still use the process. */
const FALLBACK_MS = 6 * SECOND;
const SIGCONT = '18';
/** Longer than a list may be under way. */
const LISTED_MS = 10 * SECOND;
const MOST_REPLACED = 100;

const Event = v.object({
  Type: v.string(),
  Action: v.string(),
  Actor: v.object({ ID: v.string(), Attributes: Labels }),
  timeNano: v.number(),
});

/** Fails if the container has ended by itself. */
const kill = (id: string, signal: string): Promise<void> =>
  tellDocker(`/containers/${id}/kill`, { query: { signal } }).catch(() => undefined);

/** `stoppingMs`: since Swarm began to stop it. */
export function toContainer(listed: ListedContainer, stoppingMs: number | undefined): Container {
  const isHealthy = listed.Status.includes('(healthy)');
  const port = listed.Ports.find(({ PublicPort }) => PublicPort !== undefined)?.PublicPort;
  return {
    id: listed.Id.slice(0, 12),
    ...describeProcess(listed),
    state: stoppingMs === undefined ? (isHealthy ? 'up' : 'starting') : 'stopping',
    port: isHealthy && (stoppingMs ?? 0) < FALLBACK_MS ? port : undefined,
  };
}

/** The processes on this node. They come from the local Docker: in Swarm's list, tasks lose their ports at every election. */
export class OwnContainers {
  list: Container[] = [];
  dockerAnswers = false;
  /** The ids of the last processes that were ended because they had no port. */
  replaced: string[] = [];
  readonly hints = new Changes();
  /** By id: the time of the first signal, in milliseconds since the epoch. */
  readonly #stopping = new Map<string, number>();
  /** By id: when it ended. */
  readonly #ended = new Map<string, number>();
  readonly #onChange: () => void;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  async refresh(): Promise<void> {
    const listed = await listContainers([LABEL.type]).catch((error: unknown) => {
      this.dockerAnswers = false;
      throw error;
    });
    this.dockerAnswers = true;
    const running = listed.filter(({ Id }) => !this.#ended.has(Id));
    const list = running.map((container) => {
      const since = this.#stopping.get(container.Id);
      return toContainer(container, since === undefined ? undefined : Date.now() - since);
    });
    if (JSON.stringify(list) !== JSON.stringify(this.list)) {
      this.list = list;
      this.#onChange();
    }
    // A task that is made during an election can start without its port. Its successor has one.
    for (const { id, app, type, state, port } of list) {
      if (type !== 'web' || state !== 'up' || port !== undefined) continue;
      log(`A process of ${app} has no published port. Replacing it.`);
      this.replaced = [...this.replaced, id].slice(-MOST_REPLACED);
      await kill(id, 'SIGKILL');
    }
    await this.#removeEnded(listed);
  }

  /** If a container ends while the disk is full, Docker can't store that, and lists it as running until it is removed. */
  async #removeEnded(listed: readonly ListedContainer[]): Promise<void> {
    for (const [id, time] of this.#ended) {
      if (Date.now() - time < LISTED_MS) continue;
      if (listed.some(({ Id }) => Id === id)) await removeFromDocker(`/containers/${id}`).catch(() => undefined);
      else this.#ended.delete(id);
    }
  }

  /** Ends when Docker does. `onSwarmEvent` hints at a change of records or members. */
  async followEvents(onSwarmEvent: () => void): Promise<void> {
    const stream = await openDocker('/events', {
      // A process that began to stop before the agent's start still needs its signal.
      query: { since: Math.floor((Date.now() - MINUTE) / SECOND) },
      filters: {
        type: ['container', 'config', 'node'],
        event: ['start', 'kill', 'die', 'health_status', 'create', 'update', 'remove'],
      },
      idleMs: 0,
    });
    for await (const value of jsonLines(stream)) {
      const { Type, Action, Actor, timeNano } = v.parse(Event, value);
      if (Type !== 'container') onSwarmEvent();
      if (Type !== 'container' || Actor.Attributes[LABEL.type] === undefined) continue;
      if (Action === 'kill' && !this.#stopping.has(Actor.ID)) this.#drain(Actor, timeNano / 1e6);
      if (Action === 'start') this.#ended.delete(Actor.ID);
      if (Action === 'die') {
        this.#stopping.delete(Actor.ID);
        this.#ended.set(Actor.ID, timeNano / 1e6);
      }
      this.hints.announce();
    }
  }

  #drain({ ID, Attributes }: v.InferOutput<typeof Event>['Actor'], time: number): void {
    this.#stopping.set(ID, time);
    const signal = Attributes[LABEL.stopSignal];
    if (signal !== undefined && Attributes['signal'] === SIGCONT)
      setTimeout(() => void kill(ID, signal), Math.max(0, time + DRAIN_MS - Date.now()));
  }
}
