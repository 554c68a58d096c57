import * as vscode from 'vscode';
import { appCommand } from '../calls/frames';
import { openClusterTerminal } from '../terminals/clusterTerminal';
import { LOG_LINES, LogTerminal } from './logTerminal';

/** Follows the log in a terminal. A program gets the last lines. */
export const showLogs = appCommand(
  { verb: 'show the logs of', allow: ['lines'] },
  async ({ core: operator, cluster, app }, call, services) => {
    if (call.by === 'program') {
      const lines = call.args.integer('lines', { min: 1, max: 10_000, fallback: LOG_LINES });
      return await operator.apps.readLogs(cluster.id, app, lines, new AbortController().signal);
    }
    const pty = new LogTerminal({ operator, clusterId: cluster.id, app, log: services.log });
    const options = { name: `${app} log`, pty, iconPath: new vscode.ThemeIcon('output') };
    openClusterTerminal(operator, { clusterId: cluster.id }, options);
    return undefined;
  },
);
