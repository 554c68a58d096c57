/** Chained tracebacks can have hundreds of lines. */
export const CAUSE_LINES = 1_000;

/** Even with every character escaped, an error with these lines stays below the longest event that clients read. */
const MAX_CHARACTERS = 256_000;

/** The end of an output, for an error. It is long, because compilers and stack traces print hundreds of lines after the cause. */
export class LastLines {
  readonly lines: string[] = [];
  #characters = 0;

  add(text: string): void {
    this.lines.push(text);
    this.#characters += text.length;
    while (this.lines.length > CAUSE_LINES || this.#characters > MAX_CHARACTERS)
      this.#characters -= this.lines.shift()?.length ?? 0;
  }
}
