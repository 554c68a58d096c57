/** Keeps a late answer from replacing the answer to a later call. */
export class ReadOrder {
  #begun = 0;
  #newest = 0;

  /** Resolves with undefined if a later read has answered first. */
  async run<T>(read: () => Promise<T>): Promise<T | undefined> {
    const number = ++this.#begun;
    const answer = await read();
    this.#newest = Math.max(this.#newest, number);
    return number === this.#newest ? answer : undefined;
  }
}
