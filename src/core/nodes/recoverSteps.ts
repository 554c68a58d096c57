import { ensureSameAccount } from '../provision/account';
import { readMemberStatus } from '../provision/memberStatus';
import { ClusterError, invalidInput, notFound } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { ENOUGH_NODES } from '../model/quorum';
import type { Platform } from '../ports/platform';
import { record, type Run, type Step } from '../ports/step';
import { canReturn, findGone, findQuorumLoss, wouldSaveData, type QuorumLoss } from './quorumLoss';

/** Resume Setup does not ask whether data may be lost. */
const OTHERWISE = 'If that is not possible, run Recover Quorum and confirm the loss.';

/** The steps of Recover Quorum. An interrupted run continues where it stopped. `force`: also run if the lost nodes could come back. */
export const recoverPlan = (platform: Platform, force: boolean): Step[] => [
  beginStep(platform, force),
  ...platform.recovery.steps,
  finishStep(platform),
];

type RecoveryRecord = NonNullable<Journal['recovery']>;

export const updateRecovery = (run: Run, change: Partial<RecoveryRecord>): Promise<void> =>
  record(run, { recovery: { ...recoveryOf(run), ...change } });

const forgetRecovery = (run: Run): Promise<void> =>
  run.journal.change((journal) => {
    delete journal.recovery;
  });

export function recoveryOf({ journal }: Run): RecoveryRecord {
  const { recovery } = journal.data;
  if (recovery === undefined) {
    throw new Error('Recover Quorum has not been started.');
  }
  return recovery;
}

const beginStep = (platform: Platform, force: boolean): Step => ({
  id: 'recover.begin',
  title: `Find the newest ${platform.consensus} data`,
  async observe(run) {
    const { recovery } = run.journal.data;
    if (recovery === undefined) return false;
    return !(await isNewestGone(run)) || (await readMemberStatus(run)).inQuorum.length > 0;
  },
  async apply(run) {
    await ensureSameAccount(run); // With another team's token every machine looks deleted.
    const loss = await findQuorumLoss(run, platform.recovery);
    refuseRecovery(platform, loss, force);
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
});

/** True if the node with the chosen data was deleted or rebuilt during the recovery. */
const isNewestGone = async (run: Run): Promise<boolean> =>
  (await findGone({ ...run, scope: [recoveryOf(run).newest] })).length > 0;

/**
 * True if the others have quorum without the node with the chosen data.
 * @throws ClusterError if that node is gone and the data of another one has to be chosen
 */
export async function isNewestNeedless(run: Run): Promise<boolean> {
  if (!(await isNewestGone(run))) return false;
  if ((await readMemberStatus(run)).inQuorum.length > 0) return true;
  throw notFound(
    `${recoveryOf(run).newest} was deleted during the recovery. Run Resume Setup to continue with the data of another node.`,
    'resumeSetup',
  );
}

/** @throws ClusterError unless the quorum is lost for good and data is left to continue with */
export function refuseRecovery({ consensus }: Platform, loss: QuorumLoss, force: boolean): void {
  if (loss.hasQuorum) {
    throw invalidInput(
      `${consensus} has quorum, so there is nothing to recover. Run Replace Node for deleted nodes.`,
      'replaceNode',
    );
  }
  if (loss.survivors.length === 0) {
    throw new ClusterError(`No running node has ${consensus} data to recover from. Power on a node that has it.`, {
      code: 'quorumLost',
      remedy: 'powerOnNode',
    });
  }
  if (canReturn(loss) && !force) {
    if (loss.mayReturn.length === 0)
      throw new ClusterError(ENOUGH_NODES, { code: 'quorumLost', remedy: 'repairCluster' });
    const names = loss.mayReturn.join(', ');
    throw new ClusterError(
      `${names} may still have the newest data. Power on or reboot ${names}: ${consensus} then recovers by itself without data loss. ${OTHERWISE}`,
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

/** Abandons the recovery because the lost nodes returned before anything was forced. Resolves with the error for the user. */
export async function endRecovery(run: Run): Promise<ClusterError> {
  await forgetRecovery(run);
  return invalidInput(
    `Enough nodes are back, so ${run.platform.consensus} has quorum again. Nothing was changed.`,
    'refresh',
  );
}

const finishStep = ({ recovery: { advice } }: Platform): Step => ({
  id: 'recover.finish',
  title: 'Update the records',
  observe: (run) => Promise.resolve(run.journal.data.recovery === undefined),
  async apply(run) {
    // The advice is also logged, because it is not shown when an API caller or Resume Setup runs the recovery.
    if (advice !== undefined) run.log.warn(`${run.clusterId}: ${advice}`);
    await forgetRecovery(run);
  },
});
