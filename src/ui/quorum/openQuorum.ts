import type { Command } from '../calls/command';
import { resolveTarget } from '../target';
import { quorumPanels } from './panel';

export const openQuorum: Command = async (services, call) => {
  if (call.by === 'program') call.args.allow('cluster');
  const found = await resolveTarget(services.operator, call, { question: 'Which cluster do you want to see?' });
  if (found !== undefined) quorumPanels.show(services, found.cluster.id);
};
