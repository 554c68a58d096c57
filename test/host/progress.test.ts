import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { Operator } from '../../src/core/operator';
import type { Services } from '../../src/ui/calls/services';
import { addNode } from '../../src/ui/nodes/addNode';
import { removeNode } from '../../src/ui/nodes/removeNode';
import { replaceNode } from '../../src/ui/nodes/replaceNode';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { Target } from '../../src/ui/target';
import { withProgress } from '../../src/ui/progress';
import { DEIS } from '../software';

describe('Progress notifications', () => {
  const original = vscode.window.withProgress;
  let reports: object[];
  let cancel: (() => void) | undefined;
  let opened: Promise<void>;

  beforeEach(() => {
    reports = [];
    cancel = undefined;
    opened = new Promise((resolve) => {
      const fake: typeof original = (_options, task) => {
        const source = new vscode.CancellationTokenSource();
        cancel = () => source.cancel();
        const result = task({ report: (value) => reports.push(value) }, source.token);
        resolve();
        return result;
      };
      Object.assign(vscode.window, { withProgress: fake });
    });
  });
  afterEach(() => Object.assign(vscode.window, { withProgress: original }));

  it('a quick task shows no progress notification', async () => {
    assert.equal(await withProgress('Quick', () => Promise.resolve('done')), 'done');
    await assert.rejects(
      withProgress('Quick', () => Promise.reject(new Error('failed'))),
      /failed/,
    );
    assert.equal(cancel, undefined);
  });

  it('a longer task shows its last message and the next ones, and can be cancelled', async () => {
    const result = withProgress('Long', async (context) => {
      context.report('first', 0.1);
      context.report('second', 0.2);
      await opened;
      context.report('third', 0.5);
      context.report('[fourth](command:a)');
      await new Promise((resolve) => context.signal.addEventListener('abort', resolve, { once: true }));
      return 'cancelled';
    });

    await opened;
    await Promise.resolve();
    cancel?.();

    assert.equal(await result, 'cancelled');
    assert.deepEqual(reports, [
      { message: 'second', increment: 20 },
      { message: 'third', increment: 30 },
      { message: '[fourth] (command:a)' },
    ]);
  });

  it('leaves out the step that the title names, and keeps the other steps', async () => {
    await withProgress(
      'Starting the platform of deis',
      async (context) => {
        await opened;
        context.report('Install the platform', 0, { stepId: 'install', detail: '2 of 5' });
        context.report('Start the platform', 0, { stepId: 'start' });
        context.report('Start the platform', 0, { stepId: 'start', detail: '3 left: a, b' });
      },
      'start',
    );

    assert.deepEqual(reports, [
      { message: 'Install the platform: 2 of 5' },
      { message: '' },
      { message: '3 left: a, b' },
    ]);
  });

  for (const [name, command] of Object.entries({ addNode, removeNode, replaceNode })) {
    it(`the check before ${name} shows progress and can be cancelled`, async () => {
      const nodes = [{ name: 'deis-1', instanceId: 1, state: 'gone', vote: 'down' }];
      const operator = {
        snapshots: () => [
          { id: 'deis-a', name: 'deis', provider: 'practice', software: DEIS, state: 'degraded', nodes },
        ],
        onDidChange: () => ({ dispose: () => undefined }),
        members: {
          forecast: (_id: string, _verb: string, _node: string | undefined, signal: AbortSignal) =>
            new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error))),
        },
      } as unknown as Operator;
      const lazy = new LazyOperator(
        () => Promise.resolve(operator),
        () => Promise.resolve(true),
      );
      const result = command({ operator: lazy } as Services, { by: 'user', target: new Target('deis-a', 'deis-1') });
      const isCancelled = assert.rejects(async () => await result, { name: 'AbortError' });

      await opened;
      cancel?.();

      await isCancelled;
    });
  }
});
