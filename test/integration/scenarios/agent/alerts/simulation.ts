/** Five agents' loops for alerts, with a fake clock, and with Swarm and the webhook in memory. */
import assert from 'node:assert/strict';
import { AlertWatch } from '../../../../../src/agent/alerts/alertWatch';
import type { OwnLedger } from '../../../../../src/agent/alerts/ledgers';
import type { Failure } from '../../../../../src/agent/alerts/webhook';
import type { Agent } from '../../../../../src/agent/apps/agent';
import { EMPTY_LEDGER, type AlertsRecord, type Message } from '../../../../../src/agent/cluster/alertsRecord';
import type { Report } from '../../../../../src/agent/cluster/peers';
import type { State } from '../../../../../src/agent/cluster/state';

export const NODES = [1, 2, 3, 4, 5];
export const addressOf = (node: number): string => `10.0.0.${node}`;
const nodeAt = (address: string): number => Number(address.at(-1));
const TICK_SECONDS = 5;

function ledgerInMemory(): OwnLedger {
  let ledger = EMPTY_LEDGER;
  return {
    read: () => ledger,
    change(edit) {
      const next = edit(ledger);
      ledger = next ?? ledger;
      return Promise.resolve(next);
    },
  };
}

export class Simulation {
  seconds = 0;
  members = NODES;
  /** The groups of nodes that reach each other. All other nodes are off. */
  sides = [NODES];
  withoutAgent: number[] = [];
  withoutDocker: number[] = [];
  refusesWrites = false;
  reports: Record<number, Partial<Report>> = {};
  state: Omit<State, 'alerts'> = { apps: [], domains: [] };
  record: AlertsRecord = {
    kind: 'alerts',
    cluster: 'shop',
    ledger: EMPTY_LEDGER,
    settings: { url: 'https://example.com/hook', format: 'json', heartbeatUrl: 'https://example.com/beat' },
  };
  answer: (node: number) => Failure | undefined = () => undefined;
  readonly received: (Message & { at: number })[] = [];
  readonly attempts: number[] = [];
  readonly heartbeats: number[] = [];
  readonly #disks = new Map(NODES.map((node) => [node, { ledger: ledgerInMemory(), known: this.#readSwarm() }]));
  readonly #running = new Map<number, { agent: Agent; watch: AlertWatch }>();

  get time(): number {
    return Date.UTC(2026, 0, 1) + this.seconds * 1000;
  }

  get events(): string[] {
    return this.received.map(({ status, kind, subject }) => `${status} ${kind} ${subject}`.trim());
  }

  /** Powers these nodes off, and all others on. */
  off(...nodes: number[]): this {
    this.sides = [NODES.filter((node) => !nodes.includes(node))];
    return this;
  }

  restartAgents(): this {
    this.#running.clear();
    return this;
  }

  /** The agents run only twice a day, so each step of an alert takes that long. */
  passDays(days: number): Promise<void> {
    return this.pass(days * 24 * 60, 12 * 3_600);
  }

  async pass(minutes: number, tickSeconds = TICK_SECONDS): Promise<void> {
    const real = { date: Date.now, performance: performance.now.bind(performance) };
    Date.now = performance.now = () => this.time;
    try {
      for (const end = this.seconds + minutes * 60; this.seconds < end; this.seconds += tickSeconds)
        await Promise.all(NODES.map((node) => this.#tick(node)));
    } finally {
      [Date.now, performance.now] = [real.date, real.performance];
    }
  }

  #voters(): number[] {
    const sides = this.sides.map((side) => side.filter((node) => !this.withoutDocker.includes(node)));
    return sides.find((side) => side.length > this.members.length / 2) ?? [];
  }

  #reachedBy(node: number): number[] {
    return this.sides.find((side) => side.includes(node))?.filter((each) => !this.withoutAgent.includes(each)) ?? [];
  }

  #readSwarm() {
    const voters = this.#voters();
    const members = this.members.map((node) => ({
      id: `${node}`,
      hostname: `shop-${node}`,
      address: addressOf(node),
      isManager: true,
      isLeader: node === voters[0],
      isReachable: voters.includes(node),
      state: voters.includes(node) ? 'ready' : 'down',
    }));
    return { members, state: { ...this.state, alerts: this.record } };
  }

  async #tick(node: number): Promise<void> {
    if (!this.#reachedBy(node).includes(node)) {
      this.#running.delete(node);
      return;
    }
    const disk = this.#disks.get(node) ?? assert.fail();
    const { agent, watch } = this.#running.get(node) ?? this.#start(node, disk.ledger);
    const hasQuorum = this.#voters().includes(node);
    if (hasQuorum) disk.known = this.#readSwarm();
    Object.assign(agent.view, { hasQuorum, known: disk.known });
    Object.assign(agent.peers, { living: this.#reachedBy(node).map(addressOf) });
    await watch.run().catch((error: unknown) => assert.match(String(error), /no leader/));
  }

  #start(node: number, ledger: OwnLedger) {
    const peers = {
      answers: (address: string) => this.#reachedBy(node).includes(nodeAt(address)),
      lastReport: (address: string) => ({
        containers: [],
        changes: [],
        freeBytes: 9e9,
        totalBytes: 1e10,
        alerts: this.#running.get(nodeAt(address))?.agent.alerts,
        ...this.reports[nodeAt(address)],
      }),
    };
    const agent = {
      address: addressOf(node),
      alerts: {},
      view: {},
      peers,
      outages: { calmSince: () => 0 },
    } as unknown as Agent;
    const watch = new AlertWatch(agent, ledger, {
      changeRecord: (edit) => {
        if (this.refusesWrites || !this.#voters().includes(node)) return Promise.reject(new Error('no leader'));
        const next = edit(this.record);
        this.record = next ?? this.record;
        return Promise.resolve(next);
      },
      sendHeartbeat: () => Promise.resolve(void this.heartbeats.push(this.seconds)),
      sendMessage: (_, message) => {
        this.attempts.push(this.seconds);
        const failure = this.answer(node);
        if (failure === undefined) this.received.push({ ...message, at: this.seconds });
        return Promise.resolve(failure);
      },
    });
    this.#running.set(node, { agent, watch });
    return { agent, watch };
  }
}
