/** Decides when a problem is reported, and when it is over. There is no I/O here. */
import { DELAYS } from '../../core/defaults/alerts';
import { WEEK_MS } from '../../core/model/cluster/reboots';
import type { Alarm, Ledger, Message } from '../cluster/alertsRecord';
import { MINUTE, SECOND } from '../system/timing';

export type Kind = keyof typeof DELAYS;

/** A busy node misses an answer now and then. So for these kinds, the time between two failures does not count toward the delay. */
const COUNTING_ONLY_FAILURES: readonly Kind[] = ['node', 'quorum'];

/** A problem that returns within an hour must then be gone for much longer. This allows at most five messages an hour. */
export const RECURRING = { withinMs: 60 * MINUTE, endMs: 30 * MINUTE } as const;
/** While the outbox is full, alarms don't change. So every problem that still exists afterwards is reported. */
export const MAX_WAITING = 20;

export interface Problem {
  readonly cause: string;
  readonly advice: string;
}

/** The present state of one thing that is watched. */
export interface Check {
  readonly kind: Kind;
  readonly subject: string;
  readonly problem: Problem | undefined;
  /** Its state is unknown, or planned work affects it. Its alarm neither begins nor ends. */
  readonly isSuspended?: boolean;
  readonly extraDelayMs?: number;
}

/** `removed`: the subject of an alarm no longer exists. */
export type Change = Pick<Check, 'kind' | 'subject'> &
  (
    | { readonly event: 'began'; readonly problem: Problem; readonly isRecurring: boolean }
    | { readonly event: 'ended' | 'removed' }
  );

const keyOf = ({ kind, subject }: Pick<Check | Alarm, 'kind' | 'subject'>): string => `${kind} ${subject}`;
const isKnown = (kind: string): kind is Kind => Object.hasOwn(DELAYS, kind);

interface History {
  readonly check: Check;
  /** A short recovery, as in a crash loop, does not reset it. */
  readonly badSince: number | undefined;
  readonly goodSince: number | undefined;
  /** That of the check, or the last one during a short recovery. */
  readonly problem: Problem | undefined;
}

/** Every node observes all the time, so that a new leader knows how long a problem has lasted. */
export class Alarms {
  #histories = new Map<string, History>();
  #now = 0;

  /** `now` is monotonic. */
  observe(checks: readonly Check[], now: number): void {
    const follow = (check: Check): History => {
      const { badSince, goodSince = now, problem: last } = this.#histories.get(keyOf(check)) ?? {};
      const { problem } = check;
      if (check.isSuspended === true) return { check, problem, badSince: undefined, goodSince: undefined };
      if (problem !== undefined) {
        const pauseMs = COUNTING_ONLY_FAILURES.includes(check.kind) ? now - goodSince : 0;
        return { check, problem, badSince: badSince === undefined ? now : badSince + pauseMs, goodSince: undefined };
      }
      const isShort = now - goodSince < DELAYS[check.kind].end * SECOND;
      return isShort
        ? { check, problem: last, badSince, goodSince }
        : { check, problem, badSince: undefined, goodSince };
    };
    this.#histories = new Map(checks.map((check) => [keyOf(check), follow(check)]));
    this.#now = now;
  }

  /** The ledger with the messages that are due, or undefined if there are none. `time` is the wall clock. */
  advance(ledger: Ledger, time: number, write: (change: Change) => Message): Ledger | undefined {
    const recent = ledger.alarms.filter(({ endedAt = time }) => Math.abs(time - endedAt) <= RECURRING.withinMs);
    const alarms = new Map(recent.map((alarm) => [keyOf(alarm), alarm]));
    const changes = [...new Set([...this.#histories.keys(), ...alarms.keys()])]
      .flatMap((key) => this.#findChange(this.#histories.get(key), alarms.get(key)) ?? [])
      .slice(0, Math.max(0, MAX_WAITING - ledger.outbox.length));
    if (changes.length === 0) return undefined;
    for (const change of changes) {
      const state =
        change.event === 'began'
          ? { isRecurring: change.isRecurring, toldAt: time }
          : { isRecurring: false, endedAt: time };
      alarms.set(keyOf(change), { kind: change.kind, subject: change.subject, ...state });
    }
    return { ...ledger, alarms: [...alarms.values()], outbox: [...ledger.outbox, ...changes.map(write)] };
  }

  /**
   * The ledger with one message that repeats all open problems, once one of them has not been told for a week. While messages wait,
   * none is added, so that a dead webhook collects no reminders.
   */
  remind(ledger: Ledger, time: number, write: (problems: Problem[]) => Message): Ledger | undefined {
    const open = ledger.alarms.filter(({ endedAt }) => endedAt === undefined);
    const problemOf = (alarm: Alarm) => this.#histories.get(keyOf(alarm))?.problem;
    const markTold = (told: readonly Alarm[]): Alarm[] =>
      ledger.alarms.map((alarm) => (told.includes(alarm) ? { ...alarm, toldAt: time } : alarm));

    const undated = open.filter(({ toldAt }) => toldAt === undefined);
    if (undated.length > 0) return { ...ledger, alarms: markTold(undated) };
    const isDue = (alarm: Alarm): boolean =>
      Math.abs(time - (alarm.toldAt ?? time)) >= WEEK_MS && problemOf(alarm) !== undefined;
    if (ledger.outbox.length > 0 || !open.some(isDue)) return undefined;
    return { ...ledger, alarms: markTold(open), outbox: [write(open.flatMap((alarm) => problemOf(alarm) ?? []))] };
  }

  #findChange(history: History | undefined, alarm: Alarm | undefined): Change | undefined {
    const isOpen = alarm !== undefined && alarm.endedAt === undefined;
    if (history === undefined)
      return isOpen && isKnown(alarm.kind) ? { event: 'removed', kind: alarm.kind, subject: alarm.subject } : undefined;
    const { check, badSince = Infinity, goodSince = Infinity } = history;
    const { kind, subject, problem, extraDelayMs = 0 } = check;
    if (isOpen) {
      const neededMs = alarm.isRecurring ? RECURRING.endMs : DELAYS[kind].end * SECOND;
      return this.#now - goodSince >= neededMs ? { event: 'ended', kind, subject } : undefined;
    }
    if (problem === undefined || this.#now - badSince < DELAYS[kind].begin * SECOND + extraDelayMs) return undefined;
    return { event: 'began', kind, subject, problem, isRecurring: alarm !== undefined };
  }
}
