interface Read<T> {
  readonly result: Promise<T>;
  /** It began before something changed. A read that still waits for its turn is never outdated. */
  state: 'waiting' | 'current' | 'outdated';
}

/** Runs one read at a time for each key. Callers share the running read, so that a slow node does not collect calls. */
export class SharedReads<T = void> {
  readonly #last = new Map<string, Read<T>>();

  /** Later callers no longer share the read that runs now. They share one that follows. Without a key: all reads. */
  expire(key?: string): void {
    for (const read of key === undefined ? this.#last.values() : [this.#last.get(key)]) {
      if (read?.state === 'current') read.state = 'outdated';
    }
  }

  run(key: string, task: () => Promise<T>): Promise<T> {
    const last = this.#last.get(key);
    if (last !== undefined && last.state !== 'outdated') {
      return last.result;
    }
    const begin = (): Promise<T> => {
      read.state = 'current';
      return task();
    };
    const read: Read<T> = {
      state: last === undefined ? 'current' : 'waiting',
      result: (last === undefined ? task() : last.result.then(begin, begin)).finally(() => {
        if (this.#last.get(key) === read) this.#last.delete(key);
      }),
    };
    this.#last.set(key, read);
    return read.result;
  }
}

/** Keeps a late answer from replacing the answer to a later call. */
export class ReadOrder {
  #begun = 0;
  #newest = 0;

  /** Call the result when the answer arrives. It returns false if a later read has answered first. */
  begin(): () => boolean {
    const number = ++this.#begun;
    return () => (this.#newest = Math.max(this.#newest, number)) === number;
  }
}
