import { ClusterError } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { runCommand, succeeds } from '../../../core/nodes/command';
import { nodeNamed, onAllNodes } from '../../../core/nodes/nodes';
import { renderStaticMembers, STATIC_MEMBERS_FILE } from '../bases/shared/staticMembers';

/** Exists when etcd has run before. It then has its members in there and ignores the drop-in. */
const MEMBER_DATA = '/var/lib/etcd2/member';

/** Writes the list of members to each node, then starts etcd and fleet. Has no effect on a node where they run. */
export async function startStaticMembers(run: Run): Promise<void> {
  const { signal } = run;
  const ids = await onAllNodes(run, async (node) =>
    (await runCommand(node, ['cat', '/etc/machine-id'], { signal })).trim(),
  );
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
    const hasData = await succeeds(node, ['sudo', 'test', '-d', MEMBER_DATA], signal);
    if (!hasData) {
      await writeMembers(node, text, signal);
    }
    await startEtcd(node, signal);
  });
}

/** Writes the drop-in from which an etcd without data learns its members. */
export async function writeMembers(node: NodeConnection, text: string, signal: AbortSignal): Promise<void> {
  const folder = STATIC_MEMBERS_FILE.slice(0, STATIC_MEMBERS_FILE.lastIndexOf('/'));
  await runCommand(node, ['sudo', 'mkdir', '-p', folder], { signal });
  await runCommand(node, ['sudo', 'tee', STATIC_MEMBERS_FILE], { signal, stdin: text });
  await runCommand(node, ['sudo', 'systemctl', 'daemon-reload'], { signal });
}

/** Starts etcd and fleet without waiting: systemd considers etcd started only when it has found the other members. */
export async function startEtcd(node: NodeConnection, signal: AbortSignal): Promise<void> {
  await runCommand(node, ['sudo', 'systemctl', 'start', '--no-block', 'etcd2', 'fleet'], { signal });
}
