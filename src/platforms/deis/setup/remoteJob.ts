import { ClusterError } from '../../../core/model/errors';
import type { FleetMachine } from '../model/units';
import type { Run } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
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

export interface JobSpec {
  /** Name of the transient unit, without suffix. */
  readonly unit: string;
  /** Arguments of deisctl, options last: deisctl ignores an option before the verb's target. */
  readonly args: readonly string[];
}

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

/** Starts the job on a node that has deisctl. */
export async function startJob(run: Run, spec: JobSpec): Promise<void> {
  await onNodeWithDeisctl(run, (node) => startOn(run, node, spec));
}

async function startOn(run: Run, node: NodeConnection, spec: JobSpec): Promise<void> {
  const unit = `${spec.unit}.service`;
  await run.journal.change((journal) => {
    journal.job = { unit: spec.unit, node: node.endpoint.name };
  });
  // A failed transient unit keeps its name until it is reset.
  await node.exec(systemctl.resetFailed(unit), { signal: run.signal });
  const command = systemctl.run(spec.unit, '--setenv=HOME=/root', DEISCTL, ...spec.args);
  const result = await node.exec(command, { signal: run.signal });
  if (result.exitCode !== 0 && !(await isRunning(node, unit, run.signal))) {
    throw commandFailed(node, command, result);
  }
}
