import type { Command } from '../calls/command';
import { resolveTarget } from '../target';
import { dashboardPanels } from './panel';

export const openDashboard: Command = async (services, call) => {
  if (call.by === 'program') call.args.allow('cluster');
  const question = 'Which cluster do you want to see?';
  const found = await resolveTarget(services.operator, call, { question });
  if (found !== undefined) dashboardPanels.show(services, found.cluster.id);
};
