import 'uplot/dist/uPlot.min.css';
import '../shared/base.css';
import './style.css';
import type { Action, DashboardData, ShownTraffic } from '../../ui/dashboard/data';
import {
  fittingRange,
  momentAt,
  RANGE_NAMES,
  RANGES,
  reduceTo,
  type RangeName,
  type Reduced,
} from '../../ui/dashboard/reduce';
import { describeAvailability } from './availability';
import { Charts } from './charts';
import { button, element, setText } from '../shared/dom';
import { KeptState, receiveData, send } from '../shared/host';
import { formatTime } from './format';
import { NodeTable } from './nodes';
import { onThemeChange, readTheme } from '../shared/theme';
import { AppsSection } from './apps';

/** Kept by VS Code while the tab is hidden and when the window is reloaded. */
interface State {
  readonly clusterId?: string;
  /** Absent until the user chooses one. */
  readonly range?: RangeName;
  /** The app whose charts are shown, and when it was chosen. */
  readonly opened?: ShownTraffic['opened'];
  readonly hidden: readonly string[];
  readonly scroll: number;
}

const state = new KeptState<State>({ hidden: [], scroll: 0 });
let range: RangeName = '15 minutes';
let data: DashboardData | undefined;
/** The part of the data that the charts show. */
let shown: Reduced | undefined;
let theme = readTheme();
/** The time chosen with the slider, in seconds. Undefined: the last one. */
let chosen: number | undefined;

const run = (action: Action, node?: string): void => send({ type: 'run', action, node });

const title = element('h1');
const summary = element('p', { class: 'summary' });
const closest = element('p');
const remedy = button('', () => {
  if (data?.closest?.action !== undefined) run(data.closest.action, data.closest.node);
});
const closestBox = element('div', { class: 'closest' }, closest, remedy);
const cost = element('p');
const availability = element('div');
/** Read out by screen readers when it changes. */
const news = element('p', { role: 'status', class: 'spoken' });
const time = element('input', { type: 'range', min: '0', step: '1', id: 'time' });
const charts = new Charts((index) => showTime(index));
const nodes = new NodeTable((node, isShown) => {
  state.change({
    hidden: isShown ? state.value.hidden.filter((name) => name !== node) : [...state.value.hidden, node],
  });
  showCharts(false);
});

const apps = new AppsSection((app) => {
  state.change({ opened: { app, at: data?.now ?? 0 } });
  show(false);
});

const BUTTONS: Record<Action, string> = {
  registerSwap: 'Register swapon.service',
  openTerminal: 'Open SSH Terminal',
  resizeNodes: 'Resize Nodes…',
  openControlPanel: 'Open Control Panel',
  updateAgents: 'Update Agents',
  exportHistory: 'Export as CSV…',
};

function requestTraffic(): void {
  if (data?.traffic !== undefined) send({ type: 'range', range });
}

function build(): void {
  const ranges = RANGE_NAMES.map((name) => {
    const radio = element('input', { type: 'radio', name: 'range', value: name });
    radio.checked = name === range;
    radio.addEventListener('change', () => {
      range = name;
      state.change({ range });
      chosen = undefined;
      requestTraffic();
      show(false);
    });
    return element('label', {}, radio, name);
  });
  const section = (heading: string, ...children: readonly Node[]): HTMLElement =>
    element('section', {}, element('h2', {}, heading), ...children);
  document.querySelector('main')?.replaceChildren(
    element('header', {}, title, summary),
    closestBox,
    element(
      'div',
      { class: 'tools' },
      element('fieldset', {}, element('legend', {}, 'Time shown'), ...ranges),
      button(BUTTONS.exportHistory, () => run('exportHistory')),
    ),
    ...(data?.traffic === undefined ? [] : [apps.root]),
    section(
      'Nodes',
      nodes.root,
      element('div', { class: 'time' }, element('label', { for: 'time' }, 'Values at'), time),
      charts.root,
    ),
    section('Availability', availability),
    section('Cost', cost),
    news,
  );
}

