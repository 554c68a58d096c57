import { TURN, type Purpose } from '../../../protocol/upkeep';
import { messageOf } from '../../../core/model/errors';
import { nodeNamed } from '../../../core/ssh/nodes';
import { waitFor, waitForValue } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import { untilDestroyed } from '../../../core/steps/runningOperations';
import type { Run } from '../../../core/ports/step';
import { callCluster } from '../client';
import { joinNames } from '../../../core/model/format';

/** Another node may be installing its updates. */
const TURN_MS = 30 * 60_000;
/** Long enough for an election. */
const END_MS = 40_000;

/**
 * Only one node may go down at a time. This waits for the node's turn, and runs `work`. `drain` moves the node's processes away, and
 * waits until they have moved.
 */
export async function inTurn(
  run: Run,
  name: string,
  purpose: Purpose,
  work: (drain: () => Promise<void>) => Promise<void>,
): Promise<void> {
  const turn = { address: nodeNamed(run, name).privateAddress ?? '', purpose, drains: false };
  let reason = 'the cluster does not answer';
  const ask = async () => {
    const answer = await callCluster(run, 'takeTurn', turn);
    if (answer.waitsFor !== undefined) run.report(`Waiting: ${(reason = answer.waitsFor)}`);
    return answer;
  };
  const wait = (timeoutMs: number) => ({
    timeoutMs,
    maxWaitMs: 1_000,
    message: () => `${name} was not drained within ${timeoutMs / 60_000} minutes: ${reason}. ${tryAgain(run)}`,
  });
  const isDrained = async (): Promise<boolean> => {
    const { waitsFor, appsWithRuns = [] } = await ask();
    if (waitsFor === undefined && appsWithRuns.length > 0) {
      const warning = `A scheduled job of ${joinNames(appsWithRuns)} is still running on ${name}, and will be interrupted`;
      run.report(warning);
      run.log.warn(`${run.clusterId}: ${warning}. Use Run Scheduled Job Now to repeat it.`);
    }
    return waitsFor === undefined;
  };
  const drain = (): Promise<void> => {
    turn.drains = true;
    return waitFor(run, isDrained, wait(TURN.drainMs));
  };

  const ended = new AbortController();
  let renewing: Promise<void> | undefined;
  try {
    await waitFor(run, async () => (await ask()).purposes.length > 0, wait(TURN_MS));
    renewing = (async () => {
      for (;;) {
        await run.provider.clock.sleep(TURN.renewMs, ended.signal);
        await callCluster(run, 'takeTurn', turn).catch(() => undefined);
      }
    })().catch(() => undefined);
    await work(drain);
  } finally {
    ended.abort();
    await renewing;
    const after = untilDestroyed(run);
    await waitForValue(after, () => callCluster(after, 'endTurn', turn), {
      timeoutMs: END_MS,
      message: 'The cluster does not answer.',
    }).catch((error: unknown) =>
      run.log.warn(`${run.clusterId}: The leader will end the drain of ${name}. ${messageOf(error)}`),
    );
  }
}
