/** A standby that needs a part of the log which the primary has dropped retries forever, and Patroni calls it healthy. */
import { failureTolerance } from '../../../core/model/quorum';
import type { Agent } from '../../apps/agent';
import type {
  CopyReport,
  DatabaseMember,
  DatabaseServerRecord,
  PrimaryReport,
} from '../../cluster/databaseServerRecord';
import { MB } from '../../limits/budget';
import { megabytes } from '../../system/files';
import { Durations, log, now, SECOND, MINUTE } from '../../system/timing';
import { isPrimary } from '../primary';
import { tellPatroni, type PatroniStatus } from './clients';
import { deleteStalledCopies, hasData, measureData, moveDataAside } from './folders';
import { ROOM } from './sizing';
import { findPrimary, readCopies, type Copy } from './status';
import { control } from './units';

// When and how a standby that can't catch up gets a new copy. Each standby applies these rules to the reports of all.

/** PostgreSQL's own databases and the log that comes with a copy. */
const OVERHEAD = 256 * MB;

const copyBytes = ({ sizes }: PrimaryReport): number =>
  Object.values(sizes).reduce((sum, each) => sum + each, OVERHEAD);

/** The free disk that a standby needs to take a new copy, and to run afterwards. */
const roomForCopy = (primary: PrimaryReport): number => copyBytes(primary) + ROOM.standby;

/**
 * How long a standby may be without progress. While the primary has the log that it needs, the cause may be the network, and a rebuild
 * would only cost a good copy. An older agent does not tell its `oldestLog`.
 */
export const patienceMs = (position: number | undefined, { oldestLog = Infinity }: CopyReport): number =>
  position !== undefined && position < oldestLog ? MINUTE : 5 * MINUTE;

interface Stalled {
  readonly name: string;
  /** The end of its log. Undefined: PostgreSQL does not run. */
  readonly position: number | undefined;
  readonly freeBytes: number;
  readonly dataBytes: number;
}

/** One standby is rebuilt at a time. The one that is furthest behind goes first, so the newest copies stay longest. */
export function planRebuild(
  own: Stalled,
  others: readonly CopyReport[],
  primary: PrimaryReport,
  nodes: number,
): 'waiting' | 'noRoom' | 'replace' | 'moveAside' {
  const isAhead = ({ name = '', rebuild }: CopyReport): boolean => {
    const lead = (own.position ?? 0) - (rebuild?.position ?? 0);
    return rebuild?.stage === 'copying' || (rebuild?.stage === 'waiting' && (lead === 0 ? name < own.name : lead > 0));
  };
  if (others.some(isAhead)) return 'waiting';
  if (own.freeBytes + own.dataBytes < roomForCopy(primary)) return 'noRoom';
  const current = others.filter(({ name = '' }) => primary.standbys.includes(name)).length;
  if (current >= Math.max(1, failureTolerance(nodes))) return 'replace';
  if (own.freeBytes >= copyBytes(primary) + ROOM.reserve) return 'moveAside';
  // Writes wait for a standby, so one must go first even on small disks. Another one has all that it has.
  const isHeldElsewhere = others.some(({ rebuild }) => (rebuild?.position ?? -1) >= (own.position ?? Infinity));
  return current > 0 || isHeldElsewhere ? 'replace' : 'noRoom';
}

/** Long enough for the standbys to hear of each other's plans. */
const SETTLE_MS = 6 * SECOND;
/** Patroni first stops PostgreSQL, so the old data is still there for a while. */
const BEGIN_MS = 20 * SECOND;
const COPYING = 'creating replica';

export class Rebuild {
  readonly #stalled = new Durations();
  readonly #first = new Durations();
  #beganAt = -Infinity;

  constructor(private readonly agent: Agent) {}

  /** Why a node without a copy must not start to take one. */
  async findLackOfRoom(server: DatabaseServerRecord, patroni: PatroniStatus | undefined): Promise<string | undefined> {
    const { freeBytes = Infinity } = this.agent.database;
    const { primary } = findPrimary(server, readCopies(this.agent)) ?? {};
    if (primary === undefined || hasData() || patroni?.state === COPYING) return undefined;
    const needed = roomForCopy(primary);
    if (freeBytes >= needed || freeBytes + (await measureData()) >= needed) return undefined;
    return `a copy needs about ${megabytes(needed)} of free disk. Free some space there.`;
  }

  /** Resolves with what the other nodes must know. */
  async run(
    server: DatabaseServerRecord,
    own: DatabaseMember,
    patroni: PatroniStatus | undefined,
  ): Promise<CopyReport['rebuild']> {
    const copies = readCopies(this.agent).filter(({ generation }) => generation === server.generation);
    const leader = findPrimary(server, copies);
    const { received_location: received, replayed_location: replayed } = patroni?.xlog ?? {};
    // PostgreSQL tells no position while it recovers from a crash.
    const position = patroni?.state === 'running' ? Math.max(received ?? 0, replayed ?? 0) : undefined;
    const isStalled = await this.#isStalled(own, patroni, position, leader);
    if (leader?.primary === undefined || !isStalled) {
      this.#first.longerThan(0, []);
      const { standbys = [] } = leader?.primary ?? {};
      if (
        (standbys.includes(own.name) || leader?.name === own.name) &&
        standbys.length >= failureTolerance(server.nodes)
      )
        await deleteStalledCopies(server.generation);
      const isCopying = !hasData() || patroni?.state === COPYING || now() - this.#beganAt < BEGIN_MS;
      return isCopying ? { stage: 'copying' } : undefined;
    }

    const isMember = (name?: string): boolean => server.members.some((member) => member.name === name);
    const { freeBytes = 0 } = this.agent.database;
    const plan = planRebuild(
      { name: own.name, position, freeBytes, dataBytes: await measureData() },
      // A node that can't run its copy must not hold up the others.
      copies.filter(({ name, problem }) => name !== own.name && problem === undefined && isMember(name)),
      leader.primary,
      server.nodes,
    );
    const mayBegin = plan === 'replace' || plan === 'moveAside';
    if (this.#first.longerThan(SETTLE_MS, mayBegin ? [plan] : []).length === 0)
      return { stage: mayBegin ? 'waiting' : plan, position };

    log("This node's copy of the database can't catch up. Rebuilding it from the primary.");
    this.agent.database.rebuild = { stage: 'copying' };
    this.#stalled.longerThan(0, []);
    if (plan === 'replace') {
      await tellPatroni(server, own.address, '/reinitialize', {});
    } else {
      await control('stop', 'patroni');
      await moveDataAside(server.generation);
    }
    this.#beganAt = now();
    return { stage: 'copying' };
  }

  async #isStalled(
    own: DatabaseMember,
    patroni: PatroniStatus | undefined,
    position: number | undefined,
    leader: Copy | undefined,
  ): Promise<boolean> {
    const isBehind = leader?.primary?.standbys.includes(own.name) === false && leader.address !== own.address;
    const isTrying =
      isBehind && patroni !== undefined && patroni.state !== COPYING && (await isPrimary(leader.address));
    const keys = isTrying ? [JSON.stringify([leader.address, patroni.xlog])] : [];
    return this.#stalled.longerThan(patienceMs(position, leader ?? {}), keys).length > 0;
  }
}
