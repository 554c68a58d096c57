import assert from 'node:assert/strict';
import { mock } from 'node:test';
import * as vscode from 'vscode';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { UnknownCluster } from '../../src/core/model/cluster/requests';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { ClusterStatusBar } from '../../src/ui/window/statusBar';
import { partOf } from './partOf';
import { DEIS } from '../software';

const cluster = (name: string, provider: ClusterSnapshot['provider']): ClusterSnapshot => ({
  id: name,
  name,
  provider,
  state: 'healthy',
  summary: '5 of 5 etcd members are up; 2 may fail',
  quorum: { members: 5, up: 5, needed: 3, mayFail: 2, isHeld: true },
  nodes: [],
  units: [],
  missingUnits: [],
  software: DEIS,
  steps: [],
  cost: { hourly: 0.0372, monthly: 25, sinceCreation: 1 },
});

describe('The status bar', () => {
  const { createStatusBarItem } = vscode.window;
  let item: vscode.StatusBarItem;
  beforeEach(() => {
    const create = (id: string): vscode.StatusBarItem => (item = createStatusBarItem(`test.${id}`));
    Object.assign(vscode.window, { createStatusBarItem: create });
  });
  afterEach(() => Object.assign(vscode.window, { createStatusBarItem }));

  function operatorOf(
    clusters: readonly ClusterSnapshot[],
    changed: vscode.EventEmitter<void>,
    elsewhere: readonly UnknownCluster[] = [],
  ): LazyOperator {
    const core: Partial<Operator> = {
      snapshots: () => clusters,
      account: partOf<Operator['account']>({ unknownClusters: () => elsewhere }),
      onDidChange: (listener) => changed.event(listener),
      dispose: () => undefined,
    };
    return new LazyOperator(
      () => Promise.resolve(core as Operator), // Only the methods that the status bar uses.
      () => Promise.resolve(true),
    );
  }

  /** The text when the window opens, and the text after the reminder. */
  async function textsFor(
    clusters: readonly ClusterSnapshot[],
    elsewhere: readonly UnknownCluster[] = [],
  ): Promise<[reminder: string, later: string]> {
    const changed = new vscode.EventEmitter<void>();
    const operator = operatorOf(clusters, changed, elsewhere);
    const reminding = new ClusterStatusBar(operator);
    await reminding.remind();
    const reminder = item.text;
    reminding.dispose();
    const quiet = new ClusterStatusBar(operator);
    changed.fire();
    const later = item.text;
    quiet.dispose();
    return [reminder, later];
  }

  it('the status bar shows that a practice cluster is free', async () => {
    const text = '$(server-environment) try: healthy · 2 may fail · free';

    assert.deepEqual(await textsFor([cluster('try', 'practice')]), [text, text]);
  });

  it('the status bar shows the total price of real clusters only', async () => {
    const texts = await textsFor([cluster('try', 'practice'), cluster('real', 'digitalocean')]);

    assert.deepEqual(texts, [
      '$(server-environment) 2 clusters: healthy · $0.037 an hour ($25 a month) until destroyed',
      '$(server-environment) 2 clusters: healthy · $0.037/h',
    ]);
  });

  it('the status bar says that a price is unknown instead of leaving it out', async () => {
    const cost = { hourly: 0, monthly: 0, sinceCreation: 0, isUnknown: true };
    const unread: ClusterSnapshot = { ...cluster('unread', 'digitalocean'), cost };

    const [, alone] = await textsFor([unread]);
    assert.match(alone, / · price unknown$/);

    const [, both] = await textsFor([unread, cluster('real', 'digitalocean')]);
    assert.match(both, / · more than \$0\.037\/h$/);
  });

  it('the status bar says how many more nodes may fail, and names the worst of several clusters', async () => {
    const quorum = { members: 5, up: 4, needed: 3, mayFail: 1, isHeld: true };
    const weak: ClusterSnapshot = { ...cluster('weak', 'practice'), state: 'degraded', quorum };

    const [, alone] = await textsFor([weak]);
    assert.equal(alone, '$(server-environment) weak: 4 of 5 up · 1 more may fail · free');
    assert.equal(item.accessibilityInformation?.label, 'Deis, weak: 4 of 5 up, 1 more may fail, free');

    const [, both] = await textsFor([cluster('try', 'practice'), weak]);
    assert.equal(both, '$(server-environment) 2 clusters · weak: 4 of 5 up · 1 more may fail · free');
  });

  it('the status bar shows how old its number is when the clusters are not polled', async () => {
    const seenAt = Date.now() - 10 * 60_000;
    const old: ClusterSnapshot = { ...cluster('try', 'practice'), seenAt };
    const unread: ClusterSnapshot = { ...old, state: 'unknown' };
    const quorum = { members: 5, up: 2, needed: 3, mayFail: 0, isHeld: false };
    const lost: ClusterSnapshot = { ...unread, name: 'lost', quorum };
    const later = async (...clusters: ClusterSnapshot[]): Promise<string> =>
      (await textsFor(clusters))[1].replace('$(server-environment) ', '');

    assert.equal(await later(old), 'try: healthy · 2 may fail · seen 10 min ago · free');
    assert.equal(await later(unread), 'try: last known 5 of 5 up · 2 may fail · seen 10 min ago · free');
    assert.equal(await later({ ...unread, seenAt: Date.now() }), 'try: last known 5 of 5 up · 2 may fail · free');
    assert.equal(
      await later(unread, lost),
      '2 clusters · lost: last known 2 of 5 up · 3 needed · seen 10 min ago · free',
    );
    assert.equal(await later(unread, unread), '2 clusters · free');
    const parted = { ...lost, quorum: { ...quorum, up: 5 } };
    assert.equal(await later(parted), 'lost · free', 'an election, or members that do not reach each other');
  });

  it('the number in the status bar becomes old without an event', async () => {
    mock.timers.enable({ apis: ['setInterval', 'Date'], now: Date.now() });
    const seen: ClusterSnapshot = { ...cluster('try', 'practice'), seenAt: Date.now() };
    const operator = operatorOf([seen], new vscode.EventEmitter());
    const statusBar = new ClusterStatusBar(operator);
    try {
      await operator.get();
      assert.match(item.text, /healthy · 2 may fail · free$/);

      mock.timers.tick(60_000);

      assert.match(item.text, /healthy · 2 may fail · seen 1 min ago · free$/);
    } finally {
      statusBar.dispose();
      mock.timers.reset();
    }
  });

  it('the status bar includes the price of clusters from other computers', async () => {
    const price = { provider: 'digitalocean' as const, machines: 3, hourly: 0.02, monthly: 15 };
    const other = { ...price, clusterId: 'deis-zzzzz', foundIn: 'the account a@example.com', isWithinReach: true };

    const [, later] = await textsFor([cluster('try', 'practice')], [other]);

    assert.equal(later, '$(server-environment) 2 clusters: healthy · $0.020/h');
  });
});
