import type { Disposable } from '../ports/host';

/** Runs a loop from the first call of `watch` until the last of its handles is disposed. */
export class WatchedLoop implements Disposable {
  #watchers = 0;
  #loop: AbortController | undefined;

  constructor(private readonly run: (signal: AbortSignal) => Promise<void>) {}

  get isRunning(): boolean {
    return this.#loop !== undefined;
  }

  watch(): Disposable {
    this.#watchers += 1;
    if (this.#loop === undefined) {
      this.#loop = new AbortController();
      void this.run(this.#loop.signal);
    }
    let isOver = false;
    return {
      dispose: () => {
        if (!isOver) this.#watchers -= 1;
        isOver = true;
        if (this.#watchers === 0) this.dispose();
      },
    };
  }

  /** Stops the loop, also while there are watchers. */
  dispose(): void {
    this.#loop?.abort();
    this.#loop = undefined;
  }
}
