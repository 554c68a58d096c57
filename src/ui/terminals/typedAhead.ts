const MAX_LENGTH = 64 * 1024;

/** Keeps what is typed into a terminal before its shell is there. */
export class TypedAhead {
  /** Undefined if the input exceeded the limit. Half of a pasted script must not run. */
  #text: string | undefined = '';

  /** Ctrl+C takes back what was typed, as in a shell. */
  add(text: string): void {
    const after = text.lastIndexOf('\x03') + 1;
    const before = after > 0 ? '' : this.#text;
    this.#text =
      before === undefined || before.length + text.length > MAX_LENGTH ? undefined : before + text.slice(after);
  }

  /** Returns the text once. */
  take(): string {
    const text = this.#text ?? '';
    this.#text = '';
    return text;
  }
}
