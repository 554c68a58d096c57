import * as vscode from 'vscode';
import { canSplitNetwork, isSimulated, canPowerOn } from '../../core/model/providers';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/snapshot';
import { isAlone } from '../../core/quorum/sides';
import { ClusterPanel, ClusterPanels } from '../calls/clusterPanels';
import { isPoweredOn } from '../calls/nodes';
import type { Services } from '../calls/services';
import { choose, showInfo } from '../dialogs';
import { reportError } from '../reportError';
import { Target } from '../target';
import { pageOf } from '../webPage';
import { NODE_STATES } from '../words';
import { chooseMinority, cutOff, findCutOff } from './cutOff';
import { describeQuorum } from './describeQuorum';
import type { QuorumData } from './pageData';

interface Item extends vscode.QuickPickItem {
  run(): Thenable<unknown>;
}

/** Offers what can be done with a node of the picture. */
export async function showNodeMenu(services: Services, cluster: ClusterSnapshot, node: NodeSnapshot): Promise<void> {
  const title = `${node.name}: ${NODE_STATES[node.state]}`;
  const items = itemsFor(services, cluster, node);
  if (items.length === 0) {
    void showInfo(`No commands are available for ${node.name} in its current state (${NODE_STATES[node.state]}).`);
    return;
  }
  await (await choose(items, { title, placeHolder: 'What do you want to do?' }))?.run();
}

function itemsFor({ operator }: Services, cluster: ClusterSnapshot, node: NodeSnapshot): Item[] {
  const target = new Target(cluster.id, node.name);
  const command = (label: string, id: string): Item => ({
    label,
    run: () => vscode.commands.executeCommand(id, target),
  });
  const power = isPoweredOn(node)
    ? [
        ...(canPowerOn(cluster) ? [command('$(debug-stop) Power Off', 'deis.node.powerOff')] : []),
        command('$(terminal) Open SSH Terminal', 'deis.node.openTerminal'),
      ]
    : node.state === 'off' && canPowerOn(cluster)
      ? [command('$(play) Power On', 'deis.node.powerOn')]
      : [];
  if (node.state === 'gone' || node.isNoMember === true)
    return [command('$(sync) Replace Node', 'deis.node.replace'), ...power];
  if (!canSplitNetwork(cluster) || node.state === 'missing') return power;
  const cut = findCutOff(cluster);
  const isCut = cut.includes(node.instanceId);
  if (!isCut && isAlone(cluster, node)) return power;
  const changed = isCut ? cut.filter((id) => id !== node.instanceId) : [...cut, node.instanceId];
  const label = isCut ? '$(plug) Reconnect' : '$(debug-disconnect) Cut Off From the Others';
  return [...power, { label, run: async () => await cutOff(await operator.get(), cluster, changed) }];
}

class QuorumPanel extends ClusterPanel {
  protected readonly debounceMs = 150;

  constructor(services: Services, panel: vscode.WebviewPanel, clusterId: string) {
    super(services, panel, clusterId);
    const { context, operator } = services;
    // Also while the panel is hidden, so that its timeline has no gaps.
    const recording = operator.loaded?.quorum.record(clusterId);
    this.owned.push(operator.watch(), ...(recording === undefined ? [] : [recording]));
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
