import { stat } from 'node:fs/promises';
import pLimit from 'p-limit';
import * as v from 'valibot';
import { hasCode } from '../errors';
import { Member } from '../../protocol';
import { readIfPresent, replaceFile, STATE_FOLDER } from '../system/files';
import { Changes, now, SECOND } from '../system/timing';
import type { SwarmFailure } from '../../protocol/upkeep';
import { hasMajority, readMembers, readOwnSwarm, type SwarmMember } from './members';
import { findSwarmFailure } from './swarmFailure';
import { State, withLastReadable } from './state';
import { StateReader } from './stateReader';
import { reportIfUnexpected } from '../system/unexpected';

const FILE = `${STATE_FOLDER}/known.json`;
const READ_MS = 3 * SECOND;
/** How long Swarm's last answer counts while the agents that it names still answer. A busy node misses a read now and then. */
const CURRENT_MS = 15 * SECOND;

const Known = v.object({
  nodeId: v.optional(v.string()),
  members: v.array(v.omit(Member, ['answers'])),
  state: State,
});
type Known = v.InferOutput<typeof Known>;

const NOTHING: Known = { members: [], state: { apps: [], domains: [] } };

export async function readKnown(): Promise<Known> {
  try {
    const text = await readIfPresent(FILE);
    return text === undefined ? NOTHING : v.parse(Known, JSON.parse(text));
  } catch (error) {
    // It is only a copy of what Swarm knows.
    reportIfUnexpected(error);
    return NOTHING;
  }
}

/** The file is written only when something in it has changed. */
export const readChangedAt = async (): Promise<number | undefined> =>
  (await stat(FILE).catch(reportIfUnexpected))?.mtimeMs;

/** A node that is joining has no address yet. */
export const addressesOf = (members: readonly SwarmMember[]): string[] => [
  ...new Set(members.map(({ address }) => address).filter((address) => address !== '')),
];

/** Stays the same while a change of an app only takes or frees its lock, builds or copies its image. */
export function textWithoutLocks({ state, ...rest }: Known): string {
  const unlocked = { change: undefined, prepared: undefined, builtOn: undefined, base: undefined };
  return JSON.stringify([rest, { ...state, apps: state.apps.map((app) => ({ ...app, ...unlocked })) }]);
}

/** What Swarm last said. It is kept on disk, so that a node that starts without quorum still routes. */
export class ClusterView {
  /** Announce here to have Swarm read soon. */
  readonly hints = new Changes();
  readonly #reads = pLimit(1);
  readonly #records = new StateReader(READ_MS);
  readonly #answers: (address: string) => boolean;
  readonly #onChange: () => void;
  #known: Known;
  #text: string;
  #saved: string;
  #majorityAt = -Infinity;
  #hasMissedRead = false;
  #failure: SwarmFailure | undefined;

  constructor(known: Known, answers: (address: string) => boolean, onChange: () => void) {
    this.#answers = answers;
    this.#known = known;
    this.#text = this.#saved = JSON.stringify(known);
    this.#onChange = onChange;
  }

  get known(): Known {
    return this.#known;
  }

  get failure(): SwarmFailure | undefined {
    return this.#failure;
  }

  get hasQuorum(): boolean {
    if (now() - this.#majorityAt > CURRENT_MS) return false;
    if (!this.#hasMissedRead) return true;
    return hasMajority(
      this.#known.members.map((member) =>
        this.#answers(member.address) ? member : { ...member, isLeader: false, isReachable: false },
      ),
    );
  }

  get isLeader(): boolean {
    return this.hasQuorum && this.#known.members.some(({ id, isLeader }) => isLeader && id === this.#known.nodeId);
  }

  /** Keeps what is known while `work` takes Docker out of its swarm for a moment. */
  whileFrozen(work: () => Promise<void>): Promise<void> {
    return this.#reads(work);
  }

  /** For an event of Swarm. Without `configId`, it is about a member. */
  noteEvent(configId?: string): void {
    if (configId !== undefined) this.#records.noteEvent(configId);
    this.hints.announce();
  }

  refresh(): Promise<void> {
    return this.#read(false);
  }

  /** For the loop. While all members are well, it relies on `noteEvent` for some seconds, and so need not read every record. */
  follow(): Promise<void> {
    return this.#read(true);
  }

  #read(isForLoop: boolean): Promise<void> {
    return this.#reads(async () => {
      try {
        const areAllWell = this.#known.members.every(
          ({ state, isReachable, address }) => state === 'ready' && isReachable && this.#answers(address),
        );
        const mayFollowEvents = isForLoop && areAllWell && !this.#hasMissedRead;
        const [members, state] = await Promise.all([readMembers(READ_MS), this.#records.read(mayFollowEvents)]);
        const isListed = members.some(({ id }) => id === this.#known.nodeId);
        const nodeId = isListed ? this.#known.nodeId : (await readOwnSwarm()).NodeID;
        this.#majorityAt = hasMajority(members) ? now() : -Infinity;
        this.#hasMissedRead = false;
        this.#failure = undefined;
        await this.#keep({ nodeId, members, state: withLastReadable(state, this.#known.state) });
      } catch (error) {
        this.#hasMissedRead = true;
        if (!hasCode(error, 'noQuorum')) this.#majorityAt = -Infinity;
        // A Docker that restarts is as silent as a Swarm without a leader. So only Docker's own word ends a failure to start.
        const isRunning = hasCode(error, 'noQuorum') && this.#failure?.isExpired !== false;
        const own = isRunning ? undefined : await readOwnSwarm();
        this.#failure = await findSwarmFailure(own);
        if (hasCode(error, 'notMember') && own?.LocalNodeState === 'inactive') await this.#keep(NOTHING);
        else throw error;
      }
    });
  }

  async #keep(known: Known): Promise<void> {
    const text = JSON.stringify(known);
    if (text !== this.#text) {
      this.#known = known;
      this.#text = text;
      this.#onChange();
    }
    if (text === this.#saved) return;
    // With a full disk the node goes on with what is in its memory.
    await replaceFile(FILE, text, 0o600).then(() => (this.#saved = text), reportIfUnexpected);
  }
}
