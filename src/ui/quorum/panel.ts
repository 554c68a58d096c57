import * as vscode from 'vscode';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Disposable } from '../../core/ports/disposable';
import type { Services } from '../calls/services';
import { reportError } from '../reportError';
import { ClusterPanels, type ClusterPanel } from '../calls/clusterPanels';
import { Target } from '../target';
import { pageOf, pagesFolder } from '../webPage';
import { describeQuorum } from './describeQuorum';
import { showNodeMenu } from './nodeMenu';
import type { QuorumData } from './pageData';
import { chooseMinority, cutOff } from './cutOff';
import { canSplitNetwork, isSimulated } from '../../core/model/cluster';

/** Changes within this time are shown together. */
const DEBOUNCE_MS = 150;

class QuorumPanel implements ClusterPanel {
  readonly #owned: Disposable[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly services: Services,
    private readonly panel: vscode.WebviewPanel,
    private readonly clusterId: string,
  ) {
    const { context, operator } = services;
    panel.title = `Quorum: ${this.#cluster?.name ?? clusterId}`;
    panel.iconPath = vscode.Uri.joinPath(context.extensionUri, 'media', 'icon.png');
    panel.webview.options = { enableScripts: true, localResourceRoots: [pagesFolder(context)] };
    // Also while the panel is hidden, so that its timeline has no gaps.
    const recording = operator.loaded?.quorum.record(clusterId);
    this.#owned.push(
      operator.watch(),
      ...(recording === undefined ? [] : [recording]),
      panel.webview.onDidReceiveMessage((message: unknown) => this.#receive(message)),
      panel.onDidDispose(() => this.#dispose()),
      operator.onDidChange(() => this.#changed()),
    );
    // VS Code loads this HTML again each time the tab is shown. With old lines, all later ones would be said again.
    const data = { ...this.#describe(), lines: undefined };
    panel.webview.html = pageOf(panel.webview, context, { name: 'quorum', title: 'Quorum', data });
  }

  get #cluster(): ClusterSnapshot | undefined {
    return this.services.operator.find(this.clusterId);
  }

  reveal(): void {
    this.panel.reveal();
  }

  #changed(): void {
    if (this.#cluster === undefined) {
      this.panel.dispose(); // The cluster was destroyed.
    } else if (this.panel.visible) {
      this.#timer ??= setTimeout(() => {
        this.#timer = undefined;
        this.#send();
      }, DEBOUNCE_MS);
    }
  }

  #send(): void {
    const data = this.#describe();
    if (data !== undefined) void this.panel.webview.postMessage(data);
  }

  #describe(): QuorumData | undefined {
    const cluster = this.#cluster;
    const core = this.services.operator.loaded;
    if (cluster === undefined) return undefined;
    const { id, provider } = cluster;
    return describeQuorum(
      cluster,
      core?.quorum.read(id),
      core?.speeds.current(provider),
      core?.speeds.slowedTo?.(provider),
    );
  }

  #receive(message: unknown): void {
    if (typeof message !== 'object' || message === null || !('type' in message)) return;
    if (message.type === 'ready') {
      this.#send(); // The page was loaded again, because its tab was hidden.
      return;
    }
    void this.#act(message).catch((error: unknown) =>
      reportError(error, this.services.log, new Target(this.clusterId)),
    );
  }

  async #act(message: { readonly type: unknown }): Promise<void> {
    const core = await this.services.operator.get();
    const cluster = this.#cluster;
    if (cluster === undefined) return;
    if (message.type === 'node') {
      const node = cluster.nodes.find(({ name }) => 'node' in message && name === message.node);
      if (node !== undefined) await showNodeMenu(this.services, cluster, node);
    } else if (!canSplitNetwork(cluster)) {
      return;
    } else if (message.type === 'split') {
      await cutOff(core, cluster, chooseMinority(cluster));
    } else if (message.type === 'join') {
      await cutOff(core, cluster, []);
    } else if (message.type === 'speed' && 'speed' in message && isSimulated(cluster)) {
      const { provider } = cluster;
      await vscode.commands.executeCommand('deis.practice.setSpeed', { provider, speed: message.speed });
    }
  }

  #dispose(): void {
    clearTimeout(this.#timer);
    this.#owned.forEach((each) => each.dispose());
  }
}

export const quorumPanels = new ClusterPanels(
  'deis.quorum',
  'Quorum',
  (services, panel, clusterId) => new QuorumPanel(services, panel, clusterId),
);
