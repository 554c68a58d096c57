import { ClusterError, messageOf } from '../model/errors';
import { capitalize } from '../model/format';
import type { Databases } from '../ports/database';
import type { Run } from '../ports/step';
import { withNode } from '../ssh/nodes';
import { Stopwatch } from '../steps/stopwatch';
import { untilDestroyed } from '../steps/runningOperations';
import type { DatabaseReport } from './drillReport';
import type { Span } from './samples';

const PAUSE_MS = 200;
/** A write that takes longer counts as a gap even if it is acknowledged, because it may have waited for a failed node. */
export const SLOW_MS = 2_000;
/** No write takes this long, unless this computer was asleep meanwhile. */
const ASLEEP_MS = 30_000;
const FIRST_ROW_MS = 60_000;
const MAX_CATCH_UP_MS = 5 * 60_000;

interface Store extends Pick<Databases, 'drillRows'> {
  read(
    run: Run,
  ): Promise<{ database?: { primary?: string | undefined; copies: readonly string[] } | undefined } | undefined>;
}

export interface WriteGap extends Span {
  /** False: all of its writes were acknowledged, but slowly. */
  readonly hasFailed: boolean;
}

/** The drill's writes to the database or a Redis. */
export interface MeasuredWrites {
  readonly report: DatabaseReport;
  /** When writes failed or were slow. */
  readonly gaps: readonly WriteGap[];
  /** When this computer was asleep or did not reach the node. */
  readonly unmeasured: readonly Span[];
}

/** A span that begins at the end of the last one extends it. */
function addSpan(spans: Span[], from: number, to: number): void {
  const adjoining = spans.at(-1)?.to === from ? spans.pop() : undefined;
  spans.push({ from: adjoining?.from ?? from, to });
}

/** Writes numbered rows throughout a drill, and then looks for each one whose commit was acknowledged. */
export class RowWriter {
  readonly #acknowledged: number[] = [];
  readonly #end = new AbortController();
  #writing = Promise.resolve();
  #gaps: Span[] = [];
  /** When each write that failed was sent. */
  readonly #failedAt: number[] = [];
  readonly #unmeasured: Span[] = [];
  /** Whether the last write was acknowledged. */
  isWriting = false;

  /** `through` are nodes that stay on. */
  constructor(
    private readonly run: Run,
    private readonly databases: Store,
    private readonly through: readonly string[],
    readonly name = 'the database',
  ) {}

  /** Resolves when the first row is written. */
  async start(): Promise<void> {
    const { provider, signal } = this.run;
    await this.databases.drillRows.begin(this.run);
    this.#writing = this.#write();
    const stopwatch = new Stopwatch(provider.clock);
    while (!this.isWriting) {
      if (stopwatch.elapsedMs > FIRST_ROW_MS)
        throw new ClusterError(
          `${capitalize(this.name)} accepted no writes, so the drill did not start. Check its row in the Clusters view.`,
          { code: 'unitFailed', remedy: 'refresh' },
        );
      await provider.clock.sleep(PAUSE_MS, signal);
    }
    this.#gaps = [];
  }

  /** Waits until the database has `copies` again. The drill is complete by then, so a cancel only ends the wait. */
  async finish(copies: number, report: (message: string) => void): Promise<MeasuredWrites> {
    const { databases, run } = this;
    const lasting = untilDestroyed(run);
    const stopwatch = new Stopwatch(run.provider.clock);
    let after = (await databases.read(lasting))?.database;
    while ((after?.copies.length ?? 0) < copies && stopwatch.elapsedMs < MAX_CATCH_UP_MS && !run.signal.aborted) {
      report(`Waiting for ${this.name}: ${after?.copies.length ?? 0} of ${copies} copies are current`);
      await run.provider.clock.sleep(1_000, lasting.signal);
      after = (await databases.read(lasting))?.database;
    }
    await this.#stop();
    const found = await databases.drillRows.read(lasting).then((numbers) => new Set(numbers), this.#warn);
    const withoutWritesMs = this.#gaps.reduce((sum, { from, to }) => sum + to - from, 0);
    return {
      report: {
        rowsAcknowledged: this.#acknowledged.length,
        rowsLost: found === undefined ? null : this.#acknowledged.filter((number) => !found.has(number)).length,
        secondsWithoutWrites: Math.ceil(withoutWritesMs / 1000),
        primary: after?.primary ?? null,
        copies: after?.copies.length ?? 0,
      },
      gaps: this.#gaps.map((gap) => ({
        ...gap,
        hasFailed: this.#failedAt.some((at) => at >= gap.from && at < gap.to),
      })),
      unmeasured: this.#unmeasured,
    };
  }

  /** If this fails, the next drill removes the rows. */
  async cleanUp(): Promise<void> {
    await this.#stop();
    await this.databases.drillRows.end(untilDestroyed(this.run)).catch(this.#warn);
  }

  #stop(): Promise<void> {
    this.#end.abort();
    return this.#writing;
  }

  async #write(): Promise<void> {
    const run = { ...this.run, signal: this.#end.signal };
    const { clock } = run.provider;
    let endedAt = clock.now();
    for (let number = 1; !run.signal.aborted; number++) {
      const sentAt = endedAt;
      const written = await withNode(run, this.through[number % this.through.length] ?? '', (node) =>
        this.databases.drillRows.write(run, node, number),
      ).catch(() => undefined);
      await clock.sleep(PAUSE_MS, run.signal).catch(() => undefined);
      endedAt = clock.now();
      const isAcknowledged = written?.isAcknowledged;
      this.isWriting = isAcknowledged ?? this.isWriting;
      if (isAcknowledged === true) this.#acknowledged.push(number);
      if (isAcknowledged === false) this.#failedAt.push(sentAt);
      const tookMs = endedAt - sentAt;
      // On a busy machine, starting a client and logging in can take seconds while the database commits at once.
      const isSlow = (written?.statementMs ?? tookMs) > SLOW_MS;
      // A node that this computer can't reach says nothing about the database.
      if (isAcknowledged === undefined || tookMs >= ASLEEP_MS) addSpan(this.#unmeasured, sentAt, endedAt);
      else if (!isAcknowledged || isSlow) addSpan(this.#gaps, sentAt, endedAt);
    }
  }

  readonly #warn = (error: unknown): undefined => {
    this.run.log.warn(`${this.run.clusterId}: Could not read or remove the rows of the drill: ${messageOf(error)}`);
  };
}
