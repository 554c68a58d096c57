import { setMaxListeners } from 'node:events';
import { isCancelledByDestroy } from '../model/errors';
import type { Run } from '../ports/step';
import { acquireLock, busy, lockedFor, type Activity } from './lock';

interface Running {
  readonly activity: Activity;
  readonly controller: AbortController;
  /** Never rejects. */
  readonly settled: Promise<void>;
}

/** The operations of this window, at most one per cluster. The lock file keeps other windows out. */
export class RunningOperations {
  readonly #running = new Map<string, Running>();
  readonly #beside = new Map<string, Set<AbortController>>();
  readonly #destroyed = new Map<string, AbortController>();

  constructor(
    readonly lockFileOf: (clusterId: string) => string,
    readonly onChange: (clusterId: string) => void,
    readonly nameOf: (clusterId: string) => string,
  ) {}

  activityOf(clusterId: string): Activity | undefined {
    return this.#running.get(clusterId)?.activity;
  }

  /** Aborted when Destroy Cluster cancels the cluster's operations. */
  untilDestroyed(clusterId: string): AbortSignal {
    const controller = this.#destroyed.get(clusterId) ?? new AbortController();
    this.#destroyed.set(clusterId, controller);
    return controller.signal;
  }

  /** Cancels the cluster's operation in this window and waits until it has ended. */
  async cancel(clusterId: string, cancelled: Error): Promise<void> {
    if (isCancelledByDestroy(cancelled)) {
      this.#destroyed.get(clusterId)?.abort(cancelled);
      this.#destroyed.delete(clusterId);
    }
    this.#beside.get(clusterId)?.forEach((controller) => controller.abort(cancelled));
    const running = this.#running.get(clusterId);
    if (running !== undefined) {
      running.controller.abort(cancelled);
      await running.settled;
    }
  }

  /** @throws ClusterError locked while another operation runs on the cluster, in any window */
  async run<T>(
    clusterId: string,
    options: { readonly activity: Activity; readonly signal: AbortSignal },
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    options.signal.throwIfAborted();
    const lock = await acquireLock(this.lockFileOf(clusterId), this.nameOf(clusterId), options.activity);
    const controller = new AbortController();
    let settle: () => void = () => undefined;
    const settled = new Promise<void>((resolve) => (settle = resolve));
    this.#running.set(clusterId, { activity: options.activity, controller, settled });
    this.onChange(clusterId);
    try {
      const signal = AbortSignal.any([options.signal, controller.signal]);
      // Dozens of parallel calls listen to this signal, such as the check of eight ports on nine nodes.
      setMaxListeners(0, signal);
      return await work(signal);
    } finally {
      this.#running.delete(clusterId);
      await lock.release();
      settle();
      this.onChange(clusterId);
    }
  }

  /**
   * Runs work that is allowed during another operation, such as powering on a node that a setup waits for. It must not
   * change the journal. @throws ClusterError locked during a destroy
   */
  async beside<T>(clusterId: string, signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    signal.throwIfAborted();
    const file = this.lockFileOf(clusterId);
    if ((this.activityOf(clusterId) ?? (await lockedFor(file))) === 'destroying') {
      throw busy(this.nameOf(clusterId), 'destroying', this.#running.has(clusterId));
    }
    const controller = new AbortController();
    const controllers = this.#beside.get(clusterId) ?? new Set();
    this.#beside.set(clusterId, controllers.add(controller));
    try {
      return await work(AbortSignal.any([signal, controller.signal]));
    } finally {
      controllers.delete(controller);
    }
  }

  /** Cancels all operations when the window closes. They can be resumed. */
  dispose(): void {
    for (const id of [...this.#running.keys(), ...this.#beside.keys()]) {
      void this.cancel(id, new DOMException('The window was closed.', 'AbortError'));
    }
  }
}

/** For work that must not stop in the middle: only Destroy Cluster ends it. */
export function untilDestroyed<R extends Run>(run: R): R {
  const end = new AbortController();
  const endIfDestroyed = (): void => {
    if (isCancelledByDestroy(run.signal.reason)) end.abort(run.signal.reason);
  };
  if (run.signal.aborted) endIfDestroyed();
  else run.signal.addEventListener('abort', endIfDestroyed, { once: true });
  return { ...run, signal: AbortSignal.any([end.signal, ...(run.destroyed === undefined ? [] : [run.destroyed])]) };
}
