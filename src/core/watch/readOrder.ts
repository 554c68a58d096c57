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
