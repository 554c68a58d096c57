import path from 'node:path';
import * as v from 'valibot';
import { ClusterFiles } from '../steps/clusterFiles';
import { untilDestroyed } from '../steps/runningOperations';
import type { PlatformRun } from '../ports/platform';
import type { PreparedDrill } from './prepareDrill';

const schema = v.object({
  version: v.literal(1),
  /** Names of the nodes that must be on afterwards. */
  nodes: v.pipe(v.array(v.string()), v.readonly()),
  /** When the power-off was first requested, by the provider's clock. Earlier versions read it. */
  requestedAt: v.number(),
  /** The drill has paused the storage's rebalancing and must resume it. Released versions store it under this name. */
  hasNoout: v.exactOptional(v.boolean()),
});

export type DrillRecord = Omit<v.InferOutput<typeof schema>, 'version'>;

/**
 * Remembers what a running drill has changed, in `drills/<cluster>.json`. The file is written before the power-off and removed when the
 * nodes are on again. So a window that opens after a crash can power them on.
 */
export class DrillRecords extends ClusterFiles<DrillRecord> {
  constructor(storageFolder: string) {
    super(path.join(storageFolder, 'drills'), schema);
  }
}

/** Notes what the next window must undo if this one is killed, and pauses rebalancing. Called right before the power-off. */
export async function recordDrillStart(
  run: PlatformRun,
  records: DrillRecords,
  { plan, dataBefore }: Pick<PreparedDrill, 'plan' | 'dataBefore'>,
): Promise<DrillRecord> {
  const earlier = await records.read(run.clusterId);
  const record = {
    nodes: plan.nodes,
    requestedAt: run.provider.clock.now(),
    // If an earlier drill left rebalancing paused, this drill resumes it. A pause that the user set is kept.
    hasNoout: dataBefore.isRebalancingOn || earlier?.hasNoout === true,
  };
  if (record.hasNoout) {
    const beforePowerOff = { ...record, nodes: earlier?.nodes ?? [] };
    await records.write(run.clusterId, beforePowerOff);
    const lasting = untilDestroyed(run);
    try {
      // A command that is cancelled may still take effect on its node, even after rebalancing was resumed.
      await run.platform.drill.storage?.pauseRebalancing(lasting);
      run.signal.throwIfAborted();
    } catch (error) {
      await recordDrillEnd(lasting, records, beforePowerOff);
      throw error;
    }
  }
  await records.write(run.clusterId, record);
  return record;
}

/** Resumes rebalancing. The record stays while `nodes` are off or the storage does not answer, and a window tries again later. */
export async function recordDrillEnd(run: PlatformRun, records: DrillRecords, record: DrillRecord): Promise<void> {
  const isPaused = record.hasNoout === true && (await run.platform.drill.storage?.resumeRebalancing(run)) === false;
  if (isPaused || record.nodes.length > 0) await records.write(run.clusterId, { ...record, hasNoout: isPaused });
  else await records.remove(run.clusterId);
}
