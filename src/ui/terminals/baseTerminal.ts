import * as vscode from 'vscode';

export const CTRL_C = '\x03';
const CTRL_D = '\x04';

export const isCloseKey = (input: string): boolean => input === CTRL_C || input === CTRL_D;

/** The output and the closing of a terminal that the extension writes to. */
export abstract class BaseTerminal {
  readonly #output = new vscode.EventEmitter<string>();
  readonly #closed = new vscode.EventEmitter<number>();
  readonly onDidWrite = this.#output.event;
  readonly onDidClose = this.#closed.event;

  close(): void {
    this.#output.dispose();
    this.#closed.dispose();
  }

  protected write(text: string): void {
    this.#output.fire(text);
  }

  /** Writes a line of the extension's own, dimmed to set it apart from the program's output. */
  protected note(text: string): void {
    this.write(`\x1b[2m${text}\x1b[22m\r\n`);
  }

  /** The same, after output that may have ended in the middle of a line. */
  protected noteOnNewLine(text: string): void {
    this.note(`\r\n${text}`);
  }

  protected exit(): void {
    this.#closed.fire(0);
  }
}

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
