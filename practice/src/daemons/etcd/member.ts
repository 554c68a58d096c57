import type { Host, Simulation } from '../../ports';
import type { EtcdEvent } from './api';
import { Accounts } from './auth/accounts';
import { ElectionTimer } from './electionTimer';
import type { History } from './history';
import { majorityOf, type MemberState } from './memberState';
import { compact, isUpToDate, lastIndex, termAt, type LogEntry, type MemberInfo, type RaftOperation } from './raftLog';
import { Proposals } from './proposals';
import { Replica } from './replica';
import type { Store } from './store';
import type { StateMachine } from './stateMachine';
import { raftLine, FailedElections } from './failedElections';

/** etcd's default election time-out; a follower waits between one and two of them (raft, `resetRandomizedElectionTimeout`). */
const ELECTION_MS = 1_000;
/** Entries kept for followers that were away; who missed more is sent the whole store. */
const KEPT_ENTRIES = 500;

type Role = 'leader' | 'follower';

export interface MemberCallbacks {
  log(text: string): void;
  /** Before a vote is given, also to itself: false when it can't be written down, which ends etcd. */
  saves(): boolean;
  removed(): void;
}

/** The members that run, as one of them sees the others. */
export interface MemberWorld {
  readonly simulation: Simulation;
  readonly epoch: number;
  started(host: Host, state: MemberState): { readonly isResumed: boolean; readonly lostMs: number };
  isResumed(host: Host, state: MemberState): boolean;
  machineFor(state: MemberState): StateMachine;
  reach(from: number, info: MemberInfo): Member | undefined;
  silentMs(url: string): number;
  add(member: Member): void;
  remove(member: Member): void;
  changed(): void;
}

/** A voting member: its log, its copy of the store, and raft's rules. Messages take no time; who is not reached gets none. */
export class Member {
  readonly machine: StateMachine;
  readonly accounts = new Accounts(this);
  readonly startedAt: number;
  role: Role = 'follower';
  leaderId: string | undefined;
  /** As /v2/stats/self tells it: a leader that lost its quorum goes on calling itself one (the recorded traces, no-quorum/). */
  reportedRole: Role = 'follower';
  leaderSince = 0;
  leaderChanges = 0;

  readonly proposals: Proposals;
  readonly #replica = new Replica(this);
  readonly #failedElections: FailedElections;
  readonly #match = new Map<string, number>();
  /**
   * How much virtual time was lost with the practice process: that long the keys of this member did not live on. 0 as soon as some
   * leader has given it back.
   */
  #lostMs: number;
  readonly #election: ElectionTimer;
  #peers: { epoch: number; list: readonly Member[] } = { epoch: -1, list: [] };
  #isStopped = false;
  /** Resumed with a leader whose own node is still to be: what is proposed meanwhile waits, as nothing happened to the nodes. */
  #isEarly = false;

  constructor(
    readonly world: MemberWorld,
    readonly host: Host,
    readonly state: MemberState,
    readonly callbacks: MemberCallbacks,
  ) {
    this.startedAt = world.simulation.timeline.now();
    this.proposals = new Proposals(world.simulation, host, (text) => callbacks.log(text));
    this.#failedElections = new FailedElections(world.simulation, this);
    this.#election = new ElectionTimer(world.simulation, host);
    const { isResumed, lostMs } = world.started(host, state);
    this.#lostMs = lostMs;
    if (isResumed) {
      this.leaderId = state.leader;
      this.role = this.leaderId === state.memberId ? 'leader' : 'follower';
      this.reportedRole = this.role;
      this.leaderSince = this.startedAt;
      this.#isEarly = this.role === 'follower';
    }
    this.machine = world.machineFor(state);
  }

  get store(): Store {
    return this.machine.store;
  }

  get history(): History {
    return this.machine.history;
  }

  get id(): string {
    return this.state.memberId;
  }

  get simulation(): Simulation {
    return this.world.simulation;
  }

