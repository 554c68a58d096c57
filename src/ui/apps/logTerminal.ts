import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { ClusterError } from '../../core/model/errors';
import type { Operator } from '../../core/operator';
import type { Log } from '../../core/ports/host';
import { appCommand } from '../calls/frames';
import { BaseTerminal, isCloseKey } from '../terminals/baseTerminal';
import { openClusterTerminal } from '../terminals/clusterTerminal';
import { printable } from '../../core/parse/printable';

/** Between two reads, or two attempts. */
const INTERVAL_MS = 2_000;
export const LOG_LINES = 500;

interface Options {
  readonly operator: Pick<Operator, 'apps'>;
  readonly clusterId: string;
  readonly app: string;
  readonly log: Log;
}

/** Shows the log of an app and what is added to it, until the terminal is closed. */
export class LogTerminal extends BaseTerminal implements vscode.Pseudoterminal {
  readonly #end = new AbortController();
  #hasRead = false;
  /** Shown once, not at each attempt. */
  #problem: string | undefined;

  constructor(private readonly options: Options) {
    super();
  }

  open(): void {
    this.note(`Following the log of ${this.options.app}. Press Ctrl+C to stop.`);
    void this.#follow();
  }

  override close(): void {
    this.#end.abort();
    super.close();
  }

  handleInput(text: string): void {
    if (isCloseKey(text)) this.exit();
  }

  async #follow(): Promise<void> {
    const { signal } = this.#end;
    const { operator, clusterId, app } = this.options;
    const follow = operator.apps.followLogs(clusterId, app, LOG_LINES);
    while (!signal.aborted) {
      await follow(signal, (lines) => this.#show(lines)).catch((error: unknown) => this.#explain(error));
      await sleep(INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  #show(lines: readonly string[]): void {
    if (lines.length === 0 && !this.#hasRead) this.note('No lines yet.');
    if (lines.length > 0) this.write(lines.map((line) => `${printable(line)}\x1b[0m\r\n`).join(''));
    this.#hasRead = true;
    this.#problem = undefined;
  }

  #explain(error: unknown): void {
    const { app, log } = this.options;
    if (this.#end.signal.aborted) return;
    if (ClusterError.is(error, 'notFound')) {
      this.note(`The app ${app} no longer exists.`);
      this.#end.abort();
      return;
    }
    log.debug(`Can't read the log of ${app}: ${String(error)}`);
    const message = ClusterError.is(error) ? error.message : `Can't read the log of ${app}.`;
    if (message !== this.#problem) this.note(`${message} Trying again …`);
    this.#problem = message;
  }
}

/** Follows the log in a terminal. An API caller gets the last lines. */
export const showLogs = appCommand(
  { verb: 'show the logs of', allow: ['lines'] },
  async ({ core: operator, cluster, app }, call, services) => {
    if (call.by === 'apiCaller') {
      const lines = call.args.integer('lines', { min: 1, max: 10_000, fallback: LOG_LINES });
      return await operator.apps.readLogs(cluster.id, app, lines, new AbortController().signal);
    }
    const pty = new LogTerminal({ operator, clusterId: cluster.id, app, log: services.log });
    const options = { name: `${app} log`, pty, iconPath: new vscode.ThemeIcon('output') };
    openClusterTerminal(operator, { clusterId: cluster.id }, options);
    return undefined;
  },
);
