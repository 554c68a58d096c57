import { invalidInput, isCancelled, messageOf } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { quorumSize } from '../model/quorum';
import { createsMachines } from '../model/machines/providers';
import type { Run } from '../ports/step';
import { answerTimeout } from '../steps/poll';
import { ensureSameAccount } from './account';
import type { Deletions } from './deletions';
import { findFirewall } from './firewall';
import { instanceIds, readMachines } from './readMachines';

/** The API may list a deleted machine for a moment. */
const RECHECK_MS = 3_000;
/** After a cancel, the user waits for this check. */
const CHECK_MS = 10_000;

const describePartlyDeleted = (isCertain = true): string =>
  `This cluster ${isCertain ? 'is' : 'may be'} partly deleted. Run Destroy Cluster again to finish.`;

/**
 * Saves the steps and the problem, to restore them when the destroy deletes nothing. Returns the ids of the machines that
 * must still exist then: the user may have deleted others before.
 */
export async function beginDestroy(run: Run, deletions: Deletions): Promise<readonly number[]> {
  const { journal } = run;
  const wasMarked = journal.data.isDestroying;
  // An earlier destroy may have deleted something, whatever this one does.
  if (wasMarked) deletions.result = 'unknown';
  const ids = wasMarked ? instanceIds(journal.data) : await findMachines(run).catch(() => instanceIds(journal.data));
  run.signal.throwIfAborted();
  await journal.change((data) => {
    if (!data.isDestroying) {
      data.beforeDestroy ??= { steps: data.steps, ...(data.problem === undefined ? {} : { problem: data.problem }) };
    }
    delete data.problem;
  });
  return ids;
}

/** After a failure or a cancel: restores the cluster if nothing was deleted, else marks it as partly deleted. */
export async function endFailedDestroy(
  run: Run,
  { result }: Deletions,
  { machines, error }: { readonly machines: readonly number[]; readonly error: unknown },
): Promise<void> {
  const { journal } = run;
  const isIntact = result === 'unknown' ? await hasDeletedNothing(run, machines) : result === 'none';
  if (isIntact === true) {
    await restore(run);
    return;
  }
  const reason = isCancelled(error) ? '' : ` ${messageOf(error)}`;
  await journal.change((data) => {
    // The steps of an unfinished destroy would look like a stopped setup.
    data.steps = [];
    data.isDestroying = true;
    data.problem = `${describePartlyDeleted(isIntact === false)}${reason}`;
  });
}

/**
 * A destroy deletes the machines first. Without machines, it begins with the firewall. Undefined if the account can't be
 * read.
 */
async function hasDeletedNothing(run: Run, machines: readonly number[]): Promise<boolean | undefined> {
  // The signal of a cancelled destroy would end the check.
  const check = { ...run, signal: answerTimeout(run.provider.clock, CHECK_MS) };
  return await isSeenTwice(check, async () => {
    const left = await findMachines(check);
    return machines.length > 0 ? machines.every((id) => left.includes(id)) : (await findFirewall(check)) !== undefined;
  }).catch(() => undefined);
}

/**
 * Refuses to set up a partly deleted cluster. If most of its machines still exist, it can be used, and is restored instead:
 * earlier versions marked clusters that had lost a machine before the destroy.
 * @throws ClusterError invalidInput
 */
export async function refusePartlyDeleted(run: Run): Promise<void> {
  const { data } = run.journal;
  const isUsable = async (): Promise<boolean> =>
    (await findMachines(run)).length >= quorumSize(run.journal.data.nodes.length);
  // The user's own servers always exist, so counting them does not show how much was undone.
  if (data.isDestroying && (!createsMachines(data.spec) || !(await isSeenTwice(run, isUsable)))) {
    throw invalidInput(describePartlyDeleted(), 'destroyCluster');
  }
  if (data.isDestroying || data.beforeDestroy !== undefined) {
    await restore(run);
  }
}

async function restore({ journal }: Run): Promise<void> {
  await journal.change((data) => {
    const { steps, problem } = data.beforeDestroy ?? { steps: [] };
    data.isDestroying = false;
    data.steps = steps;
    delete data.beforeDestroy;
    delete data.problem;
    if (problem !== undefined) data.problem = problem;
  });
}

/** Checks the account first: with another team's token every machine looks deleted. */
async function isSeenTwice(run: Run, isSeen: () => Promise<boolean>): Promise<boolean> {
  await ensureSameAccount(run);
  if (!(await isSeen())) {
    return false;
  }
  await run.provider.clock.sleep(RECHECK_MS, run.signal);
  return await isSeen();
}

/** The ids of the cluster's machines that exist. A machine is locked while it is being deleted. */
const findMachines = async (run: Run): Promise<number[]> =>
  (await readMachines(run)).flatMap(({ id, isLocked }) => (isLocked ? [] : id));

/** The steps and the problem to show. Those of a destroy count only while it runs: its window may have been killed. */
export function shownState(journal: Journal, isBeingDestroyed: boolean): Pick<Journal, 'steps' | 'problem'> {
  if (isBeingDestroyed) {
    return journal;
  }
  if (journal.isDestroying) {
    return { steps: [], problem: journal.problem ?? describePartlyDeleted() };
  }
  return journal.beforeDestroy ?? journal;
}
