import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { tell } from '../dialogs';
import { withProgress } from '../progress';

export const registerSwap = clusterCommand(
  {
    question: 'Which cluster do you want to register swapon.service on?',
    cluster: canBeChanged,
    needs: 'installation',
    allow: ['confirmed'],
  },
  async ({ core, cluster }, call) => {
    await withProgress(
      `Registering swapon.service on ${cluster.name}`,
      (context) => core.installation.registerSwap(cluster.id, context),
      'swap',
    );
    tell(call, `swapon.service is active on every node of ${cluster.name}.`);
  },
);
