import { endRecovery, isNewestNeedless, recoveryOf, updateRecovery } from '../../../core/nodes/recoverSteps';
import { ClusterError, ignoring } from '../../../core/model/errors';
import { runCommand, succeeds, isFolder, readLine } from '../../../core/ssh/command';
import { isNodeFailure, nodeNamed, onEachNode, withNode } from '../../../core/ssh/nodes';
import { systemctl, writeDropIn } from '../../../core/ssh/systemctl';
import { waitFor } from '../../../core/steps/poll';
import { Stopwatch } from '../../../core/steps/stopwatch';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Recovery } from '../../../core/ports/nodes';
import type { Run, Step } from '../../../core/ports/step';
import { baseOf } from '../bases/base';
import { MEMBER_DATA, renderStaticMembers, STATIC_MEMBERS_FILE } from '../bases/shared/staticMembers';
import { clientsOf } from '../clients/clients';
import { hostOf, listForJoin } from '../clients/etcdMembers';
import { keepFounderStep } from './cephFounder';
import { recoverMonitorsStep } from './cephMonitors';
import { joinEtcdStep } from './joinEtcdStep';
import { forgetStoresStep, recreateLostDataStep } from './lostStores';
import { spreadStep } from './spreadStep';

/** In /run, so that a reboot always deletes it: with this file, etcd forgets all other members when it starts. */
const FORCE_FILE = '/run/systemd/system/etcd2.service.d/90-force-new-cluster.conf';
const FORCE_TEXT = '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n';
const START_MS = 5 * 60_000;
const STOP_MS = 2 * 60_000;

/**
 * Copies the folder $1 to $2 while etcd is stopped. The node starts etcd again by itself, also if the window is closed meanwhile:
 * nodes that the user powers on may need this member for their quorum.
 */
const BACK_UP = [
  'test -d "$2" && exit',
  "trap 'systemctl start --no-block etcd2 fleet' EXIT",
  'systemctl stop etcd2 && rm -rf "$2.part" && cp -a "$1" "$2.part" && mv "$2.part" "$2"',
].join('\n');
/** A backup whose connection was lost continues on the node. */
const BACKUP_LOCK = '/run/deis-etcd-backup.lock';

const backupFolder = (run: Run): string => `/var/lib/etcd2-before-recovery-${recoveryOf(run).startedAt}`;

const backupStep: Step = {
  id: 'recover.backup',
  title: 'Back up the etcd data',
  observe: async (run) =>
    (await isNewestNeedless(run)) ||
    (await withNode(run, recoveryOf(run).newest, (node) => isFolder(node, backupFolder(run), run.signal))),
  apply: (run) =>
    withNode(run, recoveryOf(run).newest, async (node) => {
      const { signal } = run;
      const folder = backupFolder(run);
      // Nothing is forced before the backup, so a healthy etcd means that the lost nodes are back.
      if (await isHealthy(run, node)) throw await endRecovery(run);
      const backUp = ['flock', BACKUP_LOCK, 'sh', '-c', BACK_UP, 'sh', MEMBER_DATA, folder];
      await runCommand(node, ['sudo', ...backUp], { signal, timeoutMs: STOP_MS });
    }),
};

const forceStep: Step = {
  id: 'recover.force',
  title: 'Restart etcd from the newest data',

  // A healthy etcd alone is no proof: the lost nodes may be back.
  observe: async (run) => recoveryOf(run).isForced === true || (await isNewestNeedless(run)),

  async apply(run) {
    const { newest } = recoveryOf(run);
    await stopIfQuorumIsBack(run);
    await withNode(run, newest, async (node) => {
      const { signal } = run;
      if (!(await isHealthy(run, node))) {
        await writeDropIn(node, STATIC_MEMBERS_FILE, await singleMemberText(run, node), signal);
        await writeDropIn(node, FORCE_FILE, FORCE_TEXT, signal);
        await runCommand(node, systemctl.restart('etcd2'), { signal });
        await waitFor(run, () => isHealthy(run, node), {
          timeoutMs: START_MS,
          message: `etcd on ${newest} did not start with its existing data. A backup is in ${backupFolder(run)}.`,
          remedy: 'showLog',
        });
      }
      await runCommand(node, ['sudo', 'rm', '-f', FORCE_FILE], { signal });
      await runCommand(node, systemctl.daemonReload(), { signal });
      // After a forced start it is the only member. Otherwise the lost nodes came back after they were asked.
      if ((await clientsOf(run).etcd.listMembers(node, signal)).length > 1) throw await endRecovery(run);
    });
    await updateRecovery(run, { isForced: true });
  },
};

