import * as vscode from 'vscode';
import { isSimulated } from '../../core/model/cluster';
import { findLacks } from '../needs';
import type { LazyOperator } from '../lazyOperator';

/** Sets the context keys with which the palette hides what no cluster can do. */
export function setMenuKeys(operator: LazyOperator, isPolled: boolean): void {
  const clusters = operator.snapshots();
  const faults = operator.faults();
  const keys = {
    'deis.hasClusters': clusters.length > 0,
    'deis.hasUnknownClusters': operator.unknownClusters().length > 0,
    // API failures stay active without a cluster, and the user must be able to end them.
    'deis.hasPractice': [...clusters, ...faults].some(isSimulated),
    'deis.hasFaults': faults.length > 0,
    ...findLacks(
      clusters.map((cluster) => ({ cluster, apps: operator.loaded?.apps.appsOf(cluster.id), isCurrent: isPolled })),
    ),
  };
  for (const [key, value] of Object.entries(keys)) {
    if (current.get(key) !== value) void vscode.commands.executeCommand('setContext', key, value);
    current.set(key, value);
  }
}

/** Each call of `setContext` is a message to the window, and the clusters change many times a second during a setup. */
const current = new Map<string, boolean>();
