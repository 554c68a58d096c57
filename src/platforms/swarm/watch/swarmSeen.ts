import * as v from 'valibot';
import { Container } from '../../../agent/protocol';
import { nodeUpkeep } from './nodeUpkeep';

/** What a node says about itself. Swarm goes on calling the tasks of a dead node running, so it is not asked. */
const report = v.object({
  machineId: v.optional(v.string()),
  /** The node has been away since, so it may have booted. */
  isOld: v.boolean(),
  /** False: the other fields are from its last answer. */
  hasAgent: v.boolean(),
  /** The units of the parts that don't answer. */
  down: v.array(v.string()),
  /** Since when a part is down, in the provider's time. */
  downSince: v.optional(v.number()),
  /** True if that is longer than a boot takes. */
  isLongDown: v.boolean(),
  processes: v.array(
    v.object({ unit: v.string(), state: Container.entries.state, isFailing: v.optional(v.boolean()) }),
  ),
  missingImages: v.number(),
  unreadableRecords: v.optional(v.array(v.string())),
  upkeep: v.optional(nodeUpkeep),
});
export type Report = v.InferOutput<typeof report>;

export const swarmSeen = v.object({
  machines: v.array(v.object({ id: v.string(), primaryIp: v.string() })),
  /** The processes that should run, by unit name. `isDown`: on no node that the others reach. */
  wanted: v.array(v.object({ unit: v.string(), isDown: v.boolean() })),
  /** By machine id. */
  reports: v.record(v.string(), report),
});
export type SwarmSeen = v.InferOutput<typeof swarmSeen>;

export const NOTHING_SEEN: SwarmSeen = { machines: [], wanted: [], reports: {} };
