import type { OperatorParts } from '../operations/operatorParts';
import { refusePartlyDeleted } from '../provision/partlyDeleted';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { OperationContext } from '../model/cluster/requests';
import { canReturn, findQuorumLoss, lostData, wouldSaveData, type QuorumLoss } from './quorumLoss';
import { recoverPlan, refuseRecovery } from './recoverSteps';

export interface RecoveryForecast extends QuorumLoss {
  /** True if the lost nodes may come back with all data. Then `recover` needs `force`. */
  readonly canReturn: boolean;
  /** True if unreachable nodes may have the last copy of some platform data. Then `recover` needs `force`. */
  readonly wouldSaveData: boolean;
  /** The part of the platform's data without a copy on the other nodes, 0 to 1. */
  readonly lostData: number;
  /** True if an interrupted recovery continues with the data it chose. */
  readonly isUnderWay: boolean;
  /** What to check afterwards. */
  readonly advice?: string;
  /** The provider's time. */
  readonly now: number;
}

/** Recovers a cluster that has lost most of its nodes for good. */
export interface RecoveryOperations {
  /** Changes nothing. Rejects if the cluster has quorum or no data is left. */
  forecast(clusterId: string, signal: AbortSignal): Promise<RecoveryForecast>;
  /** Restarts the cluster from the newest data. The lost nodes are replaced afterwards. An interrupted call can be repeated. */
  recover(clusterId: string, context: OperationContext, options?: { force: boolean }): Promise<ClusterSnapshot>;
}

export const createRecoveryOperations = (parts: OperatorParts): RecoveryOperations => ({
  async forecast(clusterId, signal) {
    await parts.runner.catchUp(clusterId, signal);
    const run = await parts.runner.open(clusterId, signal);
    const loss = await findQuorumLoss(run, run.platform.recovery);
    const { recovery } = run.journal.data;
    // If the node with the chosen data is gone, the recovery chooses again, unless there is quorum without it.
    const isUnderWay =
      recovery !== undefined && (loss.hasQuorum || ![...loss.gone, ...loss.left].includes(recovery.newest));
    if (!isUnderWay) refuseRecovery(run.platform, loss, true);
    const { advice } = run.platform.recovery;
    return {
      ...loss,
      ...(advice !== undefined && { advice }),
      canReturn: canReturn(loss),
      wouldSaveData: wouldSaveData(loss),
      lostData: lostData(loss, true),
      isUnderWay,
      now: run.provider.clock.now(),
    };
  },

  async recover(clusterId, context, { force } = { force: false }) {
    await parts.runner.run({
      clusterId,
      title: 'Recover Quorum',
      activity: 'working',
      context,
      steps: (_journal, platform) => recoverPlan(platform, force),
      before: refusePartlyDeleted,
    });
    await parts.deps.observer.refresh(clusterId);
    return parts.snapshotOf(clusterId);
  },
});
