import { showWarning } from '../dialogs';
import { isResumable } from '../needs';
import { canBeChanged } from '../calls/nodes';
import type { Command } from '../calls/services';
import { runSetup } from './runSetup';
import { resolveTarget } from '../target';

/** Continues a setup where it stopped. Existing resources are kept. */
export const resumeSetup: Command = async (services, call) => {
  if (call.by === 'program') {
    call.args.allow('cluster', 'confirmed').confirmed('Resuming a setup');
  }
  const found = await resolveTarget(services.operator, call, {
    question: 'Which setup do you want to resume?',
    cluster: (cluster) => canBeChanged(cluster) && isResumable(cluster),
    none: 'No setup has stopped. To restore missing parts of a finished cluster, run Repair Cluster.',
  });
  if (found === undefined) {
    return undefined;
  }
  const { id, name } = found.cluster;
  const operator = await services.operator.get();
  const onLeft = (note: string): void => void showWarning(note);
  return await runSetup(services, {
    title: `Resuming the setup of ${name}`,
    isInteractive: call.by === 'user',
    clusterId: id,
    run: (context) => operator.clusters.resume(id, { ...context, onLeft }),
  });
};
