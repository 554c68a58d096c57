import { createDeisctlReader, type DeisctlEvent } from '../clients/deisctl';
import type { Run } from '../../../core/ports/step';
import type { Disposable } from '../../../core/ports/disposable';
import { withNode } from '../../../core/nodes/nodes';
import { followJournal } from '../../../core/nodes/journalctl';

/**
 * Follows the log of a job on its node, from any window. Losing the log is not an error: whether the work is done is
 * read from fleet. The job's "Done." only ends a pause early.
 */
export class JobFollower implements Disposable {
  readonly #run: Run;
  readonly #unit: string;
  #following: AbortController | undefined;
  #pause: AbortController | undefined;

  constructor(run: Run, unit: string) {
    this.#run = run;
    this.#unit = unit;
  }

  /** Follows the job on the node that the journal names. `isRestarted`: the job was started again. */
  follow(isRestarted = false): void {
    if (this.#following === undefined || isRestarted) {
      this.#following?.abort();
      this.#following = new AbortController();
      void this.#read(this.#following.signal);
    }
  }

  async #read(following: AbortSignal): Promise<void> {
    const { job } = this.#run.journal.data;
    if (job?.unit !== this.#unit) {
      return;
    }
    const reader = createDeisctlReader();
    // Only new lines: an earlier job of that name may have printed "Done.".
    const command = followJournal(`${this.#unit}.service`, 0, 'cat');
    const onStdout = (text: string): void => reader.push(text).forEach((event) => this.#handle(event));
    const signal = AbortSignal.any([this.#run.signal, following]);
    try {
      await withNode(this.#run, job.node, (node) => node.exec(command, { signal, timeoutMs: Infinity, onStdout }));
    } catch (error) {
      this.#run.log.debug(`Stopped following ${this.#unit}: ${String(error)}`);
    }
  }

  #handle(event: DeisctlEvent): void {
    if (event.kind === 'problem') {
      this.#run.log.warn(`deisctl: ${event.text}`);
    } else if (event.kind === 'done') {
      this.#pause?.abort();
    }
  }

  /** Waits in provider time; ends early when the job is done. */
  async pause(ms: number): Promise<void> {
    const { provider, signal } = this.#run;
    const pause = new AbortController();
    const stop = (): void => pause.abort();
    signal.addEventListener('abort', stop, { once: true });
    this.#pause = pause;
    try {
      await provider.clock.sleep(ms, pause.signal);
    } catch (error) {
      signal.throwIfAborted();
      if (!pause.signal.aborted) {
        throw error;
      }
    } finally {
      signal.removeEventListener('abort', stop);
    }
  }

  dispose(): void {
    this.#following?.abort();
  }
}
