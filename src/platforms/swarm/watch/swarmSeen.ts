import * as v from 'valibot';
import { publicProcessName, type ProcessId } from '../../../core/model/apps/processes';
import type { NodeUpkeep } from '../../../core/model/cluster/snapshot';
import { Container, type NodeStatus } from '../../../protocol';
import { AlertStatus } from '../../../protocol/alerts';
import { AppWarning } from '../../../protocol/checks';
import { ProductionStatus } from '../../../protocol/production';
import { RedisStatus } from '../../../protocol/redis';
import { Purpose, UpdateFailure } from '../../../protocol/upkeep';
import { DatabaseSeen } from '../database/describeDatabase';
import { isOutdated } from '../setup/chooseAgent';

const flag = v.exactOptional(v.literal(true));

export const nodeUpkeep = v.object({
  isRebootDue: flag,
  updateFailure: v.exactOptional(UpdateFailure),
  startFailure: v.exactOptional(v.string()),
  isAgentOld: flag,
  areSettingsDue: flag,
  areUpdatesWaiting: flag,
  isDiskFull: flag,
  drainedFor: v.exactOptional(v.picklist([...Purpose.options, 'owner'])),
});

function findDrain({ upkeep, address, members, nodeId }: NodeStatus): NodeUpkeep['drainedFor'] {
  if (upkeep?.turn?.address === address && upkeep.turn.drains) return upkeep.turn.purposes[0];
  const { availability = 'active', isHeld } = members.find(({ id }) => id === nodeId) ?? {};
  return availability === 'active' || isHeld === true ? undefined : 'owner';
}

/** Undefined if the node needs nothing. */
export async function readUpkeep(status: NodeStatus): Promise<NodeUpkeep | undefined> {
  const { isRebootDue, updateFailure, areUpdatesWaiting, areSettingsDue, isDiskFull, swarmFailure } =
    status.upkeep ?? {};
  const drainedFor = findDrain(status);
  const upkeep: NodeUpkeep = {
    ...(isRebootDue === true && { isRebootDue }),
    ...(updateFailure !== undefined && { updateFailure }),
    ...(areUpdatesWaiting === true && { areUpdatesWaiting }),
    ...(swarmFailure !== undefined && { startFailure: swarmFailure.reason }),
    ...((await isOutdated(status).catch(() => false)) && { isAgentOld: true }),
    ...(areSettingsDue === true && { areSettingsDue }),
    ...(isDiskFull === true && { isDiskFull }),
    ...(drainedFor !== undefined && { drainedFor }),
  };
  return Object.keys(upkeep).length === 0 ? undefined : upkeep;
}

const STORED_NAME = /^([a-z0-9-]+)_(v\d+)\.(.+)\.(\d+)\.service$/;
const storedName = v.pipe(v.string(), v.regex(STORED_NAME));

/** The cache file identifies a process by its public name, in the field `unit`. */
function readId<T extends { unit: string }>({ unit, ...rest }: T): Omit<T, 'unit'> & { id: ProcessId } {
  const [, app = '', release = '', type = '', number] = STORED_NAME.exec(unit) ?? [];
  return { id: { app, release, type, number: Number(number) }, ...rest };
}

/** What a node says about itself. Swarm goes on calling the tasks of a dead node running, so it is not asked. */
const report = v.object({
  machineId: v.optional(v.string()),
  /** The node has failed to answer since this report, so it may have rebooted. */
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
    v.pipe(
      v.object({ unit: storedName, state: Container.entries.state, isFailing: v.optional(v.boolean()) }),
      v.transform((stored) => readId(stored)),
    ),
  ),
  missingImages: v.number(),
  unreadableRecords: v.optional(v.array(v.string())),
  database: v.optional(DatabaseSeen),
  redis: v.optional(v.array(RedisStatus)),
  upkeep: v.optional(nodeUpkeep),
});
export type Report = v.InferOutput<typeof report>;

interface Wanted {
  readonly id: ProcessId;
  /** It runs on no node that the other nodes can reach. */
  readonly isDown: boolean;
  /** A process of its type has crashed recently, so Swarm delays the restart. Not cached. */
  readonly hasCrashed?: boolean;
}

export const swarmSeen = v.object({
  machines: v.array(v.object({ id: v.string(), primaryIp: v.string() })),
  /** The processes that should run. */
  wanted: v.array(
    v.pipe(
      v.object({ unit: storedName, isDown: v.boolean() }),
      v.transform((stored): Wanted => readId(stored)),
    ),
  ),
  /** By instance id. */
  reports: v.record(v.string(), report),
  alerts: v.optional(AlertStatus),
  production: v.optional(ProductionStatus),
  /** Not cached. */
  apps: v.optional(
    v.object({
      failingApps: v.exactOptional(v.array(v.string())),
      recoveredApps: v.exactOptional(v.array(v.string())),
      appWarnings: v.exactOptional(v.array(v.object({ app: v.string(), ...AppWarning.entries }))),
    }),
  ),
});
export type SwarmSeen = v.InferOutput<typeof swarmSeen>;

export const NOTHING_SEEN: SwarmSeen = { machines: [], wanted: [], reports: {} };

export function toStored(seen: SwarmSeen): v.InferInput<typeof swarmSeen> {
  const reports = Object.entries(seen.reports).map(([node, each]) => {
    const processes = each.processes.map(({ id, ...rest }) => ({ unit: publicProcessName(id), ...rest }));
    return [node, { ...each, processes }] as const;
  });
  const wanted = seen.wanted.map(({ id, isDown }) => ({ unit: publicProcessName(id), isDown }));
  return { ...seen, apps: undefined, wanted, reports: Object.fromEntries(reports) };
}
