import * as vscode from 'vscode';
import { canSplitNetwork, isSimulated } from '../../core/model/machines/providers';
import { ClusterPanel, ClusterPanels } from '../calls/clusterPanels';
import type { Services } from '../calls/services';
import { reportError } from '../reportError';
import { Target } from '../target';
import { pageOf } from '../webPage';
import { chooseMinority, cutOff } from './cutOff';
import { describeQuorum } from './describeQuorum';
import type { QuorumData } from './pageData';
import { showNodeMenu } from './nodeMenu';

class QuorumPanel extends ClusterPanel {
  protected readonly debounceMs = 150;

  constructor(services: Services, panel: vscode.WebviewPanel, clusterId: string) {
    super(services, panel, clusterId);
    const { context } = services;
    // VS Code loads this HTML again each time the tab is shown. With old lines, all later ones would be said again.
    const data = { ...this.#describe(), lines: undefined };
    panel.webview.html = pageOf(panel.webview, context, { name: 'quorum', title: 'Quorum', data });
  }

  protected async send(): Promise<void> {
    const data = this.#describe();
    if (data !== undefined) await this.panel.webview.postMessage(data);
  }

  #describe(): QuorumData | undefined {
    const { cluster } = this;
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

  protected receive(message: { readonly type: unknown }): void {
    if (message.type === 'ready') {
      void this.send(); // The page was loaded again, because its tab was hidden.
      return;
    }
    void this.#act(message).catch((error: unknown) =>
      reportError(error, this.services.log, new Target(this.clusterId)),
    );
  }

  async #act(message: { readonly type: unknown }): Promise<void> {
    const core = await this.services.operator.get();
    const { cluster } = this;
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
}

export const quorumPanels = new ClusterPanels('deis.quorum', 'Quorum', QuorumPanel);
