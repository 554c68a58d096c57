import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import { openClusterTerminal, type ClusterList } from '../../src/ui/terminals/clusterTerminal';

const cluster = (id: string, ...instanceIds: number[]): ClusterSnapshot => {
  const nodes = instanceIds.map((instanceId, i) => ({ name: `deis-${i + 1}`, instanceId }));
  return { id, nodes } as unknown as ClusterSnapshot; // Only what a terminal looks at.
};

describe('The terminals of a cluster', () => {
  const changed = new vscode.EventEmitter<void>();
  let clusters: readonly ClusterSnapshot[];
  const list: ClusterList = { snapshots: () => clusters, onDidChange: (listener) => changed.event(listener) };
  const opened: string[] = [];

  function open(name: string, clusterId: string, nodeName?: string): void {
    const pty = { onDidWrite: new vscode.EventEmitter<string>().event, open: () => undefined, close: () => undefined };
    openClusterTerminal(list, { clusterId, ...(nodeName === undefined ? {} : { nodeName }) }, { name, pty });
    opened.push(name);
  }

  /** Changes the clusters, waits until the expected terminals are closed, and returns those that are left. */
  async function change(now: readonly ClusterSnapshot[], closing: number): Promise<string[]> {
    const closed = new Promise<void>((resolve) => {
      let left = closing;
      const subscription = vscode.window.onDidCloseTerminal(() => {
        left -= 1;
        if (left > 0) return;
        subscription.dispose();
        resolve();
      });
    });
    clusters = now;
    changed.fire();
    await closed;
    return vscode.window.terminals.map(({ name }) => name).filter((name) => opened.includes(name));
  }

  it('terminals close when their node is removed or replaced and when their cluster is destroyed', async () => {
    clusters = [cluster('a', 1, 2, 3), cluster('b', 7)];
    open('log of a', 'a');
    for (const n of [1, 2, 3]) open(`a ${n}`, 'a', `deis-${n}`);
    open('b 1', 'b', 'deis-1');

    // deis-2 has a new droplet, and deis-3 is gone.
    assert.deepEqual(await change([cluster('a', 1, 4), cluster('b', 7)], 2), ['log of a', 'a 1', 'b 1']);
    assert.deepEqual(await change([cluster('b', 7)], 2), ['b 1']);
    assert.deepEqual(await change([], 1), []);
  });
});
