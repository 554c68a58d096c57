import { withNode } from '../ssh/nodes';
import { readExactTime } from '../steps/poll';
import { isTransient } from '../steps/retry';
import type { NodeConnection } from '../ports/nodeConnection';
import type { PlatformRun } from '../ports/platform';
import type { Run } from '../ports/step';
import { AdaptiveTimeout } from './adaptiveTimeout';
import { toDrillUnits, type DrillUnit } from './drillUnit';
import { findMoved } from './moves';
import { partsOf, type Sample } from './samples';
import type { PreparedDrill } from './prepareDrill';
import { Visitor, type NameChange } from './visitor';
import { areRoutersUp, requestPage, type PageAnswer } from './webProbe';
import { isOnline } from '../dashboard/measure';
import type { Provider } from '../ports/provider';
import { realTime, type UserTime } from '../watch/pollInterval';

/** Between two probes of a part, in the provider's time. */
const INTERVAL_MS = 1_000;
const UNITS_INTERVAL_MS = 2_000;
const ANSWER_MS = 5_000;
const STEADY_ANSWERS = 3;
/** The limit on concurrent page requests. */
const MAX_WAITING = 20;

type Answer = Omit<Sample, 'sentAt'>;

/** A unit that runs on another node since the power-off. */
export interface MovedUnit {
  readonly name: string;
  readonly node: string;
  /** When the platform reported it there. */
  readonly noticedAt: number;
  /** Since when it is active, by the clock of that node. Absent: unknown. */
  readonly startedAt?: number;
}

type MonitorInput = PreparedDrill & { readonly run: PlatformRun };

/** Probes all parts of a platform until it is stopped. */
export class Monitor {
  /** By the id of the part. */
  readonly samples: Record<string, Sample[]> = {};
  readonly moved = new Map<string, MovedUnit>();
  /** The platform's latest answer. */
  units: readonly DrillUnit[] = [];
  readonly #parts: readonly string[];
  readonly #input: MonitorInput;
  /** For visitors too: answers of the surviving routers show that a dead address is not just slow. */
  readonly #webTimeout: AdaptiveTimeout;
  readonly #visitor: Visitor;
  /** Health checks have their own timeouts, because a health check is answered much faster than most pages. */
  readonly #routerTimeout: AdaptiveTimeout;
  readonly #sshTimeout: AdaptiveTimeout;
  readonly #own: OwnConnection;
  readonly #stop = new AbortController();
  readonly #signal: AbortSignal;
  /** Requests without an answer yet, with their part. */
  readonly #waiting = new Map<Promise<void>, string>();
  readonly #loops: Promise<unknown>;
  #turn = 0;
  #lastSentAt: number;

