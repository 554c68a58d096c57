/** The "turn" is a cluster-wide lease. Only the node that holds it may go down for maintenance. */
import { joinNames } from '../../core/model/format';
import { quorumSize } from '../../core/model/quorum';
import type { Agent } from '../apps/agent';
import type { SwarmMember } from '../cluster/members';
import { updateTurn, type TurnRecord } from '../cluster/turnRecord';
import { noQuorum } from '../docker/api';
import { LABEL, listContainers } from '../docker/containers';
import { AgentError } from '../errors';
import { HEALTH_PATH, PORTS, type Input, type Result } from '../../protocol';
import { answersOk } from '../system/http';
import { SECOND } from '../system/timing';
import { TURN } from '../../protocol/upkeep';
import { findAppsWithData } from './dataOnNode';
import { readUpdateFailure } from './upkeepStatus';
import { reportIfUnexpected } from '../system/unexpected';

const JOB_WAIT_MS = 4 * 60_000;
/** Once a node's updates are this late, they no longer wait for scheduled jobs. A command that is this old delays nothing. */
const MAX_POSTPONED_MS = 24 * 3_600_000;

export const routerAnswers = (host: string): Promise<boolean> => answersOk({ host, port: PORTS.router }, HEALTH_PATH);

export const withoutTurn = (turn: TurnRecord): TurnRecord => ({
  ...turn,
  address: undefined,
  purposes: [],
  drains: false,
  isWeekly: undefined,
});

type Claim<Name extends 'takeTurn' | 'endTurn'> = Input<Name> & { readonly isWeekly?: boolean | undefined };

/** A node's updates share its turn with anything. The weekly window and a user's command never share one, because each ends it. */
function isOthers(turn: TurnRecord, { address, purpose, isWeekly = false }: Claim<'endTurn'>): boolean {
  if (turn.address !== address) return turn.address !== undefined;
  const isTaken = turn.purposes.some((each) => each !== 'updates');
  return purpose !== 'updates' && isTaken && (turn.isWeekly ?? false) !== isWeekly;
}

/** Returns `turn` unchanged if others hold it, or if it already covers the request and was just renewed. */
export function withTurn(turn: TurnRecord, claim: Claim<'takeTurn'>, time: number): TurnRecord {
  const { address, purpose, drains } = claim;
  if (isOthers(turn, claim)) return turn;
  const isSame = turn.purposes.includes(purpose) && (turn.drains || !drains);
  if (isSame && Math.abs(time - turn.renewedAt) < TURN.renewMs / 2) return turn;
  const purposes = [...new Set([...turn.purposes, purpose])];
  const { isWeekly } = purpose === 'updates' ? turn : claim;
  return { ...turn, address, purposes, drains: drains || turn.drains, renewedAt: time, isWeekly };
}

/** Why the cluster can't rely on a node. One with a full disk still votes and routes. */
export async function findFault({ peers }: Agent, member: SwarmMember): Promise<string | undefined> {
  const { address, hostname, isReachable, state } = member;
  const report = peers.lastReport(address);
  if (!isReachable || state !== 'ready' || !peers.answers(address)) return `${hostname} is down`;
  if (!(await routerAnswers(address))) return `the router on ${hostname} does not answer`;
  return report?.isFull !== true && report?.missingImages !== 0 ? `${hostname} is copying images` : undefined;
}

/** The fault of each manager by its address, or undefined if it has none. */
type Faults = ReadonlyMap<string, string | undefined>;

/**
 * Decides how far the node at `address` may update itself. A node that the quorum needs installs only what leaves its
 * vote alone. It installs nothing if the same updates may have broken the last node that got them.
 */
export function judgeUpdate(
  faults: Faults,
  address: string,
  { unproven = '' }: Pick<TurnRecord, 'unproven'>,
): { neededBecause?: string; refusal?: string } {
  const others = [...faults].filter(([each]) => each !== address);
  const found = others.flatMap(([, fault]) => fault ?? []);
  if (found.length === 0 || others.length - found.length >= quorumSize(faults.size)) return {};
  const suspect = unproven === address ? undefined : faults.get(unproven);
  return {
    neededBecause: joinNames(found),
    ...(suspect !== undefined && { refusal: `${suspect} after its own update` }),
  };
}

async function readFaults(agent: Agent): Promise<Faults> {
  const managers = agent.view.known.members.filter(({ isManager }) => isManager);
  return new Map(
    await Promise.all(managers.map(async (each) => [each.address, await findFault(agent, each)] as const)),
  );
}

export function findChange({ view, peers }: Agent): string | undefined {
  const busy = view.known.members.find(
    ({ address }) => peers.answers(address) && (peers.lastReport(address)?.changes.length ?? 0) > 0,
  );
  return busy && `${busy.hostname} is changing an app`;
}

/** Why an automatic update should wait for the jobs of `apps`. */
export const findJobDelay = (apps: readonly string[], postponedSince = Date.now()): string | undefined =>
  apps.length > 0 && Date.now() - postponedSince < MAX_POSTPONED_MS
    ? `a scheduled job of ${joinNames(apps)} is running`
    : undefined;

