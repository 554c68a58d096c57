import { canBeChanged } from '../calls/nodes';
import type { Command } from '../calls/services';
import { describeLeftRecords } from '../dns/leftRecords';
import { withProgress } from '../progress';
import { chooseServer, readServer, SERVER_ARGUMENTS } from '../servers/chooseServer';
import { resolveTarget } from '../target';
import { confirmChange, describePrice, ensurePossible, forecastChange, reportChange } from './changeNodes';
import { isOnServers } from '../../core/model/providers';

export const addNode: Command = async ({ operator, documents }, call) => {
  if (call.by === 'program') {
    call.args.allow('cluster', ...SERVER_ARGUMENTS, 'confirmed').confirmed('Adding a node');
  }
  const resolved = await resolveTarget(operator, call, {
    question: 'Which cluster do you want to add a node to?',
    cluster: canBeChanged,
  });
  if (resolved === undefined) return undefined;
  const { cluster } = resolved;
  const engine = await operator.get();
  const { members, dns } = engine;
  let server = call.by === 'program' ? await readServer(engine, cluster, call.args) : undefined;
  if (call.by === 'user') {
    const forecast = await forecastChange(members, cluster, 'add');
    const [title, button, named] = [`Add a node to ${cluster.name}`, 'Add Node', `The new node is ${forecast.node}.`];
    if (isOnServers(cluster)) {
      ensurePossible(cluster, forecast);
      const sentences = [named, forecast.sentence];
      server = await chooseServer({ operator: engine, documents, cluster, title, button, sentences });
      if (server === undefined) return undefined;
    } else {
      const sentences = [`${named} Price: ${describePrice(cluster, forecast)}.`];
      if (!(await confirmChange({ cluster, forecast, title: `${title}?`, button, sentences }))) return undefined;
    }
  }
  const result = await withProgress(`Adding a node to ${cluster.name}`, (context) =>
    members.add(cluster.id, context, server),
  );
  if (call.by === 'user')
    void reportChange(`${result.node} has joined ${cluster.name}.${describeLeftRecords(dns, cluster.id)}`, result);
  return result;
};
