import * as vscode from 'vscode';
import { Row } from '../rows/row';

/** Changes within this time are shown together. */
const DEBOUNCE_MS = 80;

/**
 * Sends VS Code one refresh at a time. VS Code queues refreshes without a limit, and each waits for the editor. In a slow editor, the
 * change of a quiet cluster would wait for minutes behind those of a busy one.
 *
 * No event tells when a refresh has ended. But `reveal` waits for all refreshes, also for those that VS Code ignores, before it asks
 * for its row's parent. So each refresh is followed by a `reveal` of a marker, and the question for its parent is the signal.
 */
export class Redraws implements vscode.Disposable {
  readonly #changed = new vscode.EventEmitter<Row[] | undefined>();
  /** The refresh that has not ended. */
  #running: { readonly marker: Row; end(): void } | undefined;
  /** Tells those who wait for the next refresh that it has ended. Undefined: none is wanted. */
  #waiting: (() => void)[] | undefined;
  #timer: NodeJS.Timeout | undefined;

  readonly event = this.#changed.event;

  constructor(
    /** Is called only while VS Code draws nothing, so its answer is never outdated by waiting. */
    private readonly findChanges: () => Row[] | 'all',
    private readonly reveal: (marker: Row) => Thenable<void>,
  ) {}

  /** `onDrawn` is called when VS Code has drawn the present state. */
  request(onDrawn?: () => void): void {
    this.#waiting ??= [];
    if (onDrawn !== undefined) this.#waiting.push(onDrawn);
    if (this.#running === undefined) this.#timer ??= setTimeout(() => this.#send(), DEBOUNCE_MS);
  }

  /** Only top rows are revealed. A marker gets no answer, so VS Code neither shows it nor logs that it is missing. */
  parentOf(row: Row): Promise<never> | undefined {
    if (row !== this.#running?.marker) return undefined;
    this.#running.end();
    return new Promise(() => undefined);
  }

  dispose(): void {
    this.#waiting = undefined;
    clearTimeout(this.#timer);
    this.#changed.dispose();
  }

  #send(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    this.#timer = undefined;
    const changes = this.findChanges();
    const marker = new Row({ id: 'marker', label: '' });
    const end = (): void => {
      if (this.#running?.marker !== marker) return;
      this.#running = undefined;
      for (const onDrawn of waiting) onDrawn();
      if (this.#waiting !== undefined) this.request();
    };
    this.#running = { marker, end };
    if (changes !== 'all' && changes.length === 0) {
      end();
      return;
    }
    this.#changed.fire(changes === 'all' ? undefined : changes);
    // An editor that gives up without asking must not stop the tree.
    this.reveal(marker).then(end, end);
  }
}
