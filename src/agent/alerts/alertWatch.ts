import type { Agent } from '../apps/agent';
import { EMPTY_LEDGER, type AlertsRecord, type Ledger, type Message } from '../cluster/alertsRecord';
import { newId } from '../cluster/records';
import { Durations, MINUTE, now, SECOND } from '../system/timing';
import { Alarms } from './alarms';
import { changeRecord, sharedLedger, type OwnLedger, type ChangeLedger } from './ledgers';
import { writeMessage } from './messages';
import { checkNodes, checkQuorum, findMaintenance, summarize } from './nodeChecks';
import { checkReboots } from './rebootChecks';
import { checkServices } from './serviceChecks';
import { sendHeartbeat, sendMessage, REQUEST_MS, type Failure } from './webhook';

/** If the node that has claimed a message dies, another one sends it after this time. */
const CLAIM_MS = REQUEST_MS + 50 * SECOND;
/** Slack allows one message a second, and Discord 30 a minute. */
const SPACING_MS = 2 * SECOND;
const RETRY = { firstMs: 10 * SECOND, longestMs: 10 * MINUTE, longestRequestedMs: 60 * MINUTE } as const;

const pauseFor = (ms: number): Ledger['pause'] => ({ id: newId(), ms });

function withResult(ledger: Ledger, { id }: Message, failure: Failure | undefined): Ledger | undefined {
  if (ledger.outbox[0]?.id !== id) return undefined;
  if (failure === undefined)
    return { ...ledger, outbox: ledger.outbox.slice(1), failure: undefined, pause: pauseFor(SPACING_MS) };
  const { problem, retryAfterMs = 0 } = failure;
  const count = (ledger.failure?.count ?? 0) + 1;
  const backoffMs = Math.min(RETRY.firstMs * 2 ** (count - 1), RETRY.longestMs);
  const requestedMs = Math.min(retryAfterMs, RETRY.longestRequestedMs);
  return { ...ledger, failure: { count, problem }, pause: pauseFor(Math.max(backoffMs, requestedMs)) };
}

/** Delivers the messages of a ledger in order. Every node takes part, because some may be unable to reach the webhook. */
class Delivery {
  readonly #pauses = new Durations();
  /** It is kept until it is stored, so that an election does not cause a duplicate. */
  #result: { message: Message; failure: Failure | undefined } | undefined;
  #hasFailed = false;

  constructor(private readonly change: ChangeLedger) {}

  /** `seen` may be out of date. */
  async run(seen: Ledger, send: (message: Message) => Promise<Failure | undefined>): Promise<void> {
    if (this.#result === undefined) {
      const message = await this.#claim(seen);
      if (message === undefined) return;
      this.#result = { message, failure: await send(message) };
    }
    const { message, failure } = this.#result;
    this.#hasFailed = failure !== undefined;
    await this.change((ledger) => withResult(ledger, message, failure));
    this.#result = undefined;
  }

  async #claim({ pause, outbox }: Ledger): Promise<Message | undefined> {
    // After a failure, this node lets the others try first.
    const extraMs = this.#hasFailed ? 5 * SECOND : 0;
    const isPaused = pause !== undefined && this.#pauses.longerThan(pause.ms + extraMs, [pause.id]).length === 0;
    if (isPaused || outbox.length === 0) return undefined;
    const claimed = await this.change((ledger) =>
      ledger.pause?.id === pause?.id && ledger.outbox.length > 0 ? { ...ledger, pause: pauseFor(CLAIM_MS) } : undefined,
    );
    return claimed?.outbox[0];
  }
}

/** After an election or a lost quorum, Swarm needs a while to learn which nodes are up. */
const SETTLE_MS = 30 * SECOND;
const HEARTBEAT = { everyMs: 5 * MINUTE, retryMs: MINUTE } as const;

const EFFECTS = { changeRecord, sendHeartbeat, sendMessage };

/** One node decides, so that differing views don't raise and end an alarm in turn. It is the leader, unless its agent is down. */
function isInCharge({ address, view, peers }: Agent): boolean {
  const able = view.known.members.filter((member) => member.isReachable && peers.answers(member.address));
  return (able.find(({ isLeader }) => isLeader) ?? able[0])?.address === address;
}