/** Why this node should not go down unattended. The limit is for a terminal that was left open. */
export async function findCommandDelay(): Promise<string | undefined> {
  const commands = await listContainers([LABEL.owner]).catch(reportIfUnexpected);
  if (commands === undefined) return "Docker can't say whether a one-off command is running";
  return commands.some(({ Created }) => Date.now() - Created * SECOND < MAX_POSTPONED_MS)
    ? 'a one-off command is running'
    : undefined;
}

/** What keeps a node that has the turn from going down. */
export function findWork({ peers, view }: Agent, { address, availability, state }: SwarmMember): string | undefined {
  // It has died during its drain. Its last report still lists its processes.
  if (state === 'down' && !peers.answers(address)) return undefined;
  const { containers = [], changes = [] } = peers.lastReport(address) ?? {};
  const apps = [...new Set(containers.map(({ app }) => app))].sort();
  if (apps.length > 0) return `the processes of ${joinNames(apps)} have not moved yet`;
  if (changes.length > 0) return 'the node is changing an app';
  // A longer run is interrupted, so that it can't make the drain fail.
  const job = view.known.state.cron?.find(
    ({ run }) => run?.node === address && Date.now() - run.startedAt < JOB_WAIT_MS,
  );
  if (job !== undefined) return `a scheduled job of ${job.app} is running`;
  return availability === 'drain' ? undefined : 'the leader has not drained the node yet';
}

/** Quorum is checked here only for automatic updates, because a user's command has already checked it. */
export async function takeTurn(
  agent: Agent,
  input: Claim<'takeTurn'>,
  database: { readonly shortage?: string | undefined; readonly delay?: string },
): Promise<Result<'takeTurn'>> {
  const { view } = agent;
  if (!view.hasQuorum) throw noQuorum();
  const { members } = view.known;
  const member = members.find(({ address }) => address === input.address);
  if (member === undefined)
    throw new AgentError('notFound', `${input.address} is not a member of the cluster. Run Repair Cluster.`);
  const isUpdate = input.purpose === 'updates';
  const faults: Faults = isUpdate ? await readFaults(agent) : new Map();
  const runs = view.known.state.cron?.filter(({ run }) => run?.node === input.address) ?? [];
  const appsWithRuns = [...new Set(runs.map(({ app }) => app))];
  // A node asks its own agent before an automatic update, so the stored failure is that node's.
  const change = findChange(agent) ?? findJobDelay(appsWithRuns, (await readUpdateFailure())?.since);
  const findRefusal = (turn: TurnRecord) => judgeUpdate(faults, input.address, turn).refusal ?? change;
  const appsWithData = isUpdate ? findAppsWithData(agent, input.address) : [];
  // A drain that has begun, such as that of Update Nodes, has already moved the processes.
  const hasData = ({ drains }: TurnRecord): boolean => appsWithData.length > 0 && !drains;
  const turn = await updateTurn((current) => {
    const taken = withTurn(current, { ...input, drains: input.drains && !hasData(current) }, Date.now());
    if (!isUpdate || current.address !== undefined) return taken;
    if (findRefusal(current) !== undefined) return current;
    return faults.get(input.address) === undefined ? { ...taken, unproven: input.address } : taken;
  });
  const { address, purposes } = turn;
  if (address === input.address && !isOthers(turn, input)) {
    const neededBecause = purposes.includes('reboot')
      ? undefined
      : (judgeUpdate(faults, address, turn).neededBecause ?? database.shortage);
    const data = hasData(turn) ? `a drain would erase the data of ${joinNames(appsWithData)}` : undefined;
    const work = neededBecause ?? data ?? database.shortage ?? database.delay ?? findWork(agent, member);
    return { purposes, neededBecause, appsWithRuns, hasData: hasData(turn), waitsFor: input.drains ? work : undefined };
  }
  const other = members.find((each) => each.address === address)?.hostname ?? address;
  const doing = turn.isWeekly === true ? 'in its weekly reboot' : 'being updated';
  return { purposes: [], waitsFor: other === undefined ? findRefusal(turn) : `${other} is ${doing}` };
}

/** Renews the turn of a node that is away. It never takes a turn that has ended. */
export const renewTurn = (address: string): Promise<unknown> =>
  updateTurn((turn) =>
    turn.address === address && turn.purposes.includes('reboot')
      ? withTurn(turn, { address, purpose: 'reboot', drains: false, isWeekly: turn.isWeekly }, Date.now())
      : turn,
  );

function withWaiting(turn: TurnRecord, address: string, isWaiting: boolean): TurnRecord {
  const { [address]: since = Date.now(), ...others } = turn.waitingSince ?? {};
  return { ...turn, waitingSince: isWaiting ? { ...others, [address]: since } : others };
}

export const endTurn = (claim: Claim<'endTurn'>): Promise<unknown> =>
  updateTurn((turn) => {
    const { address, purpose, isWell, isWaiting } = claim;
    if (turn.address !== address || isOthers(turn, claim)) return turn;
    const purposes = turn.purposes.filter((each) => each !== purpose);
    const noted = isWaiting === undefined ? turn : withWaiting(turn, address, isWaiting);
    const rest = { ...noted, purposes, ...(isWell === true && { unproven: undefined }) };
    return purposes.length === 0 ? withoutTurn(rest) : rest;
  });
