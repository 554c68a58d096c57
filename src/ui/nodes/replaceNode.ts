import { nodeCommand } from '../calls/frames';
import { isLost } from '../needs';
import { describeLeftRecords } from '../dns/leftRecords';
import { withProgress } from '../progress';
import { chooseServer, readServer, SERVER_ARGUMENTS, describeKept } from '../servers/chooseServer';
import { ensureRecorded, findNamed } from '../target';
import { confirmChange, describePrice, ensurePossible, forecastChange, nameMachine, reportChange } from './changeNodes';
import { isOnServers, machineWord } from '../../core/model/machines/providers';
import { guardNodes, readDataOnNodes } from '../calls/keepData';

/** Replaces a lost node with a new machine of the same name. The cluster keeps running. */
export const replaceNode = nodeCommand(
  {
    question: 'Which node do you want to replace?',
    node: isLost,
    anyMachine: true,
    none: 'No node is deleted, unreachable or powered off.',
    allow: SERVER_ARGUMENTS,
    confirms: 'Replacing a node',
  },
  async ({ core, cluster, node: chosen }, call, { documents }) => {
    // A machine that is not a member stands for the node whose name it has.
    if (chosen.isNoMember !== true) ensureRecorded(cluster, chosen);
    const node = findNamed(cluster, chosen.name) ?? chosen;
    const { members, dns } = core;
    let server = call.by === 'apiCaller' ? await readServer(core, cluster, call.args) : undefined;
    if (call.by === 'user' && isOnServers(cluster)) {
      const forecast = await forecastChange(members, cluster, 'replace', node.name);
      ensurePossible(cluster, forecast);
      const sentences = [
        `It takes the place of ${node.name}. The old server is not deleted. If it answers, the cluster's changes and data on it are removed.`,
        // The plan is markdown, and these sentences come from the server.
        ...(await describeKept(core, cluster.id, node.name)).map((text) => text.replaceAll(/[\\`*[\]<]/g, '\\$&')),
        'If the new server is the old one, its Docker is restarted.',
        ...(await readDataOnNodes({ core, cluster })),
        forecast.sentence,
      ];
      const question = { operator: core, documents, cluster, replaced: node.name, sentences };
      server = await chooseServer({
        ...question,
        title: `Replace ${node.name} of ${cluster.name}`,
        button: 'Replace Node',
      });
      if (server === undefined) return undefined;
    } else if (call.by === 'user') {
      const forecast = await forecastChange(members, cluster, 'replace', node.name);
      const old =
        node.state === 'gone'
          ? `The old ${machineWord(cluster)} no longer exists.`
          : `This permanently deletes the old ${nameMachine(cluster, node)} and all its data.`;
      const sentences = [
        `A new ${machineWord(cluster)} gets the same name. Price: ${describePrice(cluster, forecast)}. ${old}`,
        ...(await readDataOnNodes({ core, cluster })),
      ];
      const title = `Replace ${node.name} of ${cluster.name}?`;
      if (!(await confirmChange({ cluster, forecast, title, button: 'Replace Node', sentences }))) return undefined;
    }
    const erased = await guardNodes(call, { core, cluster }, node.name);
    const result = await withProgress(`Replacing ${node.name}`, (context) =>
      members.replace(cluster.id, node.name, context, server),
    );
    if (call.by === 'user')
      void reportChange(
        `${node.name} is replaced and has rejoined ${cluster.software.consensus}.${describeLeftRecords(dns, cluster.id)}`,
        result,
      );
    return { ...result, ...erased };
  },
);
