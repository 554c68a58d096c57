import path from 'node:path';
import * as v from 'valibot';
import { MEMBER_DOWN } from '../model/cluster/snapshot';
import { ClusterFiles } from '../steps/clusterFiles';
import { MAX_LINES, type Line } from './lines';
import type { TimelineState } from './moments';

/** The timeline of a cluster, as it continues after a reload of the window. */
export interface QuorumRecord extends TimelineState {
  readonly lines: readonly Line[];
}

const node = v.object({
  instanceId: v.number(),
  condition: v.picklist(['up', 'booting', 'off', 'silent', 'cutOff', MEMBER_DOWN]),
  lostAt: v.exactOptional(v.number()),
  isLossExact: v.exactOptional(v.boolean()),
  isNew: v.exactOptional(v.picklist(['replaced', 'added'])),
});
const schema = v.object({
  version: v.literal(1),
  comparedAt: v.number(),
  scene: v.object({
    members: v.number(),
    nodes: v.record(v.string(), node),
    formerIds: v.exactOptional(v.record(v.string(), v.number())),
    leader: v.exactOptional(v.string()),
    isHeld: v.boolean(),
    heldAt: v.exactOptional(v.number()),
    units: v.record(v.string(), v.object({ unit: v.string(), node: v.string() })),
  }),
  lines: v.pipe(
    v.array(
      v.object({
        id: v.number(),
        at: v.number(),
        isExact: v.boolean(),
        text: v.string(),
        subject: v.exactOptional(v.string()),
      }),
    ),
    v.maxLength(MAX_LINES),
  ),
});

/** `quorum/<cluster>.json`. The files can be deleted safely. */
export class QuorumFiles extends ClusterFiles<QuorumRecord> {
  constructor(storageFolder: string) {
    super(path.join(storageFolder, 'quorum'), schema, { isDurable: false, hasStoredNames: true });
  }

  /** Removes the records of clusters that no longer exist. */
  async keepOnly(clusterIds: readonly string[]): Promise<void> {
    const old = (await this.clusterIds()).filter((id) => !clusterIds.includes(id));
    await Promise.all(old.map((id) => this.remove(id)));
  }
}
