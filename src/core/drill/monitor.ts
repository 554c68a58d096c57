import { withNode } from '../nodes/nodes';
import { isTransient } from '../plan/retry';
import type { Run } from '../ports/step';
import type { NodeConnection } from '../ports/nodeConnection';
import { readExactTime } from '../plan/readExactTime';
import { findMoved, type Placement } from './moves';
import { OwnConnection } from './ownConnection';
import { partsOf, type Part } from './parts';
import { AdaptiveTimeout } from './adaptiveTimeout';
import { areRoutersUp, type RouterSites } from './routerProbe';
import type { Sample } from './samples';
import type { VisitedName } from './visitedName';
import { Visitor, type NameChange } from './visitor';
import { requestPage, type PageAnswer, type WebTarget } from './webProbe';
import type { UnitInstance } from '../../platforms/deis/model/units';
import { clientsOf } from '../../platforms/deis/clients/clients';
import { readUnitStart } from '../nodes/systemctl';

/** Between two probes of a part, in the provider's time. */
export const INTERVAL_MS = 1_000;
const FLEET_INTERVAL_MS = 2_000;
const ANSWER_MS = 5_000;
const STEADY_ANSWERS = 3;
/** Requests at once. An SSH connection has eight channels. */
const MAX_WAITING: Readonly<Record<Part, number>> = { web: 20, livingRouters: 20, routers: 20, controller: 4, etcd: 3 };

type Answer = Omit<Sample, 'sentAt'>;

/** A unit that runs on another node since the power-off. */
export interface MovedUnit {
  readonly name: string;
  readonly machineId: string;
  /** When fleet reported it there. */
  readonly noticedAt: number;
  /** Since when it is active, by the clock of that node. Absent: unknown. */
  readonly startedAt?: number;
}

interface MonitorInput {
  readonly run: Run;
  readonly target: WebTarget;
  readonly visited: VisitedName;
  /** Names of the nodes that stay on. The controller, etcd and fleet are asked through them. */
  readonly staying: readonly string[];
  readonly placement: Placement;
  readonly plan: { readonly app?: string };
  readonly routers: RouterSites;
}

