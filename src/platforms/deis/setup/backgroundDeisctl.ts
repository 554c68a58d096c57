import { ClusterError } from '../../../core/model/errors';
import { exitFailure } from '../../../core/ssh/command';
import { followJournal } from '../../../core/ssh/journalctl';
import { withNode } from '../../../core/ssh/nodes';
import { isRunning, systemctl } from '../../../core/ssh/systemctl';
import type { Disposable } from '../../../core/ports/host';
import type { Run } from '../../../core/ports/step';
import { DEISCTL } from '../bases/deisctl/installDeisctl';
import { createDeisctlReader, type DeisctlEvent } from '../clients/deisctl';
import type { FleetMachine } from '../model/units';
import { onNodeWithDeisctl } from './deisctlStep';

/**
 * Long work runs as a transient systemd unit on a node, so that it continues when the window closes and any window can
 * follow it. Whether the work is done is read from fleet, not from this unit.
 */
export type DeisctlState = 'running' | 'ended' | 'unreachable';

/**
 * The state of the unit, whichever window started it. On a node that does not answer, it may still run. Once fleet has
 * dropped the node, the unit counts as ended, because a second deisctl beside it does no harm.
 */
export async function deisctlState(run: Run, unit: string, machines: readonly FleetMachine[]): Promise<DeisctlState> {
  const { job, nodes } = run.journal.data;
  const address = nodes.find(({ name }) => name === job?.node)?.privateAddress;
  if (job?.unit !== unit || !machines.some(({ primaryIp }) => primaryIp === address)) {
    return 'ended';
  }
  try {
    const isUp = await withNode(run, job.node, (node) => isRunning(node, `${unit}.service`, run.signal));
    return isUp ? 'running' : 'ended';
  } catch (error) {
    run.signal.throwIfAborted();
    if (ClusterError.is(error, 'sshUnreachable', 'sshClosed')) {
      return 'unreachable';
    }
    throw error;
  }
}

/** Starts deisctl in the unit, on a node that has it. Options come last: deisctl ignores one before the verb's target. */
export const startDeisctl = (
  run: Run,
  { unit, args }: { readonly unit: string; readonly args: readonly string[] },
): Promise<void> =>
  onNodeWithDeisctl(run, async (node) => {
    const { signal } = run;
    await run.journal.change((journal) => void (journal.job = { unit, node: node.endpoint.name }));
    // A failed transient unit keeps its name until it is reset.
    await node.exec(systemctl.resetFailed(`${unit}.service`), { signal });
    const command = systemctl.run(unit, '--setenv=HOME=/root', DEISCTL, ...args);
    const result = await node.exec(command, { signal });
    if (result.exitCode !== 0 && !(await isRunning(node, `${unit}.service`, signal))) {
      throw exitFailure(node, command, result);
    }
  });

/**
 * Follows the log of deisctl on its node, from any window. Losing the log is not an error: whether the work is done is
 * read from fleet. The line "Done." only ends a pause early.
 */
export class DeisctlFollower implements Disposable {
  #following: AbortController | undefined;
  #pause: AbortController | undefined;

  constructor(
    private readonly run: Run,
    private readonly unit: string,
  ) {}

  /** Follows the unit on the node that the journal names. `isRestarted`: the unit was started again. */
  follow(isRestarted = false): void {
    if (this.#following === undefined || isRestarted) {
      this.#following?.abort();
      this.#following = new AbortController();
      void this.#read(this.#following.signal);
    }
  }

  async #read(following: AbortSignal): Promise<void> {
    const { job } = this.run.journal.data;
    if (job?.unit !== this.unit) {
      return;
    }
    const reader = createDeisctlReader();
    // Read only new lines, because an earlier unit of that name may have printed "Done.".
    const command = followJournal(`${this.unit}.service`, 0, 'cat');
    const onStdout = (text: string): void => reader.push(text).forEach((event) => this.#handle(event));
    const signal = AbortSignal.any([this.run.signal, following]);
    try {
      await withNode(this.run, job.node, (node) => node.exec(command, { signal, timeoutMs: Infinity, onStdout }));
    } catch (error) {
      this.run.log.debug(`Stopped following ${this.unit}: ${String(error)}`);
    }
  }

  #handle(event: DeisctlEvent): void {
    if (event.kind === 'problem') {
      this.run.log.warn(`deisctl: ${event.text}`);
    } else if (event.kind === 'done') {
      this.#pause?.abort();
    }
  }

  /** Waits on the provider's clock, and ends early when deisctl is done. */
  async pause(ms: number): Promise<void> {
    const { provider, signal } = this.run;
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
