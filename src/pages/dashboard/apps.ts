/** The first section of the dashboard: a table of all apps, and the charts of the chosen one. */

import { button, element, setText } from '../shared/dom';
import { send } from '../shared/host';
import type { Theme } from '../shared/theme';
import { header } from './availability';
import { formatTime } from './format';
import { joinNames } from '../../core/model/format';
import { type AppTraffic, sumOfSteps, type Steps, startOfStep, COUNT_DELAY_MS } from '../../core/model/apps/traffic';
import { AppCharts, highestStep } from './appCharts';
import type { ShownTraffic } from '../../ui/dashboard/data';

const NOTE =
  "Click a bar to open the log of its minutes. Dotted lines are releases. The nodes keep 7 days. A request that reached no router can't be counted.";

const formatCount = (value: number): string => value.toLocaleString('en-US');

/** The requests, the failures and the response time of these steps. */
function formatTotals(app: AppTraffic, from = 0, to = Infinity): string[] {
  const [requests = 0, failed = 0, totalMs = 0] = [app.requests, app.failed, app.totalMs].map((values) =>
    sumOfSteps(values.slice(from, to)),
  );
  const share = failed === 0 ? '' : ` (${Number(((100 * failed) / requests).toPrecision(2))}%)`;
  return [
    formatCount(requests),
    formatCount(failed) + share,
    requests === 0 ? '–' : `${formatCount(Math.round(totalMs / requests))} ms`,
  ];
}

function describeProblem({ counted, problem }: ShownTraffic): string {
  if (counted === undefined) return problem ?? 'Reading the requests…';
  if (counted.missingNodes.length > 0)
    return `No answer came from ${joinNames(counted.missingNodes)}, whose numbers are missing.`;
  return counted.apps.length === 0 ? 'The cluster has no apps yet.' : '';
}

export class AppsSection {
  readonly #problem = element('p');
  readonly #update = button('Update Agents', () => send({ type: 'run', action: 'updateAgents' }));
  readonly #problemBox = element('div', { class: 'notice' }, this.#problem, this.#update);
  readonly #rows = element('tbody');
  readonly #moment = element('p');
  readonly #charts = new AppCharts({ point: (step) => this.#point(step), click: (step) => this.#openLog(step) });
  readonly #body = element(
    'div',
    {},
    element(
      'div',
      { class: 'apps' },
      element('table', {}, element('thead', {}, header('App', 'Requests', 'Failed', 'Mean response time')), this.#rows),
    ),
    this.#charts.root,
    element(
      'div',
      { class: 'tools' },
      this.#moment,
      element(
        'div',
        { class: 'tools' },
        button('Open Log', () => this.#openLog(this.#step)),
        button('Search App Logs…', () => send({ type: 'log', app: this.#shown?.app.name })),
      ),
    ),
    element('p', { class: 'note' }, NOTE),
  );
  readonly root = element('section', {}, element('h2', {}, 'Apps'), this.#problemBox, this.#body);
  #shown: { readonly app: AppTraffic; readonly steps: Steps } | undefined;
  #step = 0;
  #drawn = '';

  constructor(private readonly onChoose: (app: string) => void) {}

  /** Without `chosen`, it shows the app with the most failures. */
  show(traffic: ShownTraffic, chosen: string | undefined, theme: Theme): void {
    const key = JSON.stringify([traffic, chosen, theme]);
    if (key === this.#drawn) return;
    this.#drawn = key;
    setText(this.#problem, describeProblem(traffic));
    this.#problemBox.hidden = describeProblem(traffic) === '';
    this.#update.hidden = traffic.action === undefined;

    const { counted } = traffic;
    const apps = [...(counted?.apps ?? [])].sort(
      (a, b) => sumOfSteps(b.failed) - sumOfSteps(a.failed) || a.name.localeCompare(b.name),
    );
    const app = apps.find(({ name }) => name === chosen) ?? apps[0];
    this.#body.hidden = app === undefined;
    if (counted === undefined || app === undefined) return;
    const hadFocus = this.#rows.contains(document.activeElement);
    this.#rows.replaceChildren(...apps.map((each) => this.#row(each, each === app)));
    if (hadFocus) this.#rows.querySelector<HTMLElement>(':checked')?.focus({ preventScroll: true });
    this.#shown = { app, steps: counted };
    this.#charts.show(app, counted, theme);
    this.#point(highestStep(app.failed));
  }

  #row(app: AppTraffic, isChosen: boolean): HTMLElement {
    const radio = element('input', { type: 'radio', name: 'app' });
    radio.checked = isChosen;
    radio.addEventListener('change', () => this.onChoose(app.name));
    const cells = formatTotals(app).map((text) => element('td', { class: 'number' }, text));
    return element('tr', {}, element('th', { scope: 'row' }, element('label', {}, radio, app.name)), ...cells);
  }

  #point(step: number): void {
    if (this.#shown === undefined) return;
    const { app, steps } = this.#shown;
    const from = startOfStep(steps, step);
    const to = startOfStep(steps, step + 1);
    const [requests, failed, time] = formatTotals(app, step, step + 1);
    const released = app.releases
      .filter(({ createdAt }) => createdAt >= from && createdAt < to)
      .map(({ version }) => `v${version}`);
    const parts = [
      `${app.name}, ${formatTime(from, 'full')} to ${formatTime(to, 'time')}`,
      `requests ${requests}`,
      `failed ${failed}`,
      time,
    ];
    if (released.length > 0) parts.push(`released ${joinNames(released.reverse())}`);
    setText(this.#moment, parts.join(' · '));
    this.#step = step;
  }

  #openLog(step: number): void {
    if (this.#shown === undefined) return;
    const { app, steps } = this.#shown;
    const period = { since: startOfStep(steps, step) - 2 * COUNT_DELAY_MS, until: startOfStep(steps, step + 1) };
    send({ type: 'log', app: app.name, period });
  }
}
