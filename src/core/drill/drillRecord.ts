import path from 'node:path';
import * as v from 'valibot';
import { ClusterFiles } from '../plan/clusterFiles';

const schema = v.object({
  version: v.literal(1),
  /** Names of the nodes that must be on afterwards. */
  nodes: v.pipe(v.array(v.string()), v.readonly()),
  /** When the power-off was first requested, by the provider's clock. Earlier versions read it. */
  requestedAt: v.number(),
  /** The drill has set the storage's flag `noout`, which must be unset afterwards. */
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
