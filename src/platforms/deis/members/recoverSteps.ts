import { renderStaticMembers, STATIC_MEMBERS_FILE, MEMBER_DATA } from '../bases/shared/staticMembers';
import { baseOf } from '../bases/base';
import { ClusterError } from '../../../core/model/errors';
import { ensureSameAccount } from '../../../core/machines/account';
import { runCommand } from '../../../core/nodes/command';
import { readMemberStatus } from '../../../core/machines/memberStatus';
import { isNodeFailure, nodeNamed, onEachNode, withNode } from '../../../core/nodes/nodes';
import type { Journal } from '../../../core/model/journal';
import { waitUntil } from '../../../core/plan/poll';
import type { Run, Step } from '../../../core/ports/step';
import { Stopwatch } from '../../../core/plan/stopwatch';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { listForJoin } from './etcdMembers';
import { joinEtcdStep } from './joinEtcdStep';
import { keepFounderStep } from './cephFounder';
import { recoverMonitorsStep } from './cephMonitors';
import { forgetStoresStep, recreateLostDataStep } from './lostStores';
import { canReturn, findDroplet, findQuorumLoss, wouldSaveData, type QuorumLoss } from './quorumLoss';
import { spreadStep } from './spreadStep';
import { clientsOf } from '../clients/clients';
import { systemctl, writeDropIn } from '../../../core/nodes/systemctl';
import { readLine, isFolder } from '../../../core/nodes/files';

/** Resume Setup does not ask whether data may be lost. */
const OTHERWISE = 'If that is not possible, run Recover Quorum and confirm the loss.';

/** In /run, so that a reboot always deletes it: with this file, etcd forgets all other members when it starts. */
const FORCE_FILE = '/run/systemd/system/etcd2.service.d/90-force-new-cluster.conf';
const FORCE_TEXT = '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n';
const START_MS = 5 * 60_000;
const STOP_MS = 2 * 60_000;

/**
 * The steps of Recover Quorum. An interrupted run continues where it stopped. `force`: also run if the lost nodes could
 * come back.
 */
export const recoverPlan = (force: boolean): Step[] => [
  beginStep(force),
  backupStep,
  forceStep,
  rejoinStep,
  recoverMonitorsStep,
  keepFounderStep(),
  forgetStoresStep,
  recreateLostDataStep,
  spreadStep,
  finishStep,
];

function recoveryOf({ journal }: Run): NonNullable<Journal['recovery']> {
  const { recovery } = journal.data;
  if (recovery === undefined) {
    throw new Error('Recover Quorum has not begun.');
  }
  return recovery;
}

const beginStep = (force: boolean): Step => ({
  id: 'recover.begin',
  title: 'Find the newest etcd data',
  async observe(run) {
    const { recovery } = run.journal.data;
    if (recovery === undefined) return false;
    return !(await isNewestGone(run)) || (await readMemberStatus(run)).inQuorum.length > 0;
  },
  async apply(run) {
    await ensureSameAccount(run); // With another team's token every droplet looks deleted.
    const loss = await findQuorumLoss(run);
    refuseRecovery(loss, force);
    const [newest, ...others] = loss.survivors.map(({ node }) => node);
    await run.journal.change((journal) => {
      journal.recovery = {
        startedAt: run.provider.clock.now(),
        newest: newest ?? '',
        others: [...others, ...loss.empty],
        lost: [...loss.gone, ...loss.mayReturn, ...loss.left],
      };
    });
  },
  verify: () => Promise.resolve(),
});

/** True if the node with the chosen data was deleted or rebuilt during the recovery. */
async function isNewestGone(run: Run): Promise<boolean> {
  const { newest } = recoveryOf(run);
  try {
    await withNode(run, newest, () => Promise.resolve());
    return false;
  } catch (error) {
    run.signal.throwIfAborted();
    await ensureSameAccount(run);
    return (await findDroplet(run, newest, error)) === 'gone';
  }
}