function show(isNewTheme: boolean): void {
  if (data === undefined) return;
  setText(title, data.name);
  setText(summary, `${data.state} · ${data.summary}`);
  closestBox.hidden = data.closest === undefined;
  closestBox.classList.toggle('high', data.closest?.isHigh === true);
  closestBox.classList.toggle('stale', data.closest?.isStale === true);
  setText(closest, data.closest?.text ?? '');
  const action = data.closest?.action;
  remedy.hidden = action === undefined;
  setText(remedy, action === undefined ? '' : BUTTONS[action]);
  setText(cost, data.cost);
  const period = { from: data.now - RANGES[range].seconds * 1000, to: data.now, lastAt: data.lastAt };
  availability.replaceChildren(...describeAvailability(data.targets, period));
  setText(news, describeNews(data));
  if (data.traffic !== undefined) apps.show(data.traffic, state.value.opened?.app, theme);
  shown = reduceTo(range, data);
  showCharts(isNewTheme);
}

function showCharts(isNewTheme: boolean): void {
  if (shown === undefined) return;
  charts.show(shown, new Set(state.value.hidden), theme, isNewTheme);
  time.max = String(shown.times.length - 1);
  showTime();
  // The charts have moved on below the mark.
  if (chosen !== undefined && !charts.root.matches(':hover')) charts.mark(chosen);
}

/** Shows the values of one time in the table. `index` is that below the mouse. */
function showTime(index?: number): void {
  if (shown === undefined) return;
  const { times } = shown;
  const from = chosen ?? times.at(-1) ?? 0;
  const row = index ?? times.findIndex((each) => each >= from);
  const moment = momentAt(shown, row);
  nodes.fill(moment);
  time.value = String(row);
  time.setAttribute('aria-valuetext', moment.time === undefined ? 'no values' : formatTime(moment.time * 1000, 'full'));
}

/** What a user who does not see the page should hear at once. */
function describeNews({ targets, lastAt, closest: near }: DashboardData): string {
  const down = targets.filter(({ periods }) => periods.at(-1)?.isUp === false && periods.at(-1)?.to === lastAt);
  const parts = down.map(({ name }) => `${name} does not answer.`);
  return [
    ...parts,
    ...(near?.isHigh === true ? [near.node === undefined ? near.text : `${near.node} is close to a limit.`] : []),
  ].join(' ');
}

time.addEventListener('input', () => {
  const times = shown?.times ?? [];
  const row = Number(time.value);
  chosen = row >= times.length - 1 ? undefined : times[row];
  showTime();
  const at = times[row];
  if (at !== undefined) charts.mark(at);
});

onThemeChange(() => {
  theme = readTheme();
  if (data !== undefined) nodes.build(data, theme, new Set(state.value.hidden));
  show(true);
});

let scrollTimer: ReturnType<typeof setTimeout> | undefined;
window.addEventListener('scroll', () => {
  clearTimeout(scrollTimer);
  scrollTimer = setTimeout(() => state.change({ scroll: window.scrollY }), 200);
});

function receive(received: DashboardData): void {
  const before = data;
  data = received;
  const names = (shown: DashboardData | undefined): string => JSON.stringify(shown?.nodes.map(({ name }) => name));
  if (names(before) !== names(data)) nodes.build(data, theme, new Set(state.value.hidden));
  if (before === undefined) {
    state.change({ clusterId: data.clusterId });
    // The nodes know last night even if this computer does not.
    range = state.value.range ?? (data.traffic === undefined ? fittingRange(data) : '24 hours');
    build();
    requestTraffic();
  }
  const opened = data.traffic?.opened;
  if (opened !== undefined && opened.at > (state.value.opened?.at ?? 0)) state.change({ opened });
  show(false);
  if (before === undefined) {
    window.scrollTo(0, state.value.scroll);
    requestAnimationFrame(() => setTimeout(() => performance.mark('painted')));
  }
}

// The extension sends nothing else.
receiveData((received) => receive(received as DashboardData));
