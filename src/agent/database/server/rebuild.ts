/** A standby that needs a part of the log which the primary has dropped retries forever, and Patroni calls it healthy. */
import { formatSize } from '../../../core/model/format';
import { failureTolerance } from '../../../core/model/quorum';
import type { Agent } from '../../apps/agent';
import type { CopyReport, DatabaseMember, DatabaseServerRecord } from '../../cluster/databaseServerRecord';
import { Durations, log, now, SECOND } from '../../system/timing';
import { isPrimary } from '../primary';
import { callPatroni, type PatroniStatus } from './clients';
import { deleteStalledCopies, hasData, measureData, moveDataAside } from './folders';
import { findPrimary, readCopies, type Copy } from './status';
import { control } from './units';
import { roomForCopy, patienceMs, planRebuild } from './rebuildPlan';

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
    return `a copy needs about ${formatSize(needed)} of free disk. Free some space there.`;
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
      await callPatroni(server, own.address, '/reinitialize', {});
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
