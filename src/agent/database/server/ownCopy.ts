/** Runs this node's part of the server as the record says. Without a record, it does nothing. */
import { rm } from 'node:fs/promises';
import { uptime } from 'node:os';
import type { Agent } from '../../apps/agent';
import { addressesOf } from '../../cluster/clusterView';
import type { DatabaseMember, DatabaseServerRecord } from '../../cluster/databaseServerRecord';
import { DATABASE_FOLDER, DATABASE_UNITS } from '../../../protocol/database/server';
import { messageOf } from '../../errors';
import { readDisk } from '../../system/files';
import { Durations, MINUTE, now, repeat, SECOND, sleep, type Changes } from '../../system/timing';
import { readEtcd, readPatroni, requireEtcdLogin, type PatroniStatus } from './clients';
import { DeadSessions } from './deadSessions';
import { DiskGuards } from './diskGuards';
import { chooseAccess, commonRoom, isBelow, type Access } from './sizing';
import { ROOM } from '../../limits/databaseRoom';
import { planDiskLimits, type DiskLimits } from './diskLimits';
import {
  findOldSeats,
  moveDataAside,
  openFolders,
  readAside,
  readIdentity,
  readLog,
  storeIdentity,
  type Identity,
} from './folders';
import { keepMembers } from './members';
import { PrimaryWork } from './primaryWork';
import { QueryMemory } from './queryMemory';
import { Rebuild } from './rebuild';
import { etcdSettings, isFounding, patroniSettings, proxySettings } from './settings';
import { lacksOnlyAbsent, readCopies, findPrimary } from './status';
import { control, PARTS, prepareUnits, writeSettings } from './units';
import { runningPrograms } from '../../system/program';

class OwnCopy {
  readonly #primary: PrimaryWork;
  readonly #rebuild: Rebuild;
  readonly #guards: DiskGuards;
  readonly #down = new Durations();
  #preparedFor = '';
  #startedAt = -Infinity;
  #member: DatabaseMember | undefined;
  #patroni: PatroniStatus | undefined;
  #etcd: Awaited<ReturnType<typeof readEtcd>>;
  #access: Access = 'open';
  #limits: DiskLimits | undefined;
  #isOutOfRoom = false;

  constructor(
    private readonly agent: Agent,
    private readonly applyFirewall: () => Promise<void>,
  ) {
    this.#primary = new PrimaryWork(agent);
    this.#rebuild = new Rebuild(agent);
    this.#guards = new DiskGuards(agent);
  }

