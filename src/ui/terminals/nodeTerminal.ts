import type * as vscode from 'vscode';
import { ClusterError, isCancelled } from '../../core/model/errors';
import type { Operator } from '../../core/operator';
import type { Disposable, Log } from '../../core/ports/host';
import type { NodeConnection, ShellChannel } from '../../core/ports/nodeConnection';
import { BaseTerminal, isCloseKey, TypedAhead } from './baseTerminal';

export interface NodeTerminalOptions {
  readonly operator: Pick<Operator['nodes'], 'connect'>;
  readonly clusterId: string;
  readonly nodeName: string;
  readonly log: Log;
  /** Runs instead of a shell. */
  readonly command?: readonly string[];
  /** If the node sends no output for this long after input, the terminal checks whether it still responds. */
  readonly silenceMs?: number;
}

const SILENCE_MS = 4_000;
/** In provider time. The adapter waits at least two real seconds. */
const PROBE_TIMEOUT_MS = 5_000;

type Phase = 'connecting' | 'open' | 'ended';

/** A shell on a node. Reports when the node stops responding, and reconnects on Enter. */
export class NodeTerminal extends BaseTerminal implements vscode.Pseudoterminal {
  #size = { columns: 80, rows: 24 };
  #phase: Phase = 'connecting';
  readonly #typed = new TypedAhead();
  #attempt = new AbortController();
  #connection: NodeConnection | undefined;
  #shell: ShellChannel | undefined;
  #closeListener: Disposable | undefined;
  #silenceTimer: NodeJS.Timeout | undefined;
  #isUnresponsive = false;

  constructor(private readonly options: NodeTerminalOptions) {
    super();
  }

  open(size: vscode.TerminalDimensions | undefined): void {
    if (size !== undefined) this.#size = { columns: size.columns, rows: size.rows };
    void this.#connect();
  }

  override close(): void {
    this.#attempt.abort();
    this.#release();
    super.close();
  }

  setDimensions({ columns, rows }: vscode.TerminalDimensions): void {
    this.#size = { columns, rows };
    this.#shell?.resize(columns, rows);
  }

  handleInput(text: string): void {
    if (this.#phase === 'open') {
      this.#shell?.write(text);
      this.#startSilenceTimer();
    } else if (this.#phase === 'connecting') {
      this.#typed.add(text);
    } else if (text.includes('\r')) {
      void this.#connect();
    } else if (isCloseKey(text)) {
      this.exit();
    }
  }

  async #connect(): Promise<void> {
    const { operator, clusterId, nodeName, log, command } = this.options;
    const attempt = new AbortController();
    this.#attempt = attempt;
    this.#phase = 'connecting';
    this.note(`Connecting to ${nodeName} …`);
    try {
      const connection = await operator.connect(clusterId, nodeName, attempt.signal);
      this.#connection = connection;
      const shell = await connection.openShell(this.#size, command);
      if (attempt.signal.aborted) {
        shell.dispose(); // The terminal was closed while connecting.
        connection.dispose();
        return;
      }
      this.#attach(connection, shell);
    } catch (error) {
      if (isCancelled(error) || attempt.signal.aborted) {
        this.#release();
        return;
      }
      log.warn(`Could not open a terminal on ${nodeName}: ${String(error)}`);
      this.#end(ClusterError.is(error) ? error.message : `Can't connect to ${nodeName}.`);
    }
  }

  #attach(connection: NodeConnection, shell: ShellChannel): void {
    this.#shell = shell;
    this.#phase = 'open';
    this.#isUnresponsive = false;
    shell.resize(this.#size.columns, this.#size.rows); // The size may have changed while connecting.
    shell.onData((text) => this.#onData(text));
    shell.onExit((exitCode, reason) => this.#onExit(shell, exitCode, reason));
    this.#closeListener = connection.onClose(() => this.#onExit(shell, undefined));
    const typed = this.#typed.take();
    if (typed !== '') this.handleInput(typed);
  }

  #onData(text: string): void {
    clearTimeout(this.#silenceTimer);
    this.#silenceTimer = undefined;
    if (this.#isUnresponsive) {
      this.#isUnresponsive = false;
      this.noteOnNewLine(`${this.options.nodeName} is responding again.`);
    }
    this.write(text);
  }

  #onExit(shell: ShellChannel, exitCode: number | undefined, reason?: string): void {
    if (this.#shell !== shell) {
      return; // An older shell, or the second event for the same exit.
    }
    const { nodeName } = this.options;
    this.#end(
      exitCode === undefined
        ? `Connection to ${nodeName} lost${reason === undefined ? '' : `: ${reason}`}.`
        : `The ${this.options.command === undefined ? 'shell' : 'command'} on ${nodeName} exited with code ${exitCode}.`,
    );
  }

  #end(message: string): void {
    this.#release();
    this.#phase = 'ended';
    this.#typed.take(); // It must not run by surprise when the user reconnects much later.
    this.noteOnNewLine(`${message} Press Enter to reconnect or Ctrl+D to close the terminal.`);
  }

  /** When a node loses power, its SSH session does not end. Only the missing output shows it. */
  #startSilenceTimer(): void {
    this.#silenceTimer ??= setTimeout(() => void this.#probe(), this.options.silenceMs ?? SILENCE_MS);
  }

  async #probe(): Promise<void> {
    this.#silenceTimer = undefined;
    const { nodeName } = this.options;
    const connection = this.#connection;
    if (connection === undefined || this.#isUnresponsive) {
      return;
    }
    try {
      // No output may also mean that a command is busy, so run another one.
      await connection.exec(['true'], { timeoutMs: PROBE_TIMEOUT_MS, signal: this.#attempt.signal });
    } catch (error) {
      if (isCancelled(error) || this.#connection !== connection || this.#phase !== 'open') {
        return;
      }
      this.#isUnresponsive = true;
      this.noteOnNewLine(`${nodeName} is not responding. Your input is sent when it responds again.`);
    }
  }

  #release(): void {
    clearTimeout(this.#silenceTimer);
    this.#silenceTimer = undefined;
    this.#closeListener?.dispose();
    const connection = this.#connection;
    const shell = this.#shell;
    this.#closeListener = undefined;
    this.#connection = undefined;
    this.#shell = undefined;
    shell?.dispose();
    connection?.dispose(); // Only releases it: the SSH connection is shared.
  }
}
