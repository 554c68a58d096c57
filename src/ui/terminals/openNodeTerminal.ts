import * as vscode from 'vscode';
import { openClusterTerminal, type ClusterList } from './clusterTerminal';
import { NodeTerminal, type NodeTerminalOptions } from './nodeTerminal';

type Options = NodeTerminalOptions & { readonly operator: ClusterList };

/** Opens a terminal that uses the extension's own SSH connection, so it needs neither ssh nor known_hosts. */
export function openNodeTerminal(options: Options, name = options.nodeName): void {
  openClusterTerminal(options.operator, options, {
    name,
    pty: new NodeTerminal(options),
    iconPath: new vscode.ThemeIcon(options.command === undefined ? 'terminal-linux' : 'output'),
    isTransient: true,
  });
}
