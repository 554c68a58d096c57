/** Compares the lines of the timeline with what was really done to the cluster. */
import assert from 'node:assert/strict';
import type { Line } from '../../../src/core/quorum/lines';
import type { Truth } from './simulator';

/** One fault or repair, in simulated time. */
export interface Event {
  readonly kind: 'off' | 'on' | 'split' | 'join' | 'replace' | 'recover';
  readonly node?: string | undefined;
  readonly from: number;
  readonly to: number;
  readonly before: Truth;
  readonly after: Truth;
}

/** The provider's times have whole seconds. */
const SLACK_MS = 2_000;

const hasQuorum = ({ majority }: Truth): boolean => majority.length > 0;
const isOn = ({ droplets }: Truth, node: string): boolean => droplets.some((each) => each.name === node && each.isOn);
const idOf = ({ droplets }: Truth, node: string): number | undefined => droplets.find(({ name }) => name === node)?.id;
const isCutOff = (truth: Truth, node: string): boolean =>
  hasQuorum(truth) && isOn(truth, node) && !truth.majority.includes(node);
const isRebuilt = ({ kind, node }: Event, name: string): boolean =>
  kind === 'recover' || (kind === 'replace' && node === name);
const isReplaced = ({ before, after }: Event, node: string): boolean => idOf(before, node) !== idOf(after, node);
const starts = (event: Event, node: string): boolean =>
  (event.kind === 'on' && event.node === node) || isRebuilt(event, node);
const stops = (event: Event, node: string): boolean =>
  (event.kind === 'off' && event.node === node) || isRebuilt(event, node);

interface Rule {
  readonly words: RegExp;
  causes(event: Event, node: string): boolean;
  /** It happens during its event, and not some time later. */
  readonly isAtOnce?: true;
}

const RULES: readonly Rule[] = [
  { words: /^(\S+) off$/, causes: stops, isAtOnce: true },
  { words: /^(\S+) on$/, causes: starts, isAtOnce: true },
  { words: /^(\S+) does not answer$/, causes: (event, node) => stops(event, node) || starts(event, node) },
  { words: /^(\S+) answers again$/, causes: starts },
  { words: /^etcd on (\S+) down$/, causes: starts },
  { words: /^(\S+) votes again$/, causes: starts },
  { words: /^(\S+) joins$/, causes: ({ kind }) => kind === 'recover' },
  { words: /^(\S+) is back as a new droplet$/, causes: isReplaced },
  {
    words: /^(\S+) cut off from the majority$/,
    causes: ({ before, after }, node) => !isCutOff(before, node) && isCutOff(after, node),
  },
  {
    words: /^(\S+) reaches the majority again$/,
    causes: ({ before, after }, node) => !before.majority.includes(node) && after.majority.includes(node),
  },
  {
    words: /^no quorum/,
    causes: ({ kind, before, after }) => kind === 'recover' || (hasQuorum(before) && !hasQuorum(after)),
    isAtOnce: true,
  },
  { words: /^quorum again$/, causes: ({ before, after }) => !hasQuorum(before) && hasQuorum(after) },
];

/** Each line must have an event of its own that has begun before it. */
export function assertOnlyTrueLines(lines: readonly Line[], events: readonly Event[]): void {
  const told = new Set<string>();
  for (const { text, at, isExact } of lines.toReversed()) {
    const describe = (fault: string): string => `"${text}" at ${new Date(at).toISOString()} ${fault}`;
    const [, place] = /^(\S+) leads$/.exec(text) ?? / moved to (\S+)/.exec(text) ?? [];
    if (place !== undefined) {
      const last = events.findLast(({ from }) => from <= at);
      const states = last === undefined ? [] : at <= last.to + SLACK_MS ? [last.before, last.after] : [last.after];
      const wasOn = !isExact || last === undefined || states.some((truth) => isOn(truth, place));
      assert.ok(wasOn, describe('names a node that was off.'));
      continue;
    }
    const rule = RULES.find(({ words }) => words.test(text)) ?? assert.fail(describe('is unknown.'));
    const [, node = ''] = rule.words.exec(text) ?? [];
    const cause = events.findIndex(
      (event, i) =>
        (event.kind === 'recover' || !told.has(`${i} ${text}`)) &&
        rule.causes(event, node) &&
        event.from - SLACK_MS <= at &&
        (!isExact || rule.isAtOnce !== true || at <= event.to + SLACK_MS),
    );
    assert.notEqual(cause, -1, describe('did not happen.'));
    told.add(`${cause} ${text}`);
  }
}