  get peers(): readonly Member[] {
    if (this.#peers.epoch !== this.world.epoch) {
      const list = Object.values(this.state.members)
        .filter((info) => info.id !== this.id)
        .map((info) => this.world.reach(this.host.dropletId, info))
        .filter((member) => member !== undefined);
      this.#peers = { epoch: this.world.epoch, list };
    }
    return this.#peers.list;
  }

  /** The leader this member believes in, if it can hear it. */
  get liveLeader(): Member | undefined {
    if (this.leaderId === this.id) {
      return this.role === 'leader' ? this : undefined;
    }
    const leader = this.peers.find((peer) => peer.id === this.leaderId);
    return leader?.role === 'leader' && leader.state.term === this.state.term ? leader : undefined;
  }

  /** The term of the last applied entry. */
  get appliedTerm(): number {
    return termAt(this.state.log, this.state.commit) ?? this.state.term;
  }

  logRaft(text: string): void {
    this.callbacks.log(raftLine(this.simulation.timeline.now(), text));
  }

  /** Another asks for votes that no majority will give. */
  hearCandidate(): void {
    if (this.role === 'follower' && this.liveLeader === undefined) {
      this.#loseLeader();
      this.#failedElections.start();
    }
  }

  get hasQuorum(): boolean {
    return this.liveLeader?.leadsQuorum ?? false;
  }

  get leadsQuorum(): boolean {
    return this.role === 'leader' && this.peers.length + 1 >= majorityOf(this.state.members);
  }

  stop(): void {
    this.#isStopped = true;
    // fleet may still hold a client of this member, which has ended.
    this.standDown();
    this.state.bootId = '';
    this.#election.disarm();
    this.#failedElections.stop();
    this.world.remove(this);
  }

  /** @throws EtcdError 300 when it could not be committed in time, or the store's error */
  async propose(operation: RaftOperation): Promise<EtcdEvent | undefined> {
    return await this.proposals.run({
      knowsLeader: () => this.leaderId !== undefined && !this.#isEarly,
      send: (sequence) => this.liveLeader?.accept({ term: 0, from: this.id, sequence, operation }),
    });
  }

  /** Called on the leader: into the log, to the others, and committed if a majority has it. */
  accept(entry: LogEntry): void {
    this.#giveBackTime(); // Before anything new is written: that has lost none.
    this.#match.set(this.id, this.#replica.append({ ...entry, term: this.state.term }));
    this.#replicate();
  }

