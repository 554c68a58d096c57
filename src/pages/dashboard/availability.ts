import { evaluatePeriods, formatShare, type Outage, type Period } from '../../core/dashboard/availability';
import { age, count } from '../../ui/words';
import type { TargetHistory } from '../../ui/dashboard/data';
import { element, shape } from '../shared/dom';
import { formatTime } from './format';

/** Older outages are in the exported file. */
const MAX_OUTAGES = 50;
/** The drawing's own units, stretched to the width of the column. */
const WIDTH = 1000;
const HEIGHT = 20;
const MIN_WIDTH = 2;

const GATED =
  'An app is not measured while it has a password or is closed for maintenance, because a router answers in its place.';

interface Range {
  readonly from: number;
  readonly to: number;
  readonly lastAt: number;
}

/** A row for each router and app: its availability in per cent and a picture of its outages. Then each outage in words. */
export function describeAvailability(targets: readonly TargetHistory[], range: Range): HTMLElement[] {
  const all = targets.map(({ name, periods, isGated = false }) => ({
    name,
    periods,
    isGated,
    ...evaluatePeriods(periods, range.from, range.lastAt),
  }));
  const measured = all.filter(({ share, isGated }) => share !== undefined || isGated);
  if (measured.length === 0) {
    return [
      element('p', {}, 'Nothing was measured in this period. Measuring starts when a router or app first answers.'),
    ];
  }
  const rows = measured.map(({ name, periods, share = 0, outages, isGated }) =>
    element(
      'tr',
      {},
      element('th', { scope: 'row' }, name),
      element('td', { class: 'number' }, isGated ? 'not measured' : formatShare(share)),
      element('td', { class: 'line' }, drawPeriods(periods, range, count(outages.length, 'outage'))),
    ),
  );
  const outages = measured
    .flatMap(({ name, outages: own }) => own.map((outage) => ({ name, outage })))
    .sort((a, b) => b.outage.from - a.outage.from);
  const longest = Math.max(...measured.map(({ measuredMs }) => measuredMs));
  const share = Math.min(1, longest / (range.to - range.from));
  return [
    element(
      'table',
      { class: 'availability' },
      element('thead', {}, header('Router or app', 'Available', 'Outages over time')),
      element('tbody', {}, ...rows),
    ),
    element('p', { class: 'note' }, describeCoverage(share)),
    ...(measured.some(({ isGated }) => isGated) ? [element('p', { class: 'note' }, GATED)] : []),
    element('h3', {}, 'Outages'),
    outages.length === 0 ? element('p', {}, 'None.') : outageTable(outages),
  ];
}

export const header = (...names: readonly string[]): HTMLElement =>
  element('tr', {}, ...names.map((name) => element('th', { scope: 'col' }, name)));

const describeCoverage = (share: number): string =>
  `Measured for ${share < 0.01 ? 'less than 1' : Math.floor(share * 100)}% of this period, at most once a minute, so a shorter outage may be missing. ` +
  'Blank times were not measured, and do not count as outages. Measuring needs an open VS Code, and begins when a router or app first answers.';

/** Outages are taller than the measured time, so that colour is not needed to see them. */
function drawPeriods(periods: readonly Period[], { from, to }: Range, label: string): SVGElement {
  const x = (at: number): number => ((Math.max(at, from) - from) / (to - from)) * WIDTH;
  const draw = (kind: string, height: number, shown: readonly Period[]): SVGElement[] =>
    joinClose(shown.map((period) => [x(period.from), x(period.to)])).map(([start, end]) => {
      const box = { x: start, y: HEIGHT - height, width: Math.max(MIN_WIDTH, end - start), height };
      const attributes = Object.entries(box).map(([name, value]) => [name, value.toFixed(1)] as const);
      return shape('rect', { class: kind, ...Object.fromEntries(attributes) });
    });
  const measured = periods.filter((period) => period.to > Math.max(from, period.from));
  return shape(
    'svg',
    { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': label },
    ...draw('up', HEIGHT * 0.3, measured),
    ...draw(
      'down',
      HEIGHT,
      measured.filter(({ isUp }) => !isUp),
    ),
  );
}

/** Joins what is too close to be seen apart, so that an app with thousands of outages does not slow down the page. */
function joinClose(spans: readonly (readonly [number, number])[]): [number, number][] {
  const joined: [number, number][] = [];
  for (const [start, end] of spans) {
    const last = joined.at(-1);
    if (last !== undefined && start - last[1] < 1) last[1] = end;
    else joined.push([start, end]);
  }
  return joined;
}

function outageTable(outages: readonly { readonly name: string; readonly outage: Outage }[]): HTMLElement {
  const rows = outages
    .slice(0, MAX_OUTAGES)
    .map(({ name, outage }) =>
      element(
        'tr',
        {},
        element('th', { scope: 'row' }, name),
        element('td', {}, `${outage.isStartKnown ? '' : 'before '}${formatTime(outage.from, 'full')}`),
        element('td', {}, describeEnd(outage)),
        element('td', { class: 'number' }, age(outage.to - outage.from)),
      ),
    );
  const more = outages.length - rows.length;
  return element(
    'table',
    { class: 'outages' },
    ...(more > 0 ? [element('caption', {}, `The last ${rows.length} of ${outages.length} outages`)] : []),
    element('thead', {}, header('Router or app', 'Began', 'Ended', 'Duration')),
    element('tbody', {}, ...rows),
  );
}

const describeEnd = ({ to, end }: Outage): string =>
  end === 'lasting' ? 'not yet' : `${end === 'unknown' ? 'after ' : ''}${formatTime(to, 'full')}`;
