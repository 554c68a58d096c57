/** The record of the reserved IP's automatic failover. */
import * as v from 'valibot';
import { ignoreMissing, removeFromDocker } from '../docker/api';
import { createRecord, update } from './recordStore';
import { MoverSettings } from '../../protocol/upkeep';

/** What the leader needs to move the reserved IP. `tries` counts its calls to do so. */
export const MoverRecord = v.looseObject({
  kind: v.literal('mover'),
  ...MoverSettings.entries,
  tries: v.number(),
  problem: v.optional(v.string()),
});
export type MoverRecord = v.InferOutput<typeof MoverRecord>;

const MOVER_NAME = 'deis.mover';

/** Undefined if the cluster has no token. */
export const updateMover = (edit: (mover: MoverRecord) => MoverRecord): Promise<MoverRecord | undefined> =>
  update(MOVER_NAME, MoverRecord, edit).catch(ignoreMissing);

export async function storeMover(settings: v.InferOutput<typeof MoverSettings>): Promise<void> {
  const record = { kind: 'mover', ...settings, tries: 0 } as const;
  if (!(await createRecord(MOVER_NAME, record))) await updateMover(() => record);
}

export const removeMover = (): Promise<void> => removeFromDocker(`/configs/${MOVER_NAME}`);
