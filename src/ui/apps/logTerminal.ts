import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { ClusterError } from '../../core/model/errors';
import type { Operator } from '../../core/operator';
import type { Log } from '../../core/ports/log';
import { newLines, printable } from './logLines';

/** The last lines are read again and again. */
const INTERVAL_MS = 2_000;
export const LOG_LINES = 500;

interface Options {
  readonly operator: Pick<Operator, 'apps'>;
  readonly clusterId: string;
  readonly app: string;
  readonly log: Log;
}

const dim = (text: string): string => `\x1b[2m${text}\x1b[22m\r\n`;

/** Shows the log of an app and what is added to it, until the terminal is closed. */
export class LogTerminal implements vscode.Pseudoterminal {
  readonly #output = new vscode.EventEmitter<string>();
  readonly #closed = new vscode.EventEmitter<number>();
  readonly #end = new AbortController();
  #shown: readonly string[] = [];
  #hasRead = false;
  /** Shown once, not at each attempt. */
  #problem: string | undefined;
  readonly onDidWrite = this.#output.event;
  readonly onDidClose = this.#closed.event;

  constructor(private readonly options: Options) {}

  open(): void {
    this.#output.fire(dim(`Following the log of ${this.options.app}. Press Ctrl+C to stop.`));
    void this.#follow();
  }

  close(): void {
    this.#end.abort();
    this.#output.dispose();
    this.#closed.dispose();
  }

  handleInput(text: string): void {
    if (text === '\x03' || text === '\x04') this.#closed.fire(0); // Ctrl+C or Ctrl+D
  }

  async #follow(): Promise<void> {
    const { signal } = this.#end;
    while (!signal.aborted) {
      await this.#readMore(signal);
      await sleep(INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #readMore(signal: AbortSignal): Promise<void> {
    const { operator, clusterId, app, log } = this.options;
    try {
      const text = await operator.apps.readLogs(clusterId, app, LOG_LINES, signal);
      signal.throwIfAborted();
      const lines = text.split('\n').filter((line) => line !== '');
      const added = newLines(this.#shown, lines);
      if (lines.length === 0 && !this.#hasRead) this.#output.fire(dim('No lines yet.'));
      this.#hasRead = true;
      if (added.length > 0) this.#output.fire(added.map((line) => `${printable(line)}\x1b[0m\r\n`).join(''));
      this.#shown = lines;
      this.#problem = undefined;
    } catch (error) {
      if (signal.aborted) return;
      if (ClusterError.is(error, 'notFound')) {
        this.#output.fire(dim(`There is no app ${app} any more.`));
        this.#end.abort();
        return;
      }
      log.debug(`Can't read the log of ${app}: ${String(error)}`);
      const message = ClusterError.is(error) ? error.message : `Can't read the log of ${app}.`;
      if (message !== this.#problem) this.#output.fire(dim(`${message} Trying again …`));
      this.#problem = message;
    }
  }
}
