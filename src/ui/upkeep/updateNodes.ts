import type { UpdateResult } from '../../core/upkeep/updateOperations';
import { describeMisfits, type Misfit } from '../../core/model/apps/misfits';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { confirm, showWarning, tell } from '../dialogs';
import { withProgress } from '../progress';
import { guardNodes, readDataOnNodes } from '../calls/keepData';

const DETAIL =
  'One node at a time hands its processes to the others, installs its updates and reboots. The other nodes keep serving the apps. ' +
  'It takes a few minutes for each node. If you cancel, run the command again to continue.';

export const LOCKS_OUT =
  "The new agents can't be replaced with older ones, so every computer that manages this cluster then needs this version of the extension.";

const askAboutMisfits = (misfits: readonly Misfit[]): Promise<boolean> =>
  confirm(
    'Some running apps would not fit after the update. Update anyway?',
    describeMisfits(misfits),
    'Update Anyway',
  );

function describeGaps({ cluster: { name, nodes }, skipped }: UpdateResult): string[] {
  const incomplete = nodes.filter((node) => node.upkeep?.updateFailure !== undefined && !skipped.includes(node.name));
  const reason = incomplete[0]?.upkeep?.updateFailure?.reason;
  return [
    ...(skipped.length === 0
      ? []
      : [`These nodes are down and were not updated: ${skipped.join(', ')}. The other nodes of ${name} are updated.`]),
    ...(reason === undefined
      ? []
      : [`Some updates may be missing on ${incomplete.map((node) => node.name).join(', ')}. ${reason}.`]),
  ];
}

export const updateNodes = clusterCommand(
  {
    question: "Which cluster's nodes do you want to update?",
    cluster: canBeChanged,
    needs: 'updates',
    none: 'No cluster runs Docker Swarm.',
    allow: ['node', 'confirmed', 'acceptMemoryLimits'],
    confirms: 'Rebooting the nodes',
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const only = call.by === 'apiCaller' && call.args.has('node') ? call.args.string('node') : undefined;
    const isAccepted = call.by === 'apiCaller' && call.args.boolean('acceptMemoryLimits', false);
    const confirmMisfits = call.by === 'user' ? askAboutMisfits : isAccepted ? () => Promise.resolve(true) : undefined;
    if (call.by === 'user') {
      const hasOldAgent = cluster.nodes.some(({ upkeep }) => upkeep?.isAgentOld);
      const detail = [DETAIL, ...(hasOldAgent ? [LOCKS_OUT] : []), ...(await readDataOnNodes({ core, cluster }))];
      if (!(await confirm(`Update and reboot the nodes of ${name}?`, detail.join('\n\n'), 'Update Nodes')))
        return undefined;
    }
    const erased = await guardNodes(call, { core, cluster }, only);
    const { updates } = core;
    const result = await withProgress(`Updating ${name}`, (context) =>
      updates.update(id, { ...context, confirmMisfits }, only),
    );
    const gaps = describeGaps(result);
    if (gaps.length === 0) tell(call, `The nodes of ${name} are updated.`);
    else if (call.by === 'user') void showWarning(gaps.join(' '), 'OK');
    return { ...result, ...erased };
  },
);
