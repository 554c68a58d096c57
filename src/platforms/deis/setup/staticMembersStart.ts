import { ClusterError } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { runCommand } from '../../../core/nodes/command';
import { nodeNamed, onAllNodes } from '../../../core/nodes/nodes';
import { renderStaticMembers, STATIC_MEMBERS_FILE, MEMBER_DATA } from '../bases/shared/staticMembers';
import { systemctl, writeDropIn } from '../../../core/nodes/systemctl';
import { readLine, isFolder } from '../../../core/nodes/files';

/** Writes the list of members to each node, then starts etcd and fleet. Has no effect on a node where they run. */
export async function startStaticMembers(run: Run): Promise<void> {
  const { signal } = run;
  const ids = await onAllNodes(run, (node) => readLine(node, '/etc/machine-id', signal));
  const members = [...ids].map(([name, machineId]) => {
    const { privateAddress } = nodeNamed(run, name);
    if (privateAddress === undefined || !/^[0-9a-f]{32}$/.test(machineId)) {
      throw new ClusterError(`${name} has no private address or no valid machine ID. Run Resume Setup to try again.`, {
        code: 'badReply',
        remedy: 'resumeSetup',
      });
    }
    return { machineId, privateAddress };
  });
  const text = renderStaticMembers(run.clusterId, members);
  await onAllNodes(run, async (node) => {
    if (!(await isFolder(node, MEMBER_DATA, signal))) {
      await writeDropIn(node, STATIC_MEMBERS_FILE, text, signal);
    }
    await startEtcd(node, signal);
  });
}

/** Starts etcd and fleet without waiting: systemd considers etcd started only when it has found the other members. */
export async function startEtcd(node: NodeConnection, signal: AbortSignal): Promise<void> {
  await runCommand(node, systemctl.start('etcd2', 'fleet'), { signal });
}