/** The loop for alerts, which runs on every node. */
export class AlertWatch {
  readonly #alarms = { shared: new Alarms(), own: new Alarms() };
  readonly #deliveries: Readonly<Record<'shared' | 'own', Delivery>>;
  readonly #quorum = new Durations();
  #nextHeartbeatAt = -Infinity;

  constructor(
    private readonly agent: Agent,
    private readonly ownLedger: OwnLedger,
    private readonly effects = EFFECTS,
  ) {
    this.#deliveries = {
      shared: new Delivery(sharedLedger(effects.changeRecord)),
      own: new Delivery(ownLedger.change),
    };
  }

  async run(): Promise<void> {
    const { agent, effects } = this;
    const { hasQuorum, known } = agent.view;
    const record = known.state.alerts;
    const isSettled = this.#quorum.longerThan(SETTLE_MS, hasQuorum ? ['quorum'] : []).length > 0;
    this.#observe(record !== undefined);
    if (record === undefined) {
      // A node also lacks the record while it rejoins after Recover Quorum, and must then still report the end.
      if (hasQuorum) await this.ownLedger.change(({ alarms }) => (alarms.length > 0 ? EMPTY_LEDGER : undefined));
      return;
    }
    await this.#reportQuorum(record);
    if (!hasQuorum) return;
    if (isSettled && isInCharge(agent)) {
      const advance = (ledger: Ledger) => this.#advance('shared', record, ledger);
      if (advance(record.ledger) !== undefined) await sharedLedger(effects.changeRecord)(advance);
      await this.#noteMaintenance(record);
      await this.#beat(record);
    }
    await this.#deliveries.shared.run(record.ledger, (message) => effects.sendMessage(record.settings, message));
  }

  #observe(isOn: boolean): void {
    const { agent } = this;
    const time = now();
    const checks = isOn ? [...checkNodes(agent), ...checkServices(agent), ...checkReboots(agent)] : [];
    this.#alarms.shared.observe(checks, time);
    this.#alarms.own.observe(isOn ? [checkQuorum(agent)] : [], time);
  }

  #advance(which: 'shared' | 'own', { cluster }: AlertsRecord, ledger: Ledger): Ledger | undefined {
    return this.#alarms[which].advance(ledger, Date.now(), (change) =>
      writeMessage(summarize(this.agent, cluster), change),
    );
  }

  async #reportQuorum(record: AlertsRecord): Promise<void> {
    const { agent, ownLedger, effects } = this;
    await ownLedger.change((ledger) => this.#advance('own', record, ledger));
    await this.#deliveries.own.run(ownLedger.read(), (message) => effects.sendMessage(record.settings, message));
    const { alarms, outbox } = ownLedger.read();
    const hasReported = outbox.length === 0 && alarms.some(({ endedAt }) => endedAt === undefined);
    agent.alerts.coversQuorum = agent.view.hasQuorum || hasReported;
  }

  async #noteMaintenance({ maintainedAt = 0 }: AlertsRecord): Promise<void> {
    if (findMaintenance(this.agent.view.known.state) !== undefined && Math.abs(Date.now() - maintainedAt) > MINUTE)
      await this.effects.changeRecord((record) => ({ ...record, maintainedAt: Date.now() }));
  }

  async #beat({ settings: { heartbeatUrl }, heartbeatProblem }: AlertsRecord): Promise<void> {
    const startedAt = now();
    if (heartbeatUrl === undefined || startedAt < this.#nextHeartbeatAt) return;
    const problem = (await this.effects.sendHeartbeat(heartbeatUrl))?.problem;
    this.#nextHeartbeatAt = startedAt + (problem === undefined ? HEARTBEAT.everyMs : HEARTBEAT.retryMs);
    if (problem === heartbeatProblem) return;
    await this.effects.changeRecord((record) =>
      record.settings.heartbeatUrl === heartbeatUrl ? { ...record, heartbeatProblem: problem } : undefined,
    );
  }
}