  /** Resolves with the reason if the copy can't run. */
  async follow(server: DatabaseServerRecord): Promise<string | undefined> {
    const { address, view, database } = this.agent;
    const identity = await readIdentity();
    if (identity === undefined) return 'its packages are not installed. Run Repair Cluster.';
    if (this.#preparedFor !== server.authority) {
      await openFolders();
      await prepareUnits(address, server.authority);
      await this.applyFirewall();
      this.#preparedFor = server.authority;
    }
    if (!(await this.#enterGeneration(server, identity))) return undefined;
    const [{ freeBytes }, ownLog] = await Promise.all([readDisk(DATABASE_FOLDER), readLog()]);
    Object.assign(database, {
      name: identity.name,
      generation: server.generation,
      freeBytes,
      oldestLog: ownLog.oldest,
      uptime: Math.ceil(uptime()),
      ...(await readAside(server.generation)),
    });
    const isKeptForAbsent = lacksOnlyAbsent(server, readCopies(this.agent));
    const limits = (this.#limits = planDiskLimits(
      { freeBytes, logBytes: ownLog.bytes, isKeptForAbsent },
      this.#limits,
    ));
    const room = commonRoom(readCopies(this.agent).flatMap((copy) => copy.freeBytes ?? []));
    this.#access = chooseAccess(Math.min(freeBytes, room), this.#access);
    // If the others are full too, apps have stopped writing, and deleting rows needs this standby.
    this.#isOutOfRoom =
      this.#patroni?.isPrimary !== true && room >= ROOM.readOnly && isBelow(freeBytes, ROOM.standby, this.#isOutOfRoom);

    // After a reload, HAProxy would no longer cut the older sessions of a failed primary.
    if (await writeSettings('proxy', proxySettings(server))) await control('restart', 'proxy');
    const own = (this.#member = server.members.find(({ name }) => name === identity.name));
    if (own === undefined) {
      await control('stop', 'patroni', 'etcd');
      return undefined;
    }
    for (const folder of await findOldSeats(own.seat)) {
      await control('stop', 'patroni', 'etcd');
      await rm(folder, { recursive: true });
    }
    await writeSettings('etcd', etcdSettings(server, own));
    const nodes = [
      ...new Set([...addressesOf(view.known.members), ...server.members.map((each) => each.address)]),
    ].sort();
    if (await writeSettings('patroni', patroniSettings(server, own, { nodes, access: this.#access, limits })))
      await control('try-reload-or-restart', 'patroni');
    if (this.#etcd === undefined || now() - this.#startedAt > 30 * SECOND) {
      await control('start', 'proxy', 'etcd');
      this.#startedAt = now();
    }
    const lackOfRoom = this.#isOutOfRoom
      ? 'its disk is full. Free some space there.'
      : await this.#rebuild.findLackOfRoom(server, this.#patroni);
    if (lackOfRoom !== undefined) {
      await control('stop', 'patroni');
      return lackOfRoom;
    }
    if (this.#patroni === undefined && this.#etcd?.votes === true) {
      if (isFounding(server, own)) await requireEtcdLogin(server);
      await control('start', 'patroni');
    }
    database.rebuild = await this.#rebuild.run(server, own, this.#patroni);
    return this.#findFailure(own);
  }

  /** False while another node knows of a recovery that this one has yet to learn of. */
  async #enterGeneration(server: DatabaseServerRecord, { name, generation }: Identity): Promise<boolean> {
    const newest = Math.max(generation, ...readCopies(this.agent).map((copy) => copy.generation ?? 0));
    if (generation === server.generation && newest === generation) return true;
    this.#member = this.#etcd = this.#patroni = this.agent.database.primary = undefined;
    await control('stop', ...PARTS);
    if (newest > server.generation) return false;
    // It may have commits that the recovered database lacks, and Patroni would discard them.
    if (!server.heirs.includes(name)) await moveDataAside();
    await storeIdentity({ name, generation: server.generation });
    return true;
  }

  /** Without a quorum, neither etcd nor Patroni answers. That is no failure of this node. */
  #findFailure({ seat }: DatabaseMember): string | undefined {
    const hasQuorum = readCopies(this.agent).some(({ votes }) => votes === true);
    const unit = this.#etcd === undefined ? DATABASE_UNITS.etcd : DATABASE_UNITS.patroni;
    const isDown = hasQuorum && (this.#etcd === undefined || this.#patroni === undefined);
    const hasFailed = this.#down.longerThan(2 * MINUTE, isDown ? [seat + unit] : []).length > 0;
    this.agent.database.brokenSeat = hasFailed && this.#etcd === undefined ? seat : undefined;
    return hasFailed ? `${unit} does not answer. See its journal, or power the node off and replace it.` : undefined;
  }

  async observe(server: DatabaseServerRecord | undefined): Promise<void> {
    const { address, database, news } = this.agent;
    const summary = (): string => JSON.stringify([database.votes, database.primary?.standbys]);
    const before = summary();
    const isMember = server !== undefined && this.#member !== undefined;
    [this.#etcd, this.#patroni] = isMember ? await Promise.all([readEtcd(server), readPatroni(address)]) : [];
    database.votes = this.#etcd?.votes;
    let primary;
    try {
      if (this.#patroni?.isPrimary === true) primary = await this.#primary.read(this.#access);
    } finally {
      database.primary = primary;
      if (summary() !== before) news.announce();
    }
  }

  async leadEtcd(server: DatabaseServerRecord): Promise<void> {
    if (this.#etcd?.leads === true && this.agent.view.hasQuorum) await keepMembers(this.agent, server);
  }

  async leadPostgres(server: DatabaseServerRecord): Promise<void> {
    const { primary } = this.agent.database;
    if (primary !== undefined) await this.#primary.run(server, primary, this.#access);
  }

  async guardDisk({ isSetUp }: DatabaseServerRecord): Promise<void> {
    const { primary } = this.agent.database;
    if (isSetUp && primary !== undefined && this.#limits !== undefined)
      await this.#guards.run(primary.awaited, this.#limits.log);
  }
}

export function keepDatabase(agent: Agent, hints: Changes, applyFirewall: () => Promise<void>): void {
  const { view, peers, database } = agent;
  const copy = new OwnCopy(agent, applyFirewall);
  // After a boot, the other nodes must first have had the chance to tell of a recovery.
  const withServer = (work: (server: DatabaseServerRecord) => Promise<void>) => async (): Promise<void> => {
    const server = view.known.state.databaseServer;
    if (server !== undefined && peers.hasAskedAll) await work(server);
  };
  const follow = async (server: DatabaseServerRecord): Promise<void> => {
    database.problem = await copy.follow(server).catch((error: unknown) => {
      database.problem = messageOf(error);
      throw error;
    });
  };
  // The setup is a long chain in which each of these loops waits for another, and the user waits for all of it.
  const shorterInSetup = (pauseMs: number) => (): number =>
    view.known.state.databaseServer?.isSetUp === false ? pauseMs / 4 : pauseMs;
  repeat('database', shorterInSetup(2 * SECOND), withServer(follow), hints);
  repeat('database report', shorterInSetup(2 * SECOND), () => copy.observe(view.known.state.databaseServer));
  repeat(
    'database members',
    shorterInSetup(SECOND),
    withServer((server) => copy.leadEtcd(server)),
  );
  repeat(
    'database primary',
    shorterInSetup(SECOND),
    withServer((server) => copy.leadPostgres(server)),
  );
  // Each guard has a loop of its own, so that none waits for a slow answer to another.
  const dead = new DeadSessions(agent);
  const memory = new QueryMemory(agent);
  const guardDisk = (server: DatabaseServerRecord) => copy.guardDisk(server);
  const endDeadSessions = (server: DatabaseServerRecord) => dead.run(server);
  const limitEach = async (): Promise<void> => {
    await memory.limitEach();
    // The program may be a backup, whose session must lose the limit before it comes to a large row.
    while (database.primary !== undefined && runningPrograms.count > 0) {
      await sleep(SECOND / 10);
      await memory.limitEach();
    }
  };
  // Apps have sessions only on the primary. While there is none, this node may be about to take over.
  const pauseOfAll = (): number => {
    const server = view.known.state.databaseServer;
    if (server === undefined) return SECOND;
    const isStandby = database.primary === undefined && findPrimary(server, readCopies(agent)) !== undefined;
    return isStandby ? SECOND : SECOND / 8;
  };
  const limitAll = () => Promise.resolve().then(() => memory.limitAll());
  repeat('database disk', SECOND, withServer(guardDisk));
  repeat('database sessions', 3 * SECOND, withServer(endDeadSessions));
  repeat('database memory of one', SECOND, withServer(limitEach), runningPrograms.starts);
  repeat('database memory of all', pauseOfAll, withServer(limitAll));
}
