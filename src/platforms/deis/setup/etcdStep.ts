import { outdatedRecords, noticeLostQuorum } from '../../../core/provision/explain';
import { ClusterError, type Remedy } from '../../../core/model/errors';
import { memberOf, quorumSize } from '../../../core/model/quorum';
import { discoveryUrlSecret } from '../../../core/model/cluster/secretKeys';
import { runCommand, isFolder, readLine } from '../../../core/ssh/command';
import { describeFullDisk } from '../../../core/ssh/freeDisk';
import { lastJournalLines } from '../../../core/ssh/journalctl';
import { nodeNamed, onAllNodes, onEachNode, throwPermanentError, withNode } from '../../../core/ssh/nodes';
import { systemctl, writeDropIn } from '../../../core/ssh/systemctl';
import { waitForNone } from '../../../core/steps/poll';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { record, type Run, type Step } from '../../../core/ports/step';
import { MEMBER_DATA, renderStaticMembers, STATIC_MEMBERS_FILE } from '../bases/shared/staticMembers';
import { clientsOf } from '../clients/clients';
import type { EtcdMember } from '../clients/etcdApi';
import { toMember } from '../clients/etcdMembers';

/**
 * Members form a cluster within seconds once all are up. An etcd that fails to start is restarted every ten seconds.
 */
const TIMEOUT_MS = 10 * 60_000;

/** Waits until every node has a healthy etcd member. Proxies don't count. */
export const etcdStep: Step = {
  id: 'etcd',
  title: 'Wait for etcd',

  observe: async (run) => (await unhealthyNodes(run)).length === 0,

  async apply(run) {
    if (run.journal.data.spec.bootstrap === 'static') {
      await startStaticMembers(run);
    }
    await waitForNone(
      run,
      noticeLostQuorum(run, () => unhealthyNodes(run)),
      { timeoutMs: TIMEOUT_MS, onTimeout: (missing) => describe(run, missing) },
    );
  },
};

/**
 * Names of the nodes without a healthy etcd member.
 * @throws ClusterError quorumLost when etcd has too few or too many members
 */
async function unhealthyNodes(run: Run): Promise<string[]> {
  const wanted = run.journal.data.spec.instances;
  const outcomes = await onEachNode(run, async (node, name) => {
    if (!(await clientsOf(run).etcd.isHealthy(node, run.signal))) {
      return false;
    }
    const members = await clientsOf(run).etcd.listMembers(node, run.signal);
    if (members.length > wanted || (members.length < wanted && members.every((member) => member.name !== ''))) {
      throw wrongSize(run, name, members);
    }
    const self = await clientsOf(run).etcd.getSelf(node, run.signal);
    return members.some((member) => member.id === self.id || member.name === self.name);
  });
  throwPermanentError(outcomes);
  const missing = outcomes.filter((outcome) => !('value' in outcome && outcome.value)).map(({ name }) => name);
  await report(run, wanted - missing.length, wanted);
  // A majority is enough: from then on, a new machine joins only as the replacement of a member.
  if (wanted - missing.length >= quorumSize(wanted) && run.journal.data.isFormed !== true) {
    await record(run, { isFormed: true });
  }
  return missing;
}

async function report(run: Run, healthy: number, wanted: number): Promise<void> {
  if (healthy === 0 && run.journal.data.spec.bootstrap === 'discovery') {
    const url = await run.secrets.get(discoveryUrlSecret(run.clusterId));
    const registered =
      url === undefined ? [] : await run.provider.discovery.listMembers(url, run.signal).catch(() => []);
    run.report(`${registered.length} of ${wanted} members registered with the discovery service`);
    return;
  }
  run.report(`${healthy} of ${wanted} members are healthy`);
}

function wrongSize({ journal }: Run, name: string, members: readonly EtcdMember[]): ClusterError {
  const { isFormed, nodes, spec } = journal.data;
  const size = members.length;
  if (isFormed === true && size > spec.instances) {
    return outdatedRecords();
  }
  const has = `etcd on ${name} has ${size} member${size === 1 ? '' : 's'} instead of ${spec.instances}.`;
  if (isFormed === true) {
    const missing = nodes.filter(
      ({ privateAddress }) => memberOf(members.map(toMember), { privateAddress }) === undefined,
    );
    const names = missing.map((node) => node.name).join(' and ');
    return new ClusterError(
      `${has} Power off ${names}, then run Replace Node on ${missing.length === 1 ? 'it' : 'each'}.`,
      { code: 'quorumLost', remedy: 'replaceNode' },
    );
  }
  return new ClusterError(
    `${has} The other nodes are proxies, which do not vote, so only ` +
      `${Math.max(0, size - quorumSize(size))} may fail. Destroy the cluster and create a new one.`,
    { code: 'quorumLost', remedy: 'destroyCluster' },
  );
}

/** Undefined if the node does not answer on SSH. */
async function readLogs(run: Run, name: string): Promise<string | undefined> {
  try {
    return await withNode(run, name, async (node) => {
      const lines = await lastJournalLines(node, 'etcd2');
      const log = lines.length > 0 ? `Last log lines of etcd on ${name}: ${lines.join(' | ')} ` : '';
      return `${await describeFullDisk(node)}${log}`;
    });
  } catch {
    return undefined;
  }
}

async function describe(run: Run, missing: readonly string[]): Promise<{ message: string; remedy: Remedy }> {
  const { spec, isFormed } = run.journal.data;
  const first = missing[0];
  const logs = first === undefined ? '' : await readLogs(run, first);
  const reason = logs ?? `${first ?? ''} does not answer on SSH. `;
  const what = `etcd did not become healthy on ${missing.join(', ') || 'any node'} within 10 minutes. ${reason}`;
  if (isFormed === true) {
    const each = missing.length === 1 ? 'it' : 'each of them';
    // Replace Node is offered for nodes that are off or do not answer.
    return logs !== undefined
      ? {
          message: `${what}Power off ${missing.join(' and ')}, run Replace Node, then Resume Setup.`,
          remedy: 'refresh',
        }
      : { message: `${what}Run Replace Node on ${each}, then Resume Setup.`, remedy: 'replaceNode' };
  }
  return {
    message:
      `${what}All ${spec.instances} nodes must be up at the same time to form the cluster. ` +
      'Run Resume Setup to keep waiting, or Destroy Cluster.',
    remedy: 'resumeSetup',
  };
}

/** Writes the list of members to each node, then starts etcd and fleet. Has no effect on a node where they run. */
async function startStaticMembers(run: Run): Promise<void> {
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
