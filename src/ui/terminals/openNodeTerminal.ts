import * as vscode from 'vscode';
import { correctDeisctl } from '../../platforms/deis/bases/deisctl/correctDeisctl';
import { openClusterTerminal, type ClusterList } from './clusterTerminal';
import { NodeTerminal, type NodeTerminalOptions } from './nodeTerminal';

type Options = NodeTerminalOptions & { readonly operator: ClusterList };

/** Opens a terminal that uses the extension's own SSH connection, so it needs neither ssh nor known_hosts. */
export function openNodeTerminal(options: Options, name = options.nodeName): void {
  openClusterTerminal(options.operator, options, {
    name,
    pty: new NodeTerminal(options.command === undefined ? withCorrectedDeisctl(options) : options),
    iconPath: new vscode.ThemeIcon(options.command === undefined ? 'terminal-linux' : 'output'),
    isTransient: true,
  });
}

/** The shell does not wait for it. */
const withCorrectedDeisctl = (options: Options): NodeTerminalOptions => ({
  ...options,
  operator: {
    async connect(...request) {
      const connection = await options.operator.connect(...request);
      correctDeisctl(connection).catch((error: unknown) => {
        options.log.debug(`Could not correct deisctl on ${options.nodeName}: ${String(error)}`);
      });
      return connection;
    },
  },
});
