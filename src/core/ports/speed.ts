import type { Disposable } from './disposable';

/** How many times faster than real time the provider's time runs; `max`: it jumps to the next event. */
export type Speed = number | 'max';

/** The speed of simulated time. Only practice clouds have one. */
export interface SpeedApi {
  /** As last announced by the practice cloud. Undefined while it is not open. */
  current(): Speed | undefined;
  /** The speed that is really reached while the computer is too busy for `current`. 0: time stands still. */
  slowedTo?(): number | undefined;
  /** Timers and leases keep their remaining time. */
  change(speed: Speed, signal?: AbortSignal): Promise<void>;
  /** Also called when another window has changed it. */
  onDidChange(listener: () => void): Disposable;
}
