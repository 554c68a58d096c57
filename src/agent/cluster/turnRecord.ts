/** The record of the turn. */
import * as v from 'valibot';
import { upsert } from './recordStore';
import { Purpose } from '../../protocol/upkeep';

/** The one node that may go down now, by its address. */
export const TurnRecord = v.looseObject({
  kind: v.literal('turn'),
  address: v.optional(v.string()),
  purposes: v.array(Purpose),
  drains: v.boolean(),
  renewedAt: v.number(),
  /** The weekly window has taken it for `reboot`, not a user's command. */
  isWeekly: v.optional(v.boolean()),
  /** The last node that began to install updates, until it has reported that it works. */
  unproven: v.optional(v.string()),
  /** By address: since when a node's automatic updates leave out what would drain it, because an app keeps data there. */
  waitingSince: v.optional(v.record(v.string(), v.number())),
});
export type TurnRecord = v.InferOutput<typeof TurnRecord>;

const TURN_NAME = 'deis.turn';

export const updateTurn = (edit: (turn: TurnRecord) => TurnRecord): Promise<TurnRecord> =>
  upsert<TurnRecord>(TURN_NAME, TurnRecord, { kind: 'turn', purposes: [], drains: false, renewedAt: 0 }, edit);
