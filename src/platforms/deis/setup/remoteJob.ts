import { ClusterError } from '../../../core/model/errors';
import type { FleetMachine } from '../model/units';
import type { Run } from '../../../core/ports/step';
import { commandFailed } from '../../../core/nodes/command';
import { DEISCTL } from '../bases/deisctl/installDeisctl';
import { onNodeWithDeisctl } from './deisctlStep';
import { withNode } from '../../../core/nodes/nodes';
import { systemctl, isRunning } from '../../../core/nodes/systemctl';

/**
 * Long work runs as a transient systemd unit on a node, so that it continues when the window closes and any window can
 * follow it. Whether the work is done is read from fleet, not from this unit.
 */
export type JobState = 'running' | 'ended' | 'unreachable';

/**
 * The state of the job, whichever window started it. On a node that does not answer, the job may still run. When fleet
 * has dropped the node, the job counts as ended: a second deisctl beside it does no harm.
 */
export async function jobState(run: Run, unit: string, machines: readonly FleetMachine[]): Promise<JobState> {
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
export const startJob = (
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
      throw commandFailed(node, command, result);
    }
  });