/** Probes all parts of a platform until it is stopped. */
export class Monitor {
  readonly samples: Readonly<Record<Part, Sample[]>> = {
    web: [],
    livingRouters: [],
    routers: [],
    controller: [],
    etcd: [],
  };
  readonly #parts: readonly Part[];
  readonly moved = new Map<string, MovedUnit>();
  /** fleet's latest answer. */
  instances: readonly UnitInstance[] = [];
  readonly #input: MonitorInput;
  /** For visitors too: answers of the living routers show that a dead address is not just slow. */
  readonly #webTimeout: AdaptiveTimeout;
  readonly #visitor: Visitor;
  /** Of their own, because a health check is answered much faster than most pages. */
  readonly #routerTimeout: AdaptiveTimeout;
  readonly #sshTimeout: AdaptiveTimeout;
  readonly #own: OwnConnection;
  readonly #stop = new AbortController();
  readonly #signal: AbortSignal;
  /** Requests without an answer yet. */
  readonly #waiting: Readonly<Record<Part, Set<Promise<void>>>> = {
    web: new Set(),
    livingRouters: new Set(),
    routers: new Set(),
    controller: new Set(),
    etcd: new Set(),
  };
  readonly #loops: Promise<unknown>;
  #turn = 0;
  #lastSentAt: number;

  constructor(input: MonitorInput) {
    this.#input = input;
    this.#parts = partsOf(input.plan);
    this.#webTimeout = new AdaptiveTimeout(input.run.provider.clock);
    this.#routerTimeout = new AdaptiveTimeout(input.run.provider.clock);
    this.#sshTimeout = new AdaptiveTimeout(input.run.provider.clock);
    this.#own = new OwnConnection(input.run.provider);
    this.#lastSentAt = input.run.provider.clock.now();
    this.#signal = AbortSignal.any([input.run.signal, this.#stop.signal]);
    const probe = { ...input.run, target: input.target, timeout: this.#webTimeout, signal: this.#signal };
    this.#visitor = new Visitor(probe, input.visited);
    this.#loops = Promise.all([
      this.#repeat(INTERVAL_MS, () => this.#probeAll()),
      this.#repeat(FLEET_INTERVAL_MS, () => this.#readFleet()),
    ]);
  }

  get #run(): Run {
    return this.#input.run;
  }

  get nameChanges(): readonly NameChange[] {
    return this.#visitor.changes;
  }

  /** The parts of the platform whose last requests were not all answered. What visitors get also depends on DNS, so it is none. */
  silentParts(): Part[] {
    return this.#parts.filter((part) => part !== 'web' && !this.isAnswering(part));
  }

  isAnswering(part: Part): boolean {
    const last = this.samples[part].toSorted((a, b) => a.sentAt - b.sentAt).slice(-STEADY_ANSWERS);
    return last.length === STEADY_ANSWERS && last.every(({ isAnswered }) => isAnswered);
  }

  /** Waits for the answers to requests that are on their way. */
  async stop(): Promise<void> {
    await Promise.all(this.#parts.flatMap((part) => [...this.#waiting[part]]));
    this.#stop.abort();
    await this.#loops;
  }

  async #repeat(ms: number, work: () => Promise<void>): Promise<void> {
    while (!this.#signal.aborted) {
      await Promise.allSettled([work(), this.#run.provider.clock.sleep(ms, this.#signal)]);
    }
  }

  async #probeAll(): Promise<void> {
    const { clock } = this.#run.provider;
    const { controllers, etcd } = clientsOf(this.#run);
    const sentAt = await readExactTime(clock, this.#signal);
    if (this.#own.noteTurn()) {
      // Nothing was sent after the last requests, so this marks the time.
      const asleep = { sentAt: this.#lastSentAt + 1, isAnswered: false, isUnmeasured: true } as const;
      for (const part of this.#parts) this.samples[part].push(asleep);
    }
    this.#lastSentAt = sentAt;
    this.#send('web', sentAt, () => this.#request(() => this.#visitor.request()));
    this.#send('livingRouters', sentAt, () => this.#request(() => this.#requestAtRouters()));
    if (this.#parts.includes('routers')) this.#send('routers', sentAt, () => this.#askRouters());
    this.#send('controller', sentAt, () => this.#ask((node, until) => controllers.isUp(node, until)));
    this.#send('etcd', sentAt, () => this.#ask((node, until) => etcd.isHealthy(node, until)));
  }

  /** Does not wait for the answer: a request that hangs must not delay the next. */
  #send(part: Part, sentAt: number, ask: () => Promise<Answer>): void {
    const waiting = this.#waiting[part];
    if (waiting.size >= MAX_WAITING[part]) return;
    const request = ask().then(
      (answer) => void this.samples[part].push({ sentAt, endedAt: this.#run.provider.clock.now(), ...answer }),
      () => undefined, // The drill was stopped.
    );
    waiting.add(request);
    void request.finally(() => waiting.delete(request));
  }

  async #request(send: () => Promise<PageAnswer>): Promise<Answer> {
    const startedAt = this.#own.time.now();
    const answer = await send();
    return answer.status === undefined ? await this.#explainSilence(startedAt) : answer;
  }

  #requestAtRouters(): Promise<PageAnswer> {
    const { run, target } = this.#input;
    const probe = { provider: run.provider, timeout: this.#webTimeout, target, signal: this.#signal };
    return requestPage(probe, this.#turn++);
  }

  async #askRouters(): Promise<Answer> {
    const { run, routers } = this.#input;
    const startedAt = this.#own.time.now();
    const probe = { provider: run.provider, timeout: this.#routerTimeout, signal: this.#signal };
    return (await areRoutersUp(probe, routers)) ? { isAnswered: true } : await this.#explainSilence(startedAt);
  }

  async #ask(isUp: (node: NodeConnection, signal: AbortSignal) => Promise<boolean>): Promise<Answer> {
    const startedAt = this.#own.time.now();
    try {
      return { isAnswered: await this.#askStaying(isUp) };
    } catch {
      this.#signal.throwIfAborted();
      return await this.#explainSilence(startedAt);
    }
  }

  async #explainSilence(startedAt: number): Promise<Answer> {
    const endedAt = this.#run.provider.clock.now();
    const isUnmeasured = await this.#own.isCauseOfFailure(startedAt, this.#signal);
    return { endedAt, isAnswered: false, ...(isUnmeasured ? { isUnmeasured } : {}) };
  }

  /** Asks one node that stays on. The next one is asked if its SSH does not answer. */
  async #askStaying<T>(ask: (node: NodeConnection, signal: AbortSignal) => Promise<T>): Promise<T> {
    let lastError: unknown;
    for (const name of this.#input.staying) {
      try {
        return await this.#sshTimeout.run(ANSWER_MS, this.#signal, (signal) =>
          withNode({ ...this.#run, signal }, name, (node) => ask(node, signal)),
        );
      } catch (error) {
        this.#signal.throwIfAborted();
        if (!isTransient(error)) throw error;
        lastError = error;
      }
    }
    throw lastError;
  }

  async #readFleet(): Promise<void> {
    const { log } = this.#run;
    try {
      this.instances = await this.#askStaying((node, signal) => clientsOf(this.#run).fleet.listInstances(node, signal));
      const fresh = [...findMoved(this.#input.placement, this.instances)].filter(
        ([name, machineId]) => this.moved.get(name)?.machineId !== machineId,
      );
      await Promise.all(fresh.map(([name, machineId]) => this.#noteMove(name, machineId)));
    } catch (error) {
      log.debug(`Fault drill: fleet does not answer: ${String(error)}`);
    }
  }

  async #noteMove(name: string, machineId: string): Promise<void> {
    const noticedAt = await readExactTime(this.#run.provider.clock, this.#signal);
    const nodeName = this.#input.placement.names.get(machineId);
    const startedAt = nodeName === undefined ? undefined : await this.#readStart(nodeName, name).catch(() => undefined);
    this.moved.set(name, { name, machineId, noticedAt, ...(startedAt === undefined ? {} : { startedAt }) });
  }

  async #readStart(nodeName: string, unit: string): Promise<number | undefined> {
    return await withNode({ ...this.#run, signal: this.#signal }, nodeName, (node) =>
      readUnitStart(node, unit, this.#signal),
    );
  }
}
