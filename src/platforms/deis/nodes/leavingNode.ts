import { ClusterError } from '../../../core/model/errors';
import { runCommand, succeeds } from '../../../core/ssh/command';
import { withNode } from '../../../core/ssh/nodes';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';

/** Stopping a container, and until Ceph notices it. */
export const MAX_STOPPING_MS = 2 * 60_000;

/** A node that is being removed from Ceph. */
export interface LeavingNode {
  readonly name: string;
  readonly privateAddress: string;
  /** Powers off the machine. Called if Ceph runs on the node but its containers can't be stopped, because SSH fails. */
  readonly powerOff?: () => Promise<void>;
  /** Called once a minute while data is copied. Rejects if the node has to stay. */
  readonly check?: () => Promise<void>;
}

export async function stopContainer(run: Run, { name, powerOff }: LeavingNode, container: string): Promise<void> {
  const { signal } = run;
  const stop = async (own: NodeConnection): Promise<void> => {
    try {
      await runCommand(own, ['docker', 'stop', container], { signal, timeoutMs: MAX_STOPPING_MS });
    } catch (error) {
      // fleet removes the container when it stops on the node.
      const isGone =
        ClusterError.is(error, 'commandFailed') && !(await succeeds(own, ['docker', 'inspect', container], signal));
      if (!isGone) throw error;
    }
  };
  try {
    await withNode(run, name, stop);
  } catch (error) {
    run.signal.throwIfAborted();
    const isLoginFailure = ClusterError.is(error, 'sshUnreachable', 'sshClosed', 'sshAuthFailed', 'hostKeyChanged');
    if (!isLoginFailure || powerOff === undefined) throw error;
    run.log.warn(`${run.clusterId}: ${name} is powered off, because ${container} can't be stopped: ${error.message}`);
    await powerOff();
  }
}
