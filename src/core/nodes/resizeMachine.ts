/** The provider's part of Resize Nodes. The machine's state decides each step, because any reply can be lost. */
import type { Machine } from '../model/machines/cloud';
import { ClusterError, ignoring } from '../model/errors';
import { vendorWord } from '../model/machines/providers';
import { waitFor, waitForValue } from '../steps/poll';
import { tryAgain } from '../steps/tryAgain';
import type { Run } from '../ports/step';
import { effect } from '../provision/account';
import { describeCause, ensurePoweredOff, machineOf } from '../provision/powerSteps';

const SHUTDOWN_MS = 3 * 60_000;
/** A resize may copy the disk to another host. */
const RESIZE_MS = 60 * 60_000;
const LOST_REPLY_MS = 60_000;

const untilResized = (run: Run, name: string) => ({
  timeoutMs: RESIZE_MS,
  message: `${vendorWord(run.journal.data.spec)} is still working on ${name} after an hour. ${tryAgain(run)}`,
});

/** The provider refuses an action while another is pending. */
export const waitUntilUnlocked = (run: Run, name: string): Promise<Machine> =>
  waitForValue(
    run,
    () => machineOf(run, name).then((machine) => (machine.isLocked ? undefined : machine)),
    untilResized(run, name),
  );

/** Cuts the power if the system does not shut down by itself. */
export async function shutDown(run: Run, name: string): Promise<void> {
  const { id } = await machineOf(run, name);
  await effect(run, (signal) => run.provider.cloud.actOnMachine(id, 'shutdown', signal)).catch(
    ignoring('outcomeUnknown'),
  );
  const isOff = async (): Promise<boolean> => (await machineOf(run, name)).status === 'off';
  await waitFor(run, isOff, { timeoutMs: SHUTDOWN_MS, message: '' }).catch(ignoring('timedOut'));
  run.provider.nodes.forget(run.clusterId, name);
  await waitUntilUnlocked(run, name);
  await ensurePoweredOff(run, name);
}

/** The machine must be off, and stays off. */
export async function resizeMachine(run: Run, name: string, sizeSlug: string): Promise<void> {
  const { cloud, clock } = run.provider;
  const { id } = await waitUntilUnlocked(run, name);
  let unknown: ClusterError | undefined;
  const begun = await effect(run, async (signal) => await cloud.resizeMachine?.(id, sizeSlug, signal)).catch(
    (error: unknown) => {
      if (!ClusterError.is(error, 'outcomeUnknown')) throw error;
      unknown = error;
      return undefined;
    },
  );
  if (begun === undefined) await clock.sleep(LOST_REPLY_MS, run.signal);
  else
    await waitFor(
      run,
      async () => (await cloud.getAction?.(begun.id, run.signal))?.status !== 'in-progress',
      untilResized(run, name),
    );
  await waitUntilUnlocked(run, name);
  await waitFor(run, async () => (await machineOf(run, name)).sizeSlug === sizeSlug, {
    timeoutMs: LOST_REPLY_MS,
    message: `${vendorWord(run.journal.data.spec)} did not resize ${name}${describeCause(unknown)}. ${tryAgain(run)}`,
  });
}
