import type * as vscode from 'vscode';
import type { CommandTerminal } from '../../core/ports/apps';
import { ClusterError, isCancelled } from '../../core/model/errors';
import type { ShellChannel } from '../../core/ports/nodeConnection';
import type { OperationContext } from '../../core/model/cluster/requests';
import { BaseTerminal, CTRL_C, isCloseKey, TypedAhead } from './baseTerminal';

/** The terminal of one command in an app. Closing it ends the command. It never runs the command again. */
export class AppCommandTerminal extends BaseTerminal implements vscode.Pseudoterminal, CommandTerminal {
  readonly #cancel = new AbortController();

  size = { columns: 80, rows: 24 };
  #shell: ShellChannel | undefined;
  readonly #typed = new TypedAhead();
  #hasEnded = false;
  #onOpen: () => void = () => undefined;
  /** VS Code drops output that is written before the terminal has opened. */
  readonly #opened = new Promise<void>((resolve) => (this.#onOpen = resolve));

  /** `work` resolves with the exit code. Its error is shown and thrown again, except for a lost connection, which concerns only this terminal. */
  async run(work: (context: OperationContext) => Promise<number>): Promise<void> {
    await this.#opened;
    try {
      this.#cancel.signal.throwIfAborted();
      const exitCode = await work({ signal: this.#cancel.signal, report: (text) => this.note(text) });
      this.#end(`The command exited with code ${exitCode}.`);
    } catch (error) {
      if (this.#shell !== undefined && ClusterError.is(error, 'sshClosed')) {
        this.#end(`${error.message} This session has ended. Run the command again to start a new one.`);
        return;
      }
      this.#end(isCancelled(error) || !(error instanceof Error) ? 'Cancelled.' : error.message);
      throw error;
    }
  }

  attach(shell: ShellChannel): void {
    this.#shell = shell;
    shell.resize(this.size.columns, this.size.rows); // The size may have changed while connecting.
    shell.onData((text) => this.write(text));
    const typed = this.#typed.take();
    if (typed !== '') shell.write(typed);
  }

  open(size: vscode.TerminalDimensions | undefined): void {
    if (size !== undefined) this.setDimensions(size);
    this.#onOpen();
  }

  override close(): void {
    this.#cancel.abort();
    this.#onOpen();
    super.close();
  }

  setDimensions({ columns, rows }: vscode.TerminalDimensions): void {
    this.size = { columns, rows };
    this.#shell?.resize(columns, rows);
  }

  handleInput(text: string): void {
    if (this.#shell !== undefined) this.#shell.write(text);
    else if (this.#hasEnded && (text === '\r' || isCloseKey(text))) this.exit();
    else if (text === CTRL_C) this.#cancel.abort();
    else this.#typed.add(text);
  }

  #end(message: string): void {
    this.#shell = undefined;
    this.#hasEnded = true;
    this.noteOnNewLine(`${message} Press Enter to close the terminal.`);
  }
}
