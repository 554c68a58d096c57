import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { Services } from '../../src/ui/calls/services';
import { askForSplit } from '../../src/ui/practice/askForFault';
import { showNodeMenu } from '../../src/ui/quorum/nodeMenu';
import { clusterOf, OFF } from '../unit/core/quorum/cluster';
import { answerBoxes } from './window';

describe('Splits of the network', () => {
  const { showQuickPick } = vscode.window;
  let labels: string[] = [];

  /** Answers the next list with all of its items or with those that are preselected, or cancels it. */
  function answerList(answer: 'all' | 'picked' | 'none'): void {
    const pick = (items: readonly vscode.QuickPickItem[]): Promise<unknown> => {
      labels = items.map(({ label }) => label);
      const chosen = items.filter(({ picked = false }) => answer === 'all' || picked);
      return Promise.resolve(answer === 'none' ? undefined : chosen);
    };
    Object.assign(vscode.window, { showQuickPick: pick });
  }
  afterEach(() => Object.assign(vscode.window, { showQuickPick }));

  it('Show Quorum does not offer to cut off the last node that is not cut off', async () => {
    answerList('none');
    const groups = [[5], [1, 2, 3, 4]];
    const faults = [{ id: 'a', fault: { kind: 'network-split', groups } }] as const;
    const cluster = clusterOf({}, { provider: 'practice', faults });
    const menuOf = async (i: number): Promise<string> => {
      const node = cluster.nodes[i - 1];
      assert.ok(node !== undefined);
      await showNodeMenu({} as Services, cluster, node); // The services are needed only for what is chosen.
      return labels.join();
    };

    assert.match(await menuOf(4), /Reconnect/);
    assert.doesNotMatch(await menuOf(5), /Cut Off|Reconnect/);
  });

  it('Simulate a Failure offers to cut off nodes that are up, because nodes that are off show no split', async () => {
    answerList('picked');

    const split = await askForSplit(clusterOf({ 4: OFF, 5: OFF }));

    assert.deepEqual(split?.groups, [
      [1, 4, 5],
      [2, 3],
    ]);
  });

  it('Simulate a Failure says why it does not split a network with all nodes on one side', async () => {
    answerList('all');
    const boxes = answerBoxes();
    try {
      assert.equal(await askForSplit(clusterOf()), undefined);
      assert.match(boxes.shown[0]?.text ?? '', /^The network was not split\. Choose some nodes of deis-a, but not all/);
    } finally {
      boxes.restore();
    }
  });
});
