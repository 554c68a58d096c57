import type { OutageWords } from '../model/machines/outage';
import { ensureSameAccount } from '../provision/account';
import { actionStep } from '../provision/powerSteps';
import { ClusterError, messageOf } from '../model/errors';
import { nodeNamed } from '../ssh/nodes';
import { runPlan } from '../steps/runPlan';
import { Stopwatch } from '../steps/stopwatch';
import type { Run, Step } from '../ports/step';

/** A power-off that was requested takes effect seconds later. Until then the machine looks as if it stays on. */
const PENDING_MS = 60_000;
const POLL_MS = 1_000;

/** A node that could not be powered on, and why. */
export interface LeftOff {
  readonly name: string;
  readonly error: unknown;
}

/** Its machine was deleted, so no later try can power it on. */
const isGone = ({ error }: LeftOff): boolean => ClusterError.is(error, 'notFound');

/** The names of the nodes that a later try may power on. */
export const findStillOff = (left: readonly LeftOff[]): string[] =>
  left.flatMap((each) => (isGone(each) ? [] : [each.name]));

/**
 * Powers all nodes of a drill on, also those whose power-off is still pending. `off` are those whose power-off is known to have
 * completed. Resolves with the nodes that are not on.
 */
export async function restorePower(
  run: Run,
  nodes: readonly string[],
  off: ReadonlySet<string> = new Set(),
): Promise<LeftOff[]> {
  const results = await Promise.all(
    nodes.map(async (name): Promise<LeftOff | undefined> => {
      try {
        if (!off.has(name)) await waitForPendingPowerOff(run, name);
        await powerOn(run, name);
        return undefined;
      } catch (error) {
        return { name, error };
      }
    }),
  );
  return results.filter((left) => left !== undefined);
}

export const runQuietly = (steps: readonly Step[], run: Run): Promise<void> =>
  runPlan(steps, run, { ownsSteps: false, onProgress: () => undefined, explain: ensureSameAccount });

async function powerOn(run: Run, name: string): Promise<void> {
  const steps = [actionStep(name, 'power_on')]; // Without waiting until it has booted.
  try {
    await runQuietly(steps, run);
  } catch (error) {
    if (!ClusterError.is(error, 'cloudRefused')) throw error;
    // The vendor refuses an action while another one is pending, which may be the power-on that was cancelled.
    await run.provider.clock.sleep(PENDING_MS, run.signal);
    await runQuietly(steps, run);
  }
}

/** Retries may have requested the power-off until right before the drill was stopped, so the time counts from now. */
async function waitForPendingPowerOff(run: Run, name: string): Promise<void> {
  const { clock, cloud } = run.provider;
  const { instanceId } = nodeNamed(run, name);
  const stopwatch = new Stopwatch(clock);
  while (instanceId !== undefined && stopwatch.elapsedMs < PENDING_MS) {
    const machine = await cloud.getMachine(instanceId, run.signal);
    if (machine?.status !== 'active') return;
    await clock.sleep(POLL_MS, run.signal);
  }
}

/** `deis-2 and deis-4 are powered on again.`, with the nodes that are not. */
export function describeRestoredPower(nodes: readonly string[], left: readonly LeftOff[], words: OutageWords): string {
  const on = nodes.filter((name) => !left.some((each) => each.name === name));
  return [
    ...(on.length === 0 ? [] : [`${on.join(' and ')} ${on.length === 1 ? 'is' : 'are'} ${words.started} again.`]),
    ...left.map((each) => {
      const reason = messageOf(each.error);
      return isGone(each) ? reason : `${each.name} is still ${words.stopped}: ${reason} ${words.advice}`;
    }),
  ].join(' ');
}
