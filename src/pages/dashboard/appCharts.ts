/** The requests, failures and response time of one app, as bars, with a line at each release. */

import uPlot from 'uplot';
import { element } from '../shared/dom';
import type { Theme } from '../shared/theme';
import { axesOf, HEIGHT, widthOf } from './axes';
import { formatTime } from './format';
import { type AppTraffic, type Steps, startOfStep } from '../../core/model/apps/traffic';

const CHARTS = [
  { title: 'Requests', values: (app: AppTraffic) => app.requests, colour: (theme: Theme) => theme.line(0) },
  { title: 'Failed requests', values: (app: AppTraffic) => app.failed, colour: (theme: Theme) => theme.bad },
  {
    title: 'Mean response time (ms)',
    values: ({ requests, totalMs }: AppTraffic) =>
      totalMs.map((ms, step) => Math.round(ms / Math.max(1, requests[step] ?? 0))),
    colour: (theme: Theme) => theme.line(3),
  },
];
/** A bar may be only two pixels wide, so the mouse means the highest one within this many. */
const REACH_PX = 6;

export const highestStep = (values: readonly number[]): number => values.lastIndexOf(Math.max(...values));

function stepAt(plot: uPlot, values: readonly number[], x: number): number {
  const first = plot.posToIdx(x - REACH_PX);
  return first + highestStep(values.slice(first, plot.posToIdx(x + REACH_PX) + 1));
}

/** Releases that are close together get one label, which is the newest. */
function markReleases(plot: uPlot, { releases }: AppTraffic, theme: Theme): void {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.scale(devicePixelRatio, devicePixelRatio);
  ctx.font = theme.font;
  ctx.fillStyle = theme.text;
  ctx.textAlign = 'right';
  ctx.textBaseline = 'top';
  let labelStart = Infinity;
  for (const { version, createdAt } of releases) {
    const x = plot.valToPos(createdAt / 1000, 'x', true) / devicePixelRatio;
    if (x < bbox.left / devicePixelRatio) break;
    // The line is dotted, so that it can't hide a bar.
    for (let y = 14; y < (bbox.top + bbox.height) / devicePixelRatio; y += 5) ctx.fillRect(x, y, 1, 1);
    if (x > labelStart) continue;
    ctx.fillText(`v${version}`, x + 6, 0);
    labelStart = x - ctx.measureText(`v${version} `).width;
  }
  ctx.restore();
}

export class AppCharts {
  readonly root = element('div', { class: 'charts requests' });
  readonly #figures = CHARTS.map((chart) => {
    const parent = element('div', { class: 'plot', role: 'img' });
    this.root.append(element('figure', {}, element('figcaption', {}, chart.title), parent));
    return { chart, parent };
  });
  #plots: { readonly plot: uPlot; readonly parent: HTMLElement }[] = [];

  constructor(private readonly on: { readonly point: (step: number) => void; readonly click: (step: number) => void }) {
    new ResizeObserver(() => {
      for (const { plot, parent } of this.#plots) plot.setSize({ width: widthOf(parent), height: HEIGHT });
    }).observe(this.root);
  }

  show(app: AppTraffic, steps: Steps, theme: Theme): void {
    for (const { plot } of this.#plots) plot.destroy();
    const secondsAt = (step: number): number => startOfStep(steps, step) / 1000;
    this.#plots = this.#figures.map(({ chart, parent }) => {
      const values = chart.values(app);
      const highest = Math.max(0, ...values);
      const paths = uPlot.paths.bars?.({ size: [0.9, Infinity, 2] });
      const options: uPlot.Options = {
        width: widthOf(parent),
        height: HEIGHT,
        legend: { show: false },
        cursor: { drag: { x: false, y: false }, y: false, sync: { key: 'requests' }, points: { show: false } },
        scales: { x: { range: [secondsAt(0), secondsAt(steps.count)] }, y: { range: [0, Math.max(4, highest * 1.1)] } },
        axes: axesOf(theme, ''),
        series: [{}, { fill: chart.colour(theme), width: 0, points: { show: false }, ...(paths && { paths }) }],
        hooks: { draw: [(drawn) => markReleases(drawn, app, theme)] },
      };
      const plot = new uPlot(options, [values.map((_, step) => secondsAt(step + 0.5)), [...values]], parent);
      plot.over.addEventListener('mousemove', ({ offsetX }) => this.on.point(stepAt(plot, values, offsetX)));
      plot.over.addEventListener('click', ({ offsetX }) => this.on.click(stepAt(plot, values, offsetX)));
      const peak = `highest ${highest} at ${formatTime(startOfStep(steps, highestStep(values)), 'full')}`;
      parent.setAttribute('aria-label', `${chart.title} of ${app.name}: ${highest === 0 ? 'none' : peak}.`);
      return { plot, parent };
    });
  }
}
