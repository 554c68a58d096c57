import * as vscode from 'vscode';
import { nodesOf } from '../../core/dashboard/sampler';
import type { Sample } from '../../core/dashboard/sample';
import type { Disposable } from '../../core/ports/host';
import type { Services } from '../calls/services';
import { ClusterPanel, ClusterPanels } from '../calls/clusterPanels';
import { Target, appTarget } from '../target';
import { pageOf } from '../webPage';
import { ACTIONS, describeHistory, type Action, type DashboardData, type ShownTraffic } from './data';
import * as v from 'valibot';
import { hasAbility } from '../../core/model/cluster/abilities';
import { ClusterError, messageOf } from '../../core/model/errors';
import { RANGE_NAMES, type RangeName, stepsOf } from './reduce';

/** Another window may take the samples. */
const READ_INTERVAL_MS = 60_000;
/** The first page does not need its data again. */
const MAX_AGE_MS = 3_000;

const RangeMessage = v.object({ type: v.literal('range'), range: v.picklist(RANGE_NAMES) });
const LogMessage = v.object({
  type: v.literal('log'),
  app: v.string(),
  period: v.optional(v.object({ since: v.number(), until: v.number() })),
});

class Dashboard extends ClusterPanel {
  protected readonly debounceMs = 1_000;
  #samples: Promise<readonly Sample[]> | undefined;
  /** The time of the data in the HTML, which VS Code loads again each time the tab is shown. */
  #htmlAt = 0;
  #watching: Disposable | undefined;
  #readTimer: NodeJS.Timeout | undefined;
  /** The range that the page shows. */
  #range: RangeName | undefined;
  #traffic: ShownTraffic = {};
  #opened: ShownTraffic['opened'];
  #trafficRead = new AbortController();

  constructor(services: Services, panel: vscode.WebviewPanel, clusterId: string) {
    super(services, panel, clusterId);
    this.owned.push(
      panel.onDidChangeViewState(() => this.#follow(panel.visible)),
      { dispose: () => this.#follow(false) },
    );
    void this.#load();
  }

  /** The first data is part of the page, so that it needs no second request. Polling begins after that. */
  async #load(): Promise<void> {
    const data = await this.#describe();
    if (this.isDisposed) return;
    this.#htmlAt = Date.now();
    this.panel.webview.html = pageOf(this.panel.webview, this.services.context, {
      name: 'dashboard',
      title: 'Dashboard',
      data,
    });
    const subscription = this.services.operator.loaded?.history.onDidSample((id) => {
      if (id === this.clusterId) this.#readAgain();
    });
    if (subscription !== undefined) this.owned.push(subscription);
    this.#follow(this.panel.visible);
  }

  /** VS Code ends the page of a hidden tab and loads it again when it is shown. The page then asks for news. */
  #follow(isVisible: boolean): void {
    if (isVisible === (this.#watching !== undefined)) return;
    this.#watching?.dispose();
    this.#watching = undefined;
    clearInterval(this.#readTimer);
    if (isVisible) {
      this.#watching = this.services.operator.watch();
      this.#readTimer = setInterval(() => this.#readAgain(), READ_INTERVAL_MS);
    } else {
      this.#trafficRead.abort();
      this.#samples = undefined;
    }
  }

  #readAgain(): void {
    this.#samples = undefined;
    this.changed();
    if (this.#watching !== undefined) void this.#readTraffic();
  }

  override showApp(app: string): void {
    this.#opened = { app, at: Date.now() };
    this.changed();
  }

  async #readTraffic(): Promise<void> {
    if (this.#range === undefined) return;
    this.#trafficRead.abort();
    this.#trafficRead = new AbortController();
    const { signal } = this.#trafficRead;
    const steps = stepsOf(this.#range, Date.now());
    const core = await this.services.operator.get();
    const traffic = await core
      .ask(this.clusterId, 'traffic', 'traffic', steps, { signal, report: () => undefined })
      .then(
        (counted): ShownTraffic => ({ counted: { ...counted, ...steps } }),
        (error: unknown): ShownTraffic =>
          ClusterError.is(error) && error.remedy === 'updateAgents'
            ? { problem: error.message, action: error.remedy }
            : { problem: `The requests can't be read. ${messageOf(error)}` },
      );
    if (signal.aborted) return;
    this.#traffic = traffic;
    await this.send();
  }

  protected async send(): Promise<void> {
    const data = await this.#describe();
    if (data !== undefined && !this.isDisposed) await this.panel.webview.postMessage(data);
  }

  /** Undefined if the cluster no longer exists. */
  async #describe(): Promise<DashboardData | undefined> {
    this.#samples ??= this.#read();
    const samples = await this.#samples;
    const { cluster } = this;
    if (cluster === undefined) return undefined;
    const now = Date.now();
    const traffic = hasAbility(cluster, 'traffic') ? { ...this.#traffic, opened: this.#opened } : undefined;
    return describeHistory(cluster, samples, nodesOf(cluster, now), now, traffic);
  }

  /** Without its history, a cluster is shown as it is now. */
  async #read(): Promise<readonly Sample[]> {
    try {
      return await (await this.services.operator.get()).history.read(this.clusterId);
    } catch (error) {
      this.services.log.error(`The history of ${this.clusterId} could not be read`, error);
      return [];
    }
  }

  protected receive(message: { readonly type: unknown }): void {
    if (message.type === 'ready' && Math.abs(Date.now() - this.#htmlAt) > MAX_AGE_MS) void this.send();
    if (v.is(RangeMessage, message)) {
      this.#range = message.range;
      void this.#readTraffic();
    }
    if (v.is(LogMessage, message) && this.cluster !== undefined) {
      const target = appTarget(this.cluster, { name: message.app, period: message.period });
      void vscode.commands.executeCommand('deis.app.searchLogs', target);
    }
    const action = 'action' in message ? message.action : undefined;
    if (message.type !== 'run' || !isAction(action)) return;
    const node = 'node' in message && typeof message.node === 'string' ? message.node : undefined;
    void vscode.commands.executeCommand(ACTIONS[action], new Target(this.clusterId, node));
  }
}

const isAction = (value: unknown): value is Action => typeof value === 'string' && Object.hasOwn(ACTIONS, value);

export const dashboardPanels = new ClusterPanels('deis.dashboard', 'Dashboard', Dashboard);
