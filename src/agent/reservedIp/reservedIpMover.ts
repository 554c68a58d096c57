import { JOINED_PATH } from '../../core/model/cluster/router';
import type { Agent } from '../apps/agent';
import type { SwarmMember } from '../cluster/members';
import { updateMover, type MoverRecord } from '../cluster/moverRecord';
import { messageOf } from '../errors';
import { PORTS } from '../../protocol';
import { LIMITS } from '../../protocol/rules';
import { answersOk } from '../system/http';
import { Durations, log, MINUTE, now, SECOND } from '../system/timing';
import { drainedMember, takesProcesses } from '../upkeep/placement';
import { reservedIpApi, Refused } from './reservedIpApi';

/** Longer than a restart of the router. */
const DEAD_ROUTER_MS = 6 * SECOND;
/** Without its agent a router goes on, but no longer learns where processes run. */
const DEAD_AGENT_MS = MINUTE;
/** While nothing changes. A revoked token shows within this time. */
const READ_MS = 15 * SECOND;
const RETRY_MS = 3 * SECOND;
/** The API may show a move late. */
const SETTLE_MS = 10 * SECOND;
/** After this time of failures, the extension takes over. */
const FAILING_MS = 2 * MINUTE;

/** `full`: it refuses git pushes. `drained`: it still routes. `unsure`: not well, but not for long enough to lose the address. */
export type Health = 'well' | 'paused' | 'unsure' | 'full' | 'drained' | 'dead';

/** Where the address goes from a node in this state, the best first. */
const TARGETS: Partial<Record<Health, readonly Health[]>> = {
  full: ['well', 'paused'],
  drained: ['well', 'paused', 'full'],
  dead: ['well', 'paused', 'full', 'drained'],
};

/**
 * The private address of the node that should get the reserved IP, if it should move. It never moves back to a node that returns.
 * Each try takes the next node, because a machine may refuse it.
 */
export function chooseNode(
  holderId: number | undefined,
  { droplets, tries }: Pick<MoverRecord, 'droplets' | 'tries'>,
  health: ReadonlyMap<string, Health>,
): string | undefined {
  const holder = Object.keys(droplets).find((address) => droplets[address] === holderId);
  // The owner has given it to another machine.
  if (holderId !== undefined && holder === undefined) return undefined;
  // It has no machine if its own was deleted. While no node is dead, the owner has unassigned it.
  const ofUnassigned = [...health.values()].includes('dead') ? 'dead' : 'well';
  const state = holder === undefined ? ofUnassigned : (health.get(holder) ?? 'dead');
  const best = TARGETS[state]
    ?.map((rank) => Object.keys(droplets).filter((address) => health.get(address) === rank))
    .find((nodes) => nodes.length > 0);
  return best?.[tries % best.length];
}

/** Moves the reserved IP off a node that can't serve. Every node watches, so that a new leader can act at once. */
export class ReservedIpMover {
  readonly #agent: Agent;
  readonly #silentRouters = new Durations();
  readonly #silentAgents = new Durations();
  #next = { at: -Infinity, earliest: -Infinity, unless: '' };
  #failingSince: number | undefined;

  constructor(agent: Agent) {
    this.#agent = agent;
  }

  async run(): Promise<void> {
    const { view, peers } = this.#agent;
    const { mover } = view.known.state;
    const health = await this.#readHealth(mover === undefined ? [] : view.known.members);
    const isMajority = peers.living.length > view.known.members.length / 2;
    if (mover === undefined || !view.isLeader || !isMajority) {
      this.#failingSince = undefined;
      return;
    }
    const unless = JSON.stringify([...health, mover.ip, mover.token]);
    if (now() < this.#next.earliest || (now() < this.#next.at && unless === this.#next.unless)) return;
    const wait = (ms: number, leastMs = 0): void =>
      void (this.#next = { at: now() + ms, earliest: now() + leastMs, unless });
    let problem: string | undefined;
    try {
      const outcome = await this.#check(mover, health);
      if (outcome === 'moved') wait(SETTLE_MS, SETTLE_MS);
      else wait(outcome === 'locked' ? RETRY_MS : READ_MS);
      this.#failingSince = undefined;
    } catch (error) {
      const isLasting = error instanceof Refused || now() - (this.#failingSince ??= now()) > FAILING_MS;
      wait(isLasting ? READ_MS : RETRY_MS, RETRY_MS);
      if (!isLasting) throw error;
      problem = messageOf(error);
    }
    if (problem !== mover.problem)
      await updateMover((current) => (current.token === mover.token ? { ...current, problem } : current));
  }

  async #readHealth(all: readonly SwarmMember[]): Promise<Map<string, Health>> {
    const { view, peers } = this.#agent;
    const members = all.filter(({ address }) => address !== '');
    const addresses = members.map(({ address }) => address);
    const routes = await Promise.all(addresses.map((host) => answersOk({ host, port: PORTS.router }, JOINED_PATH)));
    const withoutRouter = addresses.filter((_, index) => routes[index] !== true);
    const withoutAgent = addresses.filter((address) => !peers.answers(address));
    const dead = [
      ...this.#silentRouters.longerThan(DEAD_ROUTER_MS, withoutRouter),
      ...this.#silentAgents.longerThan(DEAD_AGENT_MS, withoutAgent),
    ];
    const leaving = drainedMember(members, view.known.state.turn);
    const healthOf = (member: SwarmMember): Health => {
      if (dead.includes(member.address)) return 'dead';
      if ([...withoutRouter, ...withoutAgent].includes(member.address)) return 'unsure';
      if (member === leaving || member.availability === 'drain' || member.isHeld === true) return 'drained';
      const report = peers.lastReport(member.address);
      // A build fills the disk for a while, and a move would cut its push off.
      if (report !== undefined && report.freeBytes < LIMITS.diskReserveBytes)
        return report.changes.length === 0 ? 'full' : 'unsure';
      return takesProcesses(member) && member.isReachable ? 'well' : 'paused';
    };
    return new Map(members.map((member) => [member.address, healthOf(member)]));
  }

  async #check(mover: MoverRecord, health: ReadonlyMap<string, Health>): Promise<'stays' | 'locked' | 'moved'> {
    const { instanceId, isLocked } = await reservedIpApi.read(mover);
    if (isLocked) return 'locked';
    const target = chooseNode(instanceId, mover, health) ?? '';
    if (mover.droplets[target] === undefined) return 'stays';
    // A leader that has lost its majority still answers for a while. It can't write.
    const current = await updateMover((record) => ({ ...record, tries: record.tries + 1 }));
    const targetId = current?.droplets[target];
    if (current?.tries !== mover.tries + 1 || targetId === undefined) return 'locked';
    await reservedIpApi.assign(current, targetId);
    log(`Moving the reserved IP ${current.ip} to ${target}.`);
    return 'moved';
  }
}
