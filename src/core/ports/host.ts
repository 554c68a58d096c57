export interface Disposable {
  dispose(): void;
}

/** The provider's time: real, or scaled by the practice cloud's announced speed. */
export interface Clock {
  /** Milliseconds since the epoch. */
  now(): number;
  /** Rejects with the signal's reason when aborted; the timer is cleared. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** A deadline for one network call: `ms` of provider time, but at least four real seconds. */
  deadline(ms: number, signal?: AbortSignal): Deadline;
  /** Asks the provider for its time, where `now()` is only an estimate. Absent: `now()` is exact. */
  resync?(signal: AbortSignal): Promise<void>;
  /**
   * Waits for `ms` real milliseconds in which a simulated provider could answer: longer while the computer is too busy for it.
   * Resolves early when aborted. Absent: all real time counts.
   */
  waitForAnswer?(ms: number, signal: AbortSignal): Promise<void>;
  /** Like `AbortSignal.timeout`, but counts time as `waitForAnswer` does. Use it through `answerTimeout`. */
  timeout?(ms: number): AbortSignal;
  /** Until the handle is disposed, a simulated provider slows down as much as it takes to be observed every few of its seconds. */
  followClosely?(): Disposable;
  /** True while a simulated provider as a whole is unresponsive. A call that fails then says nothing about a node. */
  isHung?(): boolean;
}

export interface Deadline extends Disposable {
  readonly signal: AbortSignal;
  /** True if the deadline aborted the signal, and not the caller. */
  readonly hasPassed: boolean;
}

/** The redactor removes secrets from all lines before they are stored. */
export interface Log {
  debug(message: string): void;
  info(message: string): void;
  warn(message: string): void;
  error(message: string, error?: unknown): void;
}

/** VS Code's SecretStorage, or a map in tests. `secretKeys.ts` builds the keys. */
export interface SecretStore {
  get(key: string): Promise<string | undefined>;
  store(key: string, value: string): Promise<void>;
  delete(key: string): Promise<void>;
}
