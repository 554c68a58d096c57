import type { Agent } from '../apps/agent';
import { EMPTY_LEDGER, type AlertsRecord, type Ledger } from '../cluster/alertsRecord';
import { Durations, HOUR, MINUTE, now, SECOND } from '../system/timing';
import { Alarms } from './alarms';
import { changeRecord, sharedLedger, type OwnLedger } from './ledgers';
import { writeMessage, writeReminder } from './messages';
import { checkNodes, checkQuorum, findMaintenance, summarize } from './nodeChecks';
import { checkReboots } from './rebootChecks';
import { checkServices } from './serviceChecks';
import { checkSystem } from './systemChecks';
import { sendHeartbeat, sendMessage } from './webhook';
import { Delivery } from './delivery';

/** After an election or a lost quorum, Swarm needs a while to learn which nodes are up. */
const SETTLE_MS = 30 * SECOND;
const HEARTBEAT = { everyMs: 5 * MINUTE, retryMs: MINUTE } as const;

const HEARTBEAT_STOPPED = 'The heartbeat is stopped, because an alert has not been delivered for an hour.';

const EFFECTS = { changeRecord, sendHeartbeat, sendMessage };

/** One node decides, so that differing views don't raise and end an alarm in turn. It is the leader, unless its agent is down. */
function isInCharge({ address, view, peers }: Agent): boolean {
  const able = view.known.members.filter((member) => member.isReachable && peers.answers(member.address));
  return (able.find(({ isLeader }) => isLeader) ?? able[0])?.address === address;
}

/** A heartbeat would then tell the owner that all is well. Without it, the monitoring service raises the alarm. */
const isUnheard = ({ failure, outbox: [oldest] }: Ledger): boolean =>
  failure !== undefined && oldest !== undefined && Math.abs(Date.now() - Date.parse(oldest.time)) >= HOUR;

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
    const checks = isOn
      ? [...checkNodes(agent), ...checkServices(agent), ...checkReboots(agent), ...checkSystem(agent)]
      : [];
    this.#alarms.shared.observe(checks, time);
    this.#alarms.own.observe(isOn ? [checkQuorum(agent)] : [], time);
  }

  #advance(which: 'shared' | 'own', { cluster }: AlertsRecord, ledger: Ledger): Ledger | undefined {
    const alarms = this.#alarms[which];
    const summary = () => summarize(this.agent, cluster);
    return (
      alarms.advance(ledger, Date.now(), (change) => writeMessage(summary(), change)) ??
      alarms.remind(ledger, Date.now(), (problems) => writeReminder(summary(), problems))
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

  async #beat({ settings: { heartbeatUrl }, heartbeatProblem, ledger }: AlertsRecord): Promise<void> {
    const startedAt = now();
    if (heartbeatUrl === undefined || startedAt < this.#nextHeartbeatAt) return;
    const problem = isUnheard(ledger) ? HEARTBEAT_STOPPED : (await this.effects.sendHeartbeat(heartbeatUrl))?.problem;
    this.#nextHeartbeatAt = startedAt + (problem === undefined ? HEARTBEAT.everyMs : HEARTBEAT.retryMs);
    if (problem === heartbeatProblem) return;
    await this.effects.changeRecord((record) =>
      record.settings.heartbeatUrl === heartbeatUrl ? { ...record, heartbeatProblem: problem } : undefined,
    );
  }
}