/**
 * True if the others have quorum without the node with the chosen data.
 * @throws ClusterError if that node is gone and the data of another one has to be chosen
 */
async function isNewestNeedless(run: Run): Promise<boolean> {
  if (!(await isNewestGone(run))) return false;
  if ((await readMemberStatus(run)).inQuorum.length > 0) return true;
  throw new ClusterError(
    `${recoveryOf(run).newest} was deleted during the recovery. Run Resume Setup to continue with the data of another node.`,
    { code: 'notFound', remedy: 'resumeSetup' },
  );
}

/** @throws ClusterError unless the quorum is lost for good and data is left to continue with */
export function refuseRecovery(loss: QuorumLoss, force: boolean): void {
  if (loss.hasQuorum) {
    throw new ClusterError('etcd has quorum, so there is nothing to recover. Run Replace Node for deleted nodes.', {
      code: 'invalidInput',
      remedy: 'replaceNode',
    });
  }
  if (loss.survivors.length === 0) {
    throw new ClusterError('No running node has etcd data to recover from. Power on a node that has it.', {
      code: 'quorumLost',
      remedy: 'powerOnNode',
    });
  }
  if (canReturn(loss) && !force) {
    const names = loss.mayReturn.join(', ');
    throw new ClusterError(
      `${names} may still have the newest data. Power on or reboot ${names}: etcd then recovers by itself without data loss. ${OTHERWISE}`,
      { code: 'quorumLost', remedy: 'powerOnNode' },
    );
  }
  if (wouldSaveData(loss) && !force) {
    const names = loss.mayReturn.join(', ');
    throw new ClusterError(
      `${names} may have the last copy of some of the platform's data. Power on or reboot ${names} first. ${OTHERWISE}`,
      { code: 'quorumLost', remedy: 'powerOnNode' },
    );
  }
}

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
  verify: () => Promise.resolve(),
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
        await waitUntil(async () => ((await isHealthy(run, node)) ? true : undefined), {
          clock: run.provider.clock,
          signal,
          timeoutMs: START_MS,
          onTimeout: () => ({
            message: `etcd on ${newest} did not start with its existing data. A backup is in ${backupFolder(run)}.`,
            remedy: 'showLog',
          }),
        });
      }
      await runCommand(node, ['sudo', 'rm', '-f', FORCE_FILE], { signal });
      await runCommand(node, systemctl.daemonReload(), { signal });
      // After a forced start it is the only member. Otherwise the lost nodes came back after they were asked.
      if ((await clientsOf(run).etcd.listMembers(node, signal)).length > 1) throw await endRecovery(run);
    });
    await run.journal.change(({ recovery }) => {
      if (recovery !== undefined) recovery.isForced = true;
    });
  },

  verify: () => Promise.resolve(),
};

const isHealthy = async (run: Run, node: NodeConnection): Promise<boolean> =>
  await clientsOf(run)
    .etcd.isHealthy(node, run.signal)
    .catch((error: unknown) => {
      if (ClusterError.is(error, 'etcdUnavailable')) return false;
      throw error;
    });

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

/** Resolves with the error for the user. */
async function endRecovery(run: Run): Promise<ClusterError> {
  await run.journal.change((journal) => {
    delete journal.recovery;
  });
  return new ClusterError('Enough nodes are back, so etcd has quorum again. Nothing was changed.', {
    code: 'invalidInput',
    remedy: 'refresh',
  });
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
      await run.journal.change(({ recovery }) => {
        if (recovery !== undefined) recovery.others = recovery.others.filter((other) => other !== name);
      });
    }
  },
  verify: () => Promise.resolve(),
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

const finishStep: Step = {
  id: 'recover.finish',
  title: 'Update the records',
  observe: (run) => Promise.resolve(run.journal.data.recovery === undefined),
  apply: (run) =>
    run.journal.change((journal) => {
      delete journal.recovery;
    }),
  verify: () => Promise.resolve(),
};