const isHealthy = async (run: Run, node: NodeConnection): Promise<boolean> =>
  (await clientsOf(run).etcd.isHealthy(node, run.signal).catch(ignoring('etcdUnavailable'))) === true;

/** A member list with this node alone. Without it, a node that loses its data would create a new cluster at its next boot. */
async function singleMemberText(run: Run, node: NodeConnection): Promise<string> {
  const machineId = await readLine(node, '/etc/machine-id', run.signal);
  const { privateAddress = '' } = nodeNamed(run, node.endpoint.name);
  return renderStaticMembers(run.clusterId, [{ machineId, privateAddress }], 'existing');
}

async function hasHealthyNode(run: Run, except: string): Promise<boolean> {
  const outcomes = await onEachNode(run, async (node, name) => name !== except && (await isHealthy(run, node)));
  return outcomes.some((outcome) => 'value' in outcome && outcome.value);
}

/** Stops the recovery if the lost nodes are back: two clusters must never continue with the same data. */
async function stopIfQuorumIsBack(run: Run): Promise<void> {
  const { newest } = recoveryOf(run);
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  // Members that have just returned elect a leader first.
  while (!(await hasHealthyNode(run, newest))) {
    if (stopwatch.elapsedMs >= baseOf(run.journal.data.spec.image).electionMs) return;
    await clock.sleep(1_000, run.signal);
  }
  await withNode(run, newest, async (node) => {
    await runCommand(node, ['sudo', 'rm', '-f', FORCE_FILE], { signal: run.signal });
    await runCommand(node, systemctl.daemonReload(), { signal: run.signal });
    await runCommand(node, systemctl.restart('etcd2'), { signal: run.signal });
  });
  throw await endRecovery(run);
}

/** One node at a time: each counts for the quorum as soon as it is added. */
const rejoinStep: Step = {
  id: 'recover.rejoin',
  title: 'Add the other nodes to etcd',
  observe: (run) => Promise.resolve(recoveryOf(run).others.length === 0),
  async apply(run) {
    for (const name of recoveryOf(run).others) {
      run.report(name);
      await rejoin(run, name);
      await updateRecovery(run, { others: recoveryOf(run).others.filter((other) => other !== name) });
    }
  },
};

/** Skips a node that does not answer: it is replaced later. */
async function rejoin(run: Run, name: string): Promise<void> {
  const step = joinEtcdStep(name);
  await listForJoin(run); // Without an etcd to join, this node may have the last copy of the data.
  try {
    await withNode(run, name, () => Promise.resolve());
  } catch (error) {
    run.signal.throwIfAborted();
    if (!isNodeFailure(error)) throw error;
    run.log.warn(`${run.clusterId}: ${name} does not answer and is skipped: ${String(error)}`);
    return;
  }
  if (await step.observe(run)) return;
  await withNode(run, name, (node) => backUpMemberData(run, node));
  await step.apply(run);
}

/** Moves the older data of this node to the backup folder. */
async function backUpMemberData(run: Run, node: NodeConnection): Promise<void> {
  const { signal } = run;
  const folder = backupFolder(run);
  if ((await isFolder(node, folder, run.signal)) || !(await isFolder(node, MEMBER_DATA, run.signal))) {
    return;
  }
  await runCommand(node, systemctl.stop('etcd2'), { signal, timeoutMs: STOP_MS });
  await runCommand(node, ['sudo', 'mv', MEMBER_DATA, folder], { signal });
}

export const recovery: Recovery = {
  async inspect(run, node) {
    const { etcd } = clientsOf(run);
    try {
      if (await etcd.isHealthy(node, run.signal)) return { is: 'healthy' };
      const members = (await etcd.listMembers(node, run.signal)).map(hostOf);
      return { is: 'survivor', copy: await etcd.getCopy(node, run.signal), members };
    } catch (error) {
      if (!ClusterError.is(error, 'etcdUnavailable')) throw error;
      return { is: (await isFolder(node, MEMBER_DATA, run.signal)) ? 'mayReturn' : 'empty' };
    }
  },
  hasStore: (run, node) => succeeds(node, ['docker', 'inspect', 'deis-store-daemon-data'], run.signal),
  steps: [
    backupStep,
    forceStep,
    rejoinStep,
    recoverMonitorsStep,
    keepFounderStep(),
    forgetStoresStep,
    recreateLostDataStep,
    spreadStep,
  ],
};
