import { ClusterError } from '../../../core/model/errors';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';
import { hasFailed, isDeisUnit, isRestarting, isRunning } from '../../../core/model/cluster/units';
import { describeLog, lastJournalLines } from '../../../core/ssh/journalctl';
import { withNode } from '../../../core/ssh/nodes';
import { Stopwatch } from '../../../core/steps/stopwatch';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { Clock } from '../../../core/ports/host';
import type { Run } from '../../../core/ports/step';
import { BUILDER } from '../model/platformUnits';
import { nodeOfMachine, notLaunched, notRunning, type MissingRow, type PlatformState } from './platformState';

/** The longest TimeoutStartSec of the units, that of builder and registry: no unit stays longer in one state. */
const STALL_MS = 30 * 60_000;
/** systemd restarts a crashing unit every 5 s without end, so it never becomes `failed`. */
const MAX_CRASHES = 6;
const RESTART_MS = 5_000;
const CRASH_STALL_MS = 3 * 60_000;
/** The time limit for a builder that has crashed while everything else runs. */
const BUILDER_MS = 4 * 60_000;
/** Longer than the 5 s between restarts: a crashing unit may be `active running` for a second after each start. */
const SETTLE_MS = 6_000;
/** Most components of Deis sleep for 21 s before they do anything that can fail. */
const DEIS_SETTLE_MS = 30_000;
/** A longer gap between two polls counts only this much, because a restart may have gone unnoticed. */
const MAX_GAP_MS = 4_000;
/** A unit that has crashed must stay up longer: its next crash may take half a minute. */
const STEADY_MS = 60_000;

const keyOf = ({ name, machineId }: Pick<UnitInstance, 'name' | 'machineId'>): string => `${name} ${machineId}`;

/**
 * Detects a start that makes no progress, because deisctl has no time limit. Progress means that a row reaches a state
 * that it did not have before. A crash loop repeats the same states, so it does not count.
 */
export class StartWatchdog {
  readonly #seen = new Map<string, Set<string>>();
  readonly #last = new Map<string, string>();
  readonly #crashes = new Map<string, number>();
  /** How long each row has been seen waiting for a restart. A unit that crashes at once is never seen in another state. */
  readonly #restartingMs = new Map<string, number>();
  /** How long each row has been running without interruption. */
  readonly #upMs = new Map<string, number>();
  /** Rows that were already running at the first check. */
  #foundRunning: ReadonlySet<string> | undefined;
  readonly #sinceCheck: Stopwatch;
  readonly #sinceProgress: Stopwatch;
  readonly #sinceAllElseRuns: Stopwatch;

  constructor(clock: Clock) {
    this.#sinceCheck = new Stopwatch(clock);
    this.#sinceProgress = new Stopwatch(clock);
    this.#sinceAllElseRuns = new Stopwatch(clock);
  }

  /** The time since the last progress. */
  get quietMs(): number {
    return this.#sinceProgress.elapsedMs;
  }

  countCrashes(row: UnitInstance): number {
    return this.#crashes.get(keyOf(row)) ?? 0;
  }

