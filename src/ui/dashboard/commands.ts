import { openDashboard } from './openDashboard';
import { exportHistory } from './exportHistory';
import type { Command } from '../calls/command';

export const dashboardCommands: Readonly<Record<string, Command>> = {
  'deis.dashboard.open': openDashboard,
  'deis.dashboard.export': exportHistory,
};
