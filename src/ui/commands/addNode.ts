import { canBeChanged } from '../calls/nodes';
import type { Command } from '../calls/services';
import { describeLeftRecords } from '../dns/leftRecords';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';
import { confirmChange, describePrice, forecastChange, reportChange } from './changeNodes';

export const addNode: Command = async ({ operator }, call) => {
  if (call.by === 'program') {
    call.args.allow('cluster', 'confirmed').confirmed('Adding a node');
  }
  const resolved = await resolveTarget(operator, call, {
    question: 'Which cluster do you want to add a node to?',
    cluster: canBeChanged,
  });
  if (resolved === undefined) return undefined;
  const { cluster } = resolved;
  const { members, dns } = await operator.get();
  if (call.by === 'user') {
    const forecast = await forecastChange(members, cluster, 'add');
    const sentences = [`The new node is ${forecast.node}. Price: ${describePrice(cluster, forecast)}.`];
    const title = `Add a node to ${cluster.name}?`;
    if (!(await confirmChange({ cluster, forecast, title, button: 'Add Node', sentences }))) return undefined;
  }
  const result = await withProgress(`Adding a node to ${cluster.name}`, (context) => members.add(cluster.id, context));
  if (call.by === 'user')
    void reportChange(`${result.node} has joined ${cluster.name}.${describeLeftRecords(dns, cluster.id)}`, result);
  return result;
};
