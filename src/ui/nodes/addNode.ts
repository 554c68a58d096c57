import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { describeLeftRecords } from '../dns/leftRecords';
import { withProgress } from '../progress';
import { chooseServer, readServer, SERVER_ARGUMENTS } from '../servers/chooseServer';
import { confirmChange, describePrice, ensurePossible, forecastChange, reportChange } from './changeNodes';
import { isOnServers } from '../../core/model/machines/providers';

export const addNode = clusterCommand(
  {
    question: 'Which cluster do you want to add a node to?',
    cluster: canBeChanged,
    allow: SERVER_ARGUMENTS,
    confirms: 'Adding a node',
  },
  async ({ core, cluster }, call, { documents }) => {
    const { members, dns } = core;
    let server = call.by === 'apiCaller' ? await readServer(core, cluster, call.args) : undefined;
    if (call.by === 'user') {
      const forecast = await forecastChange(members, cluster, 'add');
      const title = `Add a node to ${cluster.name}`;
      const button = 'Add Node';
      const named = `The new node is ${forecast.node}.`;
      if (isOnServers(cluster)) {
        ensurePossible(cluster, forecast);
        const sentences = [named, forecast.sentence];
        server = await chooseServer({ operator: core, documents, cluster, title, button, sentences });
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
  },
);
