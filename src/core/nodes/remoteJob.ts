import { ClusterError } from '../model/errors';
import type { FleetMachine } from '../../platforms/deis/model/units';
import type { Run } from '../ports/step';
import type { NodeConnection } from '../ports/nodeConnection';
import { commandFailed } from './command';
import { DEISCTL } from '../../platforms/deis/bases/shared/installDeisctl';
import { onNodeWithDeisctl } from '../../platforms/deis/setup/deisctlStep';
import { withNode } from './nodes';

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
    const isUp = await withNode(run, job.node, (node) => isRunning(run, node, unit));
    return isUp ? 'running' : 'ended';
  } catch (error) {
    run.signal.throwIfAborted();
    if (ClusterError.is(error, 'sshUnreachable', 'sshClosed')) {
      return 'unreachable';
    }
    throw error;
  }
}

async function isRunning(run: Run, node: NodeConnection, unit: string): Promise<boolean> {
  const { stdout } = await node.exec(['systemctl', 'show', `${unit}.service`, '-p', 'ActiveState'], {
    signal: run.signal,
  });
  return /ActiveState=(?:active|activating|deactivating|reloading)\b/.test(stdout);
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
  await node.exec(['sudo', 'systemctl', 'reset-failed', unit], { signal: run.signal });
  const command = ['sudo', 'systemd-run', `--unit=${spec.unit}`, '--setenv=HOME=/root', DEISCTL, ...spec.args];
  const result = await node.exec(command, { signal: run.signal });
  if (result.exitCode !== 0 && !(await isRunning(run, node, spec.unit))) {
    throw commandFailed(node, command, result);
  }
}
