/** The record of the weekly reboots. Times are in milliseconds since the epoch. */
import * as v from 'valibot';
import { RebootWindow } from '../../protocol/upkeep';
import { upsert } from './recordStore';

export const RebootsRecord = v.looseObject({
  kind: v.literal('reboots'),
  /** Absent: they are off. `since` is when they were turned on. */
  window: v.optional(v.looseObject({ ...RebootWindow.entries, since: v.number() })),
  /** The window that began at `start`. The nodes at the addresses in `tried` have had their chance in it. */
  round: v.optional(
    v.looseObject({ start: v.number(), tried: v.array(v.string()), isStopped: v.optional(v.boolean()) }),
  ),
  /** The one node that is being rebooted. `since` is the start of its drain, and later that of its reboot. */
  current: v.optional(
    v.looseObject({ address: v.string(), stage: v.picklist(['draining', 'rebooting', 'late']), since: v.number() }),
  ),
});
export type RebootsRecord = v.InferOutput<typeof RebootsRecord>;

export const updateReboots = (edit: (record: RebootsRecord) => RebootsRecord): Promise<RebootsRecord> =>
  upsert<RebootsRecord>('deis.reboots', RebootsRecord, { kind: 'reboots' }, edit);
