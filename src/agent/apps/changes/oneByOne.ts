/** Paces a rollout in which each old process ends before its successor can start. The next one is stopped only when none is missing. */
import { STOP_SECONDS } from '../../../core/defaults/apps';
import type { AppRecord } from '../../cluster/appRecord';
import type { Stream } from '../../stream';
import { MINUTE, now, SECOND } from '../../system/timing';
import type { Agent } from '../agent';
import type { ServiceTarget } from '../containers/serviceSpec';
import type { Task } from '../containers/services';
import { isAnyStopping, RECOUNT_MS } from './shortage';

/** A new process must last this long before the next old one is stopped. By then the routers know it too. */
const STEADY_MS = 3 * SECOND;
/** Processes that start at the same time may each get only a part of their connections, so one failure proves nothing. */
const TRIES = 2;

const slotOf = ({ serviceId, slot }: Task): string => `${serviceId}.${slot}`;
const wantedOf = (tasks: readonly Task[], { type }: ServiceTarget): Task[] =>
  tasks.filter((task) => task.isWanted && task.type === type);
const countRunning = (tasks: readonly Task[]): number => tasks.filter(({ state }) => state === 'running').length;

export class OneByOne {
  /** The type that loses the next old process. Undefined if none is left. */
  next: ServiceTarget | undefined;
  #isForced = false;
  #isComplete = true;
  #stoppedAt = now();
  #waitedAt = now();
  #missedAt = now();
  /** By slot, since an old process last made room. */
  readonly #failures = new Map<string, number>();

  constructor(
    private readonly agent: Agent,
    private readonly stream: Stream,
    private readonly old: AppRecord,
  ) {}

  /** Whether an old process may still hold the connections that a new one needs. */
  get isWaiting(): boolean {
    return now() - this.#waitedAt < RECOUNT_MS || (this.#isComplete && this.next !== undefined);
  }

  /** Stops the next old process although one is missing. */
  force(): void {
    this.#isForced = true;
    this.#waitedAt = now();
  }

  /** Call it with each list of tasks. Gives the type of which one old process must stop now. */
  step(targets: readonly ServiceTarget[], tasks: readonly Task[]): ServiceTarget | undefined {
    const { name, scale } = this.old;
    if (isAnyStopping(this.agent, name) && now() - this.#stoppedAt < STOP_SECONDS.max * SECOND + MINUTE)
      this.#waitedAt = now();
    const unfinished = targets.filter((target) => {
      const wanted = wantedOf(tasks, target);
      return wanted.length > target.count || wanted.some(({ generation }) => generation !== target.generation);
    });
    // Workers go first, because visitors don't notice that one is missing.
    const next = unfinished.find(({ type }) => type !== 'web') ?? unfinished[0];
    this.next = next;
    this.#isComplete = targets.every(
      (target) => countRunning(wantedOf(tasks, target)) >= Math.min(target.count, scale[target.type] ?? 0),
    );
    if (!this.#isComplete) this.#missedAt = now();
    if (next === undefined || (!this.#isForced && now() - this.#missedAt < STEADY_MS)) return undefined;

    if (next.type === 'web' && countRunning(wantedOf(tasks, next)) === 1)
      this.stream.send({
        event: 'warning',
        text: `${name} has only one web process that runs, so the site pauses until a new one has started.`,
      });
    this.#isForced = false;
    this.#stoppedAt = this.#waitedAt = this.#missedAt = now();
    this.#failures.clear();
    return next;
  }

  /** Swarm starts a failed process again. That is hopeless once each new process that does not run has used up its tries. */
  grant(failed: Task, fresh: readonly Task[]): boolean {
    if (this.isWaiting) return true;
    const failuresOf = (task: Task): number => this.#failures.get(slotOf(task)) ?? 0;
    this.#failures.set(slotOf(failed), failuresOf(failed) + 1);
    const starting = fresh.filter(({ isWanted, state }) => isWanted && state !== 'running');
    return [failed, ...starting].some((task) => failuresOf(task) < TRIES);
  }
}
