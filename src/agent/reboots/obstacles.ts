/** What keeps a node from rebooting by itself, as clauses. The rules are stricter than for Update Nodes, which a user watches. */
import { quorumSize } from '../../core/model/quorum';
import { findMaintenance } from '../alerts/nodeChecks';
import type { Agent } from '../apps/agent';
import { readDatabaseStatus } from '../database/server/status';
import { describeRedis } from '../redis/status';
import { reservedIpApi } from '../reservedIp/reservedIpApi';
import { findFault, findChange } from '../upkeep/turn';

export async function findUnhealthyNode(agent: Agent): Promise<string | undefined> {
  const { address, view, peers } = agent;
  const { members } = view.known;
  const others = members.filter((member) => member.address !== address);
  if (others.length < quorumSize(members.length)) return 'the cluster has too few nodes to spare one';
  const full = members.find((member) => peers.lastReport(member.address)?.isFull === true);
  const faults = await Promise.all(others.map((member) => findFault(agent, member)));
  return faults.find(Boolean) ?? (full && `the disk of ${full.hostname} is full`);
}

function findStaleCopy(agent: Agent): string | undefined {
  const isStale = ({ members, copies }: Record<'members' | 'copies', readonly string[]>): boolean =>
    copies.length < members.length;
  const database = readDatabaseStatus(agent);
  if (database?.isSetUp === true && (isStale(database) || database.mayFail === 0))
    return 'a copy of the database is not current';
  const redis = describeRedis(agent).find(isStale);
  return redis && `a copy of the Redis of ${redis.app} is not current`;
}

/** What must be over before the node is drained, and again before it reboots. */
export function findUnrest(agent: Agent): string | undefined {
  const { state } = agent.view.known;
  if (findMaintenance(state)?.some((address) => address !== agent.address))
    return 'other work on the nodes is under way';
  if (state.mover?.problem !== undefined) return "the cluster can't move its reserved IP";
  return findStaleCopy(agent) ?? findChange(agent);
}

/** The leader moves the address away from a node that is being drained. */
export async function findHeldAddress({ address, view }: Agent): Promise<string | undefined> {
  const { mover } = view.known.state;
  if (mover === undefined) return undefined;
  const { instanceId, isLocked } = await reservedIpApi.read(mover);
  return isLocked || instanceId === mover.droplets[address] ? 'the reserved IP has not moved yet' : undefined;
}
