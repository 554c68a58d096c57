import * as v from 'valibot';
import { quorumSize } from '../../../core/model/quorum';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Votes } from '../../../core/ports/platformTraits';
import type { Look, UnitWatch } from '../../../core/ports/units';
import { UNITS, type NodeStatus, type Part } from '../../../protocol';
import { recentEnds } from '../../../protocol/recentEnds';
import { callAgent, failedWith, readStatus, readStatusInQuorum, AgentFailure } from '../client';
import { DatabaseSeen } from '../database/describeDatabase';
import { describeUnits } from './describeUnits';
import { readUpkeep, NOTHING_SEEN, swarmSeen, toStored, type Report, type SwarmSeen } from './swarmSeen';
import { toProcessId } from './unitNames';

/** Without quorum, Docker answers only 25 to 38 s after a boot. */
const BOOT_MS = 45_000;

export const swarmWatch: UnitWatch<SwarmSeen> = {
  schema: swarmSeen,
  toStored,
  readCluster,
  readNode,
  describe: describeUnits,
};

/** Two calls, however many apps there are. */
async function readCluster(look: Look<SwarmSeen>): Promise<void> {
  const { connection, signal } = look;
  const [{ members }, { apps, alerts, production }] = await Promise.all([
    readStatusInQuorum(connection, signal),
    callAgent(connection, 'apps', {}, signal),
  ]);
  const machines = members.filter(({ answers }) => answers).map(({ id, address }) => ({ id, primaryIp: address }));
  look.update((seen = NOTHING_SEEN, { at }) => {
    const wanted = apps.flatMap(({ name, processes, incidents = [] }) =>
      processes.map((process) => ({
        id: toProcessId(name, process),
        isDown: process.state === 'down',
        hasCrashed: recentEnds(incidents, name, process.type, at).length > 0,
      })),
    );
    return { ...seen, machines, wanted, alerts, production };
  });
}

async function readNode(look: Look<SwarmSeen>): Promise<void> {
  const { instanceId } = look.node;
  const status = await readStatus(look.connection, look.signal).catch((error: unknown) => {
    if (failedWith(error, 'agentDown')) return undefined;
    look.update((seen = NOTHING_SEEN) => {
      const last = seen.reports[instanceId];
      return last === undefined
        ? seen
        : { ...seen, reports: { ...seen.reports, [instanceId]: { ...last, isOld: true } } };
    });
    throw error;
  });
  const upkeep = status && (await readUpkeep(status));
  look.update((seen = NOTHING_SEEN, { on, away }) => {
    const reports = Object.entries(seen.reports).map(([id, report]): [string, Report] => [
      id,
      away.includes(report.machineId ?? '') ? { ...report, isOld: true } : report,
    ]);
    const own = { ...toReport(status, seen.reports[instanceId], on), upkeep };
    return { ...seen, reports: { ...Object.fromEntries(reports), [instanceId]: own } };
  });
}

function toReport(status: NodeStatus | undefined, before: Report | undefined, now: number): Report {
  const down =
    status === undefined
      ? [UNITS.agent]
      : Object.entries(UNITS).flatMap(([part, unit]) => (status.parts[part as Part] ? [] : unit));
  const downSince = down.length === 0 ? undefined : ((before?.isOld === false ? before.downSince : undefined) ?? now);
  return {
    machineId: status?.nodeId ?? before?.machineId,
    isOld: false,
    hasAgent: status !== undefined,
    down,
    downSince,
    isLongDown: now - (downSince ?? now) >= BOOT_MS,
    processes:
      status?.containers.map((container) => ({
        id: toProcessId(container.app, container),
        state: container.state,
        isFailing: container.health === 'failing' && container.state !== 'stopping',
      })) ??
      before?.processes ??
      [],
    database:
      status === undefined ? before?.database : (status.database ?? status.backups) && v.parse(DatabaseSeen, status),
    redis: status === undefined ? before?.redis : status.redis,
    missingImages: status?.missingImages ?? 0,
    unreadableRecords: status?.unreadableRecords,
  };
}

/** After the death of a leader, the others were without one for 8 to 22 s. */
const ELECTION_MS = 30_000;

/** The agent also answers while Docker is down, and on a node that is in no swarm. */
async function readManager(node: NodeConnection, signal?: AbortSignal): Promise<NodeStatus & { nodeId: string }> {
  const { nodeId, ...status } = await readStatus(node, signal);
  const { name } = node.endpoint;
  if (!status.parts.docker)
    throw new AgentFailure('agentDown', `Docker on ${name} does not answer. Run Repair Cluster.`);
  if (nodeId === undefined) throw new AgentFailure('notMember', `${name} is not part of a swarm. Run Replace Node.`);
  return { ...status, nodeId, members: status.members.filter(({ isManager }) => isManager) };
}

/** The managers, as the agent of each node sees them. */
export const swarmVotes: Votes = {
  hasQuorum: async (node, signal) => (await readManager(node, signal)).hasQuorum,
  async readRole(node, signal) {
    const { nodeId, hasQuorum, members } = await readManager(node, signal);
    const leaderId = members.find(({ isLeader }) => isLeader)?.id;
    // Agents notice within seconds that others are unreachable, long before an election times out.
    const isCutOff = !hasQuorum && members.filter(({ answers }) => answers).length < quorumSize(members.length);
    return { memberId: nodeId, isCutOff, ...(leaderId === undefined ? {} : { leaderId }) };
  },
  listMembers: async (node, signal) =>
    (await readManager(node, signal)).members.map(({ id, address }) => ({
      id,
      machineId: id,
      addresses: address === '' ? [] : [address],
      hasStarted: address !== '',
    })),
  electionMs: () => ELECTION_MS,
};