  /** An entry without a client that waits for it. */
  #acceptOwn(operation: RaftOperation): void {
    this.accept({ term: 0, from: this.id, sequence: 0, operation });
  }

  /** Looks again who can be heard: returning followers catch up, a lost leader is waited for and then replaced. */
  review(): void {
    if (this.#isStopped) {
      return;
    }
    if (this.role === 'leader') {
      this.#replicate();
      if (this.leadsQuorum) {
        this.#election.disarm();
        this.#giveBackTime();
      } else {
        this.#election.arm(ELECTION_MS, () => this.#stepDown());
      }
    } else if (this.liveLeader !== undefined) {
      this.#election.disarm();
      this.#isEarly = false;
      this.proposals.leaderFound();
    } else {
      this.#election.arm(this.simulation.random.integer(ELECTION_MS, 2 * ELECTION_MS), () => this.#campaign());
    }
  }

  /** The leader proposes that keys whose time has come go, as etcd does twice a second. */
  expireKeys(): void {
    const now = this.simulation.timeline.now();
    if (this.role === 'leader' && this.leadsQuorum && this.store.hasExpired(now)) {
      this.#acceptOwn({ kind: 'store', operation: { kind: 'expire', now } });
    }
  }

  #replicate(): void {
    // Who is removed by what is committed here still hears of it.
    const { peers } = this;
    for (const peer of peers) {
      const match = peer.follow(this);
      if (match === undefined) {
        return; // A later term is about: this one leads no more.
      }
      this.#match.set(peer.id, match);
    }
    const reached = [this.id, ...peers.map((peer) => peer.id)].map((id) => this.#match.get(id) ?? 0);
    const agreed = reached.sort((a, b) => b - a)[majorityOf(this.state.members) - 1] ?? 0;
    if (agreed > this.state.commit && termAt(this.state.log, agreed) === this.state.term) {
      this.#replica.commitTo(agreed);
    }
    for (const peer of peers) {
      peer.#replica.commitTo(Math.min(this.state.commit, lastIndex(peer.state.log)));
    }
    const known = Math.min(...Object.keys(this.state.members).map((id) => this.#match.get(id) ?? 0));
    compact(this.state.log, Math.min(this.state.commit, Math.max(known, this.state.commit - KEPT_ENTRIES)));
    for (const peer of peers) {
      compact(peer.state.log, Math.min(peer.state.commit, this.state.log.base));
    }
  }

  /** Once for the whole cluster after a restart of the practice process, by its leader. */
  #giveBackTime(): void {
    const ms = this.#lostMs;
    if (ms > 0 && this.leadsQuorum) {
      this.#lostMs = 0;
      const operation = { kind: 'extend', ms, now: this.simulation.timeline.now() } as const;
      this.#acceptOwn({ kind: 'store', operation });
    }
  }

  #stepDown(): void {
    if (this.role === 'leader' && !this.leadsQuorum) {
      this.logRaft(`${this.id} stepped down to follower since quorum is not active`);
      this.standDown();
      this.review();
    }
  }

  /** It has stopped leading and knows no other leader. */
  standDown(): void {
    this.role = 'follower';
    this.#loseLeader();
  }

  /** An append from the leader. Answers up to where the logs agree now; undefined when this member knows a later term. */
  follow(leader: Member): number | undefined {
    if (leader.state.term < this.state.term) {
      return undefined;
    }
    if (this.leaderId !== leader.id || this.state.term !== leader.state.term) {
      this.#adopt(leader);
    }
    // Also one that went on with the leader it had: should it lead itself one day, nothing is left to give back.
    this.#lostMs = Math.min(this.#lostMs, leader.#lostMs);
    return this.#replica.copyFrom(leader);
  }

  #adopt(leader: Member): void {
    this.#election.disarm();
    this.#isEarly = false;
    this.state.term = leader.state.term;
    this.role = 'follower';
    this.reportedRole = 'follower';
    this.leaderId = leader.id;
    this.state.leader = leader.id;
    this.leaderSince = this.simulation.timeline.now();
    this.leaderChanges += 1;
    this.logRaft(`raft.node: ${this.id} elected leader ${leader.id} at term ${this.state.term}`);
    this.proposals.leaderFound();
  }

  #loseLeader(): void {
    this.#isEarly = false;
    this.leaderId = undefined;
    delete this.state.leader;
  }

  #campaign(): void {
    if (this.role === 'leader' || this.liveLeader !== undefined || !this.callbacks.saves()) {
      return;
    }
    this.#loseLeader();
    this.logRaft(`${this.id} is starting a new election at term ${this.state.term}`);
    const votes = 1 + this.peers.filter((peer) => peer.#grants(this)).length;
    if (this.state.members[this.id] !== undefined && votes >= majorityOf(this.state.members)) {
      this.#lead();
    } else if (this.peers.length + 1 >= majorityOf(this.state.members)) {
      // Asks again in a while.
      this.#election.repeat(1.5 * ELECTION_MS, () => {
        this.#election.disarm();
        this.review();
      });
    } else {
      this.#failedElections.start();
    }
  }

  #grants(candidate: Member): boolean {
    const isFree = this.liveLeader === undefined && this.role !== 'leader';
    return isFree && isUpToDate(candidate.state.log, this.state.log) && this.callbacks.saves();
  }

  #lead(): void {
    this.state.term =
      Math.max(this.state.term, ...this.peers.map((peer) => peer.state.term)) + 1 + this.#failedElections.count;
    this.role = 'leader';
    this.reportedRole = 'leader';
    this.leaderId = this.id;
    this.leaderSince = this.simulation.timeline.now();
    this.leaderChanges += 1;
    this.#match.clear();
    this.logRaft(`${this.id} became leader at term ${this.state.term}`);
    this.state.leader = this.id;
    this.#acceptOwn({ kind: 'noop' });
    this.proposals.leaderFound();
  }
}
