import { canBeChanged } from '../calls/nodes';
import type { Command } from '../calls/services';
import { tell } from '../dialogs';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';

export const registerSwap: Command = async ({ operator }, call) => {
  if (call.by === 'program') {
    call.args.allow('cluster', 'confirmed');
  }
  const found = await resolveTarget(operator, call, {
    question: 'Which cluster do you want to register swapon.service on?',
    cluster: canBeChanged,
    needs: 'installation',
  });
  if (found === undefined) {
    return;
  }
  const { cluster } = found;
  const core = await operator.get();
  await withProgress(
    `Registering swapon.service on ${cluster.name}`,
    (context) => core.installation.registerSwap(cluster.id, context),
    'swap',
  );
  tell(call, `swapon.service is active on every node of ${cluster.name}.`);
};
