import * as vscode from 'vscode';
import type { Operator } from '../../core/operator';

export type ClusterList = Pick<Operator, 'snapshots' | 'onDidChange'>;

interface TerminalOwner {
  readonly clusterId: string;
  /** Absent: the terminal belongs to the whole cluster. */
  readonly nodeName?: string;
}

/** Opens a terminal that closes when its cluster is destroyed or its node is removed, also by another window. */
export function openClusterTerminal(
  clusters: ClusterList,
  { clusterId, nodeName }: TerminalOwner,
  options: vscode.ExtensionTerminalOptions,
): void {
  const nodes = (): readonly { name: string; instanceId: number }[] | undefined =>
    clusters.snapshots().find(({ id }) => id === clusterId)?.nodes;
  // Replace Node gives the name to a new machine.
  const instanceId = nodes()?.find(({ name }) => name === nodeName)?.instanceId;
  const isGone = (): boolean => {
    const left = nodes();
    if (left === undefined) return true;
    // The nodes of a cluster with a damaged journal are unknown.
    return instanceId !== undefined && left.length > 0 && left.every((node) => node.instanceId !== instanceId);
  };
  const terminal = vscode.window.createTerminal(options);
  const changes = clusters.onDidChange(() => {
    if (isGone()) terminal.dispose();
  });
  const closing = vscode.window.onDidCloseTerminal((closed) => {
    if (closed !== terminal) return;
    changes.dispose();
    closing.dispose();
  });
  terminal.show();
}
