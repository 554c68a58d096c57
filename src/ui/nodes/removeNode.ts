import { nodeCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { describeLeftRecords } from '../dns/leftRecords';
import { withProgress } from '../progress';
import { describeKept } from '../servers/chooseServer';
import { count } from '../words';
import { confirmChange, describePrice, forecastChange, nameMachine, reportChange } from './changeNodes';
import { isOnServers, machineWord } from '../../core/model/machines/providers';
import { guardNodes, readDataOnNodes } from '../calls/keepData';

export const removeNode = nodeCommand(
  {
    question: 'Which node do you want to remove?',
    cluster: canBeChanged,
    node: () => true,
    none: 'There are no nodes.',
    confirms: 'Removing a node',
  },
  async ({ core, cluster, node }, call) => {
    const { members, dns } = core;
    if (call.by === 'user') {
      const forecast = await forecastChange(members, cluster, 'remove', node.name);
      const { routersLost } = forecast;
      const sentences = [
        isOnServers(cluster)
          ? "The cluster's changes and data on its server are removed. The server stays, with your own files and containers."
          : node.state === 'gone'
            ? `Its ${machineWord(cluster)} no longer exists.`
            : `This permanently deletes ${nameMachine(cluster, node)} and all its data. Its price: ${describePrice(cluster, forecast)}.`,
        ...(isOnServers(cluster) ? await describeKept(core, cluster.id, node.name) : []),
        routersLost === 0
          ? undefined
          : `This also removes ${count(routersLost, 'router')} of the platform, because no node is left for it.`,
        ...(await readDataOnNodes({ core, cluster })),
      ];
      const title = `Remove ${node.name} from ${cluster.name}?`;
      if (!(await confirmChange({ cluster, forecast, title, button: 'Remove Node', sentences }))) return undefined;
    }
    const erased = await guardNodes(call, { core, cluster }, node.name);
    const result = await withProgress(`Removing ${node.name}`, (context) =>
      members.remove(cluster.id, node.name, context),
    );
    if (call.by === 'user')
      void reportChange(`${node.name} is removed from ${cluster.name}.${describeLeftRecords(dns, cluster.id)}`, result);
    return { ...result, ...erased };
  },
);
