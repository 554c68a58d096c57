import assert from 'node:assert/strict';
import type * as vscode from 'vscode';
import type { Operator } from '../../src/core/operator';
import { LazyOperator } from '../../src/ui/lazyOperator';

function fake(): { operator: Operator; log: string[]; fire: () => void } {
  const log: string[] = [];
  const listeners = new Set<() => void>();
  const operator: Partial<Operator> = {
    snapshots: () => [],
    onDidChange: (listener) => {
      listeners.add(listener);
      return { dispose: () => listeners.delete(listener) };
    },
    watch: () => {
      log.push('watch');
      return { dispose: () => log.push('unwatch') };
    },
    dispose: () => log.push('dispose'),
  };
  return { operator: operator as Operator, log, fire: () => listeners.forEach((listener) => listener()) };
}

describe('LazyOperator', () => {
  it('the engine is not loaded while there are no clusters', async () => {
    let loads = 0;
    const lazy = new LazyOperator(
      () => Promise.resolve((loads++, fake().operator)),
      () => Promise.resolve(false),
    );

    await lazy.loadIfNeeded();

    assert.equal(loads, 0);
    assert.deepEqual(lazy.snapshots(), []);
  });

  it('the account is asked without a cluster on this computer, but not without a token', async () => {
    for (const hasToken of [true, false]) {
      let asked = 0;
      const { operator } = fake();
      Object.assign(operator, { account: { findUnknownClusters: () => Promise.resolve(void (asked += 1)) } });
      const lazy = new LazyOperator(
        () => Promise.resolve(operator),
        () => Promise.resolve(false),
        () => Promise.resolve(hasToken),
      );

      await lazy.askAccount();

      assert.deepEqual([asked, lazy.loaded !== undefined], hasToken ? [1, true] : [0, false]);
    }
  });

  it('the engine is loaded only once for simultaneous calls', async () => {
    let loads = 0;
    const lazy = new LazyOperator(
      () => Promise.resolve((loads++, fake().operator)),
      () => Promise.resolve(true),
    );

    await Promise.all([lazy.get(), lazy.loadIfNeeded(), lazy.get()]);

    assert.equal(loads, 1);
  });

  it('the engine is loaded again after a failed load', async () => {
    const { operator } = fake();
    let isBroken = true;
    const lazy = new LazyOperator(
      () => (isBroken ? Promise.reject(new Error('disk full')) : Promise.resolve(operator)),
      () => Promise.resolve(true),
    );

    await assert.rejects(lazy.get(), /disk full/);
    isBroken = false;

    assert.equal(await lazy.get(), operator);
  });

  it('polling starts when the engine is loaded and stops when the watcher is disposed', async () => {
    const { operator, log, fire } = fake();
    const lazy = new LazyOperator(
      () => Promise.resolve(operator),
      () => Promise.resolve(true),
    );
    const handle = lazy.watch();
    assert.deepEqual(log, []);

    await lazy.get();
    fire();
    assert.deepEqual(log, ['watch']);

    handle.dispose();
    fire();
    assert.deepEqual(log, ['watch', 'unwatch']);
  });

  it('clusters are polled as long as another extension listens, even if the tree is hidden', async () => {
    const { operator, log, fire } = fake();
    const lazy = new LazyOperator(
      () => Promise.resolve(operator),
      () => Promise.resolve(true),
    );
    await lazy.get();
    lazy.onDidChange(() => undefined);
    assert.deepEqual(log, [], 'the status bar listens too');

    let calls = 0;
    const kept: vscode.Disposable[] = [];
    lazy.onDidChangeWatched(() => (calls += 1), undefined, kept);
    fire();
    assert.deepEqual([calls, log], [1, ['watch']]);

    kept.forEach((subscription) => void subscription.dispose());
    fire();
    assert.deepEqual([calls, log], [1, ['watch', 'unwatch']]);
  });

  it('the engine is disposed if the window is closed while it is loading', async () => {
    const { operator, log } = fake();
    const lazy = new LazyOperator(
      () => Promise.resolve(operator),
      () => Promise.resolve(true),
    );

    const loading = lazy.get();
    lazy.dispose();
    await loading;

    assert.deepEqual(log, ['dispose']);
  });
});
