import { machineWord } from '../../core/model/cluster';
import { isLost } from '../calls/needs';
import type { Command } from '../calls/services';
import { describeLeftRecords } from '../dns/leftRecords';
import { withProgress } from '../progress';
import { ensureRecorded, findNamed, resolveTarget } from '../target';
import { confirmChange, describePrice, forecastChange, nameMachine, reportChange } from './changeNodes';

/** Replaces a lost node with a new droplet of the same name. The cluster keeps running. */
export const replaceNode: Command = async ({ operator }, call) => {
  if (call.by === 'program') {
    call.args.allow('cluster', 'node', 'confirmed').confirmed('Replacing a node');
  }
  const found = await resolveTarget(operator, call, {
    question: 'Which node do you want to replace?',
    node: isLost,
    anyDroplet: true,
    none: 'No node is deleted, unreachable or powered off.',
  });
  if (found?.node === undefined) return undefined;
  const { cluster } = found;
  // A droplet that is no member stands for the node whose name it has.
  if (found.node.isNoMember !== true) ensureRecorded(cluster, found.node);
  const node = findNamed(cluster, found.node.name) ?? found.node;
  const { members, dns } = await operator.get();
  if (call.by === 'user') {
    const forecast = await forecastChange(members, cluster, 'replace', node.name);
    const old =
      node.state === 'gone'
        ? `The old ${machineWord(cluster)} no longer exists.`
        : `This permanently deletes the old ${nameMachine(cluster, node)} and all its data.`;
    const sentences = [
      `A new ${machineWord(cluster)} gets the same name. Price: ${describePrice(cluster, forecast)}. ${old}`,
    ];
    const title = `Replace ${node.name}?`;
    if (!(await confirmChange({ cluster, forecast, title, button: 'Replace Node', sentences }))) return undefined;
  }
  const result = await withProgress(`Replacing ${node.name}`, (context) =>
    members.replace(cluster.id, node.name, context),
  );
  if (call.by === 'user')
    void reportChange(
      `${node.name} is replaced and has rejoined ${cluster.software.consensus}.${describeLeftRecords(dns, cluster.id)}`,
      result,
    );
  return result;
};
