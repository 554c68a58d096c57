/** The turn to go down, which one node of the cluster has at a time. */
import { joinNames } from '../../core/model/joinNames';
import type { Agent } from '../apps/agent';
import type { SwarmMember } from '../cluster/members';
import { updateTurn, type TurnRecord } from '../cluster/records';
import { noQuorum } from '../docker/api';
import { AgentError } from '../errors';
import { HEALTH_PATH, PORTS, type Input, type Result } from '../protocol';
import { answersOk } from '../system/http';
import { TURN } from '../upkeepProtocol';

export const routerAnswers = (host: string): Promise<boolean> => answersOk({ host, port: PORTS.router }, HEALTH_PATH);

export const withoutTurn = (turn: TurnRecord): TurnRecord => ({
  ...turn,
  address: undefined,
  purposes: [],
  drains: false,
});

/** `turn` itself if another node has it, or if it says the same and was renewed a moment ago. */
export function withTurn(turn: TurnRecord, { address, purpose, drains }: Input<'takeTurn'>, time: number): TurnRecord {
  if (turn.address !== undefined && turn.address !== address) return turn;
  const isSame = turn.purposes.includes(purpose) && (turn.drains || !drains);
  if (isSame && Math.abs(time - turn.renewedAt) < TURN.renewMs / 2) return turn;
  const purposes = [...new Set([...turn.purposes, purpose])];
  return { ...turn, address, purposes, drains: drains || turn.drains, renewedAt: time };
}

/** Why the cluster can't spare another node. One with a full disk still votes and routes. */
async function findFault({ peers }: Agent, member: SwarmMember): Promise<string | undefined> {
  const { address, hostname, isReachable, state } = member;
  const report = peers.lastReport(address);
  if (!isReachable || state !== 'ready' || !peers.answers(address)) return `${hostname} is down`;
  if (!(await routerAnswers(address))) return `the router on ${hostname} does not answer`;
  if (report?.isFull !== true && report?.missingImages !== 0) return `${hostname} is copying images`;
  return report.changes.length === 0 ? undefined : `${hostname} is changing an app`;
}

/** What keeps a node that has the turn from going down. */
export function findWork({ peers }: Agent, { address, availability, state }: SwarmMember): string | undefined {
  // It has died during its drain. Its last report still lists its processes.
  if (state === 'down' && !peers.answers(address)) return undefined;
  const { containers = [], changes = [] } = peers.lastReport(address) ?? {};
  const apps = [...new Set(containers.map(({ app }) => app))].sort();
  if (apps.length > 0) return `the processes of ${joinNames(apps)} have not moved yet`;
  if (changes.length > 0) return 'the node is changing an app';
  return availability === 'drain' ? undefined : 'the leader has not drained the node yet';
}

/** A user's command has counted the votes itself. Updates begin only while all nodes are well. */
export async function takeTurn(agent: Agent, input: Input<'takeTurn'>): Promise<Result<'takeTurn'>> {
  const { view } = agent;
  if (!view.hasQuorum) throw noQuorum();
  const { members } = view.known;
  const member = members.find(({ address }) => address === input.address);
  if (member === undefined) throw new AgentError('notFound', `${input.address} is no member. Run Repair Cluster.`);
  const faults = input.purpose === 'updates' ? await Promise.all(members.map((each) => findFault(agent, each))) : [];
  const fault = faults.find((each) => each !== undefined);
  const { address, purposes } = await updateTurn((turn) =>
    turn.address === undefined && fault !== undefined ? turn : withTurn(turn, input, Date.now()),
  );
  if (address === input.address) return { purposes, waitsFor: input.drains ? findWork(agent, member) : undefined };
  const other = members.find((each) => each.address === address)?.hostname ?? address;
  return { purposes: [], waitsFor: other === undefined ? fault : `${other} is being updated` };
}

export const endTurn = ({ address, purpose }: Input<'endTurn'>): Promise<unknown> =>
  updateTurn((turn) => {
    if (turn.address !== address) return turn;
    const purposes = turn.purposes.filter((each) => each !== purpose);
    return purposes.length === 0 ? withoutTurn(turn) : { ...turn, purposes };
  });
