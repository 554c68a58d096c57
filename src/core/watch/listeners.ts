import type { Disposable } from '../ports/host';

/** The subscribers of one event. */
export class Listeners<T = void> {
  readonly #entries = new Set<{ readonly listener: (value: T) => void }>();

  readonly add = (listener: (value: T) => void): Disposable => {
    const entry = { listener };
    this.#entries.add(entry);
    return { dispose: () => this.#entries.delete(entry) };
  };

  readonly notify = (value: T): void => this.#entries.forEach(({ listener }) => listener(value));
}
