import * as vscode from 'vscode';
import type { Command } from '../calls/services';
import { openClusterTerminal } from '../terminals/clusterTerminal';
import { findApp } from '../calls/findApp';
import { LOG_LINES, LogTerminal } from './logTerminal';

/** Follows the log in a terminal. A program gets the last lines. */
export const showLogs: Command = async (services, call) => {
  const found = await findApp(services, call, 'show the logs of', 'lines');
  if (found === undefined) return undefined;
  const { core: operator, cluster, app } = found;
  if (call.by === 'program') {
    const lines = call.args.integer('lines', { min: 1, max: 10_000, fallback: LOG_LINES });
    return await operator.apps.readLogs(cluster.id, app, lines, new AbortController().signal);
  }
  const pty = new LogTerminal({ operator, clusterId: cluster.id, app, log: services.log });
  const options = { name: `${app} log`, pty, iconPath: new vscode.ThemeIcon('output') };
  openClusterTerminal(operator, { clusterId: cluster.id }, options);
  return undefined;
};
