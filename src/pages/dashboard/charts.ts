import uPlot from 'uplot';
import type { NodeHistory } from '../../ui/dashboard/data';
import type { Reduced } from '../../ui/dashboard/reduce';
import { count } from '../../ui/words';
import { element } from '../shared/dom';
import { formatTime } from './format';
import { dashOf, type Theme } from '../shared/theme';
import { axesOf, HEIGHT, widthOf } from './axes';

export const MEASURES = [
  { key: 'memory', title: 'Memory', unit: '%', max: 100 },
  { key: 'swap', title: 'Swap', unit: '%', max: 100 },
  { key: 'disk', title: 'Disk', unit: '%', max: 100 },
  { key: 'load', title: 'Load (1 minute)', unit: '', max: undefined },
] as const;
type Measure = (typeof MEASURES)[number];

export const formatValue = (value: number | null | undefined, { unit }: Pick<Measure, 'unit'>): string =>
  value === null || value === undefined ? '–' : `${unit === '' ? value.toFixed(1) : Math.round(value)}${unit}`;

/** One chart for each measure, with a line for each node. */
export class Charts {
  readonly root = element('div', { class: 'charts' });
  readonly #figures = MEASURES.map((measure) => {
    const plot = element('div', { class: 'plot', role: 'img' });
    this.root.append(element('figure', {}, element('figcaption', {}, measure.title), plot));
    return { measure, plot };
  });
  #plots: uPlot[] = [];
  #shown: Reduced | undefined;
  #names = '';

  /** `onTime` gets the index of the time below the mouse, or undefined when it leaves. */
  constructor(private readonly onTime: (index: number | undefined) => void) {
    new ResizeObserver(() => this.#resize()).observe(this.root);
  }

  /** `hidden` are the nodes without a line. */
  show(shown: Reduced, hidden: ReadonlySet<string>, theme: Theme, isNewTheme: boolean): void {
    this.#shown = shown;
    const names = JSON.stringify(shown.nodes.map(({ name }) => name));
    if (isNewTheme || names !== this.#names) {
      this.#names = names;
      this.#plots.forEach((plot) => plot.destroy());
      this.#plots = this.#figures.map(({ measure, plot }) => this.#create(measure, plot, theme));
    } else {
      this.#plots.forEach((plot, i) => plot.setData(columns(shown, MEASURES[i]?.key ?? 'memory')));
    }
    shown.nodes.forEach(({ name }, i) => {
      const show = !hidden.has(name);
      for (const plot of this.#plots) if (plot.series[i + 1]?.show !== show) plot.setSeries(i + 1, { show });
    });
    for (const { measure, plot } of this.#figures) plot.setAttribute('aria-label', describe(measure, shown));
  }

  /** Marks a time in all charts. */
  mark(seconds: number): void {
    for (const plot of this.#plots) plot.setCursor({ left: plot.valToPos(seconds, 'x'), top: 0 }, false);
  }

  #create({ key, max, unit }: Measure, parent: HTMLElement, theme: Theme): uPlot {
    const shown = this.#shown;
    const options: uPlot.Options = {
      width: widthOf(parent),
      height: HEIGHT,
      legend: { show: false },
      cursor: { drag: { x: false, y: false }, y: false, sync: { key: 'time' }, points: { size: 6 } },
      scales: {
        x: { range: () => [this.#shown?.from ?? 0, this.#shown?.to ?? 1] },
        y: { range: (_plot, _min, highest) => [0, max ?? Math.max(1, Math.ceil(highest * 1.1))] },
      },
      axes: axesOf(theme, unit),
      series: [
        {},
        ...(shown?.nodes ?? []).map(({ name }, i) => ({
          label: name,
          stroke: theme.line(i),
          width: 1.5,
          dash: dashOf(i),
          // A value without neighbours has no line.
          points: {
            show: true,
            size: 4,
            fill: theme.line(i),
            filter: (plot: uPlot) => isolatedPoints(plot.data[i + 1] ?? []),
          },
        })),
      ],
      hooks: {
        setCursor: [
          (plot) => {
            // Also called when the data changes below a mark.
            const index = this.root.matches(':hover') ? plot.cursor.idx : undefined;
            if (plot === this.#plots[0]) this.onTime(index ?? undefined);
          },
        ],
      },
    };
    return new uPlot(options, shown === undefined ? [[]] : columns(shown, key), parent);
  }

  #resize(): void {
    this.#plots.forEach((plot, i) => {
      const parent = this.#figures[i]?.plot;
      if (parent !== undefined && widthOf(parent) !== plot.width) {
        plot.setSize({ width: widthOf(parent), height: HEIGHT });
      }
    });
  }
}

const columns = ({ times, nodes }: Reduced, key: Measure['key']): uPlot.AlignedData => [
  [...times],
  ...nodes.map((node) => [...node[key]]),
];

/** The indexes of values without a neighbour. */
const isolatedPoints = (values: uPlot.AlignedData[number]): number[] =>
  [...values.keys()].filter((i) => !isMissing(values[i]) && isMissing(values[i - 1]) && isMissing(values[i + 1]));

const isMissing = (value: number | null | undefined): boolean => value === null || value === undefined;

/** The chart in words: the last and the highest value of each node. */
function describe(measure: Measure, { nodes, times }: Reduced): string {
  const texts = nodes.map((node) => describeNode(measure, node, times));
  return `${measure.title} of ${count(nodes.length, 'node')}. ${texts.join(' ')}`;
}

function describeNode(measure: Measure, node: NodeHistory, times: readonly number[]): string {
  let highest = -1;
  const values = node[measure.key];
  values.forEach((value, i) => {
    if (value !== null && value > (values[highest] ?? -1)) highest = i;
  });
  const time = times[highest];
  if (time === undefined) return `${node.name}: nothing measured.`;
  const last = values.at(-1) ?? null;
  const now = last === null ? 'not measured now' : `now ${formatValue(last, measure)}`;
  return `${node.name}: ${now}, highest ${formatValue(values[highest], measure)} at ${formatTime(time * 1000, 'full')}.`;
}
