import * as vscode from 'vscode';
import type { Operator } from '../../core/operator';
import { nodeCommand } from '../calls/frames';
import { isPoweredOn } from '../calls/nodes';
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

/** Ticks the guide's step when a terminal has logged in to a node. */
export const withLoginStep = (
  operator: Operator,
): Pick<Operator, 'snapshots' | 'onDidChange'> & Pick<Operator['nodes'], 'connect'> => ({
  snapshots: () => operator.snapshots(),
  onDidChange: (listener) => operator.onDidChange(listener),
  async connect(...request) {
    const connection = await operator.nodes.connectForShell(...request);
    operator.lessons.reach('terminal');
    return connection;
  },
});

export const openTerminal = nodeCommand(
  {
    question: 'Which node do you want to open a terminal on?',
    node: isPoweredOn,
    none: 'No node is powered on.',
    allow: ['confirmed'],
  },
  ({ core, cluster, node }, _call, { log }) => {
    openNodeTerminal({ operator: withLoginStep(core), clusterId: cluster.id, nodeName: node.name, log });
  },
);
