/** What all charts have in common. */

import type uPlot from 'uplot';
import { formatTime } from './format';
import type { Theme } from '../shared/theme';

export const HEIGHT = 170;
const HOUR = 3600;
const DAY = 24 * HOUR;

const MINUTES = [2, 5, 10, 15, 30].map((minutes) => minutes * 60);
const HOURS = [1, 2, 3, 4, 6, 12].map((hours) => hours * HOUR);
const DAYS = [1, 2, 3, 5, 7, 10].map((days) => days * DAY);

const timeLabels = (_plot: uPlot, times: number[], _axis: number, _space: number, step: number): string[] =>
  times.map((time) => formatTime(time * 1000, step >= DAY ? 'day' : 'time'));

export const widthOf = (parent: HTMLElement): number => Math.max(120, Math.floor(parent.clientWidth));

const SHORT = new Intl.NumberFormat('en-US', { notation: 'compact', maximumFractionDigits: 2 });

export function axesOf(theme: Theme, unit: string): uPlot.Axis[] {
  const axis = { stroke: theme.text, font: theme.font, grid: { stroke: theme.grid, width: 1 }, ticks: { show: false } };
  return [
    {
      ...axis,
      size: 28,
      incrs: (_plot, _axis, from, to) => (to - from > 2 * DAY ? DAYS : [...MINUTES, ...HOURS]),
      values: timeLabels,
    },
    { ...axis, size: 48, values: (_plot, values) => values.map((value) => `${SHORT.format(value)}${unit}`) },
  ];
}
