import * as vscode from 'vscode';
import { nodesOf } from '../../core/history/sampler';
import type { Sample } from '../../core/history/sample';
import type { Disposable } from '../../core/ports/disposable';
import type { Services } from '../calls/services';
import { ClusterPanels, type ClusterPanel } from '../calls/clusterPanels';
import { Target } from '../target';
import { pageOf, pagesFolder } from '../webPage';
import { ACTIONS, describeHistory, type Action, type DashboardData } from './data';

/** Changes within this time are shown together. */
const DEBOUNCE_MS = 1_000;
/** Another window may take the samples. */
const READ_INTERVAL_MS = 60_000;
/** The first page does not need its data again. */
const MAX_AGE_MS = 3_000;

class Dashboard implements ClusterPanel {
  readonly #owned: Disposable[] = [];
  #samples: Promise<readonly Sample[]> | undefined;
  /** The time of the data in the HTML, which VS Code loads again each time the tab is shown. */
  #htmlAt = 0;
  #watching: Disposable | undefined;
  #timer: NodeJS.Timeout | undefined;
  #readTimer: NodeJS.Timeout | undefined;
  #isDisposed = false;

  constructor(
    private readonly services: Services,
    private readonly panel: vscode.WebviewPanel,
    private readonly clusterId: string,
  ) {
    const { context, operator } = services;
    panel.title = `Dashboard: ${operator.find(clusterId)?.name ?? clusterId}`;
    panel.iconPath = vscode.Uri.joinPath(context.extensionUri, 'media', 'icon.png');
    panel.webview.options = { enableScripts: true, localResourceRoots: [pagesFolder(context)] };
    this.#owned.push(
      panel.webview.onDidReceiveMessage((message: unknown) => this.#receive(message)),
      panel.onDidChangeViewState(() => this.#followVisibility()),
      panel.onDidDispose(() => this.#dispose()),
      operator.onDidChange(() => this.#changed()),
    );
    void this.#load();
  }

  reveal(): void {
    this.panel.reveal();
  }

  /** The first data is part of the page, so that it needs no second request. Polling begins after that. */
  async #load(): Promise<void> {
    const data = await this.#describe();
    if (this.#isDisposed) return;
    this.#htmlAt = Date.now();
    this.panel.webview.html = pageOf(this.panel.webview, this.services.context, {
      name: 'dashboard',
      title: 'Dashboard',
      data,
    });
    const subscription = this.services.operator.loaded?.history.onDidSample((id) => {
      if (id === this.clusterId) this.#readAgain();
    });
    if (subscription !== undefined) this.#owned.push(subscription);
    this.#followVisibility();
  }

  /** VS Code ends the page of a hidden tab and loads it again when it is shown. The page then asks for news. */
  #followVisibility(): void {
    const isVisible = this.panel.visible;
    if (isVisible === (this.#watching !== undefined)) return;
    this.#watching?.dispose();
    this.#watching = undefined;
    clearInterval(this.#readTimer);
    if (isVisible) {
      this.#watching = this.services.operator.watch();
      this.#readTimer = setInterval(() => this.#readAgain(), READ_INTERVAL_MS);
    } else {
      this.#samples = undefined;
    }
  }

  #readAgain(): void {
    this.#samples = undefined;
    this.#changed();
  }

  #changed(): void {
    if (this.services.operator.find(this.clusterId) === undefined) {
      this.panel.dispose(); // The cluster was destroyed, and its history with it.
    } else if (this.panel.visible) {
      this.#timer ??= setTimeout(() => {
        this.#timer = undefined;
        void this.#send();
      }, DEBOUNCE_MS);
    }
  }

  async #send(): Promise<void> {
    const data = await this.#describe();
    if (data !== undefined && !this.#isDisposed) await this.panel.webview.postMessage(data);
  }

  /** Undefined if the cluster no longer exists. */
  async #describe(): Promise<DashboardData | undefined> {
    this.#samples ??= this.#read();
    const samples = await this.#samples;
    const cluster = this.services.operator.find(this.clusterId);
    if (cluster === undefined) return undefined;
    const now = Date.now();
    return describeHistory(cluster, samples, nodesOf(cluster, now), now);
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

  #receive(message: unknown): void {
    if (typeof message !== 'object' || message === null || !('type' in message)) return;
    if (message.type === 'ready' && Math.abs(Date.now() - this.#htmlAt) > MAX_AGE_MS) void this.#send();
    const action = 'action' in message ? message.action : undefined;
    if (message.type !== 'run' || !isAction(action)) return;
    const node = 'node' in message && typeof message.node === 'string' ? message.node : undefined;
    void vscode.commands.executeCommand(ACTIONS[action], new Target(this.clusterId, node));
  }

  #dispose(): void {
    this.#isDisposed = true;
    clearTimeout(this.#timer);
    clearInterval(this.#readTimer);
    this.#watching?.dispose();
    this.#owned.forEach((each) => each.dispose());
  }
}

const isAction = (value: unknown): value is Action => typeof value === 'string' && Object.hasOwn(ACTIONS, value);

export const dashboardPanels = new ClusterPanels(
  'deis.dashboard',
  'Dashboard',
  (services, panel, clusterId) => new Dashboard(services, panel, clusterId),
);