  constructor(input: MonitorInput) {
    this.#input = input;
    this.#parts = partsOf(input.plan.app, input.run.platform.drill).map(({ id }) => id);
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
      this.#repeat(UNITS_INTERVAL_MS, () => this.#readUnits()),
    ]);
  }

  get #run(): PlatformRun {
    return this.#input.run;
  }

  get nameChanges(): readonly NameChange[] {
    return this.#visitor.changes;
  }

  /** The parts of the platform whose last requests were not all answered. What visitors get also depends on DNS, so it is left out. */
  silentParts(): string[] {
    return this.#parts.filter((part) => part !== 'web' && !this.isAnswering(part));
  }

  isAnswering(part: string): boolean {
    const last = (this.samples[part] ?? []).toSorted((a, b) => a.sentAt - b.sentAt).slice(-STEADY_ANSWERS);
    return last.length === STEADY_ANSWERS && last.every(({ isAnswered }) => isAnswered);
  }

  /** Waits for the answers to requests that are on their way. */
  async stop(): Promise<void> {
    await Promise.all(this.#waiting.keys());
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
    const sentAt = await readExactTime(clock, this.#signal);
    if (this.#own.noteTurn()) {
      // Nothing was sent after the last requests, so this marks the time.
      const asleep = { sentAt: this.#lastSentAt + 1, isAnswered: false, isUnmeasured: true } as const;
      for (const part of this.#parts) (this.samples[part] ??= []).push(asleep);
    }
    this.#lastSentAt = sentAt;
    this.#send('web', sentAt, () => this.#request(() => this.#visitor.request()));
    this.#send('livingRouters', sentAt, () => this.#request(() => this.#requestAtRouters()));
    if (this.#parts.includes('routers')) this.#send('routers', sentAt, () => this.#askRouters());
    for (const probe of this.#run.platform.drill.probes) {
      this.#send(probe.id, sentAt, () => this.#ask((run, node) => probe.isUp(run, node)), probe.maxWaiting);
    }
  }

  /** Does not wait for the answer: a request that hangs must not delay the next. */
  #send(part: string, sentAt: number, ask: () => Promise<Answer>, maxWaiting = MAX_WAITING): void {
    if ([...this.#waiting.values()].filter((each) => each === part).length >= maxWaiting) return;
    const request = ask().then(
      (answer) => void (this.samples[part] ??= []).push({ sentAt, endedAt: this.#run.provider.clock.now(), ...answer }),
      () => undefined, // The drill was stopped.
    );
    this.#waiting.set(request, part);
    void request.finally(() => this.#waiting.delete(request));
  }

  async #request(send: () => Promise<PageAnswer>): Promise<Answer> {
    const startedAt = this.#own.time.now();
    const answer = await send();
    return answer.status === undefined ? { ...answer, ...(await this.#explainSilence(startedAt)) } : answer;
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

  async #ask(isUp: (run: Run, node: NodeConnection) => Promise<boolean>): Promise<Answer> {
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
  async #askStaying<T>(ask: (run: Run, node: NodeConnection) => Promise<T>): Promise<T> {
    let lastError: unknown;
    for (const name of this.#input.staying) {
      try {
        return await this.#sshTimeout.run(ANSWER_MS, this.#signal, (signal) =>
          withNode({ ...this.#run, signal }, name, (node) => ask({ ...this.#run, signal }, node)),
        );
      } catch (error) {
        this.#signal.throwIfAborted();
        if (!isTransient(error)) throw error;
        lastError = error;
      }
    }
    throw lastError;
  }

  async #readUnits(): Promise<void> {
    const { log, platform } = this.#run;
    const { cluster, placement } = this.#input;
    try {
      const running = await this.#askStaying((run, node) => platform.drill.listRunning(run, node));
      this.units = toDrillUnits(cluster, running);
      const fresh = [...findMoved(placement, this.units)].filter(([name, node]) => this.moved.get(name)?.node !== node);
      await Promise.all(fresh.map(([name, node]) => this.#noteMove(name, node)));
    } catch (error) {
      log.debug(`Fault drill: can't read what runs: ${String(error)}`);
    }
  }

  async #noteMove(name: string, node: string): Promise<void> {
    const run = { ...this.#run, signal: this.#signal };
    const { watch } = run.platform;
    const noticedAt = await readExactTime(run.provider.clock, run.signal);
    const read = async (own: NodeConnection) => await watch.readStart?.(own, name, run.signal);
    const startedAt = await withNode(run, node, read).catch(() => undefined);
    this.moved.set(name, { name, node, noticedAt, ...(startedAt === undefined ? {} : { startedAt }) });
  }
}

/** A longer pause between two rounds of probes means that this computer was asleep. */
const MAX_TURN_MS = 30_000;
/** An answer from the provider's API is cached for this long, so that an outage does not use up the rate limit. */
const CHECK_AGE_MS = 5_000;

/** Tells failures of the platform from those of this computer, which may be asleep or offline. All times are real. */
export class OwnConnection {
  #turnAt: number;
  /** When this computer was last known to be asleep or offline. */
  #lostAt = -Infinity;
  #checkedAt = -Infinity;
  #check: Promise<boolean> = Promise.resolve(true);

  constructor(
    private readonly provider: Provider,
    readonly time: UserTime = realTime,
  ) {
    this.#turnAt = time.now();
  }

  /** Called when the probe sends its next requests. Returns whether this computer was asleep since the last ones. */
  noteTurn(): boolean {
    const wasAsleep = this.#noteSleep();
    this.#turnAt = this.time.now();
    return wasAsleep;
  }

  /** Whether a request that was sent at `sentAt` got no answer because of this computer. */
  async isCauseOfFailure(sentAt: number, signal: AbortSignal): Promise<boolean> {
    this.#noteSleep();
    if (sentAt <= this.#lostAt) return true;
    const now = this.time.now();
    if (now - this.#checkedAt >= CHECK_AGE_MS) {
      this.#checkedAt = now;
      this.#check = isOnline(this.provider, signal);
    }
    if (!(await this.#check)) this.#lostAt = this.time.now();
    return sentAt <= this.#lostAt;
  }

  #noteSleep(): boolean {
    const now = this.time.now();
    if (now - this.#turnAt <= MAX_TURN_MS) return false;
    this.#lostAt = now;
    return true;
  }
}
