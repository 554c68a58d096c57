import * as vscode from 'vscode';
import { canSplitNetwork, canPowerOn } from '../../core/model/machines/providers';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import { isAlone } from '../../core/quorum/sides';
import { isPoweredOn } from '../calls/nodes';
import type { Services } from '../calls/services';
import { choose, showInfo } from '../dialogs';
import { Target } from '../target';
import { NODE_STATES } from '../words';
import { cutOff, findCutOff } from './cutOff';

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
