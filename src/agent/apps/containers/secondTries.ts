/** Swarm starts a failed process again by itself. This decides when a release waits for that. */
import { now, SECOND } from '../../system/timing';
import type { Task } from './services';

const WATCH_MS = { least: 5 * SECOND, most: 30 * SECOND };

/** Whether Docker's error says that the container's command has never run. On a busy node, runc fails now and then. */
export const isStartFailure = (error: string): boolean =>
  /starting container failed|failed to create task for container|OCI runtime (?:create|start) failed/.test(error);

export class SecondTries {
  readonly #used = new Set<string>();
  readonly #startedAt = now();
  #watchedUntil = 0;

  constructor(private readonly isFirstRelease: boolean) {}

  /** A process that has crashed must outlive its first try, because it may have counted as healthy then too. */
  get isWatching(): boolean {
    return now() < this.#watchedUntil;
  }

  /** Each process gets one. In a first release that includes a crash, because processes may collide as they insert their first rows. */
  grant({ serviceId, slot, error }: Task): boolean {
    const process = `${serviceId}.${slot}`;
    const hasCrashed = !isStartFailure(error);
    if (this.#used.has(process) || (hasCrashed && !this.isFirstRelease)) return false;
    this.#used.add(process);
    if (hasCrashed) this.#watchedUntil = now() + Math.min(now() - this.#startedAt + WATCH_MS.least, WATCH_MS.most);
    return true;
  }
}
