/**
 * The leader decides which nodes take processes. Swarm's own drain stops a process before it starts the successor. So a node is first
 * paused, gets a twin elsewhere for each web process, and is drained when the twins run.
 */
import type { Agent } from '../apps/agent';
import type { Service, Task } from '../apps/containers/services';
import { HELD_LABEL, updateNode, type SwarmMember } from '../cluster/members';
import type { AppRecord } from '../cluster/appRecord';
import { updateTurn, type TurnRecord } from '../cluster/turnRecord';
import { Durations, log } from '../system/timing';
import { TURN } from '../../protocol/upkeep';
import { withoutTurn } from './turn';

export const takesProcesses = ({ availability = 'active' }: SwarmMember): boolean => availability === 'active';

export const drainedMember = (members: readonly SwarmMember[], turn: TurnRecord | undefined): SwarmMember | undefined =>
  members.find(({ address }) => turn?.drains === true && address === turn.address);

/** How many processes a service needs above its count while `leaving` is paused. A worker is not run twice. */
export const countTwins = (tasks: readonly Task[], leaving: SwarmMember | undefined): number =>
  leaving?.availability === 'pause'
    ? tasks.filter(({ type, nodeId }) => type === 'web' && nodeId === leaving.id).length
    : 0;

export interface Work {
  readonly apps: readonly Pick<AppRecord, 'name' | 'scale'>[];
  readonly services: readonly Pick<Service, 'id' | 'app'>[];
  readonly tasks: readonly Task[];
}

/** Whether every app that the node serves has its full number of web processes elsewhere. */
function isSpare(node: string, { apps, services, tasks }: Work): boolean {
  return services.every(({ id, app }) => {
    const web = tasks.filter(({ serviceId, type, state }) => serviceId === id && type === 'web' && state === 'running');
    const elsewhere = web.filter(({ nodeId }) => nodeId !== node).length;
    return elsewhere === web.length || elsewhere >= (apps.find(({ name }) => name === app)?.scale['web'] ?? 0);
  });
}

/** The new Swarm availability of each member whose availability must change. What the owner has set by hand stays. */
export function planAvailability(
  members: readonly SwarmMember[],
  { leaving, full }: { readonly leaving: SwarmMember | undefined; readonly full: readonly SwarmMember[] },
  work: Work,
): (readonly [SwarmMember, string])[] {
  // If most disks are full, a process that ends must still find a node.
  const paused = full.length < members.length / 2 ? full : [];
  return members.flatMap((member) => {
    const { availability = 'active' } = member;
    const wanted = (): string => {
      if (member === leaving) return availability === 'drain' || isSpare(member.id, work) ? 'drain' : 'pause';
      if (availability !== 'active' && member.isHeld !== true) return availability;
      return paused.includes(member) ? 'pause' : 'active';
    };
    const isStale = availability === 'active' && member.isHeld === true;
    return wanted() === availability && !isStale ? [] : [[member, wanted()] as const];
  });
}

async function setAvailability({ id, hostname }: SwarmMember, Availability: string): Promise<void> {
  await updateNode(id, (spec) => {
    const others = Object.entries(spec.Labels).filter(([name]) => name !== HELD_LABEL);
    const Labels = Object.fromEntries(Availability === 'active' ? others : [...others, [HELD_LABEL, 'true']]);
    return { Labels, Availability };
  });
  log(`The availability of ${hostname} is now ${Availability}.`);
}

export class Placement {
  readonly #agent: Agent;
  readonly #unrenewed = new Durations();

  constructor(agent: Agent) {
    this.#agent = agent;
  }

  async run(turn: TurnRecord | undefined, work: Work): Promise<void> {
    const { view, peers } = this.#agent;
    const { members } = view.known;
    await this.#endAbandoned(turn);
    const full = members.filter(({ address }) => peers.lastReport(address)?.isFull === true);
    const changes = planAvailability(members, { leaving: drainedMember(members, turn), full }, work);
    for (const [member, availability] of changes) await setAvailability(member, availability);
    if (changes.length > 0) await view.refresh();
  }

  /** Only this node's clock counts: `renewedAt` just shows that the turn was renewed. */
  async #endAbandoned(turn: TurnRecord | undefined): Promise<void> {
    const held = turn?.address === undefined ? [] : [`${turn.renewedAt}`];
    const isExpired = this.#unrenewed.longerThan(TURN.leaseMs, held).length > 0;
    const isMember = this.#agent.view.known.members.some(({ address }) => address === turn?.address);
    if (turn?.address === undefined || (isMember && !isExpired)) return;
    log(`The turn of ${turn.address} was not renewed. Ending it.`);
    await updateTurn((current) => (current.renewedAt === turn.renewedAt ? withoutTurn(current) : current));
  }
}
