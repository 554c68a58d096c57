import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { machineWord, hasAccount } from '../../core/model/machines/providers';
import type { Findings } from '../../core/ports/nodes';
import type { RepairOperations } from '../../core/nodes/repairOperations';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { LOCKS_OUT } from '../upkeep/updateNodes';
import { count } from '../words';

const BUTTON = 'Repair Cluster';
const WITHOUT_REBOOT =
  'The agents are updated one at a time, without a reboot, and your apps keep running. The update waits for running deploys, restores and backups.';

/** Lists what is missing on a cluster and restores it after confirmation. An API caller gets the list of restored items. */
export const repairCluster = clusterCommand(
  {
    question: 'Which cluster do you want to repair?',
    cluster: canBeChanged,
    allow: ['confirmed', 'keepRouters'],
    confirms: 'Repairing a cluster',
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const keepsRouters = call.by === 'apiCaller' && call.args.boolean('keepRouters', false);
    const { repairs } = core;
    if (call.by === 'user' && !(await askToRepair(repairs, cluster))) {
      return undefined;
    }
    if (keepsRouters) {
      await withProgress(`Repairing ${name}`, (context) => repairs.keepRouters(id, context));
    }
    const restored = await withProgress(`Repairing ${name}`, (context) => repairs.restore(id, context));
    if (call.by === 'apiCaller') {
      return { restored: restored.missing, left: restored.left };
    }
    void showInfo(
      restored.missing.length === 0
        ? describeNothing(name, restored)
        : [`Restored on ${name}: ${restored.missing.join('; ')}.`, ...restored.left].join(' '),
    );
    return undefined;
  },
);

const describeNothing = (name: string, { left }: Findings): string =>
  left.length === 0 ? `Nothing is missing on ${name}.` : left.join(' ');

/** Whether something is missing and the user wants it restored. */
async function askToRepair(repairs: RepairOperations, cluster: ClusterSnapshot): Promise<boolean> {
  const { id, name } = cluster;
  for (;;) {
    const findings = await withProgress(`Checking ${name}`, (context) => repairs.find(id, context));
    if (findings.missing.length === 0) {
      void showInfo(describeNothing(name, findings));
      return false;
    }
    const answer = await ask(cluster, findings);
    if (answer !== 'keepRouters') return answer === 'repair';
    await withProgress(`Updating ${name}`, (context) => repairs.keepRouters(id, context));
  }
}

async function ask(
  cluster: ClusterSnapshot,
  { missing, left, routersToKeep }: Findings,
): Promise<'repair' | 'keepRouters' | undefined> {
  const keep = routersToKeep === undefined ? [] : [`Keep ${count(routersToKeep, 'Router')}`];
  const detail = [
    'This restores:',
    ...missing.map((what) => `• ${what}`),
    ...(left.length === 0 ? [] : ['', ...left]),
    ...(cluster.nodes.some(({ upkeep }) => upkeep?.isAgentOld) ? ['', WITHOUT_REBOOT, LOCKS_OUT] : []),
    ...keep.flatMap((button) => ['', `If you removed routers on purpose, choose ${button}.`]),
    '',
    hasAccount(cluster)
      ? `Existing firewall rules are not changed, and no ${machineWord(cluster)}s are deleted.`
      : `No ${machineWord(cluster)}s are deleted.`,
  ].join('\n');
  const button = await showWarning(`Repair ${cluster.name}?`, { modal: true, detail }, BUTTON, ...keep);
  if (button === undefined) return undefined;
  return button === BUTTON ? 'repair' : 'keepRouters';
}
