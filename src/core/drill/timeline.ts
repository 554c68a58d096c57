import type { OutageWords } from '../model/machines/outage';
import { formatGap } from './describeGaps';
import type { DrillMeasurement } from './measurement';
import type { MeasuredWrites } from './rowWriter';
import { partsOf, type Availability, type Span } from './samples';
import type { DrillReport } from './drillReport';
import { formatDuration } from '../model/format';
import { withoutSuffix } from '../model/cluster/units';

interface Input {
  readonly facts: Pick<DrillReport, 'app' | 'moved' | 'nodes' | 'offSeconds'>;
  readonly measured: Pick<
    DrillMeasurement,
    'startedAt' | 'offAt' | 'onAt' | 'endedAt' | 'support' | 'database' | 'redis'
  >;
  readonly availability: (part: string) => Availability;
  readonly words: OutageWords;
}

interface Lane {
  readonly label: string;
  /** When it did not work, in milliseconds since the epoch. */
  readonly gaps: readonly Span[];
  readonly slow?: readonly Span[];
  readonly unmeasured?: readonly Span[];
  readonly note: string;
}

const WIDTH = 800;
const LEFT = 190;
const RIGHT = 130;
const TOP = 44;
const LANE = 24;
const MAX_UNITS = 12;

/**
 * The drill as an SVG image with a lane for each part, the database, Redis and each unit that moved. An image can't use the colors of
 * the editor, so it has its own background.
 */
export function drawTimeline({ facts, measured, availability, words }: Input): string {
  const { startedAt, offAt, onAt, endedAt } = measured;
  const scale = (WIDTH - LEFT - RIGHT) / Math.max(1, endedAt - startedAt);
  const x = (at: number): number =>
    Math.round((LEFT + (Math.min(Math.max(at, startedAt), endedAt) - startedAt) * scale) * 10) / 10;
  const lanes: Lane[] = [
    ...partsOf(facts.app, measured.support).map(({ id, title }): Lane => {
      const { before, outages, unmeasured } = availability(id);
      const gaps = [
        ...before.outages.map(({ from, to = offAt }) => ({ from, to })),
        ...outages.map(({ from, to = endedAt }) => ({ from, to })),
      ];
      return { label: title, gaps, unmeasured, note: describeFailures(availability(id)) };
    }),
    ...laneOfWrites('Writes to the database', measured.database),
    ...laneOfWrites('Writes to Redis', measured.redis),
    ...facts.moved.slice(0, MAX_UNITS).map(({ unit, to, afterSeconds }): Lane => ({
      label: withoutSuffix(unit),
      gaps: [{ from: offAt, to: offAt + afterSeconds * 1000 }],
      note: `on ${to}`,
    })),
  ];
  const offFor = formatDuration(facts.offSeconds * 1000);
  const height = TOP + lanes.length * LANE + 28;
  const foot = height - 12;
  const bar = (from: number, to: number, y: number, fill: string): string =>
    `<rect x="${x(from)}" y="${y}" width="${Math.max(2, x(to) - x(from)).toFixed(1)}" height="12" fill="${fill}"/>`;
  const text = (left: number, y: number, content: string, extra = ''): string =>
    `<text x="${left}" y="${y}"${extra}>${escape(content)}</text>`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" font-family="system-ui,sans-serif" font-size="12" fill="#1f2328">`,
    `<rect width="${WIDTH}" height="${height}" rx="6" fill="#ffffff"/>`,
    `<rect x="${x(offAt)}" y="28" width="${(x(onAt) - x(offAt)).toFixed(1)}" height="${height - 56}" fill="#e3e6ea"/>`,
    text(x(offAt) + 4, 20, `${facts.nodes.join(' and ')} off for ${offFor}`, ' font-weight="600"'),
    ...lanes.flatMap(({ label, gaps, slow = [], unmeasured = [], note }, i) => {
      const y = TOP + i * LANE;
      return [
        text(12, y + 10, shorten(label)),
        bar(startedAt, endedAt, y, '#2da44e'),
        ...slow.map(({ from, to }) => bar(from, to, y, '#d4a72c')),
        ...gaps.map(({ from, to }) => bar(from, to, y, '#cf222e')),
        ...unmeasured
          .filter(({ from, to }) => to > startedAt && from < endedAt)
          .map(({ from, to }) => bar(from, to, y, '#8c959f')),
        text(WIDTH - RIGHT + 8, y + 10, note),
      ];
    }),
    text(12, foot, 'Red: failed, yellow: slow'),
    text(x(offAt), foot, words.stop, ' text-anchor="middle"'),
    text(x(onAt), foot, words.start, ' text-anchor="middle"'),
    text(WIDTH - RIGHT + 8, foot, formatDuration(endedAt - offAt)),
    '</svg>',
  ].join('');
}

function laneOfWrites(label: string, writes: MeasuredWrites | undefined): Lane[] {
  if (writes === undefined) return [];
  const gaps = writes.gaps.filter(({ hasFailed }) => hasFailed);
  const slow = writes.gaps.filter(({ hasFailed }) => !hasFailed);
  const total = (spans: readonly Span[]): string =>
    formatGap(spans.reduce((sum, { from, to }) => sum + to - from, 0) / 1000);
  const note =
    gaps.length > 0 ? `failed for ${total(gaps)}` : slow.length > 0 ? `slow for ${total(slow)}` : 'no failure';
  return [{ label, gaps, slow, unmeasured: writes.unmeasured, note }];
}

function describeFailures({ sent, failed, before }: Availability): string {
  if (sent === 0) return 'not measured';
  if (failed > 0) return `${failed} of ${sent} failed`;
  return before.failed === 0 ? 'no failure' : 'failed only before';
}

const shorten = (label: string): string => (label.length > 27 ? `${label.slice(0, 26)}…` : label);

const escape = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
