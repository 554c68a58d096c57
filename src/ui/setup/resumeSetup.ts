import { clusterCommand } from '../calls/frames';
import { showWarning } from '../dialogs';
import { isResumable } from '../needs';
import { canBeChanged } from '../calls/nodes';
import { runSetup } from './runSetup';

/** Continues a setup where it stopped. Existing resources are kept. */
export const resumeSetup = clusterCommand(
  {
    question: 'Which setup do you want to resume?',
    cluster: (cluster) => canBeChanged(cluster) && isResumable(cluster),
    none: 'No setup has stopped. To restore missing parts of a finished cluster, run Repair Cluster.',
    confirms: 'Resuming a setup',
  },
  async ({ core, cluster }, call, services) => {
    const { id, name } = cluster;
    const onLeft = (note: string): void => void showWarning(note);
    return await runSetup(services, {
      title: `Resuming the setup of ${name}`,
      isInteractive: call.by === 'user',
      clusterId: id,
      run: (context) => core.clusters.resume(id, { ...context, onLeft }),
    });
  },
);
