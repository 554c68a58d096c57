import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as vscode from 'vscode';
import { askForPaths } from '../../../src/ui/apps/askForPaths';
import { chooseOrAdd } from '../../../src/ui/dialogs';
import { askForSpec } from '../../../src/ui/setup/askForSpec';
import { answeredList } from '../../answeredList';

describe('A typed answer', () => {
  it('is not replaced by an item that a slow window still showed first', async () => {
    const fire: Record<string, (value?: unknown) => void> = {};
    const on = (event: string) => (listener: (value?: unknown) => void) => (fire[event] = listener);
    const list = {
      ...answeredList(() => undefined),
      value: 'shop',
      show: () => undefined,
      onDidChangeValue: on('change'),
      onDidChangeActive: on('active'),
      onDidAccept: on('accept'),
    };
    Object.assign(vscode.window, { createQuickPick: () => list });
    const enter = (index: number): void => {
      list.selectedItems = list.items.slice(index, index + 1);
      fire['accept']?.();
    };
    const existing = { label: 'shop-prod' };
    const answers = [];
    for (const index of [1, 0]) {
      const answer = chooseOrAdd([existing, { label: 'New app…', typed: 'new app' }], {});
      fire['change']?.('shop');
      enter(0);
      fire['active']?.([list.items[1]]);
      enter(index);
      answers.push(await answer);
    }
    assert.deepEqual(answers, ['shop', existing]);
  });

  it('removes no path whose own item was not chosen', async () => {
    Object.assign(vscode.window, {
      createQuickPick: () => answeredList(() => '/api'),
      showInputBox: async () => '/api2',
      showQuickPick: async ([first]: unknown[]) => first,
    });
    const paths = await askForPaths('shop', [{ prefix: '/api', app: 'api' }], ['api']);
    assert.deepEqual(
      paths?.map(({ prefix }) => prefix),
      ['/api', '/api2'],
    );
  });

  it('is asked for again if it is the name of another cluster', async (t) => {
    const box = { ...answeredList(() => undefined), validationMessage: '' };
    Object.assign(box, { onDidHide: (hide: () => void) => (setImmediate(hide), { dispose: () => undefined }) });
    Object.assign(vscode.window, { createInputBox: () => box });
    t.mock.method(vscode.workspace, 'getConfiguration', () => ({ get: () => 1 }));
    const clusters = {
      choices: async () => ({ machineNames: ['shop-1'], sizes: [], regions: [] }),
      suggest: () => ({ chosen: {}, baseTitle: '' }),
    };
    const place = { provider: 'local', platform: 'swarm' } as const;

    const answers = await askForSpec({ clusters, snapshots: () => [] } as never, {
      place,
      skipsList: true,
      prefix: 'shop',
    });

    assert.equal(answers, undefined);
    assert.match(box.validationMessage, /"shop2" is available/);
  });
});