  /** Whether everything runs except the builder, which is stuck or has crashed. */
  isOnlyBuilderLeft(state: PlatformState, stuck: MissingRow | undefined): boolean {
    if (notRunning(state).some(({ unit }) => unit !== BUILDER)) {
      this.#sinceAllElseRuns.reset();
      return false;
    }
    const hasCrashed = state.rows.some((row) => row.name === BUILDER && this.#crashes.has(keyOf(row)));
    return stuck !== undefined || (hasCrashed && this.#sinceAllElseRuns.elapsedMs > BUILDER_MS);
  }

  /**
   * Whether all running rows have stayed up for a while. A crashing unit may be running at the moment. `serving`: units whose boot
   * script has finished, if they were started under this watch.
   */
  isSteady(rows: readonly UnitInstance[], serving: ReadonlySet<string> = new Set()): boolean {
    return rows.filter(isRunning).every((row) => {
      const hasBooted = serving.has(row.name) && this.#foundRunning?.has(keyOf(row)) === false;
      const isBooting = isDeisUnit(row.name) && !hasBooted;
      const neededMs = this.#crashes.has(keyOf(row)) ? STEADY_MS : isBooting ? DEIS_SETTLE_MS : SETTLE_MS;
      return (this.#upMs.get(keyOf(row)) ?? 0) >= neededMs;
    });
  }

  /** Adds what systemd says: how long units of the machine have been active, by name. */
  addUpTimes(machineId: string, upTimes: ReadonlyMap<string, number>): void {
    for (const [name, upMs] of upTimes) {
      const key = keyOf({ name, machineId });
      this.#upMs.set(key, Math.max(upMs, this.#upMs.get(key) ?? 0));
    }
  }

  /** Records the state. Returns a row that will not start, if there is one. */
  check(state: PlatformState): MissingRow | undefined {
    const passedMs = Math.min(this.#sinceCheck.elapsedMs, MAX_GAP_MS);
    this.#sinceCheck.reset();
    this.#foundRunning ??= new Set(state.rows.filter(isRunning).map(keyOf));
    for (const row of state.rows) {
      const key = keyOf(row);
      const now = `${row.load}/${row.active}/${row.sub}`;
      const seen = this.#seen.get(key) ?? new Set();
      this.#seen.set(key, seen);
      if (!seen.has(now)) {
        seen.add(now);
        this.#sinceProgress.reset();
      }
      if (now !== this.#last.get(key) && hasFailed(row)) {
        this.#crashes.set(key, (this.#crashes.get(key) ?? 0) + 1);
      }
      this.#last.set(key, now);
      this.#restartingMs.set(key, isRestarting(row) ? (this.#restartingMs.get(key) ?? 0) + passedMs : 0);
      const upMs = this.#upMs.get(key);
      if (!isRunning(row)) {
        this.#upMs.delete(key);
      } else if (upMs === undefined) {
        // When the start itself was observed, less time is enough.
        this.#upMs.set(key, seen.size > 1 ? SETTLE_MS / 2 : 0);
      } else {
        this.#upMs.set(key, upMs + passedMs);
      }
    }
    const elapsedMs = this.#sinceProgress.elapsedMs;
    const waiting = this.#waitingFor(state);
    const crashing = waiting.filter((missing) => this.#isStuck(missing));
    if (crashing.length > 0 && crashing.length === waiting.length && elapsedMs > CRASH_STALL_MS) {
      return crashing[0];
    }
    return elapsedMs > STALL_MS ? (crashing[0] ?? waiting[0] ?? notRunning(state)[0]) : undefined;
  }

  /** Launched units that don't run. Units that deisctl has not launched yet are left out. */
  #waitingFor(state: PlatformState): MissingRow[] {
    const later = new Set(notLaunched(state).map(({ name }) => name));
    return notRunning(state).filter(({ unit }) => !later.has(unit));
  }

  #isStuck({ row }: MissingRow): boolean {
    if (row === undefined || isRunning(row)) {
      return false;
    }
    const unseenCrashes = (this.#restartingMs.get(keyOf(row)) ?? 0) / RESTART_MS;
    return (hasFailed(row) && !isRestarting(row)) || this.countCrashes(row) + unseenCrashes >= MAX_CRASHES;
  }
}

/** The error for a stuck unit, with its node and its last log lines. */
export async function describeStuck(run: Run, state: PlatformState, stuck: MissingRow): Promise<ClusterError> {
  return new ClusterError(`${await describeRow(run, state, stuck)} ${tryAgain(run)}`, {
    code: 'unitFailed',
    remedy: 'tryAgain',
  });
}

async function describeRow(run: Run, state: PlatformState, stuck: MissingRow): Promise<string> {
  const { row } = stuck;
  const problem =
    row === undefined
      ? 'was not scheduled on any machine'
      : isRestarting(row)
        ? 'keeps crashing'
        : `is stuck in ${row.active}/${row.sub}`;
  return await describeWithLog(run, state, { ...stuck, problem });
}

/** Why the setup continued without the builder. */
export async function describeBuilder(run: Run, state: PlatformState): Promise<string> {
  const row = state.rows.find(({ name }) => name === BUILDER);
  const machineId = row?.machineId;
  const builder = { unit: BUILDER, ...(machineId === undefined ? {} : { machineId }) };
  return await describeWithLog(run, state, { ...builder, problem: "can't start" });
}

async function describeWithLog(
  run: Run,
  state: PlatformState,
  stuck: MissingRow & { readonly problem: string },
): Promise<string> {
  const nodeName = nodeOfMachine(run, state, stuck.row?.machineId ?? stuck.machineId);
  let lines: string[] = [];
  if (nodeName !== undefined) {
    lines = await withNode(run, nodeName, (node) => lastJournalLines(node, stuck.unit)).catch(() => []);
  }
  const place = nodeName === undefined ? '' : ` on ${nodeName}`;
  return `${stuck.unit} ${stuck.problem}${place}.${describeLog(lines)}`;
}
